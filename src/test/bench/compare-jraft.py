#!/usr/bin/env python3
"""Puts in the process of a member beside entries of a bare replicated log, on this machine.

    mvn -q test-compile dependency:build-classpath -Dmdep.outputFile=target/classpath
    src/test/bench/compare-jraft.py                     # 1,000 in flight, five rounds

Three JVMs are a cluster of Balsa, and its leader's process puts values with a BalsaClient. Three more
are a group of SOFAJRaft whose state machine does nothing. Both force their logs, and both stay up:
in every round each has its turn, and the order changes from round to round.

Printed: the median over the rounds of entries per second and of the processes' CPU time for each
entry in microseconds, and that of the rounds' ratios Balsa / SOFAJRaft.
"""
import argparse
import os
import shutil
import statistics
import subprocess
import tempfile
import time

from machine import cpu_seconds, free_ports

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", "..", ".."))
JRAFT = os.path.join(ROOT, "src", "test", "bench", "jraft")


class Group:
    """Three processes, of which the leader's takes the load."""

    def __init__(self, commands, work, name):
        self.processes = []
        for i, command in enumerate(commands):
            with open(os.path.join(work, "%s%d.log" % (name, i)), "w") as log:
                self.processes.append(subprocess.Popen(
                    command, cwd=work, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True))

    def ask(self, process, line):
        process.stdin.write(line + "\n")
        process.stdin.flush()
        while True:  # The log of a library may come in between.
            answer = process.stdout.readline()
            if not answer:
                raise SystemExit("a process has ended: %s" % process.args)
            if answer.startswith(("applied ", "follows")):
                return answer.split()

    def run(self, in_flight, seconds):
        """Entries per second, and microseconds of CPU for each."""
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline:
            for process in self.processes:
                before = cpu_seconds(self.processes)
                answer = self.ask(process, "%d %d" % (in_flight, seconds))
                if answer[0] == "applied":
                    count = int(answer[1])
                    return count / seconds, (cpu_seconds(self.processes) - before) * 1e6 / max(1, count)
            time.sleep(0.1)
        raise SystemExit("no process leads")

    def stop(self):
        for process in self.processes:
            process.kill()
            process.wait()


def balsa(work, heap):
    with open(os.path.join(ROOT, "target", "classpath")) as path:
        libraries = path.read().strip()
    classes = ":".join(os.path.join(ROOT, "target", name) for name in ("test-classes", "classes"))
    ports = free_ports(6)
    members = ",".join("n%d=http://127.0.0.1:%d" % member for member in enumerate(ports[:3]))
    return Group([
        ["java", heap, "-cp", classes + ":" + libraries, "io.balsa.bench.InProcessPuts",
         os.path.join(work, "balsa%d" % i), "n%d" % i, str(ports[3 + i]), str(port), members]
        for i, port in enumerate(ports[:3])], work, "balsa")


def jraft(work, heap):
    path = os.path.join(work, "classpath")
    subprocess.run(
        ["mvn", "-B", "-ntp", "-q", "-f", os.path.join(JRAFT, "pom.xml"), "dependency:build-classpath",
         "-Dmdep.outputFile=" + path], check=True)
    with open(path) as libraries:
        classes = libraries.read().strip()
    members = ["127.0.0.1:%d" % port for port in free_ports(3)]
    return Group([
        ["java", heap, "-cp", classes, os.path.join(JRAFT, "JraftAppend.java"),
         os.path.join(work, "jraft%d" % i), member, ",".join(members)]
        for i, member in enumerate(members)], work, "jraft")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--in-flight", type=int, default=1000)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=8)
    parser.add_argument("--warm-up", type=int, default=30, help="seconds of load before the first round")
    parser.add_argument("--heap", default="-Xmx1g")
    options = parser.parse_args()
    work = tempfile.mkdtemp(prefix="compare-jraft-")
    groups = []
    try:
        for start in (balsa, jraft):
            groups.append(start(work, options.heap))
        for group in groups:
            group.run(options.in_flight, options.warm_up)
        rounds = []
        for i in range(options.rounds):
            results = {}
            for group in groups if i % 2 == 0 else groups[::-1]:
                results[group] = group.run(options.in_flight, options.seconds)
            rounds.append([results[group] for group in groups])
            print("balsa %7.0f/s %6.1f us   jraft %7.0f/s %6.1f us" % (rounds[-1][0] + rounds[-1][1]), flush=True)
        median = [[statistics.median(each[side][figure] for each in rounds) for figure in (0, 1)] for side in (0, 1)]
        ratios = [each[0][0] / each[1][0] for each in rounds]
        print("medians: balsa %.0f/s, %.1f us; jraft %.0f/s, %.1f us; balsa / jraft %.2f (%.2f to %.2f)" % (
            *median[0], *median[1], statistics.median(ratios), min(ratios), max(ratios)))
    finally:
        for group in groups:
            group.stop()
        shutil.rmtree(work, ignore_errors=True)


if __name__ == "__main__":
    main()

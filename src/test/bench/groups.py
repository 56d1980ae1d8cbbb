"""Groups of three JVMs, of Balsa or of SOFAJRaft, whose leader's process makes the load itself."""
import glob
import os
import subprocess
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

    def run(self, line):
        """Gives the leader a line. Returns the numbers of its answer, and the group's seconds of CPU."""
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline:
            for process in self.processes:
                before = cpu_seconds(self.processes)
                answer = self.ask(process, line)
                if answer[0] == "applied":
                    return [int(word) for word in answer[1:]], cpu_seconds(self.processes) - before
            time.sleep(0.1)
        raise SystemExit("no process leads")

    def stop(self):
        for process in self.processes:
            process.kill()
            process.wait()


def balsa(work, heap, program):
    with open(os.path.join(ROOT, "target", "classpath")) as path:
        libraries = path.read().strip()
    classes = ":".join(os.path.join(ROOT, "target", name) for name in ("test-classes", "classes"))
    ports = free_ports(6)
    members = ",".join("n%d=http://127.0.0.1:%d" % member for member in enumerate(ports[:3]))
    return Group([
        ["java", heap, "-cp", classes + ":" + libraries, program,
         os.path.join(work, "balsa%d" % i), "n%d" % i, str(ports[3 + i]), str(port), members]
        for i, port in enumerate(ports[:3])], work, "balsa")


def jraft(work, heap, program):
    path = os.path.join(work, "classpath")
    subprocess.run(
        ["mvn", "-B", "-ntp", "-q", "-f", os.path.join(JRAFT, "pom.xml"), "dependency:build-classpath",
         "-Dmdep.outputFile=" + path], check=True)
    with open(path) as libraries:
        classes = work + ":" + libraries.read().strip()
    subprocess.run(
        ["javac", "-proc:none", "-cp", classes, "-d", work] + glob.glob(os.path.join(JRAFT, "*.java")), check=True)
    members = ["127.0.0.1:%d" % port for port in free_ports(3)]
    return Group([
        ["java", heap, "-cp", classes, program,
         os.path.join(work, "jraft%d" % i), member, ",".join(members)]
        for i, member in enumerate(members)], work, "jraft")

#!/usr/bin/env python3
"""What a Java application gets, client library included: BalsaClient on Balsa beside jetcd on etcd.

    mvn -q -Pserver package && target/balsa archive && mvn -q test-compile dependency:build-classpath -Dmdep.outputFile=target/classpath
    src/test/bench/compare-clients.py                   # puts, gets and locks, three rounds
    src/test/bench/compare-clients.py --workloads lock:1,lock:8 --rounds 1 --seconds 2 --warm-up 2

Needs etcd (Debian: etcd-server), python3 3.8 or later, and target/balsa.

Two clusters of three members run on loopback addresses, with fsync on. Each has one application
(io.balsa.bench.ClientCalls) with one client, which has all three endpoints and its default options.
Only one pair is under load at a time: in every round each has its turn, and the order changes from
round to round, so that the machine's drift hits both.

A workload is an operation and the number of calls in flight. put and get (linearizable) use 1,000
keys with values of 256 bytes. lock acquires and releases one lock, for which all calls contend; each
contender of jetcd keeps one lease. A failed call, or a get without the value, ends the run.

Printed: the median over the rounds of each figure, and of the rounds' ratios Balsa / etcd. "members"
and "client" are the CPU time per operation of the three members and of the application.
"""
import argparse
import os
import re
import shutil
import signal
import statistics
import sys
import tempfile

from clusters import Balsa, Etcd
from machine import cpu_seconds
from programs import Application, positive

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", "..", ".."))


class Client(Application):
    """One JVM with a client of a cluster."""

    def __init__(self, library, cluster, args):
        self.cluster = cluster
        with open(args.classpath) as libraries:
            path = [os.path.join(ROOT, "target", name) for name in ("test-classes", "classes")]
            path.append(libraries.read().strip())
        super().__init__(
            ["java", *args.java_options.split(), "-cp", ":".join(path), "io.balsa.bench.ClientCalls",
             library, ",".join(cluster.url(i) for i in range(3))],
            cluster.directory)

    def run(self, op, in_flight, seconds):
        members, client = cpu_seconds(self.cluster.processes), cpu_seconds([self.process])
        calls, nanos = self.request(op, in_flight, seconds)
        return {
            "rate": calls * 1e9 / nanos,
            "members": (cpu_seconds(self.cluster.processes) - members) * 1e6 / calls,
            "client": (cpu_seconds([self.process]) - client) * 1e6 / calls,
        }


def measure(applications, op, in_flight, args):
    runs = {application: [] for application in applications}
    for i in range(args.rounds):
        for application in applications if i % 2 == 0 else applications[::-1]:
            runs[application].append(application.run(op, in_flight, args.seconds))
    print("%s, %d in flight, %d rounds" % (op, in_flight, args.rounds))
    for application, results in runs.items():
        print("  %-6s %7.0f ops/s  members %7.1f us  client %7.1f us" % (
            application.cluster.name,
            *(statistics.median(run[field] for run in results) for field in ("rate", "members", "client"))))
    ratios = [balsa["rate"] / etcd["rate"] for balsa, etcd in zip(*runs.values())]
    print("  balsa / etcd: throughput %.2f (%.2f to %.2f)" % (
        statistics.median(ratios), min(ratios), max(ratios)), flush=True)


def workloads(text):
    found = [re.fullmatch(r"(put|get|lock):([1-9][0-9]*)", each.strip()) for each in text.split(",")]
    if not all(found):
        raise argparse.ArgumentTypeError("found %r, expected a list such as put:256,get:1,lock:8" % text)
    return [(each[1], int(each[2])) for each in found]


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--workloads", type=workloads, default="put:1,put:256,get:1,get:256,lock:1,lock:8")
    parser.add_argument("--rounds", type=positive, default=3)
    parser.add_argument("--seconds", type=positive, default=4, help="per run")
    parser.add_argument("--warm-up", type=positive, default=10, help="seconds per operation, before the rounds")
    parser.add_argument("--launcher", type=os.path.abspath, default=os.path.join(ROOT, "target", "balsa"))
    parser.add_argument("--classpath", default=os.path.join(ROOT, "target", "classpath"),
                        help="file with the class path of the tests")
    parser.add_argument("--java-options", default="-Xmx512m", help="of members and applications")
    parser.add_argument("--work", type=os.path.abspath, default=os.path.join(ROOT, "target", "bench"))
    args = parser.parse_args()
    if not shutil.which("etcd"):
        parser.error("no etcd: install the package etcd-server")
    for path in args.launcher, args.classpath:
        if not os.path.isfile(path):
            parser.error("no %s: run the Maven command that --help shows" % path)

    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    os.makedirs(args.work, exist_ok=True)
    work = tempfile.mkdtemp(prefix="compare-", dir=args.work)
    clusters = {"balsa": Balsa(work, args.launcher, args.java_options), "jetcd": Etcd(work)}
    applications = []
    try:
        for library, cluster in clusters.items():
            cluster.start()
            applications.append(Client(library, cluster, args))
            for op, in_flight in dict(sorted(args.workloads)).items():  # Each at its highest load.
                applications[-1].run(op, in_flight, args.warm_up)
        for op, in_flight in args.workloads:
            measure(applications, op, in_flight, args)
    finally:
        for each in applications + list(clusters.values()):
            each.stop()
        shutil.rmtree(work, ignore_errors=True)


if __name__ == "__main__":
    main()

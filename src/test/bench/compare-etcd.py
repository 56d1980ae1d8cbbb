#!/usr/bin/env python3
"""Throughput, latency, startup time and memory: three Balsa members beside three of etcd.

    mvn -q -Pserver package && target/balsa archive
    src/test/bench/compare-etcd.py                      # puts and gets, 1, 64 and 1,000 in flight
    src/test/bench/compare-etcd.py --ops put --in-flight 1000 --rounds 3 --seconds 8
    src/test/bench/compare-etcd.py --only balsa --api v1

Needs etcd and h2load (Debian: etcd-server, nghttp2-client), python3 3.8 or later, and target/balsa.

Both clusters run at the same time, on loopback addresses, with their data in --work (on the same
disk; fsync is on in both). Only one is under load at a time: in every round each has its turn, and
the order changes from round to round, so that the machine's drift hits both. h2load sends the same
gRPC calls to each leader over cleartext HTTP/2: a Put, or a linearizable Range, of one key with a
random value. With --api v1, Balsa gets PUT and GET /v1/kv/... instead.

Printed: the median over the rounds of each figure, and of the rounds' ratios Balsa / etcd. "cpu"
is the CPU time of the three members per request, "oth" the share of the machine that other
processes used: a run with much of it says little.
"""
import argparse
import os
import statistics
import sys

from clusters import add_comparison, alternating, compared, ratios, require, work_directory
from h2load import load
from machine import resident_mib


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--ops", default="put,get", help="comma-separated")
    parser.add_argument("--in-flight", default="1,64,1000", help="comma-separated")
    parser.add_argument("--api", choices=["grpc", "v1"], default="grpc", help="of Balsa")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=4, help="per run")
    parser.add_argument("--jit", type=int, default=15, help="seconds of warm-up per operation")
    parser.add_argument("--value-bytes", type=int, default=256)
    add_comparison(parser)
    args = parser.parse_args()
    require(parser, "h2load", "nghttp2-client")
    args.value = os.urandom(args.value_bytes)
    with work_directory(args) as work:
        clusters = compared(parser, args, work)
        try:
            compare(clusters, args, work)
        finally:
            for cluster in clusters:
                cluster.stop()


def compare(clusters, args, work):
    ops = args.ops.split(",")
    for cluster in clusters:
        print("%-6s elects a leader %.1f s after its start" % (cluster.name, cluster.start()))
    for cluster in clusters:
        for op in sorted({"put", *ops}, reverse=True):  # A get needs the key.
            load(cluster, op, 256, args.jit, args, work)
    for op in ops:
        for in_flight in args.in_flight.split(","):
            measure(clusters, op, int(in_flight), args, work)
    for cluster in clusters:
        print("%-6s RSS per member %.0f MiB" % (cluster.name, resident_mib(cluster.processes) / 3))


def measure(clusters, op, in_flight, args, work):
    runs = {cluster.name: [] for cluster in clusters}
    for i in range(args.rounds):
        for cluster in alternating(clusters, i):
            runs[cluster.name].append(load(cluster, op, in_flight, args.seconds, args, work))
    median = lambda name, field: statistics.median(run[field] for run in runs[name])
    print("%s, %d bytes, %d in flight, %d rounds" % (op, args.value_bytes, in_flight, args.rounds))
    for name in runs:
        print("  %-6s %7.0f ops/s  p50 %6.2f ms  p99 %7.2f ms  cpu %6.1f us  oth %2.0f%%" % (
            name, *(median(name, field) for field in ("rate", "p50", "p99", "cpu", "oth"))))
    for other in list(runs)[1:]:
        print("  balsa / %s: throughput %s, cpu %s" % (
            other, ratios(runs, other, "rate"), ratios(runs, other, "cpu")))
    sys.stdout.flush()


if __name__ == "__main__":
    main()

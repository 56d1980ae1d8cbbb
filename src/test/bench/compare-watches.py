#!/usr/bin/env python3
"""Balsa beside etcd: the CPU time that a member needs for 2,000 watches that resume 100,000 revisions back.

    src/test/run --build
    src/test/bench/compare-watches.py                   # three rounds, about 2 minutes
    src/test/bench/compare-watches.py --rows keys --only balsa --jar old/balsa.jar

Needs etcd (Debian: etcd-server) and python3 3.8 or later.

Each system gets a new cluster of one member, and the same 100,000 puts of 64 bytes in random order. 10,000 of them
write 5 keys under each of 2,000 prefixes once. The others write 200 hot keys 450 times each. A client then opens 2,000
watches at the first of these revisions, on 20 gRPC streams, each on a connection of its own.

  keys        each watch has a key of its own, and gets 1 event
  prefixes    each watch has a prefix of its own, and gets 5 events
  hot-keys    10 watches share each hot key, and get 450 events each

A figure is the CPU time of the member's whole process, including JIT compilers and garbage collection, from before the
first connection until the last event has arrived. A missing or misordered event ends the benchmark. Each row first runs
--warm-up times on each cluster. Then the clusters take turns, in an order that changes in every round.

Printed: a Markdown table with each row's first run, the median of the rounds, and the median and range of the rounds'
ratios. A ratio below 1 means that Balsa needs less CPU time. Each run's figure goes to standard error.
"""
from __future__ import annotations

import argparse
import contextlib
import statistics
import sys
import time

from clusters import Balsa, Cluster, Etcd, alternating, require, spread, work_directory
from machine import cpu_seconds
from programs import Application, Programs, add_jar_options, add_rows_option, describe, positive, prepare

ROWS = ["keys", "prefixes", "hot-keys"]
PAUSE_SECONDS = 1  # Before each run, so that the member has closed the previous watches.


class Trial:
    """A running cluster with its history, and the client that watches it."""

    def __init__(self, cluster: Cluster, programs: Programs, stack: contextlib.ExitStack) -> None:
        stack.callback(cluster.stop)
        cluster.initial = "n1=" + cluster.peer_url(0)  # One member serves a watch, so the others would only add noise.
        cluster.processes = [cluster.launch_member(0)]
        self.name, self.member = cluster.name, cluster.processes
        self.client = Application(programs.command("ResumedWatches", cluster.url(cluster.leader())),
                                  cluster.directory)
        stack.callback(self.client.stop)
        self.client.request("fill")

    def cpu_millis(self, row: str) -> float:
        time.sleep(PAUSE_SECONDS)
        before = cpu_seconds(self.member)
        events, = self.client.request(row)
        millis = 1000 * (cpu_seconds(self.member) - before)
        print("%-6s %s: %d events, %.0f ms" % (self.name, row, events, millis), file=sys.stderr)
        return millis


def measure(row: str, trials: list[Trial], args: argparse.Namespace) -> list[str]:
    """Returns the cells of the row."""
    runs: dict[str, list[float]] = {trial.name: [] for trial in trials}
    for number in range(args.warm_up + args.rounds):
        for trial in alternating(trials, number):
            runs[trial.name].append(trial.cpu_millis(row))
    warm = [millis[args.warm_up:] for millis in runs.values()]
    cells = [row, " / ".join(format(millis[0], ",.0f") for millis in runs.values()),
             " / ".join(format(statistics.median(millis), ",.0f") for millis in warm)]
    return cells if args.only else [*cells, spread([balsa / etcd for balsa, etcd in zip(*warm)])]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_rows_option(parser, ROWS)
    parser.add_argument("--rounds", type=positive, default=3)
    parser.add_argument("--warm-up", type=positive, default=5, help="runs of each row before its rounds")
    add_jar_options(parser)
    args = parser.parse_args()
    if args.only != "balsa":
        require(parser, "etcd", "etcd-server")
    with work_directory(args) as build, work_directory(args) as work, contextlib.ExitStack() as stack:
        programs = prepare(args, build, "ResumedWatches", "GrpcStreams", "Commands")
        clusters = [Balsa(work, programs.launcher, args.java_options), Etcd(work)]
        trials = [Trial(cluster, programs, stack) for cluster in clusters if args.only in (None, cluster.name)]
        names = " / ".join(trial.name.replace("balsa", "Balsa") for trial in trials)
        heading = ["watches", "first run (CPU ms), " + names, "warm (CPU ms), " + names]
        if not args.only:
            heading.append("warm, Balsa ÷ etcd (range)")
        table = [heading, ["---"] * len(heading), *(measure(row, trials, args) for row in args.rows)]
        print(*("| %s |" % " | ".join(cells) for cells in table), "", describe(programs, args), sep="\n")


if __name__ == "__main__":
    main()

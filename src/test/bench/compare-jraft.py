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
import shutil
import statistics
import tempfile

from groups import balsa, jraft


def measure(group, in_flight, seconds):
    """Entries per second, and microseconds of CPU for each."""
    (count,), cpu = group.run("%d %d" % (in_flight, seconds))
    return count / seconds, cpu * 1e6 / max(1, count)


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
        groups.append(balsa(work, options.heap, "io.balsa.bench.InProcessPuts"))
        groups.append(jraft(work, options.heap, "JraftAppend"))
        for group in groups:
            measure(group, options.in_flight, options.warm_up)
        rounds = []
        for i in range(options.rounds):
            results = {}
            for group in groups if i % 2 == 0 else groups[::-1]:
                results[group] = measure(group, options.in_flight, options.seconds)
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

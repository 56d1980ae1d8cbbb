#!/usr/bin/env python3
"""One replicated counter as a state machine, as a compare-and-set loop and on SOFAJRaft.

    mvn -q test-compile dependency:build-classpath -Dmdep.outputFile=target/classpath
    src/test/bench/compare-machines.py                  # 64 in flight, five rounds, about 3 minutes

Three JVMs are a cluster of Balsa, and three more a group of SOFAJRaft. Both force their logs. The
leader's process adds 1 to the counter, either directly (embedded) or through a client on the
network (remote: HTTP for Balsa, Bolt for SOFAJRaft):

  machine  commands of the example Tally; a repeated command would count once
  cas      independent contenders that read a key and write it if its revision is unchanged
  jraft    tasks of jraft/CounterMachine.java; a repeated task would count twice

In every round each has its turn, and the order changes from round to round. After each turn a
linearizable read must find exactly the increments that were acknowledged so far.

Printed: the median over the rounds of increments per second, of the three processes' CPU time for
each increment in microseconds, and of the rounds' ratios. Then the lines of both programs, without
blank lines, comments, imports and the code that makes the load.
"""
import argparse
import collections
import os
import re
import shutil
import statistics
import tempfile

from groups import JRAFT, ROOT, balsa, jraft

LINKS = ("embedded", "remote")
WAYS = [(counter, link) for link in LINKS for counter in ("machine", "cas", "jraft")]
TESTS = os.path.join(ROOT, "src", "test", "java", "io", "balsa")
TALLY_PROGRAM = os.path.join(ROOT, "src", "test", "bench", "java", "io", "balsa", "bench", "TallyProgram.java")
SOURCES = {  # The state machine first.
    "balsa": [os.path.join(TESTS, "examples", "Tally.java"), TALLY_PROGRAM],
    "jraft": [os.path.join(JRAFT, "Counter%s.java" % part) for part in ("Machine", "Server", "Client")],
}


class Counters:
    def __init__(self, groups, in_flight):
        self.groups = groups
        self.in_flight = in_flight
        self.acknowledged = collections.Counter()

    def measure(self, way, seconds):
        """Increments per second, and microseconds of CPU for each."""
        counter, link = way
        group = self.groups["jraft" if counter == "jraft" else "balsa"]
        (count, value), cpu = group.run("%s %s %d %d" % (counter, link, self.in_flight, seconds))
        self.acknowledged[counter] += count
        if count == 0 or value != self.acknowledged[counter]:
            raise SystemExit("%s %s: the counter is %d after %d acknowledged increments, %d of them in this turn" % (
                counter, link, value, self.acknowledged[counter], count))
        return count / seconds, cpu * 1e6 / count


def lines(path):
    with open(path) as source:
        code = re.sub(r"/\*.*?\*/", "", source.read(), flags=re.DOTALL)
    return sum(1 for line in code.splitlines() if not re.match(r"\s*($|//|import |package )", line))


def report(rounds):
    print("\n%-18s %12s %10s" % ("medians", "increments/s", "CPU (us)"))
    for way in WAYS:
        medians = [statistics.median(each[way][figure] for each in rounds) for figure in (0, 1)]
        print("%-18s %12.0f %10.1f" % (" ".join(way), *medians))
    print()
    for other in ("cas", "jraft"):
        for link in LINKS:
            ratios = [each["machine", link][0] / each[other, link][0] for each in rounds]
            print("machine / %s, %s: %.2f (%.2f to %.2f)" % (
                other, link, statistics.median(ratios), min(ratios), max(ratios)))
    print()
    for name, paths in SOURCES.items():
        print("lines of %s: %d for the state machine, %d with start-up and client" % (
            name, lines(paths[0]), sum(map(lines, paths))))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--in-flight", type=int, default=64)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=3)
    parser.add_argument("--warm-up", type=int, default=15, help="seconds of each load before the first round")
    parser.add_argument("--heap", default="-Xmx1g")
    options = parser.parse_args()
    work = tempfile.mkdtemp(prefix="compare-machines-")
    groups = {}
    try:
        groups["balsa"] = balsa(work, options.heap, "io.balsa.bench.HotKeyLoad")
        groups["jraft"] = jraft(work, options.heap, "CounterLoad")
        counters = Counters(groups, options.in_flight)
        for way in WAYS:
            counters.measure(way, options.warm_up)
        rounds = []
        for i in range(options.rounds):
            results = {way: counters.measure(way, options.seconds) for way in (WAYS if i % 2 == 0 else WAYS[::-1])}
            rounds.append(results)
            print("   ".join("%s %s %.0f/s" % (*way, results[way][0]) for way in WAYS), flush=True)
        report(rounds)
    finally:
        for group in groups.values():
            group.stop()
        shutil.rmtree(work, ignore_errors=True)


if __name__ == "__main__":
    main()

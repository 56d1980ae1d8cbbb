#!/usr/bin/env python3
"""Balsa beside etcd on links with a round trip and a rate: ordinary calls, large values and overload.

    src/test/run --build
    src/test/bench/compare-network.py                   # three rounds, about 15 minutes
    src/test/bench/compare-network.py --rows overload,get-beside-puts --rounds 1 --only balsa
    src/test/bench/compare-network.py --rows throughput --warm-up 60 --rounds 5
    src/test/bench/compare-network.py --jar old/balsa.jar --round-trip 80

Needs root on Linux, cc, ip, nsenter, setpriv, etcd, etcdctl and h2load (Debian: gcc, iproute2, util-linux,
etcd-server, etcd-client, nghttp2-client), and python3 3.8 or later.

Three members and a client each run in a network namespace; see links.py. There are three networks. Each gets a new
cluster in every round, because TCP would otherwise remember the previous links.

  distant members  The members are a round trip apart, and the client is next to each of them.
    calls            small puts and linearizable gets, one at a time, at the leader and at a follower
    lock             the Java client acquires and releases a lock that nobody else wants
    throughput       64 puts of 100 kB in flight, for --seconds after a --warm-up
  narrow links     The same, but each link between two members carries 20 Mbit/s in each direction.
    get-beside-puts  small gets, one at a time, while 8 puts of 1 MB are in flight
    overload         32 puts of 1 MB in flight for 25 s, while etcdctl renews a lease of 10 s at each member
  distant client   The client is a round trip away, and the members are next to each other.
    large-put        puts of 1 MB, one at a time, by gRPC and by the Java client
    large-get        the Java client gets 1 MB
    list             etcdctl reads 40 values of 500 kB; compare-bulk.py has the Java client's lists

"The Java client" is the client in --jar for Balsa, and jetcd for etcd. All other puts and gets are the same gRPC calls
for both, sent by h2load. Calls go to the leader, unless the row names a follower. A time is the median
of the calls in one run. etcd runs with --snapshot-count 10000, which bounds its memory under large puts.

Printed: a Markdown table with the median of the rounds, and their range. Each round's figures go to standard error,
and so does the throughput in every 5 s of its warm-up and measurement.
"""
from __future__ import annotations

import argparse
import base64
import contextlib
import math
import os
import re
import statistics
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Callable, Iterator, NamedTuple, Tuple

from clusters import Balsa, Cluster, Etcd, alternating, call, require, work_directory
from grpc_calls import Call, Load, median_seconds
from links import TIED, Link, background, compile_forwarder, connected
from programs import Programs, add_jar_options, add_rows_option, describe, positive, prepare

MB = 1_000_000
NARROW_MEGABITS = 20
WAIT_SECONDS_MAX = 180
PUT_SECONDS_MAX = 15  # Of warm-up between two compactions, so that etcd stays below its quota of 2 GiB.
WINDOW_SECONDS = 5
SMALL_PUTS, SMALL_GETS = Load("put", "small", 256), Load("get", "small")

Figures = Iterator[Tuple[str, float]]  # The label and the value of each row.


class Trial(NamedTuple):
    """A running cluster, and what its measurements need."""
    cluster: Cluster
    round_trip_seconds: float
    java: list[str]
    args: argparse.Namespace

    def roles(self) -> list[tuple[str, int]]:
        leader = self.cluster.leader()
        return [("the leader", leader), ("a follower", (leader + 1) % 3)]

    def java_seconds(self, member: int, op: str, key: str, value_bytes: int = 0) -> float:
        """Returns the median time of the Java client's calls, or infinity if a call has failed."""
        result = subprocess.run(
            [*TIED, *self.java, self.cluster.name, self.cluster.url(member), "3", op, key, str(value_bytes)],
            capture_output=True, text=True, timeout=WAIT_SECONDS_MAX)
        if result.returncode:
            print(result.stderr, file=sys.stderr)
            return math.inf
        return statistics.median(int(nanos) / 1e9 for nanos in re.findall(r"^took (\d+)$", result.stdout, re.M))

    def store(self, keys: list[str], value_bytes: int) -> None:
        url = self.cluster.url(self.cluster.leader()) + "/v3/kv/put"
        value = base64.b64encode(os.urandom(value_bytes)).decode()
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda key: call(url, {"key": base64.b64encode(key.encode()).decode(), "value": value}, 60),
                          keys))

    def drain(self) -> None:
        """Waits until each member acknowledges a write, and has therefore caught up with the earlier writes."""
        deadline = time.monotonic() + WAIT_SECONDS_MAX
        for member in range(3):
            while True:
                try:
                    self.cluster.write(member, 10)
                    break
                except OSError as failure:
                    if time.monotonic() > deadline:
                        raise SystemExit("%s takes no write after %d s: %s" % (
                            self.cluster.name, WAIT_SECONDS_MAX, failure))
                    time.sleep(0.2)


def calls(trial: Trial) -> Figures:
    for name, load in ("put", SMALL_PUTS), ("linearizable get", SMALL_GETS):
        for role, member in trial.roles():
            seconds = median_seconds(load.run(trial.cluster, member, 2))
            yield "a %s at %s (round trips)" % (name, role), seconds / trial.round_trip_seconds


def lock(trial: Trial) -> Figures:
    for role, member in trial.roles():
        seconds = trial.java_seconds(member, "lock", "lock")
        yield "the Java client locks and unlocks at %s (round trips)" % role, seconds / trial.round_trip_seconds


def throughput(trial: Trial) -> Figures:
    load, warm_up, seconds = Load("put", "bulk", 100_000, 64), trial.args.warm_up, trial.args.seconds
    while warm_up > PUT_SECONDS_MAX:
        run_and_report(load, trial.cluster, PUT_SECONDS_MAX)
        trial.cluster.compact(trial.cluster.leader())
        warm_up -= PUT_SECONDS_MAX
    ended = run_and_report(load, trial.cluster, warm_up + seconds)
    yield "puts of 100 kB between distant members (MB/s)", megabytes_per_second(load, ended, warm_up, warm_up + seconds)


def run_and_report(load: Load, cluster: Cluster, seconds: int) -> list[Call]:
    """Runs the puts at the leader, and prints how their throughput developed."""
    ended = load.run(cluster, cluster.leader(), seconds)
    rates = [megabytes_per_second(load, ended, start, min(start + WINDOW_SECONDS, seconds))
             for start in range(0, seconds, WINDOW_SECONDS)]
    print("%-6s MB/s in windows of %d s: %s; %d puts failed" % (
        cluster.name, WINDOW_SECONDS, ", ".join(map(rounded, rates)), sum(not each.succeeded for each in ended)),
        file=sys.stderr)
    return ended


def megabytes_per_second(load: Load, ended: list[Call], start: int, end: int) -> float:
    return sum(each.succeeded and start < each.ended <= end for each in ended) * load.value_bytes / MB / (end - start)


def get_beside_puts(trial: Trial) -> Figures:
    leader = trial.cluster.leader()
    with Load("put", "bulk", MB, 8).running(trial.cluster, leader, 17):
        time.sleep(2)  # Until the puts fill the links, gets are fast, and these many gets would decide the median.
        gets = SMALL_GETS.run(trial.cluster, leader, 15)
    yield "a get beside 8 puts of 1 MB on links of %d Mbit/s (s)" % NARROW_MEGABITS, median_seconds(gets)


def overload(trial: Trial) -> Figures:
    cluster, seconds = trial.cluster, 25
    with contextlib.ExitStack() as stack:
        holders = {}
        for member in range(3):
            lease = call(cluster.url(member) + "/v3/lease/grant", {"TTL": 10})["ID"]
            holder = holders[lease] = stack.enter_context(background(
                ["etcdctl", "--endpoints", cluster.url(member), "lease", "keep-alive", "%x" % int(lease)],
                stdout=subprocess.PIPE, stderr=subprocess.DEVNULL))
            if not holder.stdout or b"keepalived" not in holder.stdout.readline():
                raise SystemExit("%s: etcdctl cannot renew a lease in an idle cluster" % cluster.name)
        puts = Load("put", "bulk", MB, 32).run(cluster, cluster.leader(), seconds)
        trial.drain()
        url = cluster.url(cluster.leader()) + "/v3/lease/timetolive"
        # etcdctl ends when it has had no renewal for a TTL. A holder must then give up its lock.
        lost = sum(int(call(url, {"ID": lease}, 30).get("TTL", 0)) <= 0 or holder.poll() is not None
                   for lease, holder in holders.items())
    yield "leases lost, of 3, while another client overloads links of %d Mbit/s" % NARROW_MEGABITS, lost
    megabits = sum(put.succeeded for put in puts) * 8 / seconds
    yield "acknowledged share of the link under that overload (%)", 100 * megabits / NARROW_MEGABITS


def large_put(trial: Trial) -> Figures:
    leader = trial.cluster.leader()
    seconds = median_seconds(Load("put", "bulk", MB).run(trial.cluster, leader, 4 + int(30 * trial.round_trip_seconds)))
    yield "a distant gRPC client puts 1 MB (round trips)", seconds / trial.round_trip_seconds
    seconds = trial.java_seconds(leader, "put", "bulk", MB)
    yield "the distant Java client puts 1 MB (round trips)", seconds / trial.round_trip_seconds


def large_get(trial: Trial) -> Figures:
    trial.store(["large"], MB)
    seconds = trial.java_seconds(trial.cluster.leader(), "get", "large", MB)
    yield "the distant Java client gets 1 MB (round trips)", seconds / trial.round_trip_seconds


def list_prefix(trial: Trial) -> Figures:
    trial.store(["list/%d" % i for i in range(40)], MB // 2)
    leader = trial.cluster.leader()
    began = time.monotonic()
    result = subprocess.run([*TIED, "etcdctl", "--endpoints", trial.cluster.url(leader), "--command-timeout",
                             "%ds" % WAIT_SECONDS_MAX, "get", "--prefix", "list/"], stdout=subprocess.PIPE)
    is_complete = result.returncode == 0 and len(result.stdout) > 20 * MB
    yield "a distant etcdctl lists 20 MB (s)", time.monotonic() - began if is_complete else math.inf


class Scenario(NamedTuple):
    between_members: Link
    to_client: Link
    warm_up_seconds: int  # Of puts, and of gets. The JIT compilers matter most where a call takes one round trip.
    measurements: dict[str, Callable[[Trial], Figures]]


def scenarios(round_trip_millis: float) -> list[Scenario]:
    near, distant, narrow = Link(), Link(round_trip_millis), Link(round_trip_millis, NARROW_MEGABITS)
    return [
        Scenario(distant, near, 5, {"calls": calls, "lock": lock, "throughput": throughput}),
        Scenario(narrow, near, 2, {"get-beside-puts": get_beside_puts, "overload": overload}),
        Scenario(near, distant, 2, {"large-put": large_put, "large-get": large_get, "list": list_prefix}),
    ]


def measure(system: str, scenario: Scenario, programs: Programs, forwarder: str,
            args: argparse.Namespace) -> dict[str, float]:
    """Runs the chosen measurements of the scenario on a new network and a new cluster."""
    figures = {}
    with work_directory(args) as work, \
            connected(forwarder, scenario.between_members, scenario.to_client) as network:
        cluster = (Etcd(work, network, has_large_puts=True) if system == "etcd"
                   else Balsa(work, programs.launcher, args.java_options, network=network))
        try:
            cluster.start()
            trial = Trial(cluster, args.round_trip / 1000, programs.command("TimedCalls"), args)
            trial.drain()
            for load in SMALL_PUTS, SMALL_GETS:
                load._replace(in_flight=256).run(cluster, cluster.leader(), scenario.warm_up_seconds)
            for name, measurement in scenario.measurements.items():
                if name in args.rows:
                    trial.drain()
                    for label, value in measurement(trial):
                        print("%-6s %s: %s" % (system, label, rounded(value)), file=sys.stderr)
                        figures[label] = value
        finally:
            cluster.stop()
    return figures


def rounded(value: float) -> str:
    if math.isinf(value):
        return "failed"
    return "%.0f" % value if isinstance(value, int) or value >= 100 else "%.*f" % (1 if value >= 10 else 2, value)


def cell(values: list[float]) -> str:
    median = rounded(statistics.median(values))
    return median if min(values) == max(values) else "%s (%s to %s)" % (
        median, rounded(min(values)), rounded(max(values)))


def parse_arguments() -> argparse.Namespace:
    rows = [name for scenario in scenarios(0) for name in scenario.measurements]
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_rows_option(parser, rows)
    parser.add_argument("--rounds", type=positive, default=3)
    parser.add_argument("--warm-up", type=positive, default=15, help="seconds, of the row throughput")
    parser.add_argument("--seconds", type=positive, default=5, help="of the row throughput")
    parser.add_argument("--round-trip", type=float, default=40, help="in milliseconds")
    add_jar_options(parser)
    args = parser.parse_args()
    if not 1 <= args.round_trip <= 500:
        parser.error("--round-trip: found %g, expected 1 to 500" % args.round_trip)
    for program, package in (("cc", "gcc"), ("ip", "iproute2"), ("nsenter", "util-linux"), ("setpriv", "util-linux"),
                             ("h2load", "nghttp2-client"), ("etcdctl", "etcd-client")):
        require(parser, program, package)
    if args.only != "balsa":
        require(parser, "etcd", "etcd-server")
    return args


def main() -> None:
    args = parse_arguments()
    systems = [args.only] if args.only else ["balsa", "etcd"]
    chosen = [scenario for scenario in scenarios(args.round_trip) if set(scenario.measurements) & set(args.rows)]
    table: dict[str, dict[str, list[float]]] = {}
    with work_directory(args) as work:
        programs, forwarder = prepare(args, work, "TimedCalls"), compile_forwarder(work)
        description = describe(programs, args)
        for number in range(args.rounds):
            for scenario in chosen:
                for system in alternating(systems, number):
                    for label, value in measure(system, scenario, programs, forwarder, args).items():
                        table.setdefault(label, {}).setdefault(system, []).append(value)
    print("| at a round trip of %g ms | %s |" % (args.round_trip, " | ".join(systems).replace("balsa", "Balsa")))
    print("| --- |" + " --- |" * len(systems))
    for label, values in table.items():
        print("| %s | %s |" % (label, " | ".join(cell(values[system]) for system in systems)))
    print("\n" + description)


if __name__ == "__main__":
    main()

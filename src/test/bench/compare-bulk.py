#!/usr/bin/env python3
"""Balsa beside etcd: lists, mirrors, large gets, ranges and puts, backups, transactions, watches and lease renewals.

    src/test/run --build
    src/test/bench/compare-bulk.py                      # three rounds, about 12 minutes
    src/test/bench/compare-bulk.py --rows put-10k,put-100k --warm-up 60 --rounds 5
    src/test/bench/compare-bulk.py --rows list-large,distant-list-large --only balsa --jar old/balsa.jar

Needs etcd, etcdctl and h2load (Debian: etcd-server, etcd-client, nghttp2-client), and python3 3.8 or later. The distant rows also need root
on Linux, cc, ip, nsenter and setpriv (Debian: gcc, iproute2, util-linux); see links.py.

There are six groups of rows. Each group gets a new cluster of Balsa and a new cluster of etcd, and warms each up for
--warm-up seconds, which its chosen rows share. Then the clusters take turns, in an order that changes in every round.

  reads            "large" means 40 values of 500 kB, and "small" means 10,000 values of 256 bytes.
    list-large, list-small              one Java client lists the keys again and again
    first-list-large, first-list-small  a warm JVM creates a Java client, which connects and lists the keys once
    mirror-large, mirror-small          one Java client starts a mirror; jetcd gets the keys and creates a watch
    range                               one gRPC range returns the large values
  large values     "medium" means 400 values of 25 kB. The store also holds the large values.
    gets-medium, gets-large             one Java client gets each key, one after another
    events-medium, events-large         one Java client watches from revision 1, until it has the put of each key
    backup                              one Java client downloads a backup of both sets of keys, and discards it
  small calls
    txn                                 transactions that compare a key's value and put the key, 64 in flight
    watch-1, watch-1000                 puts, one at a time, to a key with so many watchers, each on its own stream
    renew                               renewals of 1,000 leases on one stream, with one in flight for each lease
  large puts
    put-10k, put-100k                   puts of one key, 64 in flight
  distant reads    The client is a round trip of 40 ms away from the members.
    distant-list-large and so on        the six rows of the Java client
  distant commands The command line is 40 ms away: balsa, with its AOT cache, or etcdctl. The time includes its start.
    distant-command-get                 get --prefix prints the large values into a file
    distant-command-save                snapshot save writes them into a file

"The Java client" is the client in --jar for Balsa, and jetcd for etcd. The other rows send the same gRPC calls to both.
All calls go to the leader. A time is the median of the calls, or of the events, in one run. A wrong or missing answer
ends the benchmark. For the large puts, etcd runs with --snapshot-count 10000, which bounds its memory.

Printed: a Markdown table with the median of the rounds, and the median and range of the rounds' ratios. A ratio above 1
means that Balsa is faster. Each round's figure goes to standard error.
"""
from __future__ import annotations

import argparse
import base64
import contextlib
import math
import os
import statistics
import subprocess
import sys
import time
import zlib
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Callable, NamedTuple

import h2load
from clusters import Balsa, Cluster, Etcd, Loopback, alternating, call, require, spread, work_directory
from links import Link, compile_forwarder, connected
from machine import cpu_seconds
from programs import Application, Programs, add_jar_options, add_rows_option, describe, positive, prepare

MB = 1_000_000
ROUND_TRIP_MILLIS = 40
IN_FLIGHT = 64
PUT_SECONDS_MAX = 8  # Between two compactions, so that etcd stays below its quota of 2 GiB.
SETTLE_SECONDS_MAX = 2


class Keys(NamedTuple):
    """Keys with a common prefix and random values."""
    name: str
    count: int
    value_bytes: int
    label: str

    @property
    def prefix(self) -> str:
        return self.name + "/"


LARGE = Keys("large", 40, 500_000, "40 values of 500 kB")
MEDIUM = Keys("medium", 400, 25_000, "400 values of 25 kB")
SMALL = Keys("small", 10_000, 256, "10,000 values of 256 bytes")


class Trial:
    """A running cluster, with the keys and the Java programs that its measurements have needed so far."""

    def __init__(self, cluster: Cluster, programs: Programs, stack: contextlib.ExitStack) -> None:
        self.cluster, self.programs, self.stack = cluster, programs, stack
        self.leader = cluster.leader()
        self.url = cluster.url(self.leader)
        self.checksums: dict[Keys, int] = {}
        self.applications: dict[str, Application] = {}

    def application(self, name: str, *arguments: str) -> Application:
        if name not in self.applications:
            self.applications[name] = Application(self.programs.command(name, *arguments), self.cluster.directory)
            self.stack.callback(self.applications[name].stop)
        return self.applications[name]

    def store(self, keys: Keys) -> int:
        """Writes the keys, unless they exist. Returns the CRC-32 of all keys and values, in key order."""
        if keys not in self.checksums:
            items = [(b"%s%010d" % (keys.prefix.encode(), i), os.urandom(keys.value_bytes)) for i in range(keys.count)]
            puts = [{"request_put": {"key": base64.b64encode(key).decode(), "value": base64.b64encode(value).decode()}}
                    for key, value in items]
            size = min(100, MB // keys.value_bytes)
            with ThreadPoolExecutor(8) as pool:
                list(pool.map(lambda i: call(self.url + "/v3/kv/txn", {"success": puts[i:i + size]}, 60),
                              range(0, keys.count, size)))
            self.checksums[keys] = zlib.crc32(b"".join(key + value for key, value in items))
        return self.checksums[keys]

    def load(self, method: str, message: bytes, in_flight: int, seconds: int, **expected) -> dict[str, float]:
        request = h2load.grpc_call(self.cluster, method, self.leader, message)
        return h2load.repeat(self.cluster, self.leader, request, in_flight, seconds, self.cluster.directory, **expected)

    def settle(self) -> None:
        """Waits briefly for the members' background work, which would slow the other cluster down."""
        deadline = time.monotonic() + SETTLE_SECONDS_MAX
        while time.monotonic() < deadline:
            before = cpu_seconds(self.cluster.processes)
            time.sleep(0.2)
            if cpu_seconds(self.cluster.processes) - before < 0.04:
                return


def read_millis(op: str, keys: Keys, trial: Trial, seconds: int) -> float:
    checksum = trial.store(keys)
    application = trial.application("TimedLists", trial.cluster.name, trial.url)
    return statistics.median(application.request(op, keys.prefix, keys.count, checksum, seconds)) / 1e6


def backup_millis(trial: Trial, seconds: int) -> float:
    trial.store(MEDIUM)
    return read_millis("backup", LARGE, trial, seconds)


def command_millis(is_save: bool, trial: Trial, _seconds: int) -> float:
    """Runs the command once."""
    trial.store(LARGE)
    program = "etcdctl" if trial.cluster.name == "etcd" else trial.programs.launcher
    printed, saved = (os.path.join(trial.cluster.directory, name) for name in ("printed", "saved"))
    words = ["snapshot", "save", saved] if is_save else ["get", "--prefix", LARGE.prefix]
    with open(printed, "wb") as output:
        began = time.monotonic()
        subprocess.run([program, *words, "--endpoints", trial.url], stdout=output, stderr=output, check=True, timeout=300)
        millis = (time.monotonic() - began) * 1000
    if os.path.getsize(saved if is_save else printed) < LARGE.count * LARGE.value_bytes:
        raise SystemExit("%s: the result of %s is too short" % (trial.cluster.name, " ".join(words)))
    return millis


def range_millis(trial: Trial, seconds: int) -> float:
    trial.store(LARGE)
    start = LARGE.prefix.encode()
    message = h2load.field(1, start) + h2load.field(2, start[:-1] + bytes([start[-1] + 1]))
    return trial.load("Range", message, 1, seconds, response_bytes=LARGE.count * LARGE.value_bytes)["p50"]


def txn_rate(trial: Trial, seconds: int) -> float:
    """A transaction whose comparison fails writes nothing, so the check of the revision would notice it."""
    key, value = b"txn", os.urandom(256)
    call(trial.url + "/v3/kv/put", {"key": base64.b64encode(key).decode(), "value": base64.b64encode(value).decode()})
    value_is_equal = b"\x10\x03" + h2load.field(3, key) + h2load.field(7, value)  # A Compare with the target VALUE.
    put = h2load.field(2, h2load.field(1, key) + h2load.field(2, value))
    message = h2load.field(1, value_is_equal) + h2load.field(2, put)
    return trial.load("Txn", message, IN_FLIGHT, seconds, is_write=True)["rate"]


def event_millis(watchers: int, trial: Trial, seconds: int) -> float:
    median_nanos, = trial.application("GrpcStreams", trial.url).request("watch", watchers, seconds)
    return median_nanos / 1e6


def renewal_rate(trial: Trial, seconds: int) -> float:
    renewals, nanos = trial.application("GrpcStreams", trial.url).request("renew", 1000, seconds)
    return renewals * 1e9 / nanos


def put_megabytes(value_bytes: int, trial: Trial, seconds: int) -> float:
    message = h2load.field(1, b"bulk") + h2load.field(2, os.urandom(value_bytes))
    puts = 0.0
    for start in range(0, seconds, PUT_SECONDS_MAX):
        part = min(PUT_SECONDS_MAX, seconds - start)
        puts += trial.load("Put", message, IN_FLIGHT, part, is_write=True)["rate"] * part
        trial.cluster.compact(trial.leader)
    trial.settle()
    return puts * value_bytes / MB / seconds


class Row(NamedTuple):
    name: str
    label: str
    unit: str
    measure: Callable[[Trial, int], float]  # Runs for so many seconds.

    def speed_ratio(self, balsa: float, etcd: float) -> float:
        return etcd / balsa if self.unit == "ms" else balsa / etcd


class Group(NamedTuple):
    rows: list[Row]
    is_distant: bool = False
    has_large_puts: bool = False


JAVA_ROWS = [
    Row("%s-%s" % (op, keys.name), label % keys.label, "ms", partial(read_millis, op, keys))
    for op, label in (("list", "the Java client lists %s"), ("first-list", "a new Java client connects and lists %s"),
                      ("mirror", "the Java client starts a mirror of %s"))
    for keys in (LARGE, SMALL)]

GROUPS = [
    Group([*JAVA_ROWS, Row("range", "a gRPC range of " + LARGE.label, "ms", range_millis)]),
    Group([*(Row("%s-%s" % (op, keys.name), label % keys.label, "ms", partial(read_millis, op, keys))
             for op, label in (("gets", "the Java client gets %s, one after another"),
                               ("events", "the Java client's watch catches up on %s"))
             for keys in (MEDIUM, LARGE)),
           Row("backup", "the Java client downloads a backup of 30 MB of values", "ms", backup_millis)]),
    Group([Row("txn", "compare-and-put transactions, %d in flight" % IN_FLIGHT, "ops/s", txn_rate),
           Row("watch-1", "latency from a put to its event, 1 watcher", "ms", partial(event_millis, 1)),
           Row("watch-1000", "latency from a put to its event, 1,000 watchers", "ms", partial(event_millis, 1000)),
           Row("renew", "renewals of 1,000 leases on one stream", "ops/s", renewal_rate)]),
    Group([Row("put-%dk" % size, "gRPC puts of %d kB, %d in flight" % (size, IN_FLIGHT), "MB/s",
               partial(put_megabytes, size * 1000)) for size in (10, 100)], has_large_puts=True),
    # These groups are last, because links.connected never returns this process to the machine's network.
    Group([row._replace(name="distant-" + row.name, label="%s, %d ms away" % (row.label, ROUND_TRIP_MILLIS))
           for row in JAVA_ROWS], is_distant=True),
    Group([Row("distant-command-" + name, "%s %s, %d ms away" % (label, LARGE.label, ROUND_TRIP_MILLIS), "ms",
               partial(command_millis, name == "save"))
           for name, label in (("get", "the command line prints"), ("save", "the command line saves"))], is_distant=True),
]


def measure(group: Group, programs: Programs, args: argparse.Namespace, table: list[str]) -> None:
    """Starts the clusters of the group, and appends a line to the table for each row."""
    with work_directory(args) as work, contextlib.ExitStack() as stack:
        network = Loopback()
        if group.is_distant:
            network = stack.enter_context(connected(compile_forwarder(work), Link(), Link(ROUND_TRIP_MILLIS)))
        trials = []
        for system in args.systems:
            cluster = (Etcd(work, network, group.has_large_puts) if system == "etcd"
                       else Balsa(work, programs.launcher, args.java_options, network=network))
            stack.callback(cluster.stop)
            cluster.start()
            trials.append(Trial(cluster, programs, stack))
            for row in group.rows:
                run(row, trials[-1], math.ceil(args.warm_up / len(group.rows)), "warm-up")
        for row in group.rows:
            figures: dict[str, list[float]] = {system: [] for system in args.systems}
            for number in range(args.rounds):
                for trial in alternating(trials, number):
                    figures[trial.cluster.name].append(run(row, trial, args.seconds, "round %d" % (number + 1)))
            cells = ["%s (%s)" % (row.label, row.unit), *(rounded(statistics.median(x)) for x in figures.values())]
            if not args.only:
                cells.append(spread(list(map(row.speed_ratio, figures["balsa"], figures["etcd"]))))
            table.append(table_line(cells))


def run(row: Row, trial: Trial, seconds: int, phase: str) -> float:
    figure = row.measure(trial, seconds)
    if trial.cluster.leader() != trial.leader:
        raise SystemExit("%s: the leader changed during %s" % (trial.cluster.name, row.name))
    print("%-6s %s, %s: %s %s" % (trial.cluster.name, row.name, phase, rounded(figure), row.unit), file=sys.stderr)
    return figure


def rounded(value: float) -> str:
    """Keeps three significant digits."""
    decimals = 2 - math.floor(math.log10(value))
    return format(round(value, decimals), ",.%df" % max(0, decimals))


def table_line(cells: list[str]) -> str:
    return "| %s |" % " | ".join(cells)


def parse_arguments() -> argparse.Namespace:
    names = [row.name for group in GROUPS for row in group.rows]
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_rows_option(parser, names)
    parser.add_argument("--rounds", type=positive, default=3)
    parser.add_argument("--seconds", type=positive, default=2, help="of one row, in each round")
    parser.add_argument("--warm-up", type=positive, default=14, help="seconds for each cluster of a group")
    add_jar_options(parser)
    args = parser.parse_args()
    chosen = (group._replace(rows=[row for row in group.rows if row.name in args.rows]) for group in GROUPS)
    args.groups = [group for group in chosen if group.rows]
    args.systems = [args.only] if args.only else ["balsa", "etcd"]
    if {"range", "txn", "put-10k", "put-100k"} & set(args.rows):
        require(parser, "h2load", "nghttp2-client")
    if "etcd" in args.systems:
        require(parser, "etcd", "etcd-server")
        require(parser, "etcdctl", "etcd-client")
    if any(group.is_distant for group in args.groups):
        if os.geteuid():
            parser.error("the distant rows need root: run as root, or choose other --rows")
        for program, package in ("cc", "gcc"), ("ip", "iproute2"), ("nsenter", "util-linux"), ("setpriv", "util-linux"):
            require(parser, program, package)
    return args


def main() -> None:
    args = parse_arguments()
    heading = ["measurement", *(system.replace("balsa", "Balsa") for system in args.systems)]
    if not args.only:
        heading.append("Balsa's speed ÷ etcd's (range)")
    table = [table_line(heading), table_line(["---"] * len(heading))]
    with work_directory(args) as work:
        programs = prepare(args, work, "TimedLists", "GrpcStreams", "Commands")
        description = describe(programs, args)
        try:
            for group in args.groups:
                measure(group, programs, args, table)
        finally:  # A failure does not discard the rows that are complete.
            print(*table, "", description, sep="\n")


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""Throughput, latency, startup time and memory: three Balsa members beside three of etcd.

    mvn -q package -Dmaven.test.skip
    src/test/bench/compare-etcd.py                      # puts and gets, 1, 64 and 1,000 in flight
    src/test/bench/compare-etcd.py --ops put --in-flight 1000 --rounds 3 --seconds 8
    src/test/bench/compare-etcd.py --only balsa --api v1

Needs etcd and h2load (Debian: etcd-server, nghttp2-client), python3 3.8 or later, and target/balsa.

Both clusters run at the same time, on loopback addresses, with their data in --work (on the same
disk; fsync is on in both). Only one is under load at a time: in every round each has its turn, and
the order changes from round to round, so that the machine's drift hits both. h2load sends the same
gRPC calls to each leader over cleartext HTTP/2: a Put, or a linearizable Range, of one key with a
random value. With --api v1, Balsa gets PUT and GET /v1/kv/... instead.

h2load does not look at the status of a gRPC call. So a run counts only if every response had HTTP
status 200, and the revision grew by one for each put, or the responses to gets carried the value.

Printed: the median over the rounds of each figure, and of the rounds' ratios Balsa / etcd. "cpu"
is the CPU time of the three members per request, "oth" the share of the machine that other
processes used: a run with much of it says little.
"""
import argparse
import os
import re
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time

from clusters import Balsa, Etcd
from machine import busy_seconds, cpu_seconds, resident_mib

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", "..", ".."))
KEY = "compare"


def body(cluster, content):
    path = os.path.join(cluster.directory, "body")
    with open(path, "wb") as file:
        file.write(content)
    return ["-d", path]


def request(cluster, op, i, args):
    """The arguments of h2load."""
    if cluster.name == "balsa" and args.api == "v1":
        put = body(cluster, args.value) + ["-H", ":method: PUT"] if op == "put" else []
        return put + [cluster.url(i) + "/v1/kv/" + KEY]
    message = b"\x0a" + varint(len(KEY)) + KEY.encode()
    if op == "put":
        message += b"\x12" + varint(len(args.value)) + args.value
    frame = b"\x00" + len(message).to_bytes(4, "big") + message  # Not compressed.
    return body(cluster, frame) + [
        "-H", "content-type: application/grpc", "-H", "te: trailers",
        cluster.url(i) + "/etcdserverpb.KV/" + ("Put" if op == "put" else "Range")]


def varint(n):
    out = bytearray()
    while n > 0x7F:
        out.append(n & 0x7F | 0x80)
        n >>= 7
    return bytes(out + bytes([n]))


def load(cluster, op, in_flight, seconds, args, work):
    """One run of h2load against the leader."""
    connections = max(1, min(50, in_flight // 8))
    streams = max(1, in_flight // connections)
    leader = cluster.leader()
    times = os.path.join(work, "times.tsv")
    command = ["h2load", "-c", str(connections), "-m", str(streams), "-t", "1", "-D", str(seconds),
               "--log-file", times] + request(cluster, op, leader, args)
    revision = cluster.revision(leader)
    cpu, machine, clock = cpu_seconds(cluster.processes), busy_seconds(), time.monotonic()
    before = os.times()
    out = subprocess.run(command, capture_output=True, text=True, timeout=seconds + 60)
    after = os.times()
    wall = time.monotonic() - clock
    machine, cpu = busy_seconds() - machine, cpu_seconds(cluster.processes) - cpu
    client = (after.children_user - before.children_user
              + after.children_system - before.children_system)
    grew = cluster.revision(leader) - revision

    if cluster.leader() != leader:
        raise SystemExit("%s: the leader changed during the run" % cluster.name)
    micros = []
    with open(times) as log:
        for line in log:
            _, status, duration = line.split()
            if status == "0":
                continue  # Under way when the time was over.
            if status != "200":
                raise SystemExit("%s answered %s" % (cluster.name, status))
            micros.append(int(duration))
    os.remove(times)
    summary = re.search(r"(\d+) succeeded, (\d+) failed, (\d+) errored, (\d+) timeout", out.stdout)
    if out.returncode or not micros or not summary or any(int(n) for n in summary.groups()[1:]):
        raise SystemExit("h2load: %s%s" % (out.stdout, out.stderr))
    answered = int(summary[1])
    data = int(re.search(r"\((\d+)\) data", out.stdout)[1])
    if op == "get" and data < answered * len(args.value):
        raise SystemExit("%s: %d responses carried only %d bytes" % (cluster.name, answered, data))
    if op == "put" and grew < answered:
        raise SystemExit("%s: revision grew by %d for %d answers" % (cluster.name, grew, answered))
    micros.sort()
    return {
        "rate": answered / seconds,
        "p50": micros[len(micros) // 2] / 1000,
        "p99": micros[len(micros) * 99 // 100] / 1000,
        "cpu": cpu * 1e6 / answered,
        "oth": max(0.0, machine - cpu - client) / wall / os.cpu_count() * 100,
    }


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
    parser.add_argument("--only", choices=["balsa", "etcd"])
    parser.add_argument("--launcher", default=os.path.join(ROOT, "target", "balsa"))
    parser.add_argument("--java-options", default="-Xmx512m")
    parser.add_argument("--work", default=os.path.join(ROOT, "target", "bench"))
    args = parser.parse_args()
    needed = {"h2load": "nghttp2-client"}
    if args.only != "balsa":
        needed["etcd"] = "etcd-server"
    for program, package in needed.items():
        if not shutil.which(program):
            parser.error("no %s: install the package %s" % (program, package))
    if args.only != "etcd" and not os.path.isfile(args.launcher):
        parser.error("no %s: run mvn package first" % args.launcher)

    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    os.makedirs(args.work, exist_ok=True)
    work = tempfile.mkdtemp(prefix="compare-", dir=args.work)
    args.value = os.urandom(args.value_bytes)
    ops = args.ops.split(",")
    clusters = [cluster for cluster in (Balsa(work, args.launcher, args.java_options), Etcd(work))
                if args.only in (None, cluster.name)]
    try:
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
    finally:
        for cluster in clusters:
            cluster.stop()
        shutil.rmtree(work, ignore_errors=True)


def measure(clusters, op, in_flight, args, work):
    runs = {cluster.name: [] for cluster in clusters}
    for i in range(args.rounds):
        for cluster in clusters if i % 2 == 0 else clusters[::-1]:
            runs[cluster.name].append(load(cluster, op, in_flight, args.seconds, args, work))
    median = lambda name, field: statistics.median(run[field] for run in runs[name])
    print("%s, %d bytes, %d in flight, %d rounds" % (op, args.value_bytes, in_flight, args.rounds))
    for name in runs:
        print("  %-6s %7.0f ops/s  p50 %6.2f ms  p99 %7.2f ms  cpu %6.1f us  oth %2.0f%%" % (
            name, *(median(name, field) for field in ("rate", "p50", "p99", "cpu", "oth"))))
    if len(runs) == 2:
        ratios = [a["rate"] / b["rate"] for a, b in zip(runs["balsa"], runs["etcd"])]
        cpu = [a["cpu"] / b["cpu"] for a, b in zip(runs["balsa"], runs["etcd"])]
        print("  balsa / etcd: throughput %.2f (%.2f to %.2f), cpu %.2f" % (
            statistics.median(ratios), min(ratios), max(ratios), statistics.median(cpu)))
    sys.stdout.flush()


if __name__ == "__main__":
    main()

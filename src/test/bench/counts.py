#!/usr/bin/env python3
"""What one request costs three members, counted: a put, a linearizable get, and a lock.

    mvn -q -Pserver package && target/balsa archive
    src/test/bench/counts.py
    src/test/bench/counts.py --ops put --at follower --threads

Needs perf (Debian: linux-perf) with the right to trace system calls, jcmd, and target/balsa.

For each operation a new cluster starts, and "balsa bench" sends one request at a time. The first
minute is the warm-up; the methods that the leader compiled in it are counted. Then follow the
counts per operation, summed over the three members. They include the heartbeats and timers of that
time. A lock is one acquisition and one release.
"""
import argparse
import collections
import glob
import json
import os
import re
import subprocess
import urllib.request

from clusters import Balsa, add_options, work_directory
from machine import cpu_seconds


def peer_messages(cluster):
    total = 0
    for i in range(3):
        with urllib.request.urlopen(cluster.url(i) + "/metrics", timeout=5) as response:
            text = response.read().decode()
        total += sum(map(float, re.findall(r"^balsa_peer_sent_messages_total\S* (\S+)", text, re.M)))
    return total


def switches(cluster):
    """By member and thread name; threads that have ended are missing."""
    counts = collections.Counter()
    for i, process in enumerate(cluster.processes):
        for path in glob.glob("/proc/%d/task/*/status" % process.pid):
            try:
                with open(path) as file:
                    status = file.read()
            except OSError:
                continue
            thread = (i, re.search(r"Name:\s(.*)", status)[1], path.split("/")[4])
            counts[thread] = sum(map(int, re.findall(r"ctxt_switches:\s(\d+)", status)))
    return counts


def jcmd(process, command):
    return subprocess.run(["jcmd", str(process.pid), *command], check=True, text=True,
                          capture_output=True, timeout=60).stdout


def compiled_methods(process):
    return int(re.search(r"sun.ci.totalCompiles=(\d+)", jcmd(process, ["PerfCounter.print"]))[1])


def allocated_bytes(cluster):
    """By the threads that are alive, to three or four digits each."""
    units = {"B": 1, "K": 2**10, "M": 2**20, "G": 2**30}
    return sum(int(number) * units[unit] for process in cluster.processes for number, unit
               in re.findall(r"allocated=(\d+)([BKMG])", jcmd(process, ["Thread.print", "-e"])))


def bench(cluster, op, member, seconds, prefix=()):
    """Returns the number of operations, and what the command wrote to stderr."""
    run = subprocess.run(
        [*prefix, cluster.launcher, "bench", op, "--json", "--endpoints", cluster.url(member),
         "--in-flight", "1", "--connections", "1", "--keys", "100", "--warm-up", "0",
         "--seconds", str(seconds)], text=True, capture_output=True, timeout=seconds + 60)
    if run.returncode:
        raise SystemExit(run.stdout + run.stderr)
    return json.loads(run.stdout)["requests"]["count"], run.stderr


def count(cluster, op, args):
    leader = cluster.leader()
    member = leader if args.at == "leader" else (leader + 1) % 3
    compiled = compiled_methods(cluster.processes[leader])
    bench(cluster, op, member, args.warm_up)
    compiled = compiled_methods(cluster.processes[leader]) - compiled

    allocated, messages = allocated_bytes(cluster), peer_messages(cluster)
    switched, cpu = switches(cluster), cpu_seconds(cluster.processes)
    pids = ",".join(str(process.pid) for process in cluster.processes)
    perf = ["perf", "stat", "-x", ",", "-e", "raw_syscalls:sys_enter", "-p", pids, "--"]
    done, report = bench(cluster, op, member, args.seconds, perf)
    switched, cpu = switches(cluster) - switched, cpu_seconds(cluster.processes) - cpu
    messages, allocated = peer_messages(cluster) - messages, allocated_bytes(cluster) - allocated
    calls = int(re.search(r"^(\d+),.*raw_syscalls", report, re.M)[1])

    print("%-5s %8.1f %8.1f %8.1f %9.0f %8d %8.0f %7.0f" % (
        op, messages / done, calls / done, sum(switched.values()) / done, allocated / done,
        compiled, cpu * 1e6 / done, done / args.seconds), flush=True)
    if args.threads:
        for (i, name, _), n in sorted(switched.items()):
            if n >= done / 20:
                role = "leader" if i == leader else "follower"
                print("        %-8s n%d %-16s %5.2f" % (role, i + 1, name, n / done))


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--ops", default="put,get,lock", help="comma-separated")
    parser.add_argument("--at", choices=["leader", "follower"], default="leader")
    parser.add_argument("--warm-up", type=int, default=60, help="seconds")
    parser.add_argument("--seconds", type=int, default=15)
    parser.add_argument("--threads", action="store_true", help="list the switches of each thread")
    add_options(parser)
    args = parser.parse_args()
    print("op    messages syscalls switches allocated compiled   cpu us   ops/s")
    for op in args.ops.split(","):
        with work_directory(args) as work:
            cluster = Balsa(work, args.launcher, args.java_options)
            try:
                cluster.start()
                count(cluster, op, args)
            finally:
                cluster.stop()


if __name__ == "__main__":
    main()

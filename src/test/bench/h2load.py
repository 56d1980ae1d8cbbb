"""One request, such as a put or a get, sent repeatedly by h2load (Debian: nghttp2-client) over cleartext HTTP/2.

h2load does not look at the status of a gRPC call. So a run counts only if every response had HTTP
status 200, and the revision grew by one for each write, or the responses to reads carried the values.
"""
import os
import re
import subprocess
import time

from machine import busy_seconds, cpu_seconds

KEY = "compare"


def body(cluster, op, content):
    path = os.path.join(cluster.directory, op + ".body")
    with open(path, "wb") as file:
        file.write(content)
    return ["-d", path]


def request(cluster, op, i, args):
    """The arguments of h2load."""
    if cluster.name != "etcd" and args.api == "v1":
        put = body(cluster, op, args.value) + ["-H", ":method: PUT"] if op == "put" else []
        return put + [cluster.url(i) + "/v1/kv/" + KEY]
    return grpc_request(cluster, op, i, KEY, args.value)


def grpc_request(cluster, op, i, key, value):
    """The arguments of h2load for a Put or a linearizable Range at member i."""
    if op == "put":
        return grpc_call(cluster, "Put", i, field(1, key.encode()) + field(2, value))
    return grpc_call(cluster, "Range", i, field(1, key.encode()))


def grpc_call(cluster, method, i, message):
    """The arguments of h2load for a method of the KV service at member i."""
    frame = b"\x00" + len(message).to_bytes(4, "big") + message  # Not compressed.
    return body(cluster, method, frame) + [
        "-H", "content-type: application/grpc", "-H", "te: trailers", cluster.url(i) + "/etcdserverpb.KV/" + method]


def field(number, content):
    """Encodes a protobuf field that holds bytes or a message."""
    return varint(number << 3 | 2) + varint(len(content)) + content


def varint(n):
    out = bytearray()
    while n > 0x7F:
        out.append(n & 0x7F | 0x80)
        n >>= 7
    return bytes(out + bytes([n]))


def load(cluster, op, in_flight, seconds, args, work):
    """One run of puts or gets against the leader."""
    leader = cluster.leader()
    return repeat(cluster, leader, request(cluster, op, leader, args), in_flight, seconds, work,
                  is_write=op == "put", response_bytes=len(args.value) if op == "get" else 0)


def repeat(cluster, leader, arguments, in_flight, seconds, work, is_write=False, response_bytes=0):
    """One run of h2load with the arguments of a request. Each response must have at least response_bytes."""
    connections = max(1, min(50, in_flight // 8))
    streams = max(1, in_flight // connections)
    times = os.path.join(work, "times.tsv")
    command = ["h2load", "-c", str(connections), "-m", str(streams), "-t", "1", "-D", str(seconds),
               "--log-file", times] + arguments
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
    if data < answered * response_bytes:
        raise SystemExit("%s: %d responses carried only %d bytes" % (cluster.name, answered, data))
    if is_write and grew < answered:
        raise SystemExit("%s: revision grew by %d for %d answers" % (cluster.name, grew, answered))
    micros.sort()
    return {
        "rate": answered / seconds,
        "p50": micros[len(micros) // 2] / 1000,
        "p99": micros[len(micros) * 99 // 100] / 1000,
        "cpu": cpu * 1e6 / answered,
        "oth": max(0.0, machine - cpu - client) / wall / os.cpu_count() * 100,
    }

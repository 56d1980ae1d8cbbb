"""What the comparisons in this directory ask of the machine."""
import os
import random
import socket

TICKS = os.sysconf("SC_CLK_TCK")


def free_ports(count):
    """Below the range that the kernel gives to outgoing connections."""
    ports = []
    while len(ports) < count:
        port = random.randrange(12000, 32000)
        with socket.socket() as probe:
            try:
                probe.bind(("127.0.0.1", port))
            except OSError:
                continue
        if port not in ports:
            ports.append(port)
    return ports


def cpu_seconds(processes):
    """That the processes have used so far."""
    total = 0
    for process in processes:
        with open("/proc/%d/stat" % process.pid) as stat:
            fields = stat.read().rsplit(")", 1)[1].split()
        total += int(fields[11]) + int(fields[12])
    return total / TICKS


def busy_seconds():
    """CPU time that anybody has used on this machine."""
    with open("/proc/stat") as stat:
        fields = [int(x) for x in stat.readline().split()[1:9]]
    return (sum(fields) - fields[3] - fields[4]) / TICKS


def resident_mib(processes):
    """The sum of their RSS."""
    pages = 0
    for process in processes:
        with open("/proc/%d/statm" % process.pid) as statm:
            pages += int(statm.read().split()[1])
    return pages * os.sysconf("SC_PAGE_SIZE") / 2**20

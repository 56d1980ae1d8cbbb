"""What the comparisons in this directory ask of the machine."""
import ctypes
import os
import random
import socket
import time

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
    for process in processes:  # Not from /proc, whose steps of 10 ms are too coarse for an idle process.
        clock = ctypes.c_int()
        if ctypes.CDLL(None).clock_getcpuclockid(process.pid, ctypes.byref(clock)):
            raise SystemExit("a process has ended: %s" % process.args)
        total += time.clock_gettime(clock.value)
    return total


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


def wake_ups(processes):
    """How often each of their threads has gone to sleep so far, by thread ID."""
    counts = {}
    for process in processes:
        for thread in os.listdir("/proc/%d/task" % process.pid):
            try:
                with open("/proc/%d/task/%s/status" % (process.pid, thread)) as status:
                    counts[thread] = next(int(line.split()[1]) for line in status if line.startswith("voluntary_"))
            except OSError:  # The thread has ended.
                pass
    return counts

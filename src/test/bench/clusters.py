"""Three members of Balsa or of etcd on loopback addresses, for the comparisons in this directory."""
import contextlib
import json
import os
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request

from machine import free_ports

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", "..", ".."))


def add_options(parser):
    """Which Balsa runs, and where."""
    parser.add_argument("--launcher", default=os.path.join(ROOT, "target", "balsa"))
    parser.add_argument("--java-options", default="-Xmx512m")
    parser.add_argument("--work", default=os.path.join(ROOT, "target", "bench"))


@contextlib.contextmanager
def work_directory(args):
    """A new directory in --work, which is deleted afterwards, also on SIGTERM."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    os.makedirs(args.work, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=args.work) as work:
        yield work


def call(url, body=None, timeout=5):
    """JSON there and back."""
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(url, data=data, headers={"content-type": "application/json"})
    with urllib.request.urlopen(request, timeout=timeout) as response:
        return json.load(response)


class Cluster:
    """Three server processes of one kind."""

    def __init__(self, work):
        self.directory = os.path.join(work, self.name)
        ports = free_ports(6)
        self.clients, self.peers = ports[:3], ports[3:]
        self.initial = ",".join(
            "n%d=http://127.0.0.1:%d" % (i + 1, port) for i, port in enumerate(self.peers))
        self.processes = []

    def start(self):
        """Returns the seconds until there is a leader."""
        begun = time.monotonic()
        for i in range(3):
            directory = os.path.join(self.directory, "n%d" % (i + 1))
            os.makedirs(directory)
            client = "http://127.0.0.1:%d" % self.clients[i]
            peer = "http://127.0.0.1:%d" % self.peers[i]
            command = self.command() + [
                "--name", "n%d" % (i + 1), "--data-dir", os.path.join(directory, "data"),
                "--listen-client-urls", client, "--advertise-client-urls", client,
                "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                "--initial-cluster", self.initial, "--initial-cluster-state", "new"]
            with open(os.path.join(directory, "output.log"), "w") as log:
                self.processes.append(subprocess.Popen(
                    command, cwd=directory, stdin=subprocess.DEVNULL, stdout=log, stderr=log))
        self.leader()
        return time.monotonic() - begun

    def leader(self):
        """Index of the member that says of itself that it leads."""
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline:
            for i in range(3):
                try:
                    if self.leads(i):
                        return i
                except (OSError, ValueError, KeyError):
                    pass
            time.sleep(0.1)
        raise SystemExit("%s has no leader after 60 s; see %s" % (self.name, self.directory))

    def url(self, i):
        return "http://127.0.0.1:%d" % self.clients[i]

    def status(self, i):
        return call(self.url(i) + "/v3/maintenance/status", {})

    def leads(self, i):
        status = self.status(i)
        return status["leader"] == status["header"]["member_id"]

    def revision(self, i):
        return int(self.status(i)["header"]["revision"])

    def stop(self):
        for process in self.processes:
            process.kill()
        for process in self.processes:
            process.wait()


class Etcd(Cluster):
    name = "etcd"

    def command(self):
        return ["etcd", "--logger", "zap", "--log-level", "warn"]


class Balsa(Cluster):
    name = "balsa"

    def __init__(self, work, launcher, java_options):
        super().__init__(work)
        self.launcher, self.java_options = launcher, java_options

    def command(self):
        return ["env", "JAVA_OPTS=" + self.java_options, self.launcher, "server"]

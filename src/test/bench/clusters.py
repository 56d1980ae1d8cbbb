"""Three members of Balsa or of etcd, by default on loopback addresses, for the comparisons in this directory."""
import contextlib
import json
import os
import shutil
import signal
import statistics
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


def add_comparison(parser):
    """The same, and beside what."""
    add_options(parser)
    parser.add_argument("--only", choices=["balsa", "etcd"])
    parser.add_argument("--beside", metavar="LAUNCHER", help="of another build, to measure too")


def require(parser, program, package):
    if not shutil.which(program):
        parser.error("no %s: install the package %s" % (program, package))


def compared(parser, args, work):
    """The clusters that the options ask for, not started."""
    clusters = []
    if args.only != "etcd":
        if not os.path.isfile(args.launcher):
            parser.error("no %s: run mvn package first" % args.launcher)
        clusters.append(Balsa(work, args.launcher, args.java_options))
        if args.beside:
            clusters.append(Balsa(work, args.beside, args.java_options, "beside"))
    if args.only != "balsa":
        require(parser, "etcd", "etcd-server")
        clusters.append(Etcd(work))
    return clusters


def alternating(clusters, number):
    """The order in this round, so that the machine's drift hits all."""
    return clusters if number % 2 == 0 else clusters[::-1]


def spread(values):
    return "%.2f (%.2f to %.2f)" % (statistics.median(values), min(values), max(values))


def ratios(runs, other, field):
    """Of Balsa's figure to that of the other in the same round."""
    return spread([a[field] / b[field] for a, b in zip(runs["balsa"], runs[other])])


def fresh_rounds(args, create, measure):
    """In each round, calls measure(cluster, work) for the clusters of create(work). Prints the figures it returns."""
    runs = {}
    for number in range(args.rounds):
        with work_directory(args) as work:
            for cluster in alternating(create(work), number):
                try:
                    figures = measure(cluster, work)
                finally:
                    cluster.stop()
                shutil.rmtree(cluster.directory)
                runs.setdefault(cluster.name, []).append(figures)
                print("%-6s" % cluster.name, *("%.1f" % x for x in figures.values()), flush=True)
    for field in figures:
        print(field)
        for name in runs:
            ratio = "balsa" in runs and name != "balsa" and ratios(runs, name, field)
            print("  %-6s %s%s" % (name, spread([run[field] for run in runs[name]]),
                                   "; balsa / %s %s" % (name, ratio) if ratio else ""))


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


class Loopback:
    """Runs all members on this machine's network. links.Network is the alternative."""

    def address(self, i):
        return "127.0.0.1"

    def prefix(self, i):
        return []


class Cluster:
    """Three server processes of one kind."""
    name: str

    def __init__(self, work, network=Loopback()):
        self.network = network
        self.directory = os.path.join(work, self.name)
        ports = free_ports(6)
        self.clients, self.peers = ports[:3], ports[3:]
        self.initial = ",".join("n%d=%s" % (i + 1, self.peer_url(i)) for i in range(3))
        self.processes = []

    def start(self):
        """Returns the seconds until there is a leader."""
        begun = time.monotonic()
        self.launch()
        self.leader()
        return time.monotonic() - begun

    def launch(self):
        """Starts the processes, on their data if they have run before."""
        self.processes = []
        for i in range(3):
            self.processes.append(self.launch_member(i))

    def launch_member(self, i):
        directory = os.path.join(self.directory, "n%d" % (i + 1))
        os.makedirs(directory, exist_ok=True)
        with open(os.path.join(directory, "output.log"), "a") as log:
            return subprocess.Popen(self.network.prefix(i) + self.member_command(i, directory),
                                    cwd=directory, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def member_command(self, i, directory):
        peer = self.peer_url(i)
        return self.command() + [
            "--name", "n%d" % (i + 1), "--data-dir", os.path.join(directory, "data"),
            "--listen-client-urls", self.url(i), "--advertise-client-urls", self.url(i),
            "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
            "--initial-cluster", self.initial, "--initial-cluster-state", "new"]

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
        return "http://%s:%d" % (self.network.address(i), self.clients[i])

    def peer_url(self, i):
        return "http://%s:%d" % (self.network.address(i), self.peers[i])

    def status(self, i):
        return call(self.url(i) + "/v3/maintenance/status", {})

    def leads(self, i):
        status = self.status(i)
        return status["leader"] == status["header"]["member_id"]

    def write(self, i, timeout):
        """Puts a key. Raises OSError unless that is acknowledged."""
        call(self.url(i) + "/v3/kv/put", {"key": "aw==", "value": "eA=="}, timeout)

    def revision(self, i):
        return int(self.status(i)["header"]["revision"])

    def compact(self, i):
        """Discards all old revisions."""
        call(self.url(i) + "/v3/kv/compaction", {"revision": self.revision(i), "physical": True}, 60)

    def stop(self, how=signal.SIGKILL):
        for process in self.processes:
            process.send_signal(how)
        for process in self.processes:
            process.wait()


class Etcd(Cluster):
    name = "etcd"

    def __init__(self, work, network=Loopback(), has_large_puts=False):
        super().__init__(work, network)
        # etcd keeps its log in memory until a snapshot. By default that is 100,000 entries, or 10 GB of 100 kB puts.
        self.flags = ["--snapshot-count", "10000"] if has_large_puts else []

    def command(self):
        return ["etcd", "--logger", "zap", "--log-level", "warn", *self.flags]


class Balsa(Cluster):
    def __init__(self, work, launcher, java_options, name="balsa", network=Loopback()):
        self.name = name
        super().__init__(work, network)
        self.launcher, self.java_options = launcher, java_options

    def command(self):
        return ["env", "JAVA_OPTS=" + self.java_options, self.launcher, "server"]

"""Builds and runs the programs of a comparison, so that the members and the Java client both come from one jar."""
from __future__ import annotations

import argparse
import os
import platform
import re
import shlex
import shutil
import subprocess
import sys
from typing import List, NamedTuple

from clusters import ROOT


class Programs(NamedTuple):
    launcher: str
    java: list[str]  # The command without its main class.

    def command(self, name: str, *arguments: str) -> list[str]:
        return [*self.java, "io.balsa.bench." + name, *arguments]


class Application:
    """A running program that answers each line of its input with a line that begins with "done"."""

    def __init__(self, command: list[str], directory: str) -> None:
        self.directory = directory
        self.process = subprocess.Popen(command, cwd=directory, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        text=True)

    def request(self, *words: object) -> list[int]:
        """Returns the numbers in the answer."""
        print(*words, file=self.process.stdin, flush=True)
        for line in self.process.stdout:  # The log of a library may come in between.
            if line.startswith("done "):
                return [int(word) for word in line.split()[1:]]
        raise SystemExit("the application on %s has ended" % os.path.basename(self.directory))

    def stop(self) -> None:
        self.process.kill()
        self.process.wait()


def add_jar_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--jar", type=built, default=os.path.join(ROOT, "target", "balsa.jar"),
                        help="of Balsa's members and Java client")
    parser.add_argument("--only", choices=["balsa", "etcd"])
    parser.add_argument("--java-options", default="-Xmx512m", help="of members and Java clients")
    parser.add_argument("--classpath", type=built, default=os.path.join(ROOT, "target", "test-classes.classpath"),
                        help="file with the class path of the tests, which has jetcd")
    parser.add_argument("--work", type=os.path.abspath, default=os.path.join(ROOT, "target", "bench"))


def add_rows_option(parser: argparse.ArgumentParser, names: List[str]) -> None:
    """Adds --rows, which chooses some of these names. The default is all of them."""
    def rows(text: str) -> List[str]:
        if not set(text.split(",")) <= set(names):
            raise argparse.ArgumentTypeError("found %s, expected some of %s" % (text, ",".join(names)))
        return text.split(",")

    parser.add_argument("--rows", type=rows, default=names, help="comma-separated")


def built(path: str) -> str:
    if not os.path.isfile(path):
        raise argparse.ArgumentTypeError("no %s: run src/test/run --build first" % path)
    return os.path.abspath(path)


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError("found %s, expected 1 or more" % text)
    return int(text)


def prepare(args: argparse.Namespace, work: str, *classes: str) -> Programs:
    """Puts a launcher for --jar into the directory work, and compiles these classes of io.balsa.bench there."""
    os.symlink(args.jar, os.path.join(work, "balsa.jar"))
    launcher = shutil.copy(os.path.join(ROOT, "src", "main", "sh", "balsa"), work)
    os.chmod(launcher, 0o755)
    with open(args.classpath) as libraries:
        path = ":".join([work, args.jar, libraries.read().strip()])
    package = os.path.join(ROOT, "src", "test", "bench", "java", "io", "balsa", "bench")
    sources = [os.path.join(package, name + ".java") for name in classes]
    subprocess.run(["javac", "-proc:none", "-cp", path, "-d", work, *sources], check=True)
    return Programs(launcher, ["java", *args.java_options.split(), "-cp", path])


def first_line(*command: str) -> str:
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout.splitlines()[0]


def describe(programs: Programs, args: argparse.Namespace) -> str:
    """Returns the command, the versions and the machine, as a Markdown list."""
    with open("/proc/sys/net/ipv4/tcp_congestion_control") as file:
        congestion_control = file.read().strip()
    versions = [first_line(programs.launcher, "version"), first_line("java", "--version")]
    if args.only != "balsa":
        versions += [first_line("etcd", "--version"), *re.findall(r"(jetcd-core-[\d.]+)\.jar", " ".join(programs.java))]
    return "- Command: `%s`\n- Versions: %s\n- Machine: %d cores, Linux %s, TCP congestion control %s" % (
        shlex.join(sys.argv), "; ".join(versions), len(os.sched_getaffinity(0)), platform.release(), congestion_control)

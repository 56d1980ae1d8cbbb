"""Reads and writes the tracked files about the suites, and decides which suites must run again.

Paths are relative to the root of the checkout.
"""

import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

SUITES = Path("src/test/suites")

# What users get, and what builds it. The launcher is in src/main.
PRODUCT = ["pom.xml", "src/main", "deploy"]

# A small fix adds and removes at most this many lines of the product in all.
SMALL_FIX_LINES_MAX = 100


@dataclass(frozen=True)
class Record:
    """A tracked table with one line for each suite."""

    path: Path
    comment: str
    columns: tuple[str, ...]

    def read(self) -> dict[str, dict[str, str]]:
        lines = self.path.read_text().splitlines() if self.path.exists() else []
        rows = [line.split() for line in lines if line.strip() and not line.startswith("#")]
        for row in rows:
            if len(row) != 1 + len(self.columns):
                raise SystemExit(f"{self.path}: expected a suite and its {', '.join(self.columns)}: {' '.join(row)}")
        return {row[0]: dict(zip(self.columns, row[1:])) for row in rows}

    def put(self, suite: str, *values: object) -> None:
        self.write(self.read() | {suite: dict(zip(self.columns, map(str, values)))})

    def remove(self, suite: str) -> None:
        self.write({name: row for name, row in self.read().items() if name != suite})

    def write(self, rows: dict[str, dict[str, str]]) -> None:
        known = suites()
        table = [("# suite", *self.columns)] + [(name, *rows[name].values()) for name in sorted(rows) if name in known]
        lines = [f"{row[0]:<22}" + "".join(f"{cell:>11}" for cell in row[1:]) for row in table]
        self.path.write_text("\n".join([f"# {self.comment}", *lines, ""]))


PASSED = Record(
    Path("src/test/passed"),
    "The last complete, passing run of each suite. Only .ci/part writes this file.",
    ("commit", "minutes", "skips"),
)
FAILED = Record(
    Path("src/test/failed"),
    "The suites whose last run failed, with the seed that repeats it. Only .ci/part writes this file.",
    ("commit", "seed"),
)


def suites() -> dict[str, dict[str, list[str]]]:
    """Returns each suite with the words of its lines, such as {"part": ["store"], "cores": ["1"]}."""
    found: dict[str, dict[str, list[str]]] = {}
    for name, lines in re.findall(r"^suite ([\w-]+):.*\n((?: .*\n)*)", SUITES.read_text(), re.MULTILINE):
        found[name] = {}
        for field, *words in map(str.split, lines.splitlines()):
            found[name].setdefault(field, []).extend(words)
    return found


def git(*arguments: str) -> str:
    return subprocess.check_output(["git", *arguments], text=True)


def untracked_files(*paths: str) -> list[str]:
    return git("ls-files", "-z", "--others", "--exclude-standard", "--", *paths).split("\0")[:-1]


def files_changed_since(commit: str) -> list[str]:
    """Lists the files of the working tree that differ from the commit, apart from the two records."""
    changed = git("diff", "-z", "--name-only", commit, "--").split("\0")[:-1] + untracked_files()
    return [file for file in changed if Path(file) not in (PASSED.path, FAILED.path)]


def product_change(commit: str) -> tuple[int, str]:
    """Compares the working tree's product with the commit.

    Returns the number of added and removed lines, and why that is more than a small fix, or "" if it is not.
    """
    counts = [line.split("\t") for line in git("diff", "--numstat", commit, "--", *PRODUCT).splitlines()]
    lines = sum(int(added) + int(removed) for added, removed, _ in counts if added != "-")
    lines += sum(len(Path(file).read_bytes().splitlines()) for file in untracked_files(*PRODUCT))
    if lines > SMALL_FIX_LINES_MAX:
        return lines, f"more than {SMALL_FIX_LINES_MAX} lines of the product have changed"
    if binaries := [file for added, _, file in counts if added == "-"]:
        return lines, f"the binary file {binaries[0]} has changed"
    # One such line can replace a whole library.
    if re.search(r"^[-+].*(<[\w.-]*(version|oldest)>)", git("diff", commit, "--", "pom.xml"), re.MULTILINE):
        return lines, "a version in pom.xml has changed"
    return lines, ""


@dataclass(frozen=True)
class Status:
    """A suite's last pass. If the suite must run again, why_due says why."""

    commit: str = "-"
    changed_lines: str = "-"
    why_due: str = ""


def statuses() -> dict[str, Status]:
    passed, failed = PASSED.read(), FAILED.read()
    since = {commit: status_of_pass(commit) for commit in {row["commit"] for row in passed.values()}}
    found = {}
    for suite in suites():
        status = since[passed[suite]["commit"]] if suite in passed else Status(why_due=f"no line in {PASSED.path}")
        if suite in failed:
            failure = "it failed on {commit} with the seed {seed}".format(**failed[suite])
            status = Status(status.commit, status.changed_lines, failure)
        found[suite] = status
    return found


def status_of_pass(commit: str) -> Status:
    if subprocess.call(["git", "cat-file", "-e", commit + "^{commit}"], stderr=subprocess.DEVNULL) != 0:
        return Status(commit, why_due="this clone does not have that commit")
    lines, why_due = product_change(commit)
    return Status(commit, str(lines), why_due)

"""Reads and writes the tracked files about the suites, and decides which suites must run again.

Paths are relative to the root of the checkout.
"""

import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

SUITES = Path("src/test/suites")
CANDIDATE = Path("src/test/candidate")

# What users get, and what builds it. The launcher is in src/main.
PRODUCT = ["pom.xml", "src/main", "deploy"]


def rows_of(path: Path) -> list[list[str]]:
    """Returns the words of each line that is no comment."""
    lines = path.read_text().splitlines() if path.exists() else []
    return [line.split() for line in lines if line.strip() and not line.startswith("#")]


@dataclass(frozen=True)
class Record:
    """A tracked table with one line for each suite."""

    path: Path
    comment: str
    columns: tuple[str, ...]

    def read(self) -> dict[str, dict[str, str]]:
        rows = rows_of(self.path)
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


def has_commit(commit: str) -> bool:
    return subprocess.call(["git", "cat-file", "-e", commit + "^{commit}"], stderr=subprocess.DEVNULL) == 0


def is_at_or_after(commit: str, earlier: str) -> bool:
    return subprocess.call(["git", "merge-base", "--is-ancestor", earlier, commit]) == 0


def product_commits_since(commit: str) -> list[str]:
    """Lists the later commits that change the product, each with its subject, the oldest first."""
    return git("log", "--reverse", "--abbrev=8", "--format=%h %s", f"{commit}..HEAD", "--", *PRODUCT).splitlines()


def uncommitted_product_files() -> list[str]:
    return git("diff", "-z", "--name-only", "HEAD", "--", *PRODUCT).split("\0")[:-1] + untracked_files(*PRODUCT)


@dataclass(frozen=True)
class Candidate:
    """The release candidate. If it cannot stand, problem says why, and no pass counts."""

    commit: str = ""
    problem: str = ""


def candidate() -> Candidate:
    words = [word for row in rows_of(CANDIDATE) for word in row]
    if not words:
        return Candidate(problem="there is no release candidate")
    # A name such as HEAD or main would move.
    if len(words) > 1 or not re.fullmatch("[0-9a-f]{7,64}", words[0]):
        raise SystemExit(f"{CANDIDATE}: found {' '.join(words)}, expected the hash of one commit")
    commit = words[0]
    if not has_commit(commit) or not is_at_or_after("HEAD", commit):
        return Candidate(commit, f"the candidate {commit} is not in this branch")
    # One such line replaces a whole library, or begins the next release.
    if re.search(r"^[-+].*(<[\w.-]*(version|oldest)>)", git("diff", commit, "--", "pom.xml"), re.MULTILINE):
        return Candidate(commit, f"a version in pom.xml has changed since the candidate {commit}")
    return Candidate(commit)


@dataclass(frozen=True)
class Status:
    """A suite's last pass. If the suite must run again, why_due says why."""

    commit: str = "-"
    why_due: str = ""


def statuses() -> dict[str, Status]:
    passed, failed, named = PASSED.read(), FAILED.read(), candidate()
    of_pass = {commit: Status(commit, why_void(commit, named)) for commit in {row["commit"] for row in passed.values()}}
    found = {}
    for suite in suites():
        status = of_pass[passed[suite]["commit"]] if suite in passed else Status(why_due=f"no line in {PASSED.path}")
        if suite in failed:
            status = Status(status.commit, "it failed on {commit} with the seed {seed}".format(**failed[suite]))
        found[suite] = status
    return found


def why_void(commit: str, named: Candidate) -> str:
    """Returns why a pass on the commit does not count, or "" if it counts."""
    if named.problem:
        return "there is no valid candidate"
    if not has_commit(commit) or not is_at_or_after("HEAD", commit):
        return "that commit is not in this branch"
    return "" if is_at_or_after(commit, named.commit) else "it passed before the candidate"

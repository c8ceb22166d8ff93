# Tier: change
# Goal: a first audit finds what the last release finds, with one thread, with four, and if it is killed and resumed.  An update
# repeats no audit, and a failure of the temporary files names their folder.
# Method: an auditor on the last release collects five invented months, and this release audits copies of its data directory.
import collections
import json
import os
import pathlib
import shutil
import subprocess
import time

import pytest

import harness
from nodes import until
from old_auditor import OldAuditor, huren

WORK, NEW = pathlib.Path(harness.WORK), os.environ["HUREN"]
Audit = collections.namedtuple("Audit", "home said wanted")


@pytest.fixture(scope="module")
def auditor(old):
    return OldAuditor(WORK / "a", NEW, old, 4, 5, 40, 55, 3, 60)


@pytest.fixture(scope="module")
def reference(auditor, old):
    """The last release's audit: its data directory, what it said, and its result."""
    home = auditor.copy(old, WORK / "old")
    said, = huren(old, home, "audit", "nightly")
    wanted = result(home)
    assert {"reason", "other"} <= {finding["finding"] for finding in wanted[0].values()} and len(wanted[1]) > 5, wanted
    return Audit(home, said, wanted)


def record(home, month):
    path = home / f"audit/months/{month}.json"
    return json.loads(path.read_text()) if path.exists() else {}


def result(home):
    """The ledger and the months' sums, without the times of the audit."""
    findings = {row["id"]: row | {"seen": 0, "changed": 0} for row in map(json.loads, (home / "findings").read_text().splitlines())}
    return findings, {path.stem: record(home, path.stem) | {"audited": 0} for path in home.glob("audit/months/*.json")}


def expect_wanted(reference, home):
    for ours, theirs in zip(result(home), reference.wanted):
        assert ours == theirs, [(ours.get(key), theirs.get(key)) for key in ours.keys() | theirs.keys() if ours.get(key) != theirs.get(key)][:3]


def test_any_number_of_threads_finds_the_same(auditor, reference):
    for threads in "1", "4":
        home = auditor.copy(NEW, WORK / f"threads-{threads}")
        assert huren(NEW, home, "audit", "nightly", "--threads", threads) == [reference.said]
        expect_wanted(reference, home)


def test_a_killed_audit_resumes(auditor, reference):
    # The audit blocks when it opens the keys of October, and is killed there.
    home = auditor.copy(NEW, WORK / "killed")
    (home / "audit/months").mkdir(parents=True)
    os.mkfifo(home / "audit/months/2026-10.keys")
    with subprocess.Popen([NEW, "--lang", "en", "--home", home, "audit", "nightly"]) as process:
        try:
            until("September is closed", lambda: record(home, "2026-09").get("closed"))
        finally:
            process.kill()
    (home / "audit/months/2026-10.keys").unlink()
    # In this copy, the audit was killed after it had closed months, but before it saved its position.
    unsaved = pathlib.Path(shutil.copytree(home, WORK / "unsaved"))
    (unsaved / "audit/positions").unlink()
    assert 0 < huren(NEW, home, "audit", "nightly")[0]["entries"] < reference.said["entries"]
    expect_wanted(reference, home)
    until("a later second", lambda: time.time() > record(unsaved, "2026-09")["audited"] + 1)
    huren(NEW, unsaved, "audit", "nightly")
    expect_wanted(reference, unsaved)


def test_an_update_audits_nothing_again(auditor, reference):
    home = auditor.copy(NEW, WORK / "updated", reference.home)
    assert huren(NEW, home, "audit", "nightly") == [reference.said | {"entries": 0, "new": 0, "monthly": False}]


def test_a_missing_temporary_folder_is_named(auditor, reference):
    home, folder = auditor.copy(NEW, WORK / "temporary"), WORK / "large disk"
    for words in ("nightly",), ("export", WORK / "tables"):
        assert f"cannot be written in {folder}" in huren(NEW, home, "audit", *words, codes=(2,), TMPDIR=str(folder))
    folder.mkdir()
    assert huren(NEW, home, "audit", "nightly", TMPDIR=str(folder)) == [reference.said] and not os.listdir(folder)

# Tier: change
# Goal: an auditor with archived logs and repeated tests finds what the last release finds, wherever it is killed.  Its recount gives
# the last two months first, and an audit of its exported logs says what it skipped.
# Method: an auditor on the last release collects six invented months, and each story works on a copy of its data directory.
import contextlib
import fcntl
import json
import os
import pathlib
import random
import shutil
import signal
import subprocess
import time

import pytest

import offices
from harness import old_release
from nodes import until
from old_auditor import OldAuditor, huren

NEW = os.environ["HUREN"]


@pytest.fixture(scope="module")
def auditor(work):
    made = OldAuditor(f"{work}/network", NEW, old_release(), 2, 5, 16, 55, 3, 6, 1, "panels", repeated=33)
    made.archive()
    return made


@pytest.fixture
def home(auditor, folder):
    return auditor.copy(NEW, pathlib.Path(folder, "new"))


def audited(program, home):
    findings = {row["id"]: row["count"] for row in huren(program, home, "audit", "ledger")}
    return findings, {path.name: json.loads(path.read_text())["hospitals"] for path in home.glob("audit/months/*.json")}


def test_the_findings_are_those_of_the_last_release(auditor, home):
    words = "audit", "find", "--omitted", "0", "--least", "1"
    theirs = huren(auditor.old, auditor.copy(auditor.old, home.with_name("old")), *words)
    assert "omitted" in {row.get("finding") for row in theirs}
    assert sorted(map(json.dumps, huren(NEW, home, *words))) == sorted(map(json.dumps, theirs))


def test_an_audit_resumes_after_kills_at_random_points(auditor, home):
    released = auditor.copy(auditor.old, home.with_name("old"))
    huren(auditor.old, released, "audit", "nightly")

    draws = random.Random(os.environ.get("HR_SEED", "1"))
    for _ in range(6):
        with subprocess.Popen([NEW, "--home", home, "audit", "nightly"], start_new_session=True) as process:
            time.sleep(draws.uniform(0.02, 0.2))
            os.killpg(process.pid, signal.SIGKILL)

    huren(NEW, home, "audit", "nightly")
    assert audited(NEW, home) == audited(auditor.old, released)


def test_an_unused_pack_recounts_nothing(home):
    draft = shutil.copytree("policy/packs/hunan-2025", home.with_name("hunan-2025"))
    (draft / "pack.yaml").write_text((draft / "pack.yaml").read_text().replace('\nversion: "', '\nversion: "9'))
    huren(NEW, home, "policy", "build", draft, "-o", draft / "built.hrpack", codes=(0,))
    assert huren(NEW, home, "figures", "--update")[0]["entries"] > 10000

    huren(NEW, home, "policy", "adopt", draft / "built.hrpack", codes=(0,))
    update, = huren(NEW, home, "figures", "--update")
    assert update["entries"] == update["months"] == 0


@contextlib.contextmanager
def paused_recount(home):
    """Stop a recount at its oldest month, and hold its lock as if it were still running."""
    obstacle = home / "figures/months" / huren(NEW, home, "status")[0]["networks"][0]["network"] / "2026-07"
    obstacle.parent.mkdir(parents=True)
    obstacle.touch()
    huren(NEW, home, "figures", "--update", codes=(2,))
    obstacle.unlink()

    with open(home / "figures/lock") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


@pytest.fixture
def sign_in(auditor, home):
    def start():
        with open(home / "config.yaml", "a") as config:
            config.write("http: 127.0.0.1:0\n")
        auditor.script(NEW, "start", home).check_returncode()
        until("the web server listens", lambda: huren(NEW, home, "status")[0]["listen"]["http"])
        offices.HUREN, offices.ALLIANCE = NEW, str(home.parent)
        return offices.Office(home.name, "commission")

    yield start
    auditor.script(NEW, "stop", home)


def numbers(book):
    return [cell for rows in book.values() for row in rows for cell in row if isinstance(cell, (int, float))]


def test_a_recount_gives_two_months_first_and_calls_no_other_empty(home, sign_in):
    downloads = "form/2026-11/xlsx", "by/2026-11/hospital/xlsx", "by/2026-12/item/xlsx"
    with paused_recount(home):
        commission = sign_in()
        early = [numbers(commission.book(path)) for path in downloads]
        assert all(early)

        for path in "month/M", "month/M/xlsx", "by/M/item", "cases/M", "cases/M/xlsx", "form/M/xlsx", "notice/M", "ledger/M", "members/M":
            text = commission.get(path.replace("M", "2026-10")).text
            assert "October 2026 is not counted yet" in text and "%" not in text, path
        commission.post("notice/2026-10", 409, text="All is well.")

        for trend in commission.get("").text, commission.get("by/2026-12/months").text, str(commission.book("month/2026-11/xlsx")):
            assert "before November 2026 are still being counted" in trend and "October 2026" not in trend

    until("the daemon finishes the recount", lambda: "%" in commission.get("month/2026-10").text)
    assert [numbers(commission.book(path)) for path in downloads] == early
    assert "being counted" not in commission.get("").text


def test_an_audit_of_an_export_names_what_it_skipped(auditor, home):
    export, nowhere = home.with_name("export"), home.with_name("nowhere")
    log, = (origin for origin in auditor.sizes(NEW, home) if "/h1/exch/" in origin)
    subprocess.check_call([NEW, "--home", home, "log", "tiles", log, export])
    key = subprocess.check_output([NEW, "--home", home, "log", "vkey", log], text=True).strip()

    def skipped(where, *words):
        lines = subprocess.run([NEW, "--json", "--home", where, "audit", *words], stdout=subprocess.PIPE).stdout.splitlines()
        return json.loads(lines[-1])["summary"].get("skipped")

    assert skipped(nowhere, "verify", export, "--vkey", key) == ["history", "short"]
    assert skipped(nowhere, "replay", export, "--vkey", key) == ["pack", "fact", "result"]
    assert skipped(nowhere, "reconcile", export, "--vkey", key) == skipped(home, "reconcile", export) == ["unanswered", "unasked", "sides", "doubted"]
    assert skipped(nowhere, "find", export, "--vkey", key) == ["silent", "repeat", "omitted", "backdated"]
    assert skipped(home, "replay", export) == ["result"]

    other, = (origin for origin in auditor.sizes(NEW, home) if "/h2/exch/" in origin)
    subprocess.check_call([NEW, "--home", home, "log", "tiles", other, second := home.with_name("second")])
    assert skipped(auditor.top / "authority", "find", export, second) == ["repeat", "omitted", "backdated"]
    assert skipped(home, "replay", export, second) is skipped(home, "reconcile", export, second) is skipped(home, "find", "exch") is None

    for form in "--full", "--compact":  # The exit code is 0.
        text = subprocess.check_output([NEW, "--lang", "en", "--home", nowhere, "audit", "replay", export, "--vkey", key, form], text=True)
        assert "wrong facts" in text and "--home" in text and "nothing new" not in text

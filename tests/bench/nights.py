#!/usr/bin/env python3
"""What an auditor's nights cost, beside the program $HR_RELEASED.  Both run at the same time, on copies of one data directory.

Eight hospitals have an invented year of 30-item orders, and repeat a third of them.  The auditor has archived their logs, and has
their publications and the whole charter.  The serial CPU time is that of the processes' main threads, and the temporary
bytes are the peak of their files without a name; both are sampled.  The closing closes the last final month again.  The night with an export
has a few new entries.  The run stops if the releases' findings or sums differ.
usage: nights.py FOLDER ROUNDS PERCENT ROW"""
import concurrent.futures
import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

from real_work import HUREN, say

sys.path.append("tests/e2e/lib")
from old_auditor import OldAuditor, huren  # noqa: E402

TOP, ROUNDS, PERCENT = pathlib.Path(sys.argv[1], "nights"), int(sys.argv[2]), int(sys.argv[3])
PROGRAMS = {"ours": HUREN, "released": pathlib.Path(os.environ["HR_RELEASED"]).resolve()}
ORDERS = max(75 * PERCENT // 100, 30)


def family(pid: int) -> Iterator[int]:
    yield pid
    with contextlib.suppress(OSError):
        for child in pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
            yield from family(int(child))


def cost(who: str, home: pathlib.Path, *words: Any) -> tuple[float, float, int]:
    """Return a command's CPU seconds, the serial ones among them, and its temporary bytes."""
    child = subprocess.Popen([PROGRAMS[who], "--home", home, *words], stdout=subprocess.DEVNULL)
    serial_s, most = {}, 0
    while (ended := os.wait4(child.pid, os.WNOHANG))[0] == 0:
        for pid in family(child.pid):
            with contextlib.suppress(OSError):
                serial_s[pid] = int(pathlib.Path(f"/proc/{pid}/task/{pid}/schedstat").read_text().split()[0]) / 1e9
                files = [os.stat(fd) for fd in os.scandir(f"/proc/{pid}/fd") if int(fd.name) > 2]
                most = max(most, sum({file.st_ino: file.st_size for file in files if file.st_nlink == 0}.values()))
        time.sleep(0.005)
    child.returncode = os.waitstatus_to_exitcode(ended[1])
    assert child.returncode in (0, 1), (who, words)
    return ended[2].ru_utime + ended[2].ru_stime, sum(serial_s.values()), most


def both(job: Callable[[str], Any]) -> dict[str, Any]:
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        return dict(zip(PROGRAMS, pool.map(job, PROGRAMS)))


def result(who: str, home: pathlib.Path) -> object:
    findings = {row["id"]: row["count"] for row in huren(PROGRAMS[who], home, "audit", "ledger")}
    return findings, {path.name: json.loads(path.read_text())["hospitals"] for path in home.glob("audit/months/*.json")}


def one_round(auditor: Any, folder: pathlib.Path) -> None:
    homes = both(lambda who: auditor.copy(PROGRAMS[who], folder / who))
    both(lambda who: huren(PROGRAMS[who], homes[who], "figures", "--update"))
    first = both(lambda who: cost(who, homes[who], "audit", "nightly"))
    assert result("ours", homes["ours"]) == result("released", homes["released"]), "the releases' audits differ"
    for home in homes.values():  # A month without its record is closed again.
        max(path for path in home.glob("audit/months/*.json") if json.loads(path.read_text())["closed"]).unlink()
    closing = both(lambda who: cost(who, homes[who], "audit", "nightly", "--monthly"))
    reconcile = both(lambda who: cost(who, homes[who], "audit", "reconcile"))
    # A release without this option encrypts no backup by default.
    plain = {who: ["--unencrypted"] * (b"--unencrypted" in pathlib.Path(program).read_bytes()) for who, program in PROGRAMS.items()}
    backup = both(lambda who: cost(who, homes[who], "backup", folder / f"{who}.backup", *plain[who]))

    settings = {who: [f"audit_export: {folder / who}.tables", "audit_export_when: closing"] for who in PROGRAMS}
    exported = both(lambda who: auditor.copy(PROGRAMS[who], folder / f"{who}.exported", homes[who], *settings[who]))
    both(lambda who: huren(PROGRAMS[who], exported[who], "audit", "nightly"))
    auditor.add_entries()
    grown = both(lambda who: auditor.copy(PROGRAMS[who], folder / f"{who}.grown", exported[who], *settings[who]))
    night = both(lambda who: cost(who, grown[who], "audit", "nightly"))
    updated = auditor.copy(HUREN, folder / "updated", grown["released"])
    # A running node recounts its figures when it starts, so that is no work of the night.
    say("recount_update", "ours", cost("ours", updated, "figures", "--update")[0])
    say("recount_update", "first", first["ours"][0])
    say("audit_update", "ours", cost("ours", updated, "audit", "nightly")[0])
    say("audit_update", "first", first["ours"][0])
    for who in PROGRAMS:
        for row, figure in {"audit_cpu": first[who][0], "audit_serial": first[who][1], "audit_temporary": first[who][2],
                            "closing_cpu": closing[who][0], "audit_reconcile": reconcile[who][0],
                            "closing_serial": closing[who][1], "export_night": night[who][0], "backup": backup[who][0]}.items():
            say(row, who, figure)
    shutil.rmtree(folder)


def main() -> None:
    TOP.mkdir()
    auditor = OldAuditor(TOP / "network", HUREN, PROGRAMS["released"], 8, 12, ORDERS, 55, 3, 6, 1, "panels", repeated=33)
    auditor.archive()
    for number in range(ROUNDS):
        one_round(auditor, TOP / str(number))
    shutil.rmtree(TOP)


if __name__ == "__main__":
    main()

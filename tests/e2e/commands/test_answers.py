# Tier: change
# Goal: what was written against an older release goes on working: every command of the manual answers as recorded in
# tests/e2e/answers, in JSON, English and Chinese, with the same exit codes, also by HTTP and MLLP.
# Method: lib/answers.py plays the transcripts on the day of their recording, because rules and reminders depend on it.
# HR_UPDATE=1 records new texts, members and options.
# Start: 2026-12-16 10:00
import os
import pathlib
import re

import answers
import manual
from harness import HUREN
from network import Network
from nodes import run_command

RECORDS, UPDATE = pathlib.Path("tests/e2e/answers"), bool(os.environ.get("HR_UPDATE"))


def unknown(command, option):
    said = run_command([HUREN, *command.split(), option], env={"HUREN_HOME": "/nonexistent"}).stderr
    return "there is no '" in said or f"option {option} is not known" in said


def test_no_command_or_option_is_gone():
    path = RECORDS / "options.txt"
    about, *lines = path.read_text(encoding="utf-8").splitlines()
    recorded = {line.split(":")[0]: line.split(":")[1].split() for line in lines}
    gone = [f"{command} {option}" for command, options in recorded.items() for option in options or ["--help"] if unknown(command, option)]
    assert gone == [], "BROKEN PROMISE: the program no longer knows these"
    if UPDATE:
        for page in manual.PAGES:
            for command, options in manual.options(manual.MANUAL / "en" / page).items():
                name = " ".join(command)
                if re.fullmatch("[a-z -]+", name) and not unknown(name, "--help"):
                    new = options - {"--home", "--json", "--lang", "--help"} - set(recorded.get(name, []))
                    recorded[name] = sorted({*recorded.get(name, []), *(o for o in new if not unknown(name, o))})
        path.write_text("\n".join([about, *(" ".join([c + ":", *recorded[c]]) for c in sorted(recorded))]) + "\n", encoding="utf-8")


def test_the_answers_are_as_recorded(work):
    os.environ.update(HR_HTTP="yes", HR_MLLP="yes", SUDO_USER="root")  # The list of accesses names the account that ran a command.
    quality = pathlib.Path(work, "quality.csv")
    quality.write_text("institution,item,organiser,date,passed\n" + "".join(
        f"{name},LAB.{item},national,{year}-0{month}-10,yes\n" for name in ("h1", "h2") for item in ("K", "NA") for year in (2024, 2025, 2026) for month in (3, 9)))
    Network(work, HR_MLLP="yes", HR_FORMAT="4", HR_QUALITY=str(quality))
    answers.compare(RECORDS, work, UPDATE)

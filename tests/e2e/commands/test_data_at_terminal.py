# Tier: change
# Goal: data is the same at a narrow terminal as in a pipe, as a script under `ssh -t` needs; only declared prose is wrapped.
# Method: commands write to a raw pseudo-terminal of 40 columns.
import contextlib
import json
import os
import pty
import subprocess
import termios
import tty

import pytest

from harness import HUREN, expect
from network import Patient

PATIENT = Patient(1)
WHO = "--patient", "RI:" + PATIENT.card
LONG_NAME = "an unknown test with a very long name\x1b[2J"


@pytest.fixture(scope="module", autouse=True)
def published(net):
    net.publish("h1", [PATIENT.row("钾", "4.1", 互认项目代码="LAB.K", 单位="mmol/L")])
    net.run("h1", "lookup", *WHO, "--item", "LAB.K")  # `audit who` needs an access to list.
    net.file("case.jsonl", json.dumps({"pack": "hubei-2023", "item": "LAB.K", "at": "2026-12-28T10:00:00+08:00"}))
    net.file("codes.csv", f"报告单号,身份证号,项目代码,项目名称,结果,采样时间\nR9,{PATIENT.card},X 1,{LONG_NAME},1,2026-12-27 08:00\n")


def command(net, words):
    return [HUREN, "--home", net.home("h1"), "--lang", "en", *words]


def at_terminal(net, *words):
    ours, theirs = pty.openpty()
    tty.setraw(theirs)
    termios.tcsetwinsize(theirs, (24, 40))
    process = subprocess.Popen(command(net, words), cwd=net.work, stdin=subprocess.DEVNULL, stdout=theirs, stderr=subprocess.DEVNULL)
    os.close(theirs)
    shown = b""
    with contextlib.suppress(OSError):  # The command has ended.
        while more := os.read(ours, 65536):
            shown += more
    os.close(ours)
    process.wait()
    return shown.decode()


@pytest.mark.parametrize("words", [
    "policy decide case.jsonl", "import --unmapped codes.csv", "log vkey pub", "help config", "policy items", "charter members list",
    "--json policy items", "--json policy list", "--json charter show policy", "--json keys", "--json catalog", "--json --version"])
def test_data_is_as_in_a_pipe(net, words):
    piped = subprocess.run(command(net, words.split()), cwd=net.work, capture_output=True).stdout.decode()
    assert max(map(len, piped.splitlines())) > 40 and "\x1b" not in piped
    assert at_terminal(net, *words.split()) == piped


@pytest.mark.parametrize("words", [("status",), ("doctor",), ("lookup", *WHO, "--item", "LAB.K"), ("optout", "status", *WHO), ("audit", "verify"), ("audit", "who", *WHO)])
def test_the_json_of_a_command_that_prints_prose_parses(net, words):
    assert [json.loads(line) for line in at_terminal(net, "--json", *words).splitlines()]


@pytest.mark.parametrize("words", ["audit verify", "charter calendar", "policy list"])
def test_the_prose_of_a_command_that_can_print_data_is_wrapped(net, words):
    piped = subprocess.run(command(net, words.split()), cwd=net.work, capture_output=True).stdout.decode()
    assert at_terminal(net, *words.split()).count("\n") > piped.count("\n")


def test_a_checkpoint_and_a_proof_verify(net):
    for words in ("checkpoint", "pub"), ("prove", "pub", "0"):
        expect(0, "--home", net.home("h2"), "verify", net.file("copied", at_terminal(net, "log", *words)))


def test_prose_is_wrapped(net):
    lines = at_terminal(net, "restore", "--missing").splitlines()
    assert len(lines) > 3 and max(map(len, lines)) <= 40, lines

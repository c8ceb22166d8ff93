# Tier: change
# Goal: the worked examples of RESULTS.md and INTERFACES.md give what those pages show.
# Method: it reads their inputs, commands and outputs from the pages, and runs them at two hospitals.
"""Runs the examples of RESULTS.md and INTERFACES.md."""
import json
import os
import pathlib
import re
import subprocess

import pytest

from harness import WORK
from network import Network, ago
from nodes import until


@pytest.fixture(scope="module")
def net():
    return Network(WORK, HR_HTTP="no")


def blocks(page):
    """Return the texts of a page's code blocks, with their date moved to yesterday."""
    text = pathlib.Path("node/docs", page).read_text(encoding="utf-8")
    day = ago(1)[:10]
    text = text.replace("2026-12-27", day).replace("20261227", day.replace("-", ""))
    return re.findall(r"^```\w+\n(.*?)^```", text, re.M | re.S)


def excerpt(actual, shown):
    """Reduce a JSON value to the members that the page shows."""
    if isinstance(shown, dict):
        return {name: excerpt(actual[name], value) for name, value in shown.items()}
    if isinstance(shown, list):
        return [excerpt(*pair) for pair in zip(actual, shown, strict=True)]
    return actual


def check_transcript(net, transcript):
    """Run each command at h2.  Three dots match any text, and the width of spaces does not count."""
    steps = transcript.split("$ huren ")[1:]
    assert steps, transcript
    for step in steps:
        words, shown = step.split("\n", 1)
        done = subprocess.run([os.environ["HUREN"], "--home", net.home("h2"), "--lang", "en", *words.split()], capture_output=True, text=True)
        pattern = ".*".join(re.escape(" ".join(part.split())) for part in shown.split("..."))
        assert re.fullmatch(pattern, " ".join(done.stdout.split())), f"huren {words} printed:\n{done.stdout}{done.stderr}"


def has_new_value(net):
    return any(use["state"] == "changed" for row in net.run("h2", "recall", "list", codes=(0, 1)) for use in row.get("uses", []))


def test_the_example_of_interfaces(net):
    message, report = blocks("INTERFACES.md")
    (printed,) = net.run("h1", "import", "--dry-run", net.file("message.hl7", message), codes=(0, 1))
    assert excerpt(printed, json.loads(report)) == json.loads(report), printed


def test_the_examples_of_results(net):
    panel, before, correction, after = blocks("RESULTS.md")
    net.run("h1", "import", net.file("panel.csv", panel))
    net.settle()
    check_transcript(net, before)
    net.run("h1", "import", net.file("correction.csv", correction))
    net.settle()
    until("the corrected value has arrived", lambda: has_new_value(net))
    check_transcript(net, after)

# Tier: change
# Goal: a report gives the same answer at another hospital, whether it came as HL7 v2, a table, FHIR or WS/T 500;
# and what takes it back reaches it in every format, in either order of arrival.
# Method: random reports from an independent writer (formats.py), whose results differ in specimen, time and note.
import os
import pathlib
import time

import pytest

from formats import write_cases
from harness import HUREN, SEED, WORK, check_cases
from network import Network
from nodes import run_at

CASES, INBOX, DONE = (pathlib.Path(WORK, name) for name in ("cases", "in", "done"))


@pytest.fixture(scope="module")
def net(work):
    for folder in CASES, INBOX, DONE:
        folder.mkdir()
    write_cases(CASES, SEED, int(os.environ.get("HR_REPORTS", 8)))
    return Network(work, HR_HTTP="no")


def test_the_formats_agree(net):
    check_cases("tests/cases/senders/check.py", HUREN, net.home("h1"), net.home("h2"), CASES)


def test_a_partly_refused_file_is_not_done(net):
    document, file = (CASES / "0_xml.xml").read_text(), INBOX / "two.xml"
    result = '<code code="DE04.30.015.00"'
    file.write_text(document + document.replace("<observation>" + result, '<observation negationInd="true">' + result, 1))
    os.utime(file, (time.time() - 3600,) * 2)

    done = run_at(net.home("h1"), "import", "--done", DONE, INBOX)
    assert done.returncode != 0
    assert "document 2: a result is negated" in done.stderr
    assert file.exists()

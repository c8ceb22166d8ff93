# Tier: change
# Goal: the served manual has the headings and tables of its source and no dead link, and a new user's first guesses work.
# Method: it follows every link from the list of pages, in both languages.
"""Reads the manual from a node, and compares each page with its Markdown."""
import pathlib
import re
import urllib.parse
import urllib.request

import pytest

from harness import WORK, expect
from network import Network


@pytest.fixture(scope="module")
def net():
    return Network(WORK, 1)


def test_the_served_pages_equal_the_manual(net):
    url, _ = net.system("h1")
    for language in "zh", "en":
        pages = {}
        for source in pathlib.Path("node/manual", language).glob("*.md"):
            request = urllib.request.Request(f"{url}/help/{source.stem}", headers={"Accept-Language": language})
            page = pages[source.stem] = urllib.request.urlopen(request).read().decode().partition('class="card manual"')[2]
            text = source.read_text()
            assert (page.count("<h2"), page.count("<table")) == (text.count("\n## "), text.count("\n|---")), source
            assert "**" not in re.sub(r"(?s)<code.*?</code>", "", page), source
        for name, page in pages.items():
            for link in re.findall(r'href="([^"]+)"', page):
                target, _, anchor = urllib.parse.unquote(link).partition("#")
                linked = pages[target.removeprefix("/help/") or name]
                assert not anchor or f'id="{anchor}"' in linked, (language, name, link)
        assert pages["all"].count("<a ") > 50


def test_words_without_a_home():
    assert expect(0, "--version").splitlines()[0] in expect(0, "version")
    assert "ORU^R01" in expect(0, "help", "hl7")
    assert "CDS Hooks" in expect(0, "help", "fhir")
    assert "LAB.NA" in expect(0, "catalog", "sodium")


def test_a_bare_card_number_is_checked(net):
    expect(1, "--home", net.home("h1"), "lookup", "--patient", "11010519491231002X", "--item", "LAB.K")
    expect(2, "--home", net.home("h1"), "lookup", "--patient", "110105194912310021", "--item", "LAB.K")

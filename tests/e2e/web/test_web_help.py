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
from http_node import Node
from network import Network
from session import Session


@pytest.fixture(scope="module")
def net():
    net = Network(WORK, 1)
    net.configure("authority", "http: 127.0.0.1:0")
    return net


def read(url, language, **headers):
    return urllib.request.urlopen(urllib.request.Request(url, headers={"Accept-Language": language, **headers})).read().decode()


def test_the_served_pages_equal_the_manual(net):
    url, _ = net.system("h1")
    for language in "zh", "en":
        pages = {}
        for source in pathlib.Path("node/manual", language).glob("*.md"):
            page = pages[source.stem] = read(f"{url}/help/{source.stem}", language).partition('class="card manual"')[2]
            text = source.read_text()
            assert (page.count("<h2"), page.count("<table")) == (text.count("\n## "), text.count("\n|---")), source
            assert "**" not in re.sub(r"(?s)<code.*?</code>", "", page), source
        for name, page in pages.items():
            for link in re.findall(r'href="([^"]+)"', page):
                target, _, anchor = urllib.parse.unquote(link).partition("#")
                linked = pages[target.removeprefix("/help/") or name]
                assert not anchor or f'id="{anchor}"' in linked, (language, name, link)
        assert pages["all"].count("<a ") > 50


@pytest.mark.parametrize("node, role, path, headings", [
    ("authority", "official", "/govern/quality", ("Enter a quality round", "录入质评成绩")),
    ("authority", "official", "/govern/items", ("Change the item list", "更换项目清单")),
    ("authority", "official", "/govern/documents", ("Renew the documents", "文件续期")),
    ("h1", "affairs", "/affairs/tables", ("Names and prices", "名称和价格")),
    ("h1", "affairs", "/affairs/form", ("Documents", "文书"))])
def test_help_opens_the_section_about_its_page(net, node, role, path, headings):
    user = Session.of_new_token(Node(net.home(node)), role)
    for language, heading in zip(("en", "zh"), headings):
        link, = re.findall(r'href="(/help/[^"]+)" target=_blank', read(user.node.url + path, language, Cookie=user.cookie))
        page, _, anchor = link.partition("#")
        assert f'<h2 id="{anchor}">{heading}</h2>' in read(user.node.url + page, language)


def test_the_form_for_tokens_is_folded_where_people_have_accounts(net):
    node = Node(net.home("regulator"))
    folded = "<details><summary>Sign in with a token"
    assert "name=token" in node.send("GET", "/").text and folded not in node.send("GET", "/").text
    Session.of_new_token(node, "auditor")
    assert folded in node.send("GET", "/").text
    assert "<details open><summary>Sign in with a token" in node.send("POST", "/login", "token=wrong").text


def test_words_without_a_home():
    assert expect(0, "--version").splitlines()[0] in expect(0, "version")
    assert "ORU^R01" in expect(0, "help", "hl7")
    assert "CDS Hooks" in expect(0, "help", "fhir")
    assert "systemctl stop huren" in expect(0, "help", "stop")
    assert "LAB.NA" in expect(0, "catalog", "sodium")


def test_a_bare_card_number_is_checked(net):
    expect(1, "--home", net.home("h1"), "lookup", "--patient", "11010519491231002X", "--item", "LAB.K")
    expect(2, "--home", net.home("h1"), "lookup", "--patient", "110105194912310021", "--item", "LAB.K")

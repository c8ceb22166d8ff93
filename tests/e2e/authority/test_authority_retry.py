# Tier: change
# Goal: a change that needs an official's key is offered again under its name, until it is drafted or stale.  A discarded draft leaves only its network key.
# An official whose key is offline gets every file that a draft needs.  A draft says what holds after she has changed her mind.
# Method: it sends the official's forms in a network whose keys are encrypted.
import pathlib
import re
import urllib.request

import pytest

from form_filling import Page
from founded import Founded
from harness import WORK
from http_node import Node
from network import ago
from nodes import run_at
from session import Session

RETRY = "Prepare it with my key"


@pytest.fixture(scope="module")
def official():
    net = Founded(WORK)
    for name in "h1", "h2":
        net.invite(name, "420202")
        net.admit(name)
    return Session.of_new_token(Node(net.home("authority")), "official")


def press(official, path, action, **fields):
    return Page(official, path).form("/govern/do", action).fill(do=action, **fields).send()


def retry(page, key=None):
    return page.form("/govern/do", "retry").press("do").fill(key=key or pathlib.Path(WORK, "official.key").read_bytes()).send()


def test_changes_after_a_discarded_removal(official):
    assert "A new network key begins" in press(official, "/govern/member/h2", "remove").text
    assert "Hospitals in the network: 2" in Page(official, "/govern").text, "a draft removes nobody"
    press(official, "/govern/members", "discard")

    removal = press(official, "/govern/member/h1", "remove")
    removal = retry(removal, b"no key")
    assert "not an official's key file" in removal.text and "Remove from the list h1院 h1" in removal.text and RETRY in removal.text

    draft = retry(press(official, "/govern/member/h1", "edit", telephone="0700-555 0199"))
    assert "0700-555 0199" in draft.text and "left on" not in draft.text and RETRY not in draft.text

    stale = retry(removal)
    assert "Somebody else has changed this" in stale.text and "left on" not in stale.text and RETRY not in stale.text

    press(official, "/govern/members", "discard")
    assert "left on" in retry(removal).text, "the form was refused only because it was stale"


def test_a_change_of_mind_about_a_sanction(official):
    def set_standing(status, **fields):
        return press(official, "/govern/member/h2", "standing", status=status, **fields).text

    run_at(official.node.home, "network", "discard", "members", codes=(0, 1, 2))
    deadline = ago(-30)[:10]
    assert "a suspension lasts until readmission" in set_standing("suspended", deadline=deadline)
    assert "is suspended under" in set_standing("suspended")
    assert f"is suspended again after {deadline}" in set_standing("rectifying", deadline=deadline)

    draft = set_standing("listed")
    assert "is taken back" in draft and not re.search("is suspended|must rectify|off the list meanwhile", draft)
    draft = set_standing("rectifying", deadline=deadline)
    assert "must rectify" in draft and "off the list meanwhile" in draft and "is suspended" not in draft


def test_a_refused_name_keeps_the_form_open(official):
    page = press(official, "/govern/signer/official", "successor", successor="徐文慧", passphrase="a long passphrase 42", repeated="a long passphrase 42")
    form = page.form("/govern/do", "successor")
    assert "lower-case pinyin without blanks" in page.text and (form["subject"], form["successor"]) == ("official", "徐文慧")


def test_a_local_list_is_signed_offline(official):
    press(official, "/govern/members", "discard")
    home, file = official.node.home, pathlib.Path(WORK, "carried.charter")
    run_at(home, "network", "items", "--start", "province", "--territory", "420200", "--mark", "黄石HR", "--citation", "黄卫发1号", "--draft", codes=(0,))
    page = Page(official, "/govern/items")
    offered = re.findall(r'href="(/govern/draft/[^"]*)".*?<code>([0-9a-f]{64})</code>', page.html)
    assert len(offered) == 2, "the rules come with a member list"
    assert official.get("/govern/draft/policy.2").status == 404

    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    for path, shown_hash in offered:
        assert "It is published" not in page.text
        file.write_bytes(opener.open(urllib.request.Request(official.node.url + path, headers={"Cookie": official.cookie})).read())
        assert shown_hash in run_at(f"{WORK}/offline", "charter", "sign", file, "--key", f"{WORK}/official.key", codes=(0,)).stdout
        page = page.form("/govern/do", "merge").fill(do="merge", file=file.read_bytes()).send()
    assert "It is published" in page.text, page.text

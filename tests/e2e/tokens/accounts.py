"""The steps by which the people of h1 sign in."""
import contextlib
import html
import json
import pathlib
import re
import subprocess
import time
import urllib.parse

import harness
from http_node import Node, wait_for
from messages import card

HOME, WORK = pathlib.Path(harness.ALLIANCE, "h1"), pathlib.Path(harness.WORK)
FIRST, SECOND, DAY = "Made-up-1", "另一个 made-up 2&+%", 86400
PATIENT = {"patient": "RI:" + card(1), "items": ["钾"]}
node = Node(str(HOME), running=False)


def connect():
    """Find the pages, after each start of h1."""
    def listens():
        with contextlib.suppress(KeyError, AssertionError):
            node.connect()
            return True

    wait_for("the pages are served", listens)


def ahead():
    return int((WORK / "clock").read_text()) if (WORK / "clock").exists() else 0


def code(secret, later=0):
    return subprocess.check_output(["oathtool", "--totp", "-b", "-N", f"@{int(time.time()) + ahead() + later}", secret], text=True).strip()


def post(path, cookie="", **fields):
    return node.send("POST", path, urllib.parse.urlencode(fields, doseq=True), Cookie=cookie)


def page(cookie, path="/nothing", **headers):
    return node.send("GET", path, Cookie=cookie, **headers).text


def is_open(cookie, **headers):
    return "Sign out" in page(cookie, **headers)


def cookie_of(reply):
    """The cookie of a session, if the reply begins one."""
    return next((line.split(";")[0] for line in reply.headers.get_all("Set-Cookie", []) if line.startswith("huren")), "")


def invite(name, *options):
    return node.run("token", "invite", name, *options, codes=(0,))[0]["invitation"]


def accept(invitation, password=FIRST, **more):
    return post("/login/invitation", invitation=invitation, new=password, again=password, **more)


def attempt(name, password=FIRST, **more):
    return post("/login/password", user=name, password=password, **more)


def sign_in(*who, **more):
    return cookie_of(attempt(*who, **more))


def account(name, role="doctor", *options):
    assert accept(invite(name, "--role", role, *options)).status == 200
    return sign_in(name)


def row(name):
    return [t for t in node.run("token", "list") if t["name"] == name][-1]


def proof_of(cookie):
    return re.search(r"name=proof value=(\w+)", page(cookie))[1]


def manage(cookie, **fields):
    return post("/tokens", cookie, proof=proof_of(cookie), **fields).text


def change_roles(cookie, **fields):
    """Enter other roles, and agree to the question."""
    asked = manage(cookie, invite=1, **fields)
    question = asked[asked.index("Change the roles of this person?"):]
    return manage(cookie, invite=1, revision=html.unescape(re.search('name=revision value="(.*?)"', question)[1]), **fields)


def form_of(cookie):
    """Return a function that sends the page's form as it is now, however often it is called."""
    seen = re.search(r'name=revision value="(\d+)"', page(cookie, "/tokens"))[1]
    return lambda **fields: manage(cookie, revision=seen, **fields)


def events():
    return [json.loads(line) for path in sorted(HOME.glob("events-*")) for line in path.read_text().splitlines()]


def reason_of(*who, **more):
    assert attempt(*who, **more).status == 401
    return [e for e in events() if e["act"] == "POST /login/password" and "count" not in e][-1]["reason"]


def bound(name, role="doctor", *options):
    return node.token(role, "--name", name, "--bound", *options)["token"]


def works(token):
    return post("/login", token=token).status == 303


def secret_of(text):
    return re.search(r'name=secret value="(\w+)"', text)[1]


def launches(person):
    reply = node.send("POST", "/api/v1/launch", {**PATIENT, "person": person}, node.token("integration")["token"])
    opened = node.send("GET", urllib.parse.urlsplit(json.loads(reply.text)["url"]).path)
    return "Staff no. " + person in page("", opened.headers["Location"])

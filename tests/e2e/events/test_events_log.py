# Tier: change
# Goal: every route and command that can change something leaves a line with its user and without its arguments, also in
# syslog; floods are summarized; a log that cannot be written raises an alarm and stops no look-up.
# Method: the stories take the acts from the tables of routes and commands, and listen at /dev/log in a private /dev.
import json
import os
import pathlib
import re
import socket
import threading

import pytest

import messages
from harness import ALLIANCE, expect, import_messages
from http_node import Node
from network import Network
from nodes import run_at, run_command, until

pytestmark = pytest.mark.skipif("HR_OWN_NETWORK" not in os.environ, reason="HERE: no mount namespace")
home, card = pathlib.Path(ALLIANCE, "h1"), messages.card(1)
node = Node(home, running=False)
READING_CALLS = r"/api/v1/(lookup|launch|orders|status|todo|catalog|charter|recall)|.*/_search|/cds-services/[^/]*"
READING_COMMANDS = (r"help|status|todo|ping|catalog|verify|lookup|demo|console|mllp|\w+ list|token log|source (poll|odbc)|"
                    r"charter (show|calendar|diff)|bundle inspect|audit oversight|policy (decide|mark|explain|items|facts|check)")
PRIVATE_DEV = """mkdir dev; mount -n -t tmpfs none dev; mkdir dev/shm; cp -P /dev/{fd,stdin,stdout,stderr} dev
for device in null zero urandom; do touch dev/$device; mount -n --bind /dev/$device dev/$device; done
mount -n --move dev /dev"""
heard = []


@pytest.fixture(scope="module", autouse=True)
def net(work, clock):
    run_command(["bash", "-ec", PRIVATE_DEV], (0,), cwd=work)
    started = Network(work)
    import_messages(started, "h2", 1, 1, "--days", 1)
    node.connect()
    syslog = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    syslog.bind("/dev/log")
    threading.Thread(target=lambda: heard.extend(iter(lambda: syslog.recv(4096).decode(), "")), daemon=True).start()
    return started


def events(at=home):
    return [json.loads(line) for path in sorted(at.glob("events-*")) for line in path.read_text().splitlines()]


def leaves(action, *arguments, **wanted):
    before = len(events())
    result = action(*arguments)
    new = events()[before:]
    assert any(all(e.get(k) == v for k, v in wanted.items()) for e in new), (f"a line with {wanted}", new)
    return result


people = {}


def person(role):
    if role not in people:
        made = node.token(role, "--name", "N-" + role)
        people[role] = made, *leaves(node.sign_in, made["token"], act="POST /login", user="N-" + role, outcome="done")
    return people[role]


def post(role, path, fields=""):
    made, cookie, proof = person(role)
    if re.match("/api|/fhir|/cds", path):
        return node.send("POST", path, {"note": card}, made["token"])
    return node.send("POST", path, f"proof={proof}&note={card}&{fields}", Cookie=cookie)


def get(role, path):
    return node.send("GET", path, Cookie=person(role)[1])


def command(*words):
    return run_at(home, "--lang", "en", *words, env=os.environ | {"SUDO_USER": "it7", "SSH_CLIENT": "127.0.0.9 1 22"}).stderr


def test_each_route_that_changes_something_leaves_a_line():
    # test_gate.py fails for a route that routes.txt lacks.
    rows = [line.partition("#")[0].split() for line in (pathlib.Path(__file__).parents[1] / "lib/routes.txt").read_text().splitlines()]
    changes = [r for r in rows if len(r) > 2 and "POST" in r[0] and r[2] != "anybody" and not re.fullmatch(READING_CALLS, r[1])]
    for _, path, role, *_ in changes:
        act = "POST " + re.match("/fhir|/cds-services|.*", path)[0] + " create" * (path == "/tokens")
        leaves(post, role, path + card * path.endswith("/"), act=act, user="N-" + role, token=person(role)[0]["id"], address="127.0.0.1")
        if path == "/logout":
            del people[role]
    assert len(changes) > 50


def test_each_command_that_changes_something_leaves_a_line():
    names = re.findall(r"^COMMAND\((\w+),", pathlib.Path("node/app/commands.h").read_text(), re.M)
    for name in "audit", "bundle", "charter", "network", "policy", "source", "token":
        names += [f"{name} {word}" for word in re.search("say which: (.*?);", command(name))[1].split()]
    for name in names:
        if not re.fullmatch(READING_COMMANDS, name):
            leaves(command, *name.split(), "--" + card, act=name, user="unix:it7", address="127.0.0.9", outcome="failed")
    assert len(names) > 90


def test_a_line_names_the_action_and_its_outcome():
    for outcome in "started", "done":
        leaves(command, "optout", "in", "--patient", "RI:" + card, act="optout in --patient", outcome=outcome)
    leaves(get, "operator", "/today/template", act="GET /today/template", outcome="done")
    leaves(get, "operator", "/events", act="GET /events", outcome="refused")
    leaves(get, "operator", "/lookup/" + card, act="GET /lookup", outcome="refused")
    patient = "type=RI&number=" + card
    for path, fields, action, outcome in (
            ("/tokens", "revoke=00000000", " revoke", "failed"),
            ("/tokens", "search=1&revoke=" + node.token("doctor")["id"], " revoke", "done"),
            ("/tokens", "name=D1", " create", "failed"),
            ("/tokens", "name=D1&role=doctor&invite=1", " invite", "done"),
            ("/tokens", "name=HIS&role=integration&invite=1", " create", "done"),
            ("/tokens", "again=00000000", " again", "failed"),
            ("/tokens", "physicians=1", " physicians", "failed"),
            ("/drive/read", "file=1&" * 501, "", "failed"),
            ("/access/patient", patient + "&do=in", " in", "done"),
            ("/access/patient", patient + "&do=Zhang", "", "failed")):
        leaves(post, "operator", path, fields, act="POST " + path + action, outcome=outcome)
    leaves(post, "official", "/govern/do", "do=discard&kind=members", act="POST /govern/do discard", outcome="failed")
    leaves(post, "operator", "/" + card, act="POST ?")
    view = post("doctor", "/lookup", patient + "&items=LAB.K").headers["Location"].split("/")[-1]
    for choice, outcome in ("repeat", "failed"), ("accept", "done"):  # A repeat needs a reason.
        leaves(post, "doctor", "/take", f"view={view}&choice0={choice}", act="POST /take", outcome=outcome)


def test_a_sign_in_names_its_user():
    shared = person("doctor")[0]
    for token, typed, user, stated in (("hr_0", card, "", None), ("hr_0", "N-operator", "N-operator", True),
                                       (shared["token"], card, "N-doctor", None), (shared["token"], "N-operator", "N-operator", True)):
        leaves(node.send, "POST", "/login", f"token={token}&user={typed}", user=user, stated=stated)
    node.run("token", "revoke", shared["id"])
    leaves(get, "doctor", "/", user="N-doctor", outcome="refused", reason="its token was revoked")


def test_an_auditor_reads_and_downloads_the_log():
    leaves(node.send, "POST", "/login", "token=" + node.token("doctor", "--name", "<b>张")["token"], user="<b>张")
    assert "&#60;b&#62;张" in get("auditor", "/events").text, "the page shows names as text"
    saved = post("auditor", "/events", "save=1&text=/logout").text
    assert [json.loads(line)["act"] for line in saved.splitlines()] == ["POST /logout"], ("the download has the matches", saved)


def test_a_flood_is_summarized(clock):
    def flood():
        return [e.get("count", 1) for e in events() if e["act"] == "GET /api/v1/charter"]

    for _ in range(200):
        node.send("GET", "/api/v1/charter")
    clock.advance(seconds=60)
    until("every refusal is counted", lambda: sum(flood()) == 200)
    assert len(flood()) < 40


def test_no_argument_is_recorded():
    assert not re.search(f"{card}|hr_", str(events()) + str(heard), re.I)


def test_a_log_that_cannot_be_written_raises_an_alarm_and_stops_no_look_up():
    def alarmed():
        return any(line.get("kind") == "events" for line in node.run("todo"))

    person("integration")
    newest = max(home.glob("events-*"))
    newest.rename(home / "aside")
    newest.mkdir()
    found = post("integration", "/lookup", f"type=RI&number={card}&items=LAB.K")
    assert found.status == 303 and "/lookup/" in found.headers["Location"], ("a look-up is answered without the log", found)
    assert alarmed(), "the alarm is raised"
    until("syslog has it", lambda: any(re.match(r'<86>huren\[\d+\]: .*"N-integration".*"POST /lookup"', line) for line in heard))
    newest.rmdir()
    (home / "aside").rename(newest)
    leaves(post, "integration", "/logout", gap=True)
    assert not alarmed(), "the alarm ends"


def test_a_restore_keeps_the_log_and_13_months_are_kept(net, work):
    back = pathlib.Path(work, "back")
    net.text("h1", "backup", f"{work}/copy", "--unencrypted", codes=(0,))
    expect(0, "--home", back, "restore", f"{work}/copy")
    assert {e["act"] for e in events(back)} >= {"POST /logout", "backup", "restore"}
    for month in range(1, 13):
        (back / f"events-2020-{month:02}").touch()
    run_at(back, "token", "new", "--role", "doctor", codes=(0,), env=os.environ | {"HR_AHEAD_S": str(400 * 86400)})
    assert not (back / "events-2020-01").exists()
    assert (back / "events-2020-03").exists()

"""Basis, policy, opt-out and interface on real nodes.

[mixed]     mixed: h3 and the regulator run an earlier release"""
import collections
import csv
import datetime
import glob
import gzip
import html
import http.client
import itertools
import json
import os
import re
import shutil
import subprocess
import time
import urllib.parse

import messages
from harness import ALLIANCE, WORK

A = ALLIANCE
REASON = "意识不清<b>无家属</b>"
WHEN = (messages.BEGUN - datetime.timedelta(minutes=5)).isoformat(timespec="seconds")
STATED = {None: {}, "treatment": {"basis": "treatment"},
          "consent": {"basis": "consent", "consent_how": "written", "consent_at": WHEN},
          "emergency": {"basis": "emergency", "emergency_reason": REASON}}
ALLOWED = {**STATED["consent"], "person": "D1"}
Servers = collections.namedtuple("Servers", "urls tokens")  # The tokens are listed by home and holder.
visits = itertools.count()


def until(what, probe, want):
    end = time.monotonic() + 60
    while (got := probe()) != want and time.monotonic() < end:
        time.sleep(0.1)
    assert got == want, (what, f"{got}, expected {want}")


def run(home, *args):
    return subprocess.run([os.environ["HUREN"], "--home", f"{A}/{home}", *args], capture_output=True, text=True, cwd=f"{A}/authority")


def must(home, *args):
    r = run(home, *args)
    assert r.returncode == 0, (f"{home}: {args[:2]}", r.stdout + r.stderr)
    return r.stdout


def rows(home, *args):
    return [json.loads(line) for line in must(home, "--json", *args).splitlines()]


def daemon(verb, home):
    subprocess.run(["scripts/alliance.sh", verb, f"{A}/{home}"], check=True)


def network(home):
    return rows(home, "status")[0]["networks"][0]


def spread(issuer="h1", readers=("h2",)):
    def size(home):
        return [log["size"] for log in network(home)["logs"] if log["origin"].endswith(issuer + "/pub")]
    for home in readers:
        until(f"{home} has the log of {issuer}", lambda: size(home) == size(issuer), True)  # A restored issuer may still append.


def patient(n):
    return "RI:" + messages.card(n)


def publish(n, tag, value="4.10", *, home="h1", pid=None, status="F", hold=False, days=2):
    class Options:
        charset = "utf-8"
    o = Options()
    o.tag, o.value, o.status, o.days = tag, value, status, days
    text = messages.message(n, o)
    if pid:
        text = text.replace(f"{messages.card(n)}^^^^NI", pid)
    with open(f"{WORK}/message.hl7", "w", encoding="utf-8", newline="") as f:
        f.write(text)
    must(home, "import", *["--hold"] * hold, f"{WORK}/message.hl7")


def options(stated):
    return [f"--{name.replace('_', '-')}={value}" for name, value in stated.items()]


def look(who, stated=ALLOWED, home="h2"):
    return run(home, "--json", "lookup", "--patient", who, "--item", "LAB.K", *options(stated))


def sees(what, who, want, home="h2", stated=ALLOWED):
    def probe():
        r = look(who, stated, home)
        return sorted(x["value"] or x["status"] for x in json.loads(r.stdout)["results"]) if r.stdout else r.stderr
    until(what, probe, sorted(want))


HELD = "held by the issuer"


# ---- the interfaces: each says "value", "restricted", "refused" or "asks" ----


def send(servers, method, path, body=None, home="h2", **headers):
    c = http.client.HTTPConnection(urllib.parse.urlsplit(servers.urls[home]).netloc, timeout=60)
    c.request(method, path, body, {"Accept-Language": "en", **{k.replace("_", "-"): v for k, v in headers.items()}})
    r = c.getresponse()
    return r.status, r.read().decode(), r.headers


def call(servers, name, args, token="his", home="h2"):
    status, body, _ = send(servers, "POST", "/api/v1/" + name, json.dumps(args), home, Authorization="Bearer " + servers.tokens[home, token],
                           Accept="application/json")
    return status, json.loads(body)


def page(servers, path, form=None, home="h2", **headers):
    body = None if form is None else urllib.parse.urlencode(form, doseq=True)
    status, text, got = send(servers, "GET" if form is None else "POST", path, body, home,
                             Content_Type="application/x-www-form-urlencoded", **headers)
    if path == "/login":
        return got["Set-Cookie"].split(";")[0]
    if status == 303:
        assert messages.card(1)[:12] not in got["Location"], ("no patient in a URL", got["Location"])
        return page(servers, got["Location"], None, home, **headers)
    return text


def hidden(text):
    return dict(re.findall(r'<input type=hidden name=(\w+) value="?([^">]*)', text))


def is_text(text):
    return REASON not in text and REASON in html.unescape(text)


def click(servers, text, **fields):
    return page(servers, re.search(r'action="([^"]*/basis)"', text)[1], {**hidden(text), **fields})


def shows(text):
    return "value" if "4.10" in text else "restricted" if re.search("held|restricted", text, re.I) else text


def by_command(servers, n, stated):
    r = look(patient(n), stated)
    return "refused" if r.returncode == 2 and not r.stdout and "policy" in r.stderr else shows(r.stdout)


def by_api(servers, n, stated):
    status, o = call(servers, "lookup", {"patient": patient(n), "items": ["LAB.K"], "encounter": "outpatient", **stated})
    return "refused" if status == 422 and o["member"] in ("basis", "person") else shows(json.dumps(o["results"]))


def launch(servers, n, stated):
    o = call(servers, "launch", {"patient": patient(n), "items": ["LAB.K"], "encounter": "outpatient", "encounter_id": f"V{next(visits)}", **stated})[1]
    return o["page"], page(servers, urllib.parse.urlsplit(o["url"]).path)


def by_page(servers, n, stated):
    text = launch(servers, n, stated)[1]
    return "asks" if '/basis"' in text and "4.10" not in text else shows(text)


def by_fhir(servers, n, stated):
    form = {"patient.identifier": "urn:oid:2.16.156.10011.1.3|" + messages.card(n), "code": "LAB.K",
            **{"user" if k == "person" else k.replace("_", "-"): v for k, v in stated.items()}}
    status, text, _ = send(servers, "POST", "/fhir/DiagnosticReport/_search", urllib.parse.urlencode(form),
                           Authorization="Bearer " + servers.tokens["h2", "his"], Content_Type="application/x-www-form-urlencoded")
    return "refused" if status == 422 and "policy" in text and "--" not in text else shows(text)


def cards(servers, n, stated, visit):
    order = {"resourceType": "ServiceRequest", "id": "1", "status": "draft", "subject": {"reference": "Patient/p"},
             "code": {"coding": [{"system": "http://loinc.org", "code": "2823-3"}]}}
    body = {"hook": "order-sign", "hookInstance": "1", "extension": {"huren": {k: v for k, v in stated.items() if k != "person"}},
            "context": {"patientId": "p", "encounterId": visit, "userId": stated.get("person", ""),
                        "draftOrders": {"resourceType": "Bundle", "entry": [{"resource": order}]}},
            "prefetch": {"patient": {"resourceType": "Patient", "id": "p",
                                     "identifier": [{"system": "urn:oid:2.16.156.10011.1.3", "value": messages.card(n)}]}}}
    return json.loads(send(servers, "POST", "/cds-services/huren-order-sign", json.dumps(body),
                           Authorization="Bearer " + servers.tokens["h2", "his"])[1])["cards"]


def by_hook(servers, n, stated):
    got = cards(servers, n, stated, f"V{next(visits)}")
    text = json.dumps([(c["summary"], c.get("detail")) for c in got])
    return "asks" if "policy requires" in text and got[0]["links"] else shows(text)


# ---- the policy ----


def set_policy(hospitals, settings):
    version = network("h1")["charter"]["policy"]["version"] + 1
    required = [f"--require-{what}" for what in ("basis", "user") if settings.get(what + "_required")]
    said = must("authority", "network", "access", "--key", "li.key", *(f"--basis={b}" for b in settings.get("bases", [])),
                *(required or ["--require-nothing"]))
    assert "Legal basis" in said or "Every look-up" in said, ("the official reads what changes", said)
    assert "settings of the network change" not in said, ("and only in plain words", said)
    for home in hospitals:
        until(f"{home} adopts the policy", lambda: network(home)["charter"]["policy"]["version"], version)


def permits(settings, basis, named):
    """The rule of the manual."""
    if basis is None:
        fits = not settings.get("basis_required")
    else:
        fits = basis in settings.get("bases", STATED)
    return fits and (named or not settings.get("user_required"))


def matrix(servers, settings):
    """Patient 1 shares, and patient 2 has opted out.  Returns the number of emergency accesses."""
    emergencies = 0
    for basis, named, n, door in itertools.product(STATED, (True, False), (1, 2), (by_command, by_api, by_page, by_fhir, by_hook)):
        want = "value" if n == 1 else "restricted"
        if not permits(settings, basis, named):
            want = "asks" if door in (by_page, by_hook) else "refused"
        emergencies += basis == "emergency" and want in ("value", "restricted")
        got = door(servers, n, {**STATED[basis], **({"person": "D1"} if named else {})})
        assert got == want, (f"{settings}, {basis}, named {named}, patient {n}, {door.__name__}: {want}", got)
    return emergencies


def old_node(settings):
    """It answers and asks under each policy."""
    stated = {**STATED[settings.get("bases", ["treatment"])[-1]], "person": "D1"}
    sees("the old issuer answers", patient(9), ["4.10"], stated=stated)
    sees("the old asker", patient(1), ["4.10"], "h3", stated)
    r = look(patient(2), stated, "h3")
    assert "4.10" not in r.stdout and json.loads(r.stdout)["results"], ("the old asker and an opt-out", r.stdout)


# ---- the parts ----


def wrong_statements():
    for stated, word in [({"basis": "correction"}, "--basis"), ({"basis": "consent", "consent_at": WHEN}, "--consent-how"),
                         ({"basis": "consent", "consent_how": "oral"}, "--consent-at"),
                         ({**STATED["consent"], "consent_at": "2999-01-01"}, "future"),
                         ({**STATED["consent"], "consent_at": "noon"}, "--consent-at"),
                         ({"basis": "emergency", "emergency_reason": " "}, "--emergency-reason"),
                         ({"basis": "emergency", "emergency_reason": "x" * 501}, "500"),
                         ({"basis": "treatment", "emergency_reason": "x"}, "belongs"), ({**ALLOWED, "person": " "}, "--person")]:
        r = look(patient(1), {"person": "D1", **stated})
        assert r.returncode == 2 and word in r.stderr and not r.stdout, (f"{stated} is refused", r.stderr)


def accesses(n, home="h2"):
    return rows(home, "audit", "who", "--patient", patient(n))


def grounds(servers, order):
    return page(servers, re.search(r'action="([^"]*/grounds)"', order)[1], hidden(order))


def one_click(servers):
    visit = {"person": "D7", "encounter_id": "visit-1"}
    name, form = launch(servers, 1, visit)
    assert "value=written" in form and "value=treatment" not in form, ("only accepted bases are offered", form)
    assert call(servers, "orders", {"page": name})[0] == 404, "the form orders nothing"
    assert "4.10" not in click(servers, form, basis="treatment"), "a basis that is not offered"
    assert "Say why" in click(servers, form, basis="emergency", reason=""), "an emergency without a reason"
    text = click(servers, form, consent="oral")
    assert "4.10" in text and "given orally" in grounds(servers, text), ("one click shows the results and the basis", text)
    assert call(servers, "orders", {"page": name})[0] == 200, "the orders follow"
    assert by_page(servers, 1, visit) == "value", "the visit is remembered"
    card = cards(servers, 1, {"person": "D7"}, "visit-1")[0]
    assert "4.10" in json.dumps(card), ("for cards too", card)
    for other, n in ({"encounter_id": "visit-2"}, 1), ({"person": "D8"}, 1), ({}, 3):
        assert by_page(servers, n, {**visit, **other}) == "asks", f"not for {other}, patient {n}"
    feedback = {"feedback": [{"card": card["uuid"], "outcome": "accepted"}]}
    got = send(servers, "POST", "/cds-services/huren-order-sign/feedback", json.dumps(feedback), Authorization="Bearer " + servers.tokens["h2", "his"])
    assert json.loads(got[1]).get("recorded") == 1, ("feedback is recorded", got[1])
    link = urllib.parse.urlsplit(cards(servers, 3, {}, "visit-3")[0]["links"][0]["url"]).path
    text = click(servers, page(servers, link), basis="emergency", reason=REASON, person="D9")
    assert "4.10" in text and is_text(grounds(servers, text)), ("a card's link asks, and the reason stays text", text)
    assert call(servers, "lookup", {"patient": patient(3), **STATED["consent"]}, "doctor")[0] == 200, "a doctor's token names its user"
    for user in "", "0417":
        cookie = page(servers, "/login", {"token": servers.tokens["h2", "doctor"], "user": user})
        form = page(servers, "/lookup", {**hidden(page(servers, "/", Cookie=cookie)), "type": "RI", "number": messages.card(3), "items": "钾",
                                         "encounter": "outpatient"}, Cookie=cookie)
        assert "4.10" in page(servers, "/basis", {**hidden(form), "consent": "written"}, Cookie=cookie), "after a sign-in"
    got = {(r.get("person"), r.get("consent_how")) for r in accesses(3) if r["what"] == "looked_up"}
    assert got == {("D9", None), ("DrWang", "written"), ("0417", "written")}, ("who looked", got)
    got = {r.get("basis") for r in accesses(3, "h1") if r["what"] == "given"}
    assert got == {"consent", "emergency"}, ("the issuer's log has the basis", got)


def review(servers, expected):
    listed = rows("h2", "emergency", "list")
    assert len(listed) == expected and {r["reason"] for r in listed} == {REASON}, ("each emergency access is listed", len(listed))
    assert any(r["kind"] == "emergency" for r in map(json.loads, run("h2", "--json", "todo").stdout.splitlines())), "todo"
    assert call(servers, "emergency", {}, "doctor")[0] == 403 and call(servers, "emergency", {})[0] == 403, "a doctor does not review"
    assert run("h2", "emergency", "review", "--id", listed[0]["id"], "--id", "1-1", "--person", "M").returncode == 2, "an unknown id"
    assert run("h2", "emergency", "review", "--id", listed[0]["id"]).returncode == 2, "no reviewer"
    cookie = page(servers, "/login", {"token": servers.tokens["h2", "affairs"]})
    text = page(servers, "/access/emergencies", Cookie=cookie)
    assert is_text(text) and listed[0]["id"] in text, ("the page lists them as text", text)
    page(servers, "/access/emergencies", {**hidden(text), "id": [listed[0]["id"]], "note": "合理"}, Cookie=cookie)
    for at in range(0, len(listed), 64):
        must("h2", "emergency", "review", "--person", "M2", *(f"--id={r['id']}" for r in listed[at:at + 64]))
    done = call(servers, "emergency", {"all": True}, "affairs")[1]
    assert [(r["reviewed_by"], r["review_note"]) for r in done] == [("Li", "合理")] + [("M2", "")] * (expected - 1), ("the first review stays", done)
    assert rows("h2", "emergency", "list") == [] and "emergency" not in run("h2", "--json", "todo").stdout, "none waits"
    must("h2", "erase", "--patient", patient(3), "--reason", "wish", "--yes")
    done = rows("h2", "emergency", "list", "--all")
    assert [(r["erased"], r["reason"], r["person"]) for r in done[-1:]] == [(True, "", "")], ("an erasure leaves the row without texts", done[-1:])


def correction():
    o = json.loads(look(patient(4)).stdout)
    must("h2", "outcome", o["results"][0]["decisions"][0]["decided"], "recognized", "--person", "D1")
    publish(4, "A", "6.90", status="C")
    until("the corrected value is fetched without a basis of its own", lambda: "6.90" in run("h2", "--json", "recall", "list").stdout, True)
    assert "correction" in {r.get("basis") for r in accesses(4, "h1")}, "the issuer logs it as such"


def opt(action, who):
    return rows("h1", "optout", action, "--patient", who)[0]


def opting(servers):
    card, passport = messages.card(5), "E12345678"
    publish(5, "A", "4.11", pid=f"{card}^^^^NI~{passport}^^^^PPN~55^^^^MR")
    publish(5, "B", "4.12", hold=True, days=3)
    cookie = page(servers, "/login", {"token": servers.tokens["h1", "affairs"]}, "h1")
    form = {**hidden(page(servers, "/access/patient", None, "h1", Cookie=cookie)), "type": "RI", "number": card}
    sees("before the opt-out", "PP:" + passport, ["4.11"])
    text = page(servers, "/access/patient", {**form, "do": "out"}, "h1", Cookie=cookie)
    assert all(w in text for w in ("refuses sharing", "Li", card[-4:])), ("the clerk's sheet", text)
    publish(5, "C", "4.13", days=4)
    publish(5, "D", "4.14", pid=f"{passport}^^^^PPN", days=5)
    publish(5, "E", "4.15", pid=f"{passport}^^^^PPN~55^^^^MR", days=6)
    publish(5, "F", "4.16", days=7)
    publish(5, "F", "4.16", days=7, hold=True)
    state = opt("status", "PP:" + passport)
    assert (state["opted_out"], state["identifiers"], state["reports"], state["restricted"]) == (True, 2, 6, 6), ("both identifiers", state)
    spread()
    sees("old and new results", patient(5), [HELD] * 4)
    sees("under the passport", "PP:" + passport, [HELD] * 3)
    must("h1", "release", "--patient", patient(5), "--to", "h2", "--report", "A-5")
    sees("a release overrides it", patient(5), ["4.11"] + [HELD] * 3)
    must("h1", "release", "--patient", patient(5), "--to", "h2", "--withdraw")
    sees("until it is revoked", patient(5), [HELD] * 4)
    assert call(servers, "optout", {"action": "in", "patient": patient(5)}, "doctor", "h1")[0] == 403, "a doctor cannot"
    assert call(servers, "optout", {"action": "in", "patient": patient(5)}, "his", "h1")[1]["restricted"] == 2, "back in"
    sees("confidential reports stay restricted", patient(5), ["4.11", "4.13", HELD, HELD])
    sees("the passport is back in", "PP:" + passport, ["4.11", "4.14", "4.15"])


def moving():
    publish(6, "A", pid=f"{messages.card(6)}^^^^NI~66^^^^MR")
    opt("out", patient(6))
    must("h1", "move", "66", "--to", patient(7))
    publish(7, "B", "4.20", days=3)
    spread()
    sees("the opt-out follows a move", patient(7), [HELD] * 2)
    opt("in", patient(7))
    sees("the new patient opts in", patient(7), ["4.10", "4.20"])
    assert opt("status", patient(6))["opted_out"], "alone"


def restoring():
    """Patient 2 is out in the backup and opts in later; patient 1 does the opposite; patient 8 is erased."""
    must("h1", "backup", f"{WORK}/backup", "--unencrypted")
    opt("in", patient(2))
    opt("out", patient(1))
    opt("out", patient(8))
    must("h1", "erase", "--patient", patient(8), "--reason", "wish", "--yes")
    spread()
    daemon("stop", "h1")
    shutil.move(f"{A}/h1", f"{WORK}/lost")
    must("h1", "restore", f"{WORK}/backup")
    daemon("start", "h1")
    until("the restored node knows", lambda: '"opted_out":true' in run("h1", "--json", "optout", "status", "--patient", patient(1)).stdout, True)
    sees("an opt-out survives the restore", patient(1), [HELD])
    sees("so does an opt-in", patient(2), ["4.10"])
    publish(8, "Z", "4.80", days=0)
    spread()
    sees("and it survives an erasure", patient(8), [HELD])


def logs(hospitals, emergencies):
    for home in hospitals + ["regulator"]:
        must(home, "audit", "verify")
    for check_of in "reconcile", "replay":
        r = run("regulator", "--json", "audit", check_of)
        assert r.returncode < 2 and '"grade":"proof"' not in r.stdout, (f"the auditor's {check_of} proves nothing against anybody", r.stdout + r.stderr)
    found = [json.loads(line) for line in run("h2", "--json", "audit", "find").stdout.splitlines()]
    assert sum(f["count"] for f in found if f.get("finding") == "emergency") == emergencies, ("the audit counts the emergency accesses", found)
    must("h2", "audit", "export", f"{WORK}/tables", "exch")
    entries = [(r["kind"], json.loads(r["detail"] or "{}")) for path in glob.glob(f"{WORK}/tables/entries/*/*/*.csv.gz")
               for r in csv.DictReader(gzip.open(path, "rt", encoding="utf-8"))]
    questions = {d["question"] for kind, d in entries if kind == "decided" and d.get("basis", {}).get("kind") == 3}
    assert len(questions) == emergencies, ("the export has each emergency access", len(questions))
    assert sum(kind == "opened" and d["why"] == 7 for kind, d in entries) == emergencies, "and each review"
    assert [bool(d.get("person")) for kind, d in entries if kind == "outcome"] == [True] * 2, "each outcome has a person, also that of a card"
    assert "意识不清" not in json.dumps(entries, ensure_ascii=False), "the export has no reason"
    for path in glob.glob(f"{A}/*/store/data.mdb") + glob.glob(f"{A}/*/serve.log"):
        with open(path, "rb") as f:
            assert "意识不清".encode() not in f.read(), "nobody can read the reason in " + path


def play(is_mixed):
    """Run all steps on a running alliance.  In a mixed one, h3 and the regulator run an older release."""
    hospitals = ["h1", "h2"] + ["h3"] * is_mixed
    urls = {home: rows(home, "status")[0]["listen"]["http"] for home in ("h1", "h2")}
    tokens = {(home, short): must(home, "token", "new", "--role", role, "--name", name).strip() for home in urls
              for short, role, name in [("his", "integration", "HIS"), ("doctor", "doctor", "DrWang"), ("affairs", "affairs", "Li")]}
    servers = Servers(urls, tokens)
    for n in 1, 2, 3, 4, 8:
        publish(n, "A")
    opt("out", patient(2))
    if is_mixed:
        publish(9, "A", home="h3")
        spread("h3")
    spread(readers=hospitals[1:])
    sees("a network that demands nothing", patient(1), ["4.10"], stated={})
    STRICT = {"bases": ["emergency", "consent"], "basis_required": True, "user_required": True}
    count = 1  # that of one_click
    for settings in [{}, {"basis_required": True}, {"bases": ["treatment"]}, {"user_required": True}, STRICT] if is_mixed else [STRICT]:
        if settings:
            set_policy(hospitals, settings)
        count += matrix(servers, settings)
        if is_mixed:
            old_node(settings)
    wrong_statements()
    one_click(servers)
    review(servers, count)
    correction()
    opting(servers)
    moving()
    restoring()
    logs(hospitals, count)

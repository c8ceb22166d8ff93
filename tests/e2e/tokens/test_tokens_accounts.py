# Tier: change
# Goal: invitations, passwords, locks, level 3 and a proxy's header admit the right people and never stop the HIS.
# A restore revives no password or invitation.
# Method: the stories post the forms of h1, which hosts a clinic, and move the clock.  oathtool makes the codes.
import concurrent.futures
import datetime
import json
import re
import time

import pytest

from accounts import (DAY, FIRST, HOME, SECOND, WORK, accept, account, ahead, attempt, bound, change_roles, code, connect, cookie_of, events, form_of, invite,
                      is_open, launches, manage, node, page, post, proof_of, reason_of, row, secret_of, sign_in, works)
from harness import needs
from http_node import wait_for
from messages import card
from network import Network
from session import multipart

pytestmark = needs("oathtool")


@pytest.fixture(scope="module", autouse=True)
def net(work, clock):
    started = Network(work, HR_WITNESSES="2", HR_HOSTED="h1")
    connect()
    return started


def test_around_backup():
    def journal_size():
        network = node.run("status")[0]["networks"][0]
        return sum(log["size"] for log in network["logs"] if log["origin"] == network["pub"])

    account("kept")
    account("changed")
    (WORK / "invitation").write_text(invitation := invite("late", "--role", "doctor"))
    node.run("backup", str(WORK / "backup"), "--unencrypted", codes=(0,))
    for change in lambda: accept(invitation), lambda: attempt("changed", new=SECOND, again=SECOND):
        before = journal_size()
        assert change().status in (200, 303)
        wait_for("the change is journalled", lambda before=before: journal_size() > before)


def test_after_restore(net):
    net.stop("h1")
    HOME.rename(WORK / "lost")
    assert "Sign-in is at level 2" in net.text("h1", "restore", WORK / "backup", codes=(0,))
    net.start("h1")
    connect()
    wait_for("the journal is replayed", lambda: row("changed")["account"] == row("late")["account"] == "lapsed")
    assert not sign_in("changed"), "a replaced password stays replaced"
    assert accept((WORK / "invitation").read_text()).status == 401, "a used invitation stays used"
    assert sign_in("kept"), "an unchanged password works"
    assert accept(invite("changed")).status == 200 and sign_in("changed"), "a new invitation works"


def test_management():
    operator = account("IT1", "operator,affairs")
    body, header = multipart({"proof": proof_of(operator), "file": ("a.csv", "工号,姓名,科室\nP1,<b>甲,内科\nP2,乙,外科\nkept,丙,内科\n")})
    node.send("POST", "/affairs/tables/x.physicians", body, Cookie=operator, **header)

    def offered():
        return re.findall(r'name=staff value="(\w+)"', page(operator, "/tokens"))

    assert offered() == ["P1", "P2"] and "<b>甲" not in page(operator, "/tokens"), "physicians without an account are offered, as text"
    assert "untick " + "9" * 70 in manage(operator, physicians=1, staff=["P1", "9" * 70]) and offered() == ["P1", "P2"], "a bad row is named"
    sheet = manage(operator, physicians=1, staff=["P1", "P2"])
    assert "乙 <small>外科</small><td>P2<" in sheet and "<b>甲" not in sheet, ("the sheet names each person", sheet)
    codes = dict(re.findall(r"<td>(\w+)<td><code>(.*?)<", sheet))
    assert "Sign in as P1" in accept(codes["P1"]).text, "each gets her own invitation"
    manage(operator, revoke=row("P2")["id"])
    assert accept(codes["P2"]).status == 401 and not offered(), "who has left is neither admitted nor offered"
    resent = manage(operator, physicians=1, staff=["P1", "P2"])
    assert "already invited" in resent and sign_in("P1") and row("P2")["revoked"], "sending the form again changes nothing"
    session = sign_in("P1")
    assert "<code>" in manage(operator, again=row("P1")["id"]) and not is_open(session) and not sign_in("P1"), "a new invitation ends her password"
    assert "tick Operator" in change_roles(operator, name="IT1", role="doctor") and is_open(operator), "an operator cannot lock herself out"
    session = account("P3", "doctor,operator")
    assert "another role" in page(account("P3"), "/tokens") and not is_open(session), "other roles replace the account"
    accept(invite("IT1", "--role", "operator", "--member", "h3"), SECOND)
    clinic = sign_in("IT1", SECOND, member="h3")
    assert clinic and sign_in("IT1") and not sign_in("IT1", SECOND), "a clinic has its own staff numbers"
    assert "<code>" not in manage(clinic, again=row("kept")["id"]) and sign_in("kept"), "a clinic cannot invite the host's people"
    for words in ("nobody",), ("HIS", "--role", "integration"), (" ", "--role", "doctor"), ("x" * 64, "--role", "doctor"):
        node.run("token", "invite", *words, codes=(2,))
    told = ["Internet Explorer" in page(clinic, path, User_Agent=agent) for path in ("/today", "/tokens") for agent in ("Trident/7.0", "Chrome/49")]
    assert told == [True, False, False, False], "only IE is warned, and only where it fails"


def test_an_account_that_is_invited_on_the_page_ends_after_its_days():
    invited = form_of(sign_in("IT1"))(invite=1, name="P9", role="doctor", days=30)
    assert accept(re.search("<code>(.*?)<", invited)[1]).status == 200
    account = row("P9")
    assert round((account["expires"] - account["made"]) / 86400) == 30
    for roles, days in (["doctor", "clerk"], 365), (["doctor"], ""):
        assert "roles are changed" in change_roles(sign_in("IT1"), name="P9", role=roles, days=days) and row("P9")["expires"] == account["expires"]


def test_only_the_form_for_tokens_is_folded():
    account("D99", "doctor")
    shown = node.send("GET", "/login").text
    folded = re.search(r"(?s)<details>.*?</details>", shown)
    assert folded and folded[0].endswith("</form></details>") and "name=token" in folded[0] and "&lt;" not in shown, shown


def test_a_clinics_user_is_not_offered_the_host():
    def offered(reply):
        return re.findall(r'<option value="([^"]*)" selected', reply)

    accepted = accept(invite("P9", "--role", "doctor", "--member", "h3"), SECOND)
    assert offered(accepted.text) == ["h3"] and offered(page(accepted.headers["Set-Cookie"].split(";")[0], "/")) == ["h3"] and offered(page("", "/")) == []
    assert {attempt("P9", SECOND, member="").status for _ in range(6)} == {422}
    assert sign_in("P9", member="-") and sign_in("P9", SECOND, member="h3"), "her failures have locked nobody"
    assert "nothing was saved" in post("/today/type", patient="林小禾").text and "nothing was saved" not in page("", "/today")


def test_persons():
    operator = sign_in("IT1")
    send, fields = form_of(operator), {"invite": 1, "name": "P4", "role": ["doctor", "clerk"]}
    invitation = re.search("<code>(.*?)<", send(**fields))[1]
    assert "already sent" in send(**fields) and accept(invitation).status == 200, "a reloaded invitation keeps its code"
    assert "nothing was changed" in manage(operator, **fields), "inviting her once more keeps her password"
    session = sign_in("P4")
    assert session, "inviting her once more keeps her password"
    old, kept, lost = row("P4")["id"], bound("P4"), bound("P4", "clerk")
    others = bound("P40"), bound("P4", "doctor", "--member", "h3"), node.token("doctor", "--name", "P4")["token"]
    asked = manage(operator, invite=1, name="P4", role=["doctor", "auditor"], days=3000)
    assert re.search("Until now.*Drive clerk.*never.*From now on.*Auditor", asked) and is_open(session), "a change of roles asks first"
    assert "roles are changed" in change_roles(operator, name="P4", role=["doctor", "auditor"], days=3000), "other roles keep her password"
    assert round((row("P4")["expires"] - row("P4")["made"]) / DAY) == 3000, "and end with their days"
    assert not is_open(session), "and end her sessions"
    session = sign_in("P4")
    assert "Event log" in page(session, "/events"), "and apply to the next one"
    assert works(kept) and not works(lost), "no token keeps the lost role"
    new = row("P4")["id"]
    told = {(e["act"], e["id"], e["roles"]) for e in events() if e.get("holder") == "P4" and e["user"] == "IT1"}
    assert {("token revoked", old, "doctor,clerk"), ("token created", new, "doctor,auditor")} <= told and "doctor,auditor" in page(session, "/events"), ("the auditor is told", told)
    assert "already sent" in send(**fields) and row("P4")["id"] == new, "an old form restores no role"
    send = form_of(operator)
    accept(re.search("<code>(.*?)<", send(again=new))[1], SECOND)
    assert "already sent" in send(again=new) and sign_in("P4", SECOND), "a reloaded reset keeps her new password"
    manage(operator, revoke=new)
    assert not sign_in("P4", SECOND) and not works(kept) and all(map(works, others)), "revoking her ends her bound tokens, and no others"
    first, second = bound("P5"), bound("P5")
    node.run("token", "revoke", row("P5")["id"], codes=(0,))
    assert works(first) and not works(second), "the command ends one token"
    own = bound("IT1")
    manage(operator, revoke=row("IT1")["id"])
    assert not works(own) and is_open(operator), "an operator's own account outlasts her token"
    for proof in [proof_of(operator)] * 2:  # The second time, her session has already ended.
        assert re.match(r"huren\d+=;.*Max-Age=0", post("/logout", operator, proof=proof).headers["Set-Cookie"]), "signing out deletes the cookie"


def test_shared_tokens():
    shared = node.token("doctor,operator")
    typed = cookie_of(post("/login", token=shared["token"], user="kept"))
    marked = re.findall(r"(\w+) (?:shared token|共用令牌)</small>", page(typed, "/tokens"))
    assert shared["id"] in marked and row("kept")["id"] not in marked, "only shared tokens are marked"
    assert shared["id"] not in page(typed, "/setup") and re.search("Shared tokens|个共用令牌", page(typed, "/setup"))
    for cookie in typed, sign_in("kept"):
        post("/lookup", cookie, proof=proof_of(cookie), type="RI", number=card(2), items="钾")
    sheet = node.run("audit", "who", "--patient", "RI:" + card(2))
    marks = {(line["token"], line.get("typed")) for line in sheet if line.get("person") == "kept"}
    assert marks == {(shared["id"], True), (row("kept")["id"], None)}, ("the patient's sheet marks only the typed number", sheet)
    manage(typed, role="source", name="LIS")
    assert [line["by"] for line in node.run("token", "log") if line.get("typed")] == ["kept"], "the log of tokens marks the typed number"


def test_proxy():
    made = node.token("proxy")
    headers = {"Huren_User": "kept", "Huren_Proxy_Token": made["token"]}
    session = cookie_of(node.send("GET", "/", **headers))
    assert session and is_open(session, **headers) and not is_open(session), "her session holds only beside the proxy's word"
    assert "<span>IT1<" in page(session, **{**headers, "Huren_User": "IT1"}), "the next user of the browser is herself"
    assert cookie_of(node.send("GET", "/tokens", **{**headers, "Huren_User": "IT1"})), "a page of the back office begins a session too"
    for token in "", node.token("operator")["token"], node.token("proxy", "--member", "h3")["token"]:
        assert not is_open(session, Huren_User="kept", Huren_Proxy_Token=token), "only her institution's proxy names her"
    for name in "nobody", "P2", "LIS":
        assert node.send("GET", "/", **{**headers, "Huren_User": name}).status == 403, f"{name} has no valid account"
    node.run("token", "revoke", made["id"], codes=(0,))
    assert not is_open(session, **headers), "a revoked proxy ends its sessions"


def test_passwords(clock):
    invitation, unused = invite("D1", "--role", "doctor", "--expires", "9d"), invite("D2", "--role", "doctor")
    assert post("/login", token=invitation).status == attempt("D1", invitation).status == attempt("D1", "").status == 401, "an invitation is no token or password"
    full_width = "".join(chr(ord(character) + 0xFEE0) for character in invitation)
    assert accept(full_width, "Ab-1").status == 422, "a code in full-width characters is valid, so only its password is refused"
    for weak in "", "Ab-1", "password", "1" * 20, "Made-up-D1", "Admin@123", FIRST * 40:
        assert accept(invitation, weak).status == 422, f"the password {weak[:20]} is refused"
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        replies = list(pool.map(accept, [f" {invitation.upper()} "] * 4))
    assert sorted(r.status for r in replies) == [200, 401, 401, 401] and not any(map(cookie_of, replies)), "it works once, and begins no session"
    for _ in range(2):
        assert [attempt("D1", "wrong").status for _ in range(4)] == [401] * 4, "four failures do not lock"
        session = sign_in("D1")
        assert session, "four failures do not lock"
    replies = [attempt("D1", "wrong") for _ in range(5)] + [attempt("D1"), attempt("nobody"), attempt("D2")]
    assert len({(r.status, r.text) for r in replies}) == 1, "wrong, locked and unknown get one answer"
    assert is_open(session) and launches("D1") and sign_in("kept"), "the lock spares her session, her orders and her colleague"
    reasons = [reason_of(name, "wrong") for name in ("D1", "D2", "kept", "P2")]
    assert all(word in reason for word, reason in zip(("locked", "no password", "is wrong", "revoked"), reasons)), ("the log tells them apart", reasons)
    assert re.findall(r"<th scope=row>(\w+) <small>[^<]*locked", page(sign_in("IT1"), "/tokens")) == ["D1"], "the page shows the lock"
    clock.advance(seconds=500)
    assert not sign_in("D1"), "the lock lasts"
    clock.advance(seconds=100)
    renewed = sign_in("D1", new=SECOND, again=SECOND)
    assert is_open(renewed) and not is_open(session) and not sign_in("D1"), "after ten minutes she changes her password"
    assert "Your access ends" not in page(renewed), "no warning comes early"
    clock.advance(seconds=7 * DAY)
    assert accept(unused).status == 401, "an invitation expires"
    assert "Your access ends" in page(sign_in("D1", SECOND)), "she is warned"
    clock.advance(seconds=2 * DAY)
    assert "has expired" in attempt("D1", SECOND).text, "her account expires"
    manage(sign_in("IT1"), extend=row("D1")["id"])
    assert sign_in("D1", SECOND), "the operator extends it"


def test_level_3(clock):
    def enrol(name, password=FIRST, **more):
        secret = secret_of(page(sign_in(name, password, **more), "/login/password"))
        return secret, sign_in(name, password, secret=secret, code=code(secret), **more)

    def bare_works():
        return [post("/login", token=bare).status == 303, node.send("POST", "/api/v1/catalog", {}, bare).status == 200]

    bare = node.token("doctor,operator")["token"]
    sessions = node.sign_in(bare)[0], sign_in("kept")
    node.run("token", "level", "3", codes=(0,))
    assert enrol("P3")[1] and enrol("IT1", SECOND, member="h3")[1] and sign_in("IT1") and all(bare_works()), "it waits for the node's operator"
    secret, operator = enrol("IT1")
    assert is_open(operator) and not any(bare_works()) and not any(map(is_open, sessions)) and not sign_in("IT1"), "then only a code admits people"
    assert launches("D1") and node.send("GET", "/metrics", token=bare, X_Forwarded_For="127.0.0.1").status == 200, "the HIS and monitors work"
    assert node.send("POST", "/api/v1/results", "x", node.token("source", "--name", "LIS")["token"]).status not in (401, 403), "a source is admitted"
    assert not sign_in("IT1", secret="A" * 32, code=code("A" * 32, 30)), "a password alone replaces no authenticator"
    assert "slow" in reason_of("IT1", code=code(secret, 120)), "a distant code is refused, and the log blames the clock"
    shown = datetime.datetime.fromisoformat(re.search(r"time was (.{19})", page("", "/"))[1] + "+08:00").timestamp()
    assert abs(shown - time.time() - ahead()) < 300, "the page has the server's time"
    once = code(secret, 30)
    assert sign_in("IT1", code=f"{once[:3]} {once[3:]}") and "used before" in reason_of("IT1", code=once), "a code works once"
    for fields in {"name": "IT1", "invite": 1}, {"name": " it1"}, {"name": "IT1", "member": "h3", "invite": 1}:
        assert "ask another operator" in manage(operator, role="doctor", **fields), "nobody gives herself a role"
    for role in "proxy", "integration":
        assert "only huren token new" in manage(operator, role=role, name="mine"), f"nor a token for {role}"
    accept(invite("IT2", "--role", "operator"), secret=secret, code=code(secret))
    colleague = sign_in("IT2", code=code(secret, 30))

    def half(cookie, **fields):
        return re.search("only half.*?<code>(.*?)<", manage(cookie, **fields), re.S)[1]

    for name, fields in ("P1", {"again": row("P1")["id"]}), ("D5", {"role": "doctor", "name": "D5", "invite": 1}):
        earlier, first = half(operator, **fields), half(operator, **fields)
        assert {accept(text).status for text in ("", first, earlier + first)} == {401}, "one operator gets no invitation"
        second = half(colleague, physicians=1, staff=name) if name == "P1" else half(colleague, again=row(name)["id"])
        invitation = first + second
        assert [accept(text).status for text in (first, second, invitation)] == [401, 401, 422], "it takes the halves of two"
    hers = secret_of(post("/login/invitation", invitation=invitation, next=1).text)
    assert accept(invitation, secret=hers, code=code(hers)).status == 200 and sign_in("D5", code=code(hers, 30)), "an invitation adds an authenticator"
    for cookie, role, roles in (operator, "clerk", "doctor"), (operator, "clerk", "doctor"), (colleague, "auditor", "doctor"), (operator, "auditor", "auditor"):
        change_roles(cookie, name="D5", role=role)
        assert row("D5")["roles"] == roles, ("two operators must choose the same roles", row("D5"))
    clock.advance(seconds=60)
    assert sign_in("D5", code=code(hers, 30)), "she keeps her password and her authenticator"
    asked = attempt("kept")
    hers = secret_of(asked.text)
    assert not cookie_of(asked) and sign_in("kept", secret=hers, code=code(hers)), "so does an older account, before any session"
    clock.advance(seconds=75 * DAY)
    assert "Your password expires" in page(sign_in("IT1", code=code(secret))), "an ageing password is announced"
    clock.advance(seconds=7 * DAY)
    assert attempt("IT1", code=code(secret)).status == attempt("IT1", code=code(secret), new=FIRST, again=FIRST).status == 422, "an old one must change"
    assert sign_in("IT1", code=code(secret), new=SECOND, again=SECOND), "a new one admits her"
    whole = (HOME / "accounts").read_bytes()
    (HOME / "accounts").write_bytes(whole[:99])
    assert "file of accounts" in json.dumps(node.run("todo")) and not any(bare_works()), "damage is reported, and lowers no level"
    node.run("token", "level", "2", codes=(0,))
    assert all(bare_works()), "root undoes it even then"
    (HOME / "accounts").write_bytes(whole)
    levels = [e["level"] for e in events() if e["act"] == "level set"]
    assert levels == ["3 pending", "3", "2"], "each new level is recorded"


def lock():
    for _ in range(5):
        attempt("changed", "wrong")


def test_a_lock_outlasts_a_restart(net, clock):
    lock()
    net.script("stop", HOME, HR_BEFORE_STOP="")
    net.start("h1")
    connect()

    clock.advance(seconds=300)
    assert not any(sign_in("changed") for _ in range(5)), "a restart lifts no lock"
    clock.advance(seconds=300)
    assert sign_in("changed"), "nor does it prolong one"

    def warned():
        return [task for task in node.run("todo") if task.get("kind") == "account_locks"]

    assert not warned(), "one lock raises no warning"
    lock()
    assert len(warned()) == 1 and "changed" in json.dumps(warned()), ("a second one does", warned())
    clock.advance(seconds=DAY + 1)
    assert not warned(), "for a day"

# Tier: change
# npm: callers
# Goal: the description of the calls is true: real answers have the members that it describes and no others, and a client
# that a program of other people makes of it compiles and works.
# Method: two nodes; jsonschema; openapi-typescript and openapi-fetch.
import json
import pathlib
import urllib.request

import pytest

import messages
from harness import NPM, import_messages
from nodes import run_command
from openapi import Description

card = messages.card(1)


def test_answers_are_as_described(net):
    import_messages(net, "h1", 1, 1, "--tag", "A")
    url, his = net.system("h2")
    tokens = dict.fromkeys(("charter", "emergency"), net.run("h2", "token", "new", "--role", "operator")[0]["token"])

    def ask(path, body=None, token=None):
        headers = {"Accept": "application/json"}
        if token:
            headers["Authorization"] = "Bearer " + token
        try:
            with urllib.request.urlopen(urllib.request.Request(url + path, json.dumps(body).encode() if isinstance(body, dict) else body, headers), timeout=60) as r:
                return r.status, json.load(r)
        except urllib.error.HTTPError as e:
            return e.code, json.load(e)

    described = Description(ask("/api/v1/openapi.json")[1])
    question = {"patient": "RI:" + card, "items": ["LAB.K", "血常规", "nothing"]}
    answers = {}

    def call(name, body, wants=200):
        status, answer = ask("/api/v1/" + name, body, tokens.get(name, his))
        post = described.document["paths"]["/api/v1/" + name]["post"]
        sent = next(iter(post["requestBody"]["content"].values())).get("schema", {})
        got = post["responses"]["200"]["content"]["application/json"]["schema"] if status == 200 else "Problem"
        wrong = described.wrong(got, answer) + (described.wrong(sent, body) if status == 200 and isinstance(body, dict) else [])
        assert status == wants, (name, body, answer)
        assert wrong == [], (name, body)
        answers[name] = answer
        return answer

    found = call("lookup", question)
    decision = found["results"][0]["decisions"][0]["decided"]
    call("lookup", {"patient": "RI:" + card})
    call("lookup", dict(question, by_report=True))
    call("outcome", {"decision": decision, "what": "recognized", "order": "1"})
    call("doubt", {"decision": decision, "reason": "value"})
    call("recall", {"action": "list"})
    call("recall", {"action": "overdue"})
    call("lookup", dict(question, basis="emergency", emergency_reason="昏迷", person="D1"))
    accesses = call("emergency", {"action": "list"})
    call("emergency", {"action": "review", "ids": [row["id"] for row in accesses if "id" in row], "person": "D2"})
    call("emergency", {"action": "list", "all": True})
    for action in "out", "status", "in":
        call("optout", {"action": action, "patient": "RI:" + card, "person": "D2"})
    page = call("launch", question)["page"]
    assert call("orders", {"page": page})["settled"] is False
    call("orders", {"page": "0" * 32}, 404)
    for name in "status", "todo", "charter":
        call(name, {})
    call("catalog", {"word": "肌钙蛋白"})
    call("catalog", {"panels": True})
    call("lookup", {"item": "LAB.K"}, 400)
    document = pathlib.Path("tests/e2e/lib/report.xml").read_bytes().replace(b"CARD", card.encode())
    for sent, outcome in (document, "published"), (document, "repeat"), (b"<ClinicalDocument><id", "refused"):
        assert [row.get("outcome") for row in call("results", sent)] == [outcome], answers["results"]
    call("results", b'"MSH|^~"', 400)
    assert set(described.document["paths"]) <= {"/api/v1/" + name for name in answers}, "every call is tried"
    assert described.silent() == [], "every member has a description"
    net.file("description.json", json.dumps(described.document))


@pytest.mark.skipif(not NPM.exists(), reason="no npm, or no packages: NO CLIENT WAS MADE OF THE DESCRIPTION")
def test_a_generated_client_works(net):
    run_command(["npx", "openapi-typescript", f"{net.work}/description.json", "-o", "description.d.ts"], (0,), cwd=NPM)
    run_command("npx tsc --strict --module nodenext --target esnext client.ts".split(), (0,), cwd=NPM)
    said = run_command(["node", "client.js", *net.system("h2"), card], (0,), cwd=NPM, timeout=100).stdout
    assert "result LAB.K 4.10 mmol/L: must" in said
    assert "todo true" in said
    assert "wrong item: no member item; did you mean items?" in said

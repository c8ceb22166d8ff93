"""Tries every route with every role, and with expired, revoked, unknown and missing tokens.

The routes come from the product: every path that the sources of node/app/web name, the OpenAPI description, and
CDS Hooks discovery.  The expectations come from routes.txt, so a route without a row there fails."""
import datetime
import json
import pathlib
import re

from http_node import wait_for


def passes(node, method, path, token, cookie, proof):
    """Does the request reach its handler?  Programs show only the token, and browsers only the cookie."""
    if re.match(r"/(api/|fhir|cds-services|healthz|readyz|metrics)", path):
        r = node.send(method, path, {} if method == "POST" else None, token, X_Forwarded_For="127.0.0.1")
        return r.status not in (401, 403, 405) and "no call " not in r.text
    r = node.send(method, path, "proof=" + proof if method == "POST" else None, Cookie=cookie)
    unrouted = "There is no such page." in r.text or "belongs to another role" in r.text
    return r.status not in (401, 403) and not unrouted and "action=/login>" not in r.text


def try_every_route(node):
    ROLES = re.findall(r'"(\w+)"', re.search(r"role_names\[LIVE_ROLES\] = (.*?);", pathlib.Path("node/core/tokens/token.c").read_text(), re.S)[1])
    expected = {}  # (method, path): roles
    for line in (pathlib.Path(__file__).parents[1] / "lib/routes.txt").read_text().splitlines():
        if words := line.partition("#")[0].split():
            assert set(words[2:]) <= {*ROLES, "anybody"}, line
            for method in words[0].split(","):
                expected[method, words[1]] = set(words[2:])

    his = node.token("integration")["token"]
    named = {path for source in pathlib.Path("node/app/web").rglob("*.c")
             for path in re.findall(r'(?<![\\\w])"(/[A-Za-z][\w./-]*)"', source.read_text())}
    named |= set(json.loads(node.send("GET", "/api/v1/openapi.json").text)["paths"])
    for service in json.loads(node.send("GET", "/cds-services", token=his).text)["services"]:
        named |= {f"/cds-services/{service['id']}", f"/cds-services/{service['id']}/feedback"}
    named |= {"/fhir/" + r["type"] for r in json.loads(node.send("GET", "/fhir/metadata").text)["rest"][0]["resource"]}
    missing = named - {path for _, path in expected}
    assert not missing, ("every path has a row in tests/e2e/lib/routes.txt", sorted(missing))

    callers = []  # name, role that counts, token, cookie, proof
    ending = []
    ROLES.remove("proxy")
    for role in ROLES:
        for state in "valid", "expired", "revoked":
            made = node.token(role, "--name", "D1")
            callers.append((f"{state} {role}", role if state == "valid" else None, made["token"], *node.sign_in(made["token"])))
            ending.append((state, made))
    for state, made in ending:  # after the sign-in, so that sessions must end too
        if state == "revoked":
            node.run("token", "revoke", made["id"], codes=(0,))
        elif state == "expired":
            wait_for("an expiry is set", lambda made=made: node.run(
                "token", "set", made["id"], "--expires",
                (datetime.datetime.now().astimezone() + datetime.timedelta(seconds=2)).isoformat(timespec="seconds"), codes=(0, 2)) == []
                and any(t["id"] == made["id"] and t["expires"] for t in node.run("token", "list")))
            last = made["token"]
    wait_for("the tokens have expired", lambda: "expired" in node.send("POST", "/api/v1/catalog", {}, last).text)
    for several in "doctor,operator", "affairs,commission,official,auditor":
        made = node.token(several, "--name", "D1")
        callers.append((several, several, made["token"], *node.sign_in(made["token"])))
    for wrong in "doctor,integration", "source,operator", "doctor,", "doctor,nurse", "proxy,doctor":
        node.run("token", "new", "--role", wrong, codes=(2,))
    callers.append(("a proxy", None, node.token("proxy")["token"], "", ""))
    callers.append(("nobody", None, None, "", ""))
    callers.append(("an unknown session", None, None, callers[0][3][:-32] + "0" * 32, "0" * 32))
    tried = 0
    paths = sorted({path for method, path in expected if method != "-"}, key=lambda p: (p == "/logout", p))
    for path in paths:
        for method in "GET", "POST":
            roles = expected.get((method, path), set())
            for name, role, *credentials in callers:
                wanted = "anybody" in roles or not roles.isdisjoint((role or "").split(","))
                assert passes(node, method, path, *credentials) == wanted, f"{method} {path} is {'open' if wanted else 'closed'} to {name}"
                tried += 1
    for name, role, token, *_ in callers[:-2]:
        assert node.send("POST", "/login", "token=" + token).status == (303 if role else 401), f"the sign-in of {name}"
    print(f"{len(paths)} paths, {len(callers)} callers, {tried} requests")

"""The checks of live.sh.  usage: live.py URL DOCTOR OPERATOR INTEGRATION CARD ANSWER-OF-THE-COMMAND"""
import gzip
import http.client
import json
import re
import socket
import sys
import threading
import time
import urllib.parse

url, doctor, operator, his, card, answer_file = sys.argv[1:]
host = url.split("//")[1]
address = (host.rsplit(":", 1)[0], int(host.rsplit(":", 1)[1]))
failed = 0


def check(what, good, seen=""):
    global failed
    if not good:
        failed += 1
        print(f"FAILED: {what}: {str(seen)[:600]}")


def ask(method, path, body=None, **headers):
    c = http.client.HTTPConnection(*address, timeout=60)
    c.request(method, path, body, {k.replace("_", "-"): v for k, v in headers.items()})
    r = c.getresponse()
    return r.status, r.read().decode(), r


def call(token, name, args):
    status, body, _ = ask("POST", "/api/v1/" + name, json.dumps(args), Authorization="Bearer " + token)
    return status, json.loads(body) if body else None


def steady(o):
    """Without what changes from one look-up to the next."""
    if isinstance(o, dict):
        return {k: steady(v) for k, v in o.items() if k not in ("at", "age_s", "decided", "as_of")}
    return [steady(v) for v in o] if isinstance(o, list) else o


# -- the hospital's system --
question = {"patient": "RI:" + card, "items": ["LAB.K"], "encounter": "outpatient"}
status, got = call(doctor, "lookup", question)
want = json.load(open(answer_file))
check("the same answer as the command", status == 200 and steady(got) == steady(want), (steady(got), steady(want)))
check("an operator looks up no patient", call(operator, "lookup", question)[0] == 403)
check("an operator sees the state", call(operator, "status", {})[1]["institution"] == "h2")
check("a wrong number is named", "number" in call(doctor, "lookup", {"patient": "RI:1", "items": ["LAB.K"]})[1]["error"])
for headers in ({}, {"Authorization": "Bearer hr_"}):
    status, body, _ = ask("POST", "/api/v1/lookup", "{}", **headers)
    check("no token", status == 401 and json.loads(body)["status"] == 401, (status, body))

# -- an outcome that is sent again, because its answer was late, is one outcome --
logged = []
done = {"decision": got["results"][0]["decisions"][0]["decided"], "what": "repeated", "codes": ["NEG.OTHER"], "note": "x", "order": "O-1"}
threads = [threading.Thread(target=lambda: logged.append(call(his, "outcome", done)[1]["logged"])) for _ in range(8)]
for t in threads:
    t.start()
for t in threads:
    t.join()
check("an outcome sent eight times is logged once", len(logged) == 8 and len(set(logged)) == 1, logged)
for what, other in {"order": "O-2", "note": "y", "codes": ["NEG.EMERGENCY"]}.items():
    logged.append(call(his, "outcome", done | {what: other})[1]["logged"])
check("another order, note or reason is another outcome", len(set(logged)) == 4, logged)

# -- a doctor's browser --
status, _, r = ask("POST", "/login", "token=" + doctor)
cookie = r.headers["Set-Cookie"].split(";")[0]
page = ask("GET", "/", Cookie=cookie)[1]
proof = re.search("name=proof value=([0-9a-f]+)", page)[1]


def post(path, **fields):
    return ask("POST", path, urllib.parse.urlencode(dict(proof=proof, **fields)), Cookie=cookie)


def ask_packed(path):
    c = http.client.HTTPConnection(*address, timeout=60)
    c.request("GET", path, headers={"Cookie": cookie, "Accept-Language": "zh-CN", "Accept-Encoding": "gzip, deflate"})
    return c.getresponse().read()


for _ in range(20):
    status, _, r = post("/lookup", type="RI", number=card, items="LAB.K", encounter="outpatient")
    view = r.headers["Location"]
    page = ask("GET", view, Cookie=cookie, Accept_Language="zh-CN")[1]
    if "4.10" in page:
        break
check("the value and the verdict", "4.10" in page and "应当互认" in page, page)
check("no number in the page or its address", card not in page + view)
# Two fetches of one page may differ, so each comparison uses one fetch or a file that never changes.
packed = ask_packed(view + "/0")
page = gzip.decompress(packed).decode()
check("a page is packed whole", len(packed) < len(page.encode()) / 2 and "4.10" in page and page.rstrip().endswith("</html>"), (len(packed), page))
check("packing changes no byte", gzip.decompress(ask_packed("/app.css")).decode() == ask("GET", "/app.css")[1])
decision = re.search('name=decision value="([^"]+)"', page)[1]
# live.sh counts the entries that these twenty forms leave in the log.
threads = [threading.Thread(target=post, args=("/outcome",), kwargs=dict(
    view=view.split("/")[-1], decision=decision, what="repeated", code="NEG.EMERGENCY")) for _ in range(20)]
for t in threads:
    t.start()
for t in threads:
    t.join()
# -- without an examination: the patient's page --
r = post("/lookup", type="RI", number=card, items="")[2]
page = ask("GET", r.headers["Location"], Cookie=cookie)[1]
check("the patient's page has the value", "class=patient" in page and "4.10" in page, page)
# -- a report on paper: decided beside the logs, recognized like any other --
paper = post("/lookup", type="RI", number=card, items="LAB.K", encounter="outpatient")[2].headers["Location"]
post("/paper", view=paper.split("/")[-1], hospital="Hospital 1", day="2026-01-05", report="<b>L1", on_paper0="1")
paper = "/lookup/" + re.search(r"name=view value=(\w+)", ask("GET", paper, Cookie=cookie)[1])[1]
page = ask("GET", paper + "/" + max(re.findall('/result" name=row value=([0-9]+)', ask("GET", paper, Cookie=cookie)[1])), Cookie=cookie)[1]
check("the paper is shown, as text", "&#60;b&#62;L1" in page and "<b>L1" not in page, page)
decision = re.findall('name=decision value="([^"]+)"', page)[-1]
status, refusal, _ = post("/outcome", view=paper.split("/")[-1], decision=decision, what="recognized")
check("it can be recognized", status == 303, refusal)
status, link = call(his, "launch", dict(question, doctor="李医师"))
path = link["url"][len(url):]
status, _, r = ask("GET", path)
check("a link opens the answer", status == 303 and r.headers["Location"].startswith("/at/"), (status, r.headers))
page = r.headers["Location"]
check("a second click opens the same page", ask("GET", path)[2].headers["Location"] == page)
page = ask("GET", page)[1]
status, left = call(his, "orders", {"page": link["page"]})
check("the system learns what is to be ordered", status == 200 and not left["settled"] and left["order"][0]["item"] == "LAB.K", left)


# -- requests that no honest program sends --
def raw(*parts, wait=0.0):
    """Send the parts with a pause before each; all that comes back, until the other side closes."""
    s = socket.create_connection(address, timeout=60)
    got = b""
    try:
        for part in parts:
            s.sendall(part)
            time.sleep(wait)
        while True:
            more = s.recv(65536)
            if not more:
                break
            got += more
    except OSError:
        pass
    return got


auth = f"Host: {host}\r\nAuthorization: Bearer {doctor}\r\n".encode()
head = b"POST /api/v1/lookup HTTP/1.1\r\n" + auth
bad = {
    "two lengths": head + b"Content-Length: 2\r\nContent-Length: 3\r\n\r\n{} ",
    "a length and chunks": head + b"Content-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
    "chunks that are packed": head + b"Transfer-Encoding: gzip, chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n",
    "chunks of HTTP/1.0": head.replace(b"HTTP/1.1", b"HTTP/1.0") + b"Transfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n",
    "chunks, given twice": head + b"Transfer-Encoding: chunked\r\n" * 2 + b"\r\n2\r\n{}\r\n0\r\n\r\n",
    "a header that is folded without a text": head + b"X: a\r\n \r\nContent-Length: 2\r\n\r\n{}",
    "a folded header among some without blanks": head + b"X: a\r\n b\r\nY:1\r\nZ:1\r\nA:1\r\nB:1\r\nContent-Length: 2\r\n\r\n{}",
    "chunks of more than 128 KiB": head + b"Transfer-Encoding: chunked\r\n\r\n" + (b"10000\r\n" + b" " * 65536 + b"\r\n") * 3 + b"0\r\n\r\n",
    "a folded header": head + b"X: a\r\n b\r\nContent-Length: 2\r\n\r\n{}",
    "a zero byte": head + b"X: a\0b\r\nContent-Length: 2\r\n\r\n{}",
    "another host": head.replace(host.encode(), b"evil.example") + b"Content-Length: 2\r\n\r\n{}",
    "no host": head.replace(f"Host: {host}\r\n".encode(), b"") + b"Content-Length: 2\r\n\r\n{}",
    "a query": head.replace(b"lookup ", b"lookup?patient=1 ") + b"Content-Length: 2\r\n\r\n{}",
    "two tokens": head + auth + b"Content-Length: 2\r\n\r\n{}",
    "another method": head.replace(b"POST", b"PUT") + b"Content-Length: 2\r\n\r\n{}",
    "a body of 128 KiB and one": head + b"Content-Length: 131073\r\n\r\n" + b" " * 131073,
    "ten terabytes": head + b"Content-Length: 10000000000000\r\n\r\n",
    "no HTTP": b"\x16\x03\x01\x02\0\x01\0\x01\xfc\x03\x03" * 30,
}
for what, bytes_ in bad.items():
    got = raw(bytes_)
    check(what, not got.startswith((b"HTTP/1.1 200", b"HTTP/1.1 422")), got[:200])
for what in "a body of 128 KiB and one", "chunks of more than 128 KiB":
    check(what + " is refused in words", b"128 KiB" in (got := raw(bad[what])), got[:300])

# -- requests as the programs of hospitals send them --
ask_status = b"POST /api/v1/status HTTP/1.1\r\nHost: " + host.encode() + b"\r\nAuthorization: Bearer " + his.encode() + b"\r\nConnection: close\r\n"
sized = ask_status + b"Content-Length: 2\r\n"
honest = {
    "chunks": (ask_status + b"Transfer-Encoding: Chunked\r\n\r\n1\r\n{\r\n", b"1\r\n}\r\n0\r\n\r\n"),
    "chunks behind a question": (ask_status + b"Expect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n", b"2\r\n{}\r\n0\r\n\r\n"),
    "a length behind a question": (sized + b"Expect: 100-continue\r\n\r\n", b"{}"),
    "a byte order mark": (ask_status + b"Content-Length: 5\r\nContent-Type: application/json; charset=utf-8\r\n\r\n\xef\xbb\xbf{}",),
    "blanks": (sized.replace(b"Bearer", b"bearer ") + b"User-Agent:  x\r\nX-A:\t\tb\r\nX-B:c\r\nX-C:\r\n\r\n{}",),
    "lists in several lines": (sized + b"Accept: text/plain\r\nAccept: application/json\r\nAccept-Language: zh\r\nAccept-Language: en\r\n"
                               b"Accept-Encoding: gzip\r\nAccept-Encoding: br\r\n\r\n{}",),
}
for what, parts in honest.items():
    got = raw(*parts, wait=0.2).removeprefix(b"HTTP/1.1 100 Continue\r\n\r\n")
    check(what, got.startswith(b"HTTP/1.1 200") and b'"institution":"h2"' in got, got[:400])
status, body, r = ask("HEAD", "/")
check("HEAD is a GET without the body", (status, body) == (200, "") and int(r.headers["Content-Length"]) > 0, (status, body))
status, body, r = ask("PUT", "/api/v1/status", "{}", Authorization="Bearer " + his)
check("another method is named", status == 405 and r.headers["Allow"] == "GET, HEAD, POST" and "method" in json.loads(body)["detail"], body)
status, body, r = ask("GET", "/api/v1/status", Authorization="Bearer " + his)
check("a call by GET", status == 405 and r.headers["Allow"] == "POST" and "POST" in json.loads(body)["detail"], body)
status, body, _ = ask("POST", "/api/v1/recall", "{}", Authorization="Bearer " + his, Accept="application/json")
check("a list without a row", (status, body) == (200, "[]"), (status, body))
link = call(his, "launch", question)[1]["url"][len(url):]
ask("HEAD", link)
check("HEAD does not use a link up", ask("GET", link)[2].headers["Location"].startswith("/at/"))

body = b'{"patient":"RI:1"' + b" " * (131072 - 18) + b"}"
check("a body of 128 KiB", raw(head + b"Content-Length: 131072\r\n\r\n" + body).startswith(b"HTTP/1.1 422"))
got = raw(b"GET /app.css HTTP/1.1\r\n" + auth + b"\r\nGET /app.css HTTP/1.1\r\n" + auth + b"\r\n")
check("one request a connection", got.count(b"HTTP/1.1 200") == 1, got[:100])
idle = [socket.create_connection(address) for _ in range(400)]
check("others are answered beside 400 silent connections", call(operator, "status", {})[0] == 200)
for s in idle:
    s.close()
sys.exit(failed > 0)

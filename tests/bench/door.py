#!/usr/bin/env python3
"""How long a look-up takes by HTTP, as a page and by the command line, with the processor time of all who take part.

usage: door.py [HUREN [SECONDS [DAYS]]]   an alliance of three hospitals on loopback
With DAYS a province: 30 hospitals run and 970 more stand in the charter.  The asker keeps their digests of so many days at
their real size, and asks a hospital of another alliance."""
import json
import os
import pathlib
import re
import resource
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable

HUREN = str(pathlib.Path(sys.argv[1] if len(sys.argv) > 1 else "build/huren").resolve())
SECONDS = float(sys.argv[2]) if len(sys.argv) > 2 else 5.0
DAYS = sys.argv[3] if len(sys.argv) > 3 else ""
HOSPITALS, HOLDER, ASKER = (30, "h10", "h30") if DAYS else (3, "h1", "h2")
PATIENTS_A_DAY = "6700"  # at each hospital: 20 million reports, three to a patient
MESSAGES = "tests/e2e/lib/messages.py"


def run(*words: str) -> str:
    return subprocess.run(words, check=True, capture_output=True, text=True).stdout


def processor_ms(pids: list[int]) -> int:
    """Of these processes since they began."""
    stats = [pathlib.Path(f"/proc/{pid}/stat").read_text(encoding="ascii").rsplit(")", 1)[1].split() for pid in pids]
    return sum(int(s[11]) + int(s[12]) for s in stats) * 1000 // os.sysconf("SC_CLK_TCK")


class Connection:
    """To the node; made anew when it was closed."""

    def __init__(self, address: tuple[str, int]) -> None:
        self.address, self.socket = address, None

    def fetch(self, request: bytes) -> tuple[dict[bytes, bytes], bytes]:
        """The head and the body of the answer."""
        self.socket = self.socket or socket.create_connection(self.address)
        self.socket.sendall(request)
        head = {}
        with self.socket.makefile("rb") as answer:
            status = answer.readline()
            while (line := answer.readline()) not in (b"\r\n", b""):
                name, _, value = line.partition(b":")
                head[name.lower()] = value.strip()
            body = answer.read(int(head.get(b"content-length", 0)))
        if not status.startswith((b"HTTP/1.1 2", b"HTTP/1.1 3")):
            sys.exit(f"door.py: {status!r} {body[:300]!r}")
        if head.get(b"connection", b"").lower() == b"close":
            self.socket.close()
            self.socket = None
        return head, body


def look_up(c: Connection, post: Callable[[str], bytes], _: str) -> tuple[float, bytes]:
    """When the wait began, and the answer."""
    return time.perf_counter(), c.fetch(post("lookup"))[1]


def open_page(c: Connection, post: Callable[[str], bytes], host: str) -> tuple[float, bytes]:
    """The hospital's system asks for a link; the doctor waits from when a browser opens it."""
    link = json.loads(c.fetch(post("launch"))[1])["url"].split(host, 1)[1]
    begun = time.perf_counter()
    head, _ = c.fetch(f"GET {link} HTTP/1.1\r\nHost: {host}\r\n\r\n".encode())
    return begun, c.fetch(b"GET " + head[b"location"] + f" HTTP/1.1\r\nHost: {host}\r\n\r\n".encode())[1]


def repeat(ask: Callable[..., tuple[float, bytes]], host: str, post: Callable[[str], bytes]) -> tuple[int, float]:
    """Ask one after the other, on one connection if the node keeps it.  Returns the count and the median time."""
    name, port = host.split(":")
    connection, until, times = Connection((name, int(port))), time.time() + SECONDS, []
    while time.time() < until:
        begun, answer = ask(connection, post, host)
        times.append(time.perf_counter() - begun)
        if b"4.10" not in answer:
            sys.exit("door.py: a call got no result")
    return len(times), statistics.median(times)


def crowd(script: pathlib.Path, host: str, token: str, body: str) -> tuple[int, float]:
    """The same for 64 at once, by wrk: as many threads of Python would take processor time from the nodes."""
    script.write_text(f"""wrk.method, wrk.body, wrk.headers["Authorization"] = "POST", [[{body} ]], "Bearer {token}"
function response(status, headers, body) if not body:find("4.10", 1, true) then print("no result") end end
function done(all, times) print("figures", all.requests, times:percentile(50)) end""", encoding="utf-8")
    said = run("wrk", "-t1", "-c64", f"-d{SECONDS:.0f}s", "-s", str(script), f"http://{host}/api/v1/lookup")
    count, median_us = said.split("figures")[1].split()
    return int(count) - said.count("no result"), int(median_us) / 1e6


def show(what: str, count: int, median_s: float, cpu_ms: float) -> None:
    print(f"{what:28} {count / SECONDS:7.0f}/s, median {1000 * median_s:6.1f} ms, CPU {cpu_ms / count:5.2f} ms each")


def measure(folder: pathlib.Path, card: str) -> None:
    home = folder / ASKER
    url = json.loads(run(HUREN, "--home", str(home), "--json", "status"))["listen"]["http"].split("//")[1]
    token = run(HUREN, "--home", str(home), "token", "new", "--role", "integration").strip()
    body = json.dumps({"patient": f"RI:{card}", "items": ["LAB.K"], "encounter": "outpatient"})

    def post(question: str) -> bytes:
        return (f"POST /api/v1/{question} HTTP/1.1\r\nHost: {url}\r\nAuthorization: Bearer {token}\r\n"
                f"Content-Length: {len(body)}\r\n\r\n{body}").encode()

    pids = [int((folder / h / "serve.pid").read_text(encoding="ascii")) for h in (HOLDER, ASKER)]
    pids += [int(p) for p in pathlib.Path(f"/proc/{pids[1]}/task/{pids[1]}/children").read_text(encoding="ascii").split()]
    for what, ask in (("HTTP, 1 at once", lambda: repeat(look_up, url, post)), ("HTTP, 64 at once", lambda: crowd(folder / "post.lua", url, token, body)),
                      ("page from a link", lambda: repeat(open_page, url, post))):
        before = processor_ms(pids)
        show(what, *ask(), processor_ms(pids) - before)
    for words in ["lookup", "--patient", f"RI:{card}", "--item", "LAB.K"], ["todo"]:
        times, used = [], resource.getrusage(resource.RUSAGE_CHILDREN)
        while sum(times) < SECONDS:
            begun = time.perf_counter()
            subprocess.run([HUREN, "--home", str(home), *words], stdout=subprocess.DEVNULL, check=False)
            times.append(time.perf_counter() - begun)
        now = resource.getrusage(resource.RUSAGE_CHILDREN)
        show(f"huren {words[0]}", len(times), statistics.median(times), 1000 * (now.ru_utime + now.ru_stime - used.ru_utime - used.ru_stime))


def fill(folder: pathlib.Path) -> None:
    """Give each home the digests of the absent hospitals: the asker large ones."""
    homes = sorted(pid.parent for pid in folder.glob("*/serve.pid"))
    run("scripts/alliance.sh", "down", str(folder))
    for home in homes:
        run(str(pathlib.Path(HUREN).with_name("bench_node")), "digests", str(home), DAYS, PATIENTS_A_DAY if home.name == ASKER else "1")
    config = folder / HOLDER / "config.yaml"
    config.write_text(re.sub(r"(?m)^  - name: .*", r"\g<0>\n    digest_s: 1", config.read_text(encoding="utf-8")), encoding="utf-8")
    for home in homes:
        run("scripts/alliance.sh", "start", str(home))


def wait_until_found(home: pathlib.Path, card: str) -> None:
    words = [HUREN, "--home", str(home), "--json", "lookup", "--patient", f"RI:{card}", "--item", "LAB.K"]
    for _ in range(600):
        if '"state":"enough"' in subprocess.run(words, capture_output=True, text=True, check=False).stdout:
            return
        time.sleep(0.5)
    sys.exit("door.py: the result does not arrive")


def main() -> None:
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name) / "net"
        os.environ |= {"HUREN": HUREN, "HR_MLLP": "no"}
        if DAYS:
            os.environ |= {"HR_ABSENT": "970", "HR_REPLICATION": "digest", "HR_ALLIANCE": "3", "HR_WITNESSES": "2"}
        try:
            run("scripts/alliance.sh", "up", str(folder), str(HOSPITALS))
            if DAYS:
                fill(folder)
            card = run("python3", MESSAGES, "--card", "1").strip()
            (folder / "a.hl7").write_text(run("python3", MESSAGES, "1", "1", "--tag", "A"), encoding="utf-8")
            run(HUREN, "--home", str(folder / HOLDER), "import", str(folder / "a.hl7"))
            wait_until_found(folder / ASKER, card)
            measure(folder, card)
        finally:
            run("scripts/alliance.sh", "down", str(folder))


main()

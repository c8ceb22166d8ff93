#!/usr/bin/env python3
"""What the offices' pages, the monthly form and closing a month cost with one year of history, and with ten.

Prints JSON: processor milliseconds for each, and their ratio.  Run it at the top of the tree; `history` must be built.
usage: figures.py HUREN [VISITS PER MONTH AND HOSPITAL]"""
import datetime
import http.cookiejar
import json
import os
import pathlib
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.parse
import urllib.request
from typing import Any, Callable

HUREN = os.path.abspath(sys.argv[1])
VISITS = sys.argv[2] if len(sys.argv) > 2 else "300"
HOSPITALS, ROUNDS = 3, 11
Measure = Callable[[], float]
MONTH = (datetime.date.today().replace(day=1) - datetime.timedelta(1)).strftime("%Y-%m")


def huren(home: pathlib.Path, *words: str) -> str:
    return subprocess.run([HUREN, "--home", home, *words], capture_output=True, text=True, check=True).stdout


def exchange_logs(home: pathlib.Path) -> dict[str, int]:
    logs = json.loads(huren(home, "--json", "status"))["networks"][0]["logs"]
    return {log["origin"]: log["size"] for log in logs if "/exch/" in log["origin"] and log["origin"].split("/")[1][0] == "h"}


def children_ms() -> float:
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return (used.ru_utime + used.ru_stime) * 1000


def node_ms(home: pathlib.Path) -> float:
    """The daemon and its HTTP process, with the children of that."""
    pid = (home / "serve.pid").read_text().strip()
    children = pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    console = next(p for p in children if b"console" in pathlib.Path(f"/proc/{p}/cmdline").read_bytes())
    ticks = [pathlib.Path(f"/proc/{p}/stat").read_text().split()[13:end] for p, end in ((pid, 15), (console, 17))]
    return sum(int(n) for part in ticks for n in part) * 1000 / os.sysconf("SC_CLK_TCK")


def cost(work: Callable[[], Any], clock: Callable[[], float], times: int = 1) -> Measure:
    def measure() -> float:
        before = clock()
        for _ in range(times):
            work()
        return (clock() - before) / times

    work()
    return measure


def page_cost(home: pathlib.Path, role: str, page: str = "month") -> Measure:
    url = json.loads(huren(home, "--json", "status"))["listen"]["http"]
    browser = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))
    browser.open(url + "/login", urllib.parse.urlencode({"token": huren(home, "token", "new", "--role", role).strip()}).encode())
    url += "/oversight" if role == "auditor" else f"/{role}/{page}" + ("" if page == "audit" else f"/{MONTH}")
    assert page not in ("month", "form") or f"/cases/{MONTH}".encode() in browser.open(url).read(), "the page has no figures"
    return cost(lambda: browser.open(url).read(), lambda: node_ms(home), 8)


def closing_cost(home: pathlib.Path) -> Measure:
    """Run the audit of the 15th of next month, and measure that of the 16th, which closes this month."""
    month = (datetime.date.today().replace(day=1) + datetime.timedelta(31)).strftime("%Y-%m")

    def clock_of(day: int) -> dict[str, str]:
        """The times of files stay real, or the audit would take all its caches for rewritten."""
        names = "LD_PRELOAD", "FAKETIME"
        values = subprocess.check_output(["scripts/at.sh", f"{month}-{day} 12:00:00", "printenv", *names], text=True).splitlines()
        return {**os.environ, **dict(zip(names, values)), "NO_FAKE_STAT": "1"}

    def audit(clock: dict[str, str]) -> bool:
        done = subprocess.run([HUREN, "--home", home, "--json", "audit", "nightly"], capture_output=True, env=clock)
        return bool(json.loads(done.stdout)["monthly"])

    def close() -> None:
        shutil.copy(home / "positions", home / "audit")
        assert audit(due), "no month was closed"

    huren(home, "archive", "--all")  # The daemon may have archived one history and not yet the other.
    due = clock_of(16)
    audit(clock_of(15))
    shutil.copy(home / "audit/positions", home)
    return cost(close, children_ms)


def start(top: pathlib.Path) -> dict[str, Measure]:
    """The folder's name is the number of months."""
    settings = dict(os.environ, HUREN=HUREN, HR_MLLP="no", HR_MONTHS=top.name, HR_VISITS=VISITS, HR_BEFORE_START="tests/e2e/lib/year.sh")
    regulator = top / "regulator"
    subprocess.run(["scripts/alliance.sh", "up", top, str(HOSPITALS)], env=settings, check=True, stderr=subprocess.DEVNULL)
    logs = {k: v for n in range(HOSPITALS) for k, v in exchange_logs(top / f"h{n + 1}").items()}
    while any(exchange_logs(regulator).get(origin, 0) < size for origin, size in logs.items()):
        time.sleep(0.5)
    huren(top / "h1", "figures", "--update")
    huren(regulator, "figures", "--update")
    subprocess.run([HUREN, "--home", regulator, "audit", "nightly"], stdout=subprocess.DEVNULL)
    return {"entries": lambda: sum(logs.values()),
            "oversight_lists": cost(lambda: huren(regulator, "audit", "oversight"), children_ms),
            "hospital_page": page_cost(top / "h1", "affairs"),
            "form_page": page_cost(top / "h1", "affairs", "form"),
            "commission_page": page_cost(regulator, "commission"),
            **{f"{page}_page": page_cost(regulator, "commission", page) for page in ("audit", "ledger", "members")},
            "oversight_page": page_cost(regulator, "auditor", "oversight"),
            "form": cost(lambda: huren(regulator, "audit", "report", "--month", MONTH, "--csv"), children_ms)}


def compare(short: Measure, long: Measure) -> dict[str, float]:
    """The two histories take turns, so that a change in the machine's load affects both."""
    one, ten = (statistics.mean(costs) for costs in zip(*((short(), long()) for _ in range(ROUNDS))))
    return {"one": round(one, 1), "ten": round(ten, 1), "ratio": round(ten / one, 2)}


with tempfile.TemporaryDirectory() as folder:
    tops = [pathlib.Path(folder, months) for months in ("12", "129")]
    try:
        year, decade = map(start, tops)
        results = {name: compare(year[name], decade[name]) for name in year}
    finally:
        for alliance in filter(pathlib.Path.exists, tops):
            subprocess.run(["scripts/alliance.sh", "down", alliance], check=False)
    results["closing"] = compare(*(closing_cost(top / "regulator") for top in tops))
print(json.dumps(results))

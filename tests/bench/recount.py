#!/usr/bin/env python3
"""What it costs to keep the figures current.  It runs on the last evening of a month, by a moved clock.

Two hospitals have an invented month of 40,000 and of 4,000 orders of 30 tests.  In each round, each places ten real
orders, and records one late outcome.  One `huren figures --update` is then measured.  The run stops if the small
month's figures differ from a recount.  An auditor with 4,000 orders then counts them from nothing and shows its pages,
in turn with the program $HR_RELEASED.  `history` must be built beside Huren.
usage: recount.py FOLDER ROUNDS PERCENT ROW"""
import calendar
import http.cookiejar
import os
import pathlib
import shutil
import sys
import time
import urllib.parse
import urllib.request
from collections.abc import Callable

import panels
from real_work import HUREN, Node, commands_cpu_s, run, say, tree_cpu_s

sys.path.append("tests/e2e/lib")
from nodes import until  # noqa: E402
from old_auditor import OldAuditor, huren  # noqa: E402

TOP, ROUNDS, PERCENT = pathlib.Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3])
PROGRAMS = {"ours": HUREN, "released": pathlib.Path(os.environ["HR_RELEASED"]).resolve()}
ORDERS = {"ours": 400 * PERCENT, "small": 40 * PERCENT}
NEW_ORDERS, PAGE_VIEWS = 10, 10
HABITS = 90, 33, 0, 1, "panels"  # These are the last arguments of tests/e2e/lib/history.c.
MONTH = f"{panels.NOW:%Y-%m}"


def script(*words: object, program: pathlib.Path = HUREN) -> None:
    run("scripts/alliance.sh", *words, env={"HUREN": str(program)})


def update_cost(program: pathlib.Path, home: pathlib.Path) -> float:
    before = commands_cpu_s()
    assert huren(program, home, "figures", "--update", codes=(0,))[0]["months"] > 0, "nothing was counted"
    return commands_cpu_s() - before


def signed_log(node: Node) -> dict:
    def own() -> dict:
        return next(log for log in node.status()["networks"][0]["logs"] if f"/{node.home.name}/exch/" in log["origin"])
    return until("the log is signed", lambda: (log := own())["head"] == log["size"] and log, 600)


def add_orders(node: Node, round_number: int) -> None:
    items = [word for item in panels.ORDER for word in ("--item", item)]
    for patient in range(NEW_ORDERS):
        question = "lookup", "--patient", f"RI:{panels.card(patient)}", "--encounter-id", f"E{round_number}-{patient}"
        until("the order finds results", lambda: '"value"' in node.huren("--json", *question, *items, ok=(0, 1, 2)))

    # The log begins with the decisions of the month's first order.
    log = signed_log(node)["origin"].rsplit("/", 1)[1]
    node.huren("outcome", f"{log}/{round_number}", "repeated", "--code", "NEG.EMERGENCY")
    signed_log(node)


def measure_passes(top: pathlib.Path) -> None:
    # A failing hook ends alliance.sh before it starts the daemons.  Without HTTP, no daemon updates the figures itself.
    settings = {"HUREN": str(HUREN), "HR_HTTP": "no", "HR_MLLP": "no", "HR_BEFORE_START": "false"}
    run("scripts/alliance.sh", "up", top, 3, ok=(1,), env=settings)
    nodes, issuer = {"ours": Node(top / "h1"), "small": Node(top / "h2")}, Node(top / "h3")
    for who, node in nodes.items():
        run(HUREN.with_name("history"), node.home, top / "authority", int(time.time()) - 60, 0, ORDERS[who], *HABITS)

    # The issuer needs the authority's policy, and no log is signed before a majority of the witnesses has answered.
    for home in top / "authority", top / "regulator", issuer.home:
        script("start", home)
    issuer.huren("import", issuer.write_file(panels.history(NEW_ORDERS, 0, 1, 1)))

    for number in range(ROUNDS + 1):
        for node in nodes.values():
            script("start", node.home)
            add_orders(node, number)
            script("stop", node.home)
        for who, node in nodes.items():
            cpu_s = update_cost(HUREN, node.home)
            if number > 0:
                say("figures_pass", who, cpu_s)

    table = "figures", "--by", "department", "--by", "item"
    adjusted = nodes["small"].huren(*table, ok=(0, 1))
    nodes["small"].huren("figures", "--rebuild")
    assert adjusted == nodes["small"].huren(*table, ok=(0, 1)), "a recount gives other figures"


def page_meter(program: pathlib.Path, home: pathlib.Path) -> Callable[[str], float]:
    """Sign in to a running auditor, and return a function that gives the CPU seconds of one of its pages."""
    url = until("the web server listens", lambda: huren(program, home, "status")[0]["listen"]["http"])
    cookies = urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar())
    browser = urllib.request.build_opener(urllib.request.ProxyHandler({}), cookies)
    token = huren(program, home, "token", "new", "--role", "commission")[0]["token"]
    browser.open(url + "/login", urllib.parse.urlencode({"token": token}).encode())
    console = int(run("pgrep", "-P", (home / "serve.pid").read_text().strip(), "-f", "console"))

    def cost(path: str) -> float:
        before = tree_cpu_s(console)
        for _ in range(PAGE_VIEWS):
            assert f"/cases/{MONTH}".encode() in browser.open(url + path).read(), "the page has no figures"
        return (tree_cpu_s(console) - before) / PAGE_VIEWS
    return cost


def compare_releases(top: pathlib.Path) -> None:
    auditor = OldAuditor(top, HUREN, PROGRAMS["released"], 2, 0, ORDERS["small"] // 2, *HABITS)
    homes = {who: auditor.copy(program, top / who, None, "http: 127.0.0.1:0") for who, program in PROGRAMS.items()}
    for _ in range(ROUNDS):
        for who, program in PROGRAMS.items():
            shutil.rmtree(homes[who] / "figures", ignore_errors=True)
            say("figures_first", who, update_cost(program, homes[who]))

            script("start", homes[who], program=program)
            try:
                cost = page_meter(program, homes[who])
                say("figures_page", who, cost(f"/commission/month/{MONTH}"))
                say("figures_hospital", who, cost(f"/commission/by/{MONTH}/department/h.h1"))
            finally:
                script("stop", homes[who])


if "FAKETIME" not in os.environ:
    last_day = calendar.monthrange(panels.NOW.year, panels.NOW.month)[1]
    os.execv("scripts/at.sh", ["at.sh", f"{MONTH}-{last_day} 18:00", sys.executable, "-B", *sys.argv])

for work in compare_releases, measure_passes:
    folder = TOP / work.__name__
    try:
        work(folder)
    finally:
        script("down", folder)
        shutil.rmtree(folder)

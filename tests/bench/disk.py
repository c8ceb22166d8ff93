#!/usr/bin/env python3
"""Measures the bytes that a report, an order and a recognition leave in each node's store and archive, and in parentheses
those before archiving.  The last row is measured after the clocks have moved past the expiry of the rows that await a repeat.

usage: disk.py [--figure]     $HUREN is the program (default: build/huren)

  --figure  print only the recognized order's bytes in the asker's store, for scripts/bench_table.py"""
import concurrent.futures
import functools
import os
import pathlib
import sys
import tempfile
import time
from collections.abc import Callable

from real_work import HUREN, INDEX_DELAY_S, Node, alliance, run, say
from stalls import SETTINGS, order, publish
from three_servers import PATIENTS, publish_histories

ORDERS, REPORTS, EXPIRY_DAYS = 300, 3000, 90


def sizes(nodes: list[Node], archived: bool = True) -> list[tuple[int, int]]:
    run(sys.executable, "tests/e2e/lib/settle.py", nodes[0].home.parent, env={"HUREN": str(HUREN)})
    time.sleep(INDEX_DELAY_S)
    if archived:
        for node in nodes:
            node.huren("archive", "--all")
    return [(node.status()["space"]["used_bytes"], sum(file.stat().st_size for file in (node.home / "archive").rglob("*") if file.is_file()))
            for node in nodes]


def growth(nodes: list[Node], count: int, before: list[tuple[int, int]]) -> list[str]:
    return [" + ".join(f"{round((new - old) / count, -1):,.0f}" for old, new in zip(*pair)) for pair in zip(before, sizes(nodes))]


def row(name: str, nodes: list[Node], count: int, work: Callable[[], object]) -> list[tuple[int, int]]:
    """Return the sizes before the work."""
    before = sizes(nodes)
    work()
    fresh = [f"{round((sum(new) - sum(old)) / count, -1):,.0f}" for old, new in zip(before, sizes(nodes, archived=False))]
    print("|", " | ".join([name, *map("{} ({})".format, growth(nodes, count, before), fresh)]), "|", flush=True)
    return before


def pass_expiry(asker: Node) -> None:
    """All nodes get the later date, because a node deletes nothing while its peers contradict its clock."""
    library = asker.home.with_name("start_date.so")
    run("cc", "-shared", "-fPIC", f"-DOFFSET_S={(EXPIRY_DAYS + 1) * 86400}", "-o", library, "tests/inject/start_date.c")
    homes = [pid.parent for pid in asker.home.parent.glob("*/serve.pid")]
    for home in homes:
        run("scripts/alliance.sh", "stop", home)
    os.environ["LD_PRELOAD"] = str(library)
    for home in homes:
        run("scripts/alliance.sh", "start", home, env={"HUREN": str(HUREN)})
    sizes([asker], archived=False)
    asker.settle()


def orders(asker: Node, recognizes: bool) -> None:
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda i: order(asker, i % PATIENTS, recognizes), range(ORDERS)))


def main() -> None:
    with tempfile.TemporaryDirectory() as folder, alliance(pathlib.Path(folder, "disk"), 3, **SETTINGS) as (asker, issuer, other):
        publish_histories(asker, issuer, other)
        nodes = [asker, issuer, Node(asker.home.with_name("regulator"))]
        recognize = functools.partial(orders, asker, True)
        if sys.argv[1:] == ["--figure"]:
            before = sizes([asker])
            recognize()
            say("recognized_recent", "ours", (sizes([asker])[0][0] - before[0][0]) / ORDERS)
            pass_expiry(asker)
            say("recognized", "ours", (sizes([asker])[0][0] - before[0][0]) / ORDERS)
            return
        print("| one | asker | issuer | auditor |\n|---|---|---|---|")
        row("report of 22 or 24 items, two for each patient", nodes, REPORTS, lambda: publish(issuer, range(10**6, 10**6 + REPORTS // 2)))
        row("order of 30 items, with eight reports at two hospitals", nodes, ORDERS, functools.partial(orders, asker, False))
        before = row("the same, with the recognition of all 60 current values", nodes, ORDERS, recognize)
        pass_expiry(asker)
        print("|", " | ".join([f"the same after {EXPIRY_DAYS} days", *growth(nodes, ORDERS, before)]), "|")


if __name__ == "__main__":
    main()

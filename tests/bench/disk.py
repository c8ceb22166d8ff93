#!/usr/bin/env python3
"""Measures the bytes that a report, an order and a recognition leave in each node's store and archive, and in parentheses
those before archiving.

usage: disk.py     $HUREN is the program (default: build/huren)"""
import concurrent.futures
import functools
import pathlib
import sys
import tempfile
import time
from collections.abc import Callable

from real_work import HUREN, INDEX_DELAY_S, Node, alliance, run
from stalls import SETTINGS, order, publish
from three_servers import PATIENTS, publish_histories

ORDERS, REPORTS = 300, 3000


def sizes(nodes: list[Node], archived: bool = True) -> list[tuple[int, int]]:
    run(sys.executable, "tests/e2e/lib/settle.py", nodes[0].home.parent, env={"HUREN": str(HUREN)})
    time.sleep(INDEX_DELAY_S + 1)
    if archived:
        for node in nodes:
            node.huren("archive", "--all")
    return [(node.status()["space"]["used_bytes"], sum(file.stat().st_size for file in (node.home / "archive").rglob("*") if file.is_file()))
            for node in nodes]


def row(name: str, nodes: list[Node], count: int, work: Callable[[], object]) -> None:
    before = sizes(nodes)
    work()
    fresh = (f"{round((sum(new) - sum(old)) / count, -1):,.0f}" for old, new in zip(before, sizes(nodes, archived=False)))
    kept = (" + ".join(f"{round((new - old) / count, -1):,.0f}" for old, new in zip(*pair)) for pair in zip(before, sizes(nodes)))
    print("|", " | ".join([name, *map("{} ({})".format, kept, fresh)]), "|", flush=True)


def orders(asker: Node, recognizes: bool) -> None:
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda i: order(asker, i % PATIENTS, recognizes), range(ORDERS)))


def main() -> None:
    with tempfile.TemporaryDirectory() as folder, alliance(pathlib.Path(folder, "disk"), 3, **SETTINGS) as (asker, issuer, other):
        publish_histories(asker, issuer, other)
        nodes = [asker, issuer, Node(asker.home.with_name("regulator"))]
        print("| one | asker | issuer | auditor |\n|---|---|---|---|")
        row("order of 30 items, with eight reports at two hospitals", nodes, ORDERS, functools.partial(orders, asker, False))
        row("the same, with the recognition of all 60 current values", nodes, ORDERS, functools.partial(orders, asker, True))
        row("report of 22 or 24 items, two for each patient", nodes, REPORTS, lambda: publish(issuer, range(10**6, 10**6 + REPORTS // 2)))


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""What a large quality document costs a node.  Every hospital has 150 items of 8 rounds.

usage: charter.py HUREN [MEMBERS]      default 1000; run from the top of the tree

Prints one JSON object:
  adopt_stall_file, adopt_stall_gossip   of the daemon's CPU time for one adoption, the share that
                                         its event loop spends in stalls of more than 30 ms
  status_members                         CPU time of `status` without a daemon, MEMBERS against 3
"""
import concurrent.futures
import datetime
import http.client
import json
import os
import resource
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

HUREN = str(Path(sys.argv[1]).resolve())
STALL_S = 0.03


def huren(home: Path, *args: str | Path, check: bool = True) -> bytes:
    return subprocess.run([HUREN, "--home", home, *args], check=check, capture_output=True).stdout


def alliance(*args: str | Path, **env: str) -> None:
    subprocess.run(["scripts/alliance.sh", *args], check=True, capture_output=True,
                   env={**os.environ, "HUREN": HUREN, "HR_MLLP": "no", **env})


def write_rounds(path: Path, members: int, version: int) -> None:
    """Each version adds a round to every item, and the third has eight."""
    items = [line.split(",")[1] for line in Path("policy/catalog/catalog.csv").read_text("utf-8").splitlines()[1:151]]
    days = [datetime.date.today() - datetime.timedelta(days=1 + 182 * i) for i in range(3 - version, 8)]
    path.write_text("institution,item,organiser,date,passed\n" + "".join(
        f"h{h + 1},{item},national,{day},yes\n" for h in range(members) for item in items for day in days), "utf-8")


def found(folder: Path, members: int) -> None:
    """One hospital runs.  The first quality document is small, and the second has all members."""
    write_rounds(folder.with_suffix(".csv"), 1, 1)
    alliance("up", folder, "1", HR_ABSENT=str(members - 1), HR_WITNESSES="1", HR_QUALITY=str(folder.with_suffix(".csv")))
    alliance("stop", folder / "regulator")
    alliance("stop", folder / "authority")


def sign_quality(folder: Path, members: int, version: int) -> Path:
    authority = folder / "authority"
    write_rounds(authority / "quality.csv", members, version)
    source, signed = authority / "quality.yaml", authority / f"quality-{version}.charter"
    source.write_text(source.read_text("utf-8").replace(f"version: {version - 1}", f"version: {version}"), "utf-8")
    huren(authority, "charter", "build", "quality", source, "-o", signed)
    huren(authority, "charter", "sign", signed, "--key", authority / "li.key")
    huren(authority, "charter", "adopt", signed)
    return signed


def stall_share(home: Path, start: Callable[[], object], done: Callable[[], bool]) -> float:
    """Look up one item again and again, and read the loop's CPU time around each look-up."""
    pid = (home / "serve.pid").read_text("ascii").strip()

    def loop_s() -> float:
        return int(Path(f"/proc/{pid}/task/{pid}/schedstat").read_text("ascii").split()[0]) / 1e9

    address = json.loads(huren(home, "--json", "status", check=False))["listen"]["http"].split("//")[1]
    token = huren(home, "token", "new", "--role", "integration").decode().strip()
    connection = http.client.HTTPConnection(address, timeout=300)

    def look_up() -> float:
        before = loop_s()
        connection.request("POST", "/api/v1/lookup", '{"patient": "RI:11010519491231002X", "items": ["LAB.K"]}',
                           {"Authorization": f"Bearer {token}"})
        connection.getresponse().read()
        return loop_s() - before

    each, spans = statistics.median(look_up() for _ in range(30)), []
    before = loop_s()
    start()
    while not done():
        spans.append(look_up())
        time.sleep(0.005)
    return sum(s for s in spans if s > STALL_S) / (loop_s() - before - each * len(spans))


def status_s(home: Path) -> float:
    def cpu_s() -> float:
        used = resource.getrusage(resource.RUSAGE_CHILDREN)
        return used.ru_utime + used.ru_stime

    times = []
    for _ in range(7):
        before = cpu_s()
        huren(home, "status", check=False)
        times.append(cpu_s() - before)
    return statistics.median(times)


def measure(small: Path, large: Path, members: int) -> dict[str, float]:
    found(small, 3)
    huren(small / "h1", "charter", "adopt", sign_quality(small, 3, 2))
    alliance("stop", small / "h1")
    found(large, members)
    home = large / "h1"
    signed = sign_quality(large, members, 2)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        adopting: list[concurrent.futures.Future[bytes]] = []
        by_file = stall_share(home, lambda: adopting.append(pool.submit(huren, home, "charter", "adopt", signed)),
                              lambda: adopting[0].done())
        adopting[0].result()
    sign_quality(large, members, 3)
    until = time.monotonic() + 300

    def arrived() -> bool:
        if time.monotonic() > until:
            sys.exit("charter.py: the quality document did not arrive by gossip")
        return "adopted charter quality version 3" in (home / "serve.log").read_text("utf-8")

    by_gossip = stall_share(home, lambda: alliance("start", large / "authority"), arrived)
    alliance("down", large)
    return {"adopt_stall_file": by_file, "adopt_stall_gossip": by_gossip,
            "status_members": status_s(home) / status_s(small / "h1")}


def main() -> None:
    with tempfile.TemporaryDirectory(prefix="huren-charter.") as name:
        folders = Path(name) / "small", Path(name) / "large"
        try:
            print(json.dumps(measure(*folders, int(sys.argv[2]) if len(sys.argv) > 2 else 1000)))
        finally:
            for folder in folders:
                if folder.is_dir():
                    alliance("down", folder)


main()

#!/usr/bin/env python3
"""Counts the instructions that the asking hospital spends on the benchmark's 30-item order, with callgrind.

usage: instructions.py HUREN [FOLDER]     HUREN is a release build; FOLDER keeps the two profiles

The sum covers the look-up's stages in the daemon, and the whole HTTP process.  It leaves out appending to the Merkle tree,
signatures, gossip and record hashes, because valgrind has no SHA instructions, and its slowness multiplies all work that
follows the clock.  The line "everything" includes them, and does not repeat.  The last line is the sum in millions."""
import collections
import contextlib
import os
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator

import panels
import real_work
from real_work import HOLDERS, VISITS, Node, run

ORDERS = 8
STAGES = {"request, index, selection": ("control_input_take", "engine_lookup_start", "lookup_select", "history_skip"),
          "opening, assessing, deciding": ("lookup_decide",),
          "log": ("write_asked", "engine_lookup_write_decided"),
          "the daemon's answer": ("engine_lookup_answer",)}


def inclusive_costs(profile: pathlib.Path) -> collections.Counter[str]:
    """Return each function's instructions with those of its callees, and under "" those of the process."""
    names: dict[str, str] = {}
    costs: collections.Counter[str] = collections.Counter()
    function = ""
    for line in profile.read_text(errors="replace").splitlines():
        if found := re.match(r"(c?)fn=\((\d+)\)(?: (.*))?", line):
            name = names.setdefault(found[2], found[3]).removesuffix(".isra.0")
            function = function if found[1] else name
        elif found := re.match(r"[-+*\d]\S* (\d+)", line):
            costs[function] += int(found[1])
        elif line.startswith("totals:"):
            costs[""] = int(line.split()[1])
    return costs


def order(asker: Node, patient: int) -> bool:
    connection = asker.connect()
    answer = asker.post(connection, "/api/v1/lookup", real_work.order_body(panels.card(patient), "E1").encode())
    connection.close()
    return b'"silent":[]' in answer and b'"unseen":[]' in answer and answer.count(b'"results":4') == 30


@contextlib.contextmanager
def under_callgrind(asker: Node, folder: pathlib.Path) -> Iterator[dict[str, int]]:
    """Restart a node that has no web server of its own, give it one at `asker.host`, and yield the ids of both processes."""
    wrapper, port = folder / "huren", int(run("scripts/alliance.sh", "ports", 1))
    wrapper.write_text(f'#!/bin/sh\nexec valgrind -q --tool=callgrind --callgrind-out-file="{folder}/%p" "{real_work.HUREN}" "$@"\n')
    wrapper.chmod(0o755)
    run("scripts/alliance.sh", "stop", asker.home)
    run("scripts/alliance.sh", "start", asker.home, env={"HUREN": str(wrapper)})
    asker.host = f"127.0.0.1:{port}"
    asker.connect().close()
    with subprocess.Popen([wrapper, "--home", asker.home, "console", "--http", asker.host], stdout=subprocess.DEVNULL) as console:
        try:
            while console.poll() is None and socket.socket().connect_ex(("127.0.0.1", port)) != 0:
                time.sleep(0.3)
            yield {"daemon": asker.pid(), "http": console.pid}
        finally:
            console.terminate()


def profile(pids: dict[str, int], folder: pathlib.Path, work: Callable[[], object]) -> list[collections.Counter[str]]:
    """Return the inclusive_costs of each process during the work.  The folder keeps their profiles."""
    for pid in pids.values():
        run("vgdb", f"--pid={pid}", "zero")
    work()
    for pid in pids.values():
        run("vgdb", f"--pid={pid}", "dump")
    return [inclusive_costs(next(folder.glob(f"{pid}.*")).replace(folder / f"{name}.out")) for name, pid in pids.items()]


def profile_orders(asker: Node, folder: pathlib.Path) -> list[collections.Counter[str]]:
    def orders() -> None:
        if not all(order(asker, ORDERS + patient) for patient in range(ORDERS)):
            sys.exit("instructions.py: an order did not get all its results")

    with under_callgrind(asker, folder) as pids:
        while not order(asker, 0):
            time.sleep(0.3)
        for patient in range(ORDERS):  # These fill the caches of the HTTP threads.
            order(asker, patient)
        return profile(pids, folder, orders)


def stages_of(daemon: collections.Counter[str], http: collections.Counter[str]) -> dict[str, int]:
    daemon["lookup_decide"] -= daemon["count_head"]  # It checks the witnesses' signatures every ten seconds.
    stages = {stage: sum(daemon[name] for name in names) for stage, names in STAGES.items()}
    stages["HTTP process"] = http[""] - http["packs_tables"]  # It reads the charter's items once a second.
    if not all(stages.values()):
        sys.exit("instructions.py: the program lacks the functions of a stage, or its symbols")
    return stages


def main(folder: pathlib.Path) -> None:
    os.environ["HUREN_LOOKUP_TIMEOUT_MS"] = "8000"
    with real_work.alliance(folder / "instructions", HOLDERS + 1, HR_MLLP="no", HR_HTTP="no") as (*holders, asker):
        for i, holder in enumerate(holders):
            holder.huren("import", holder.write_file(panels.history(2 * ORDERS, i, HOLDERS, VISITS)))
        while any(asker.log_sizes("pub") != holder.log_sizes("pub") for holder in holders):
            time.sleep(0.2)
        daemon, http = profile_orders(asker, folder)
    stages = stages_of(daemon, http)
    for stage, cost in (*stages.items(), ("everything", daemon[""] + http[""])):
        print(f"{stage:30} {cost / ORDERS / 1e6:6.2f}")
    print(f"{sum(stages.values()) / ORDERS / 1e6:.2f}")


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    real_work.HUREN = pathlib.Path(sys.argv[1]).resolve()
    with tempfile.TemporaryDirectory() as temporary:
        main(pathlib.Path(sys.argv[2] if len(sys.argv) == 3 else temporary).resolve())

#!/usr/bin/env python3
"""Compares the CPU time of requests at a node with 100,000 used tokens and at one with 100.

usage: HUREN=build/huren tests/bench/tokens.py"""
import pathlib
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).parents[1] / "e2e/lib"))
from http_node import Node, wait_for  # noqa: E402

REQUESTS = {"catalog": ("POST", "/api/v1/catalog", {"word": "HbA1c"}), "health": ("GET", "/healthz", None),
            "look-up": ("POST", "/api/v1/lookup", {"patient": "RI:11010519491231002X", "items": ["LAB.K"]})}
ROUNDS = 100


def cpu_ms(node):
    """Return the CPU time of the daemon and of its HTTP process."""
    daemon = pathlib.Path(node.home, "serve.pid").read_text().strip()
    children = pathlib.Path(f"/proc/{daemon}/task/{daemon}/children").read_text().split()
    console = [pid for pid in children if b"console" in pathlib.Path(f"/proc/{pid}/cmdline").read_bytes()]
    return sum(int(path.read_text().split()[0]) for pid in (daemon, *console) for path in pathlib.Path(f"/proc/{pid}/task").glob("*/schedstat")) / 1e6


def cost_ms(node, request, tokens):
    before = cpu_ms(node)
    for token in tokens:
        assert node.send(*request, token["token"]).status == 200
    return (cpu_ms(node) - before) / len(tokens)


def measure(home, count):
    staff = home.parent / "staff.txt"
    staff.write_text("".join(f"{n:06}\n" for n in range(count)))
    node = Node(str(home))
    tokens = node.run("token", "new", "--role", "doctor", "--staff", str(staff))
    subprocess.run(["scripts/alliance.sh", "stop", home], check=True)
    (home / "http-usage").write_text("".join(f"token {token['id']} {int(time.time())} 0\n" for token in tokens))
    subprocess.run(["scripts/alliance.sh", "start", home], check=True)
    wait_for("the pages listen", lambda: node.run("status")[0]["listen"].get("http"))
    node, some = Node(str(home)), tokens[::count // ROUNDS]
    for request in REQUESTS.values():
        cost_ms(node, request, some[:5])
    costs = {name: cost_ms(node, request, some) for name, request in REQUESTS.items()}
    node.run("token", "revoke", tokens[1]["id"])
    return costs | {"first after a revocation": cost_ms(node, REQUESTS["catalog"], some[:1])}


with tempfile.TemporaryDirectory() as work:
    folder = pathlib.Path(work, "a")
    try:
        subprocess.run(["scripts/alliance.sh", "up", folder, "2"], check=True, capture_output=True)
        few, many = measure(folder / "h1", 100), measure(folder / "h2", 100000)
    finally:
        subprocess.run(["scripts/alliance.sh", "down", folder], check=True)
for name in few:
    print(f"{name}: {few[name]:.2f} ms and {many[name]:.2f} ms, ratio {many[name] / few[name]:.2f}")

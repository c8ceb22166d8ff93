"""A hospital behind a firewall advertises a port that refuses connections."""
import contextlib
import select
import socket
import threading
import time

from founded import address, reserve, words
from network import ago
from nodes import until

REPORT_S = 12  # Every hospital reports within this time.


def relay(caller, port):
    with contextlib.suppress(OSError), caller, socket.create_connection(("127.0.0.1", port)) as node:
        while data := (source := select.select([caller, node], [], [])[0][0]).recv(65536):
            (node if source is caller else caller).sendall(data)


def forward(net, name):
    """Follow the manual's recipe for one hospital."""
    def accept():
        while True:
            threading.Thread(target=relay, args=(port.accept()[0], net.listens[name]), daemon=True).start()
    port = reserve()
    port.listen()
    threading.Thread(target=accept, daemon=True).start()
    net.official("edit", name, "--addresses", "tcp://" + address(port))


def unreached(net):
    return net.network("authority")["unreached"]


def task(net):
    return " ".join(one["text"] for one in net.todo("authority") if one["kind"] == "reachability")


def join(net, names, walls):
    for name in names:
        net.invite(name, "420202")
    net.admit(*names, **walls)


def small_network(net):
    walls = {name: reserve() for name in ("h1", "h2", "h3", "off")}
    join(net, walls, walls)
    net.official("edit", "h3", "--addresses", "-")
    for name in "h1", "h2", "h3":
        until(f"{name} has tried", lambda: all(m["fails"] for m in net.network(name)["members"] if m["institution"] in ("h1", "h2")))
    time.sleep(REPORT_S)
    net.advance(3000)
    time.sleep(REPORT_S)
    assert not task(net), "fifty minutes raise no task"

    net.advance(700)
    until(lambda: unreached(net), lambda: unreached(net) == dict.fromkeys(("h1", "h2", "h3", "off"), 3))
    net.stop("off")
    until(lambda: unreached(net), lambda: unreached(net) == {"h1": 2, "h2": 2, "h3": 2})  # Three hospitals reach only the commission.
    assert {name for name in walls if f"{name}院" in task(net)} == {"h1", "h2", "h3"}
    for path in "", "/members", "/month/" + ago(0)[:7]:
        page = net.office("authority", path)
        assert 'href="/help/ports"' in page and task(net) in words(page) and "are reachable" not in page, words(page)
    assert "--addresses" in net.page("authority", "commission", "/help/ports")

    forward(net, "h1")
    until(lambda: unreached(net), lambda: unreached(net) == {"h2": 1, "h3": 1})  # Two hospitals only dial out.
    forward(net, "h2")
    forward(net, "h3")
    until("forwarded ports end the task", lambda: not task(net))

    net.advance(3700)
    net.stop("h1", "authority")
    net.start("authority", "h1", "off")  # The others have failed to reach one of them for two hours.
    end = time.monotonic() + REPORT_S
    while time.monotonic() < end:
        assert not task(net), "a restart raises no task"
        time.sleep(0.5)


def large_network(net):
    """One of 29 nodes only dials out, and keeps sessions with about 16."""
    wall = reserve()
    join(net, [f"h{i}" for i in range(1, 29)], {"h28": wall})
    time.sleep(5 * REPORT_S)  # Each node probes one hospital a second.
    net.advance(3700)
    until(lambda: unreached(net), lambda: unreached(net).keys() == {"h28"}, 400)  # The next dial may take four minutes.
    assert task(net).startswith("For over an hour, h28院 could not"), task(net)

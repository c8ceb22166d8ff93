"""Ask a daemon for its status over its control socket (node/core/net/control.h), which costs far less than starting a command.

usage: control.py ready SECONDS HOME...            wait until these new nodes can work, and print those that cannot
       control.py until SECONDS HOME EXPRESSION    wait until an expression over the status holds; see wait_status in common.sh

The program is $HUREN.  Exit code 1 says that the time ran out.
"""
import json
import os
import socket
import struct
import sys
import time

COMMAND, ARGS, RUN, DONE, DATA, VERSION = 1, 2, 4, 5, 6, 9
HEAD = struct.Struct(">IIBBI")  # The length, which leaves out its own four bytes, the stream, the kind, `last`, and the message's length.
HEAD_IN_LENGTH = HEAD.size - 4


def frame(kind, raw=b""):
    return HEAD.pack(HEAD_IN_LENGTH + len(raw), 0, kind, 1, 0) + raw


def status_by_socket(home):
    """A daemon of any release answers, because it leaves the comparison of versions to its caller."""
    with socket.socket(socket.AF_UNIX) as control, control.makefile("rb") as answer:
        control.settimeout(60)
        control.connect(f"{home}/control")
        control.sendall(frame(VERSION, b"999") + frame(COMMAND, b"status") + frame(ARGS, b'{"lang":"en"}') + frame(RUN))
        text = b""
        while len(head := answer.read(HEAD.size)) == HEAD.size:
            length, _, kind, _, message_length = HEAD.unpack(head)
            raw = answer.read(length - HEAD_IN_LENGTH)[message_length:]
            if kind == DONE:
                return text
            if kind == DATA:
                text += raw
    return b""


def status_of(home):
    """Return the node's status, or None.  Where no daemon answers, the command opens the store itself."""
    try:
        text = status_by_socket(home)
    except OSError:
        import subprocess  # This import takes longer than a call.
        text = subprocess.run([os.environ["HUREN"], "--home", home, "--json", "status"], capture_output=True).stdout
    return json.loads(text) if text else None


def is_ready(status):
    """The node has all four documents and their packs, may sign, and has started the servers that it should."""
    network = status["networks"][0]
    may_sign = all(network["signing"][kind]["state"] == "open" for kind in ("pub", "exch"))
    lacks_pack = any(pack["state"] == "missing" and not pack["annex"] for pack in network["packs"])  # A node of another release has to fetch it.
    return may_sign and len(network["charter"]) == 4 and not lacks_pack and not status["listen"].get("failed")


def meets(expression, status):
    network = status["networks"][0]
    logs = {"/".join(log["origin"].split("/")[1:3]): log for log in network["logs"]}
    return eval(f"({expression})", {"s": status, "n": network, "log": logs, "json": json, "os": os, "time": time})


def holds(condition, home):
    try:
        return condition(status_of(home))
    except Exception:
        return False  # The status does not say so yet.


def wait(condition, homes, seconds):
    """Return the homes whose status has not met the condition after so many seconds."""
    deadline = time.monotonic() + seconds
    while (homes := [home for home in homes if not holds(condition, home)]) and time.monotonic() < deadline:
        time.sleep(0.1)
    return homes


def main(action, seconds, *words):
    if action == "until":
        home, expression = words
        return bool(wait(lambda status: meets(expression, status), [home], int(seconds)))
    late = wait(is_ready, words, int(seconds))
    print(*late, sep="\n")
    return bool(late)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

"""Wait until all running nodes below a folder agree and owe each other nothing.

usage: settle.py FOLDER [SECONDS]      The program is $HUREN.  Exit code 1 follows a list of what is still pending.

A node that is stopped, paused, offline or no member takes no part, and nobody owes it anything.
"""
import glob
import os
import socket
import struct
import sys
import time

from control import status_of


def answers(home):
    """The process of the daemon that listens in this data directory, unless it is paused.  Without one, `status` would open the store itself."""
    try:
        with socket.socket(socket.AF_UNIX) as control:
            control.settimeout(1)
            control.connect(f"{home}/control")
            pid = struct.unpack("3i", control.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))[0]
        with open(f"/proc/{pid}/status") as status:
            return "State:\tT" not in status.read() and pid
    except OSError:
        return False


def running_homes(folder):
    sockets = glob.glob(f"{folder}/*/control") + glob.glob(f"{folder}/*/*/control")
    return [home for home in map(os.path.dirname, sockets) if answers(home)]


def witnesses(node, nodes):
    """How many witnesses of a node run, and how many make a majority."""
    named = {member["institution"] for member in node["members"] if member["witness"] and not member["left"]}
    return len(named & nodes.keys()), len(named) // 2 + 1


def own_work(node, nodes):
    running, majority = witnesses(node, nodes)
    for kind, gate in node["signing"].items():
        log = node["log"].get(node[kind])
        if gate["state"] == "waiting" and running >= majority:
            yield f"waits for its witnesses before it signs {kind}"
        if gate["state"] == "open" and log and log["head"] < log["size"]:
            yield f"has not signed all of {kind}"
    for peer in node["peers"]:
        other = nodes.get(peer["institution"])
        # The receipts that a restore has lost are written off only at the next look-up.
        if other and (peer["outstanding"] or (peer.get("receipts_due") and not other["restored"])):
            yield f"awaits entries or receipts of {peer['institution']}"
    for recall in node["recalls"]["open"]:
        if recall["institution"] in nodes:
            yield f"owes a recall to {recall['institution']}"
    if node.get("impact", {}).get("running"):
        yield "is applying a quality document"
    if node["owes"]:
        yield "has unfinished work"


def missing_documents(node, nodes):
    for other in nodes.values():
        for kind, document in other["charter"].items():
            if node["charter"].get(kind, {"version": 0})["version"] < document["version"]:
                yield f"lacks version {document['version']} of {kind}"
        held = {pack["hash"] for pack in other["packs"] if pack["state"] == "held"}
        if any(pack["state"] == "missing" and pack["hash"] in held for pack in node["packs"]):
            yield "lacks a rule pack or an item list"


def follows(log):
    return log["linked"] and not log["frozen"] and "digests" not in log and "stopped" not in log


def missing_entries(name, node, nodes):
    """The authority holds no entries, and only the regulator holds the exchange logs of others."""
    cosigning = {code: one for code, one in nodes.items() if not one["restored"]}  # A restored witness leaves the earlier checkpoints alone.
    for issuer, other in nodes.items():
        for kind in ("pub", "exch") if name == "regulator" else ("pub",):
            signed = other["log"].get(other[kind])
            if name == "authority" or issuer == "authority" or not signed or not signed["head"] or other["signing"][kind]["state"] != "open":
                continue
            copy = node["log"].get(other[kind])
            if not follows(copy or signed):
                continue
            if not copy or copy["size"] < signed["head"]:
                yield f"lacks entries of {other[kind]}"
                continue
            cosigners = max(copy.get(f"{head}_by", 0) * (copy.get(f"{head}_size") == signed["head"]) for head in ("cosigned", "offered"))
            if kind == "pub" and cosigners < min(witnesses(other, cosigning)):
                yield f"lacks cosignatures of {other[kind]}"


def pending(homes):
    networks = {}
    for home in homes:
        if not (status := status_of(home)):
            return {f"{home} gives no status"}
        for network in status["networks"]:
            online = network["peers"] or not status["listen"].get("sticks")
            if network["member"] and online and "signing" in network:
                node = network | {"log": {log["origin"]: log for log in network["logs"]}, "owes": status.get("owes"),
                                  "restored": status.get("backup", {}).get("restored")}
                networks.setdefault((os.path.dirname(home), network["network"]), {})[status["institution"]] = node
    return {f"{name} {what}" for nodes in networks.values() for name, node in nodes.items()
            for what in (*own_work(node, nodes), *missing_documents(node, nodes), *missing_entries(name, node, nodes))}


def settle(folder, seconds=120):
    """Return what is still pending after so many seconds.  The nodes are asked in turn, so only two quiet rounds prove rest."""
    began, homes, last = time.monotonic(), running_homes(folder), None
    while (left := pending(homes) or pending(homes)) and time.monotonic() < began + seconds:
        time.sleep(0.25)
        homes, last = [home for home in homes if answers(home)], left
    if last and not left and time.monotonic() > began + 10:
        print(f"settled after {time.monotonic() - began:.0f} s; the last wait:", "; ".join(sorted(last)), file=sys.stderr)
    return sorted(left)


if __name__ == "__main__":
    sys.exit("; ".join(settle(sys.argv[1], *map(int, sys.argv[2:]))) or None)

"""Faults.  Each is a generator that begins the fault, yields while it lasts, and ends it."""
import os
import resource
import signal
import socket
import threading
import time

from morning_hospitals import OFFICES, PORT
from morning_work import now

FAULTS = {}


def fault(f):
    return FAULTS.setdefault(f.__name__, f)


def kill(word):
    def end(net, code, dice):
        (pid := net.pid(code, word)) and net.signal(pid, signal.SIGKILL)
        yield 0
    FAULTS["kill_" + word] = end


for word in "serve", "console", "mllp", "source":
    kill(word)


@fault
def pause(net, code, dice):
    """The daemon stands still, or the whole machine."""
    pid = net.daemons[code].pid * dice.choice([1, -1])
    net.signal(pid, signal.SIGSTOP)
    yield 1
    net.signal(pid, signal.SIGCONT)


@fault
def full_disk(net, code, dice):
    """Another program takes every free block, again and again."""
    is_over = threading.Event()

    def fill():
        while not is_over.wait(0.3):
            net.fill_disk(code)
    net.fill_disk(code)
    (filler := threading.Thread(target=fill)).start()
    yield 1
    is_over.set()
    filler.join()
    net.free_disk(code)


def limited(net, code, dice, kind, cap):
    """Children inherit a limit, so it is lifted for all."""
    usual = resource.getrlimit(kind)

    def limit(pid, most):
        try:
            resource.prlimit(pid, kind, (most(pid), usual[1]))
        except (OSError, StopIteration):
            pass
    (pid := net.pid(code, dice.choice(["serve", "serve", "console", "mllp"]))) and limit(pid, cap)
    yield 1
    for _ in range(2):
        for pid in net.processes(code):
            limit(pid, lambda pid: usual[0])


@fault
def few_descriptors(net, code, dice):
    return limited(net, code, dice, resource.RLIMIT_NOFILE, lambda pid: len(os.listdir(f"/proc/{pid}/fd")) + dice.randint(-1, 2))


@fault
def little_memory(net, code, dice):

    def used(pid):
        return next(int(line.split()[1]) for line in open(f"/proc/{pid}/status") if line.startswith("VmData"))

    return limited(net, code, dice, resource.RLIMIT_DATA, lambda pid: (used(pid) + dice.choice([0, 100, 1000])) * 1024)


@fault
def clock_jumps(net, code, dice):
    net.jump(code, dice.choice([-2 * 86400, -8 * 3600, -1200, 1200, 8 * 3600, 400 * 86400]))
    yield 1
    net.jump(code, 0)


@fault
def idle_clients(net, code, dice):
    """Three hundred at each of the three ports.  Half of them begin a message and never end it."""
    lines = []
    for port, start in enumerate([b"huren 1 ", b"\x16\x03\x01\x02\x00\x01", b"\x0bMSH|^~\\&|LIS"], PORT[code]):
        for n in range(300):
            try:
                lines.append(socket.create_connection(("127.0.0.1", port), 0.5))
                lines[-1].sendall(start * (n % 2))
            except OSError:
                break
    yield 1
    for line in lines:
        line.close()


def inflict(morning, dice, names, seconds, longest_s, history):
    """One fault after another, most of them at the hospital in two networks."""
    ends, due = now() + seconds, []
    while now() < ends:
        due = due or dice.sample(names, len(names))
        name, code = due.pop(), dice.choice(["county"] * 3 + ["tcm", "city"])
        if name in ("pause", "kill_serve", "clock_jumps", "full_disk") and dice.random() < 0.2:
            code = dice.choice(list(OFFICES.values()))
        if any(event["name"] == name and event["code"] == code and "ended" not in event for event in history):
            time.sleep(0.5)
            continue
        history.append(event := dict(name=name, code=code, began=now()))
        for lasts in FAULTS[name](morning.net, code, dice):
            time.sleep(lasts * dice.uniform(2, longest_s))
        event["ended"] = now()
        time.sleep(dice.uniform(0.5, 2.5))

#!/usr/bin/env python3
"""Runs the service of a unit file by the documented rules of systemd (systemd.service(5), sd_notify(3)): Type=notify,
Restart=on-failure after RestartSec, and the limit of starts.

usage: supervisor.py UNIT HUREN HOME     in the present language; prints "start", "notify ...", "end CODE"; SIGTERM ends both"""
import os
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time

unit, huren, home = sys.argv[1:]
settings = dict(line.strip().split("=", 1) for line in open(unit) if "=" in line and not line.startswith("#"))
assert settings["Type"] == "notify" and settings["Restart"] == "on-failure"
command = settings["ExecStart"].replace("/usr/bin/huren", huren + " --home " + home).split()
stopping = threading.Event()
folder = tempfile.mkdtemp()
notify = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
notify.bind(folder + "/notify")
notify.settimeout(0.1)


def say(*words: object) -> None:
    print(*words, flush=True)


signal.signal(signal.SIGTERM, lambda *_: stopping.set())
starts: list[float] = []
while not stopping.is_set():
    # Defaults of systemd: 5 starts in 10 seconds; an interval of 0 switches the limit off.
    starts = [at for at in starts if time.monotonic() - at < float(settings.get("StartLimitIntervalSec", 10))]
    if len(starts) >= int(settings.get("StartLimitBurst", 5)):
        say("given up")
        break
    starts.append(time.monotonic())
    say("start")
    service = subprocess.Popen(command, env=dict(os.environ, NOTIFY_SOCKET=folder + "/notify"))
    say("pid", service.pid)
    while service.poll() is None:
        try:
            say("notify", notify.recv(4096).decode())
        except TimeoutError:
            pass
        if stopping.is_set():
            service.terminate()
            service.wait()
    say("end", service.returncode)
    if service.returncode == 0:
        break
    for _ in range(int(float(settings.get("RestartSec", 0.1)) * 10)):
        time.sleep(0 if stopping.is_set() else 0.1)
os.unlink(folder + "/notify")
os.rmdir(folder)

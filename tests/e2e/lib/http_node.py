"""A node's HTTP interface and its token commands, for the scenarios about access."""
import collections
import http.client
import json
import os
import re
import subprocess
import sys
import time
import urllib.parse

Reply = collections.namedtuple("Reply", "status headers text")
failures = []


def check(what, good, seen=""):
    if not good:
        failures.append(what)
        print(f"FAILED: {what}: {str(seen)[:600]}")


def wait_for(what, condition):
    until = time.monotonic() + 150  # The daemon's workers may rest for a minute.
    while not (value := condition()):
        if time.monotonic() > until:
            sys.exit(f"FAILED: waited in vain until {what}")
        time.sleep(0.1)
    return value


class Node:
    timeout_s = 60

    def __init__(self, home, running=True):
        self.home = home
        if running:
            self.connect()

    def connect(self):
        self.url = wait_for("the web server listens", lambda: self.run("status")[0]["listen"]["http"])
        self.address = urllib.parse.urlsplit(self.url)
        assert self.address.hostname == "127.0.0.1" and self.address.port

    def run(self, *words, codes=(0, 1)):
        done = subprocess.run([os.environ["HUREN"], "--home", self.home, "--json", *words], capture_output=True, text=True, check=False)
        assert done.returncode in codes, (words, done)
        return [json.loads(line) for line in done.stdout.splitlines()]

    def token(self, role, *options):
        return self.run("token", "new", "--role", role, *options, codes=(0,))[0]

    def send(self, method, path, body=None, token=None, **headers):
        connection = http.client.HTTPConnection(self.address.hostname, self.address.port, timeout=self.timeout_s)
        headers = {name.replace("_", "-"): value for name, value in headers.items()}
        headers["Accept-Language"] = "en"
        if token:
            headers["Authorization"] = "Bearer " + token
        connection.request(method, path, json.dumps(body) if isinstance(body, dict) else body, headers)
        r = connection.getresponse()
        reply = Reply(r.status, r.headers, r.read().decode(errors="replace"))
        connection.close()
        return reply

    def sign_in(self, token):
        return self.sign_in_at("/login", "token=" + token)

    def sign_in_at(self, path, form):
        """The session's cookie, and the CSRF field of its forms."""
        cookies = self.send("POST", path, form).headers.get_all("Set-Cookie")
        cookie = next(one for one in cookies if one.startswith("huren")).split(";")[0]
        return cookie, re.search(r"name=proof value=(\w+)", self.send("GET", "/nothing", Cookie=cookie).text)[1]

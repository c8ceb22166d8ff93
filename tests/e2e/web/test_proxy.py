# Tier: full
# Goal: behind the manual's nginx recipe, with TLS and with or without a path prefix, a physician can do the whole job,
# and nothing in the proxy's log opens a patient's page.
# Method: the recipe is taken from the manual; only its ports, names and file paths are replaced.
# SHOTS, in the environment, names a folder for screenshots.
import base64
import collections
import contextlib
import http.client
import http.server
import json
import os
import pathlib
import re
import shutil
import ssl
import subprocess
import threading
import time

import pytest

import browser as chromium
import manual
from harness import HUREN, WORK, import_messages, needs, serving
from http_node import Node, Reply, wait_for
from messages import card
from network import Network
from nodes import free_port, run_at, run_command

pytestmark = needs("nginx", "chromium")
chromium.QUIET += "--ignore-certificate-errors", "--test-third-party-cookie-phaseout"  # the certificate is this test's own
work = pathlib.Path(WORK)
Site = collections.namedtuple("Site", "prefix port public log first his his_url")


@pytest.fixture(scope="module")
def node():
    net = Network(WORK)
    import_messages(net, "h1", 1, 6, "--tag", "A", "--days", 1)
    node = Node(net.home("h2"))
    run_command("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=localhost -addext subjectAltName=DNS:localhost "
                "-keyout portal.key -out portal.pem".split(), (0,), cwd=work)
    shutil.copy(node.home + "/config.yaml", work)
    return node


@pytest.fixture(scope="module")
def home(node):
    return node.home


@pytest.fixture(scope="module", params=[("/huren", 1), ("", 4)], ids=["with_prefix", "without_prefix"])
def site(node, home, request):
    """nginx stands before a web server of h2.  The patients `first` to `first + 2` have a potassium."""
    (prefix, first), port, his = request.param, free_port(), node.token("integration")["token"]
    public, log = f"https://localhost:{port}{prefix}", work / f"default-{first}.log"
    his_site = http.server.ThreadingHTTPServer(("127.0.0.1", 0), His)
    threading.Thread(target=his_site.serve_forever, daemon=True).start()
    his_url = f"http://127.0.0.1:{his_site.server_port}"
    site = Site(prefix, port, public, log, first, his, his_url)
    with contextlib.ExitStack() as stack:
        start_servers(site, stack, home)
        yield site


@pytest.mark.parametrize("wrong", ["https://h/a;b", "https://h/<b>", "https://h//x", "https://user@h", "https://h/../x", "h/x"])
def test_a_wrong_public_url_is_refused(home, wrong):
    pathlib.Path(home, "config.yaml").write_text((work / "config.yaml").read_text() + f"public_url: {wrong}\n")
    said = run_at(home, "console", codes=(2,)).stderr
    shutil.copy(work / "config.yaml", home)
    assert "public_url" in said


class His(http.server.BaseHTTPRequestHandler):
    """Another site, which shows a link in a frame."""
    link = ""

    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Type", "text/html")
        self.end_headers()
        self.wfile.write(f'<iframe width=1200 height=600 src="{His.link}"></iframe>'.encode())

    def log_message(self, *_):
        pass


def send(site, method, path, body=None, token=None, **headers):
    c = http.client.HTTPSConnection("localhost", site.port, context=ssl.create_default_context(cafile=work / "portal.pem"), timeout=60)
    c.request(method, path, json.dumps(body) if isinstance(body, dict) else body, headers | ({"Authorization": "Bearer " + token} if token else {}))
    r = c.getresponse()
    return Reply(r.status, r.headers, r.read().decode(errors="replace"))


def start_servers(site, stack, home):
    key = work / "jwt.pem"
    subprocess.run(["openssl", "genrsa", "-out", key, "2048"], check=True, capture_output=True)
    modulus = subprocess.run(["openssl", "rsa", "-in", key, "-noout", "-modulus"], check=True, capture_output=True, text=True).stdout.split("=")[1]
    (work / "clients.json").write_text(json.dumps({"his": {"keys": [{"kty": "RSA", "kid": "1", "e": "AQAB", "n": b64(bytes.fromhex(modulus))}]}}))
    pathlib.Path(home, "config.yaml").write_text(
        (work / "config.yaml").read_text() + f"\npublic_url: {site.public}/\nhttp_frames: {site.his_url}\nhttp_clients: {work}/clients.json\n")
    console = stack.enter_context(subprocess.Popen([HUREN, "--home", home, "console", "--http", "127.0.0.1:0"], stdout=subprocess.PIPE, text=True))
    stack.callback(console.terminate)
    own = console.stdout.readline().strip()
    assert own.startswith("http://127.0.0.1:"), own
    recipe = next(text for _, info, text in manual.blocks(manual.MANUAL / "en/console.md") if info == "nginx huren.conf")
    for old, new in (("listen 443", f"listen 127.0.0.1:{site.port}"), ("portal.hospital.example", "localhost"), ("/etc/nginx", str(work)),
                     ("http://127.0.0.1:8420", own), ("location /huren/", f"location {site.prefix}/"),
                     ("access_log /var/log/nginx", f"access_log {site.log}; access_log {work}")):  # nginx's default format logs more
        assert old in recipe, old
        recipe = recipe.replace(old, new)
    folders = "".join(f"{kind}_temp_path {work}/{kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (work / "nginx.conf").write_text(f"daemon off; master_process off; pid {work}/nginx.pid; events {{}} http {{ {folders}\n{recipe} }}")
    stack.enter_context(serving(site.port, "nginx", "-e", work / "error.log", "-c", work / "nginx.conf"))


def b64(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def jwt(audience):
    now = int(time.time())
    signed = ".".join(b64(json.dumps(part).encode()) for part in (
        {"alg": "RS384", "typ": "JWT", "kid": "1"}, {"iss": "his", "aud": audience, "iat": now, "exp": now + 300, "jti": str(time.time_ns())}))
    return signed + "." + b64(subprocess.run(["openssl", "dgst", "-sha384", "-sign", work / "jwt.pem"], input=signed.encode(), capture_output=True, check=True).stdout)


def call(site, name, body, token=None):
    r = send(site, "POST", f"{site.prefix}/api/v1/{name}", body, token or site.his)
    assert r.status == 200, (f"the call {name}", r)
    return json.loads(r.text)


def launch(site, n):
    return call(site, "launch", {"patient": "RI:" + card(n), "items": ["LAB.K", "LAB.NA"], "person": "D1024", "encounter": "outpatient", "purpose": "order"})


def test_programs(site):
    assert json.loads(send(site, "GET", site.prefix + "/api/v1/openapi.json").text)["servers"] == [{"url": site.public}], "OpenAPI names the public URL"
    assert json.loads(send(site, "GET", site.prefix + "/fhir/metadata").text)["implementation"]["url"] == site.public + "/fhir", "FHIR names it"
    bundle = json.loads(send(site, "GET", f"{site.prefix}/fhir/DiagnosticReport?patient.identifier={card(site.first)}", token=site.his).text)
    assert bundle["link"][0]["url"].startswith(site.public + "/fhir/"), ("and so does a search", bundle)
    assert card(site.first) not in (work / "huren.log").read_text(), "the recipe's log has no patient"
    statuses = [send(site, "POST", site.prefix + "/api/v1/status", {}, t).status for t in [jwt(site.public + "/api/v1/status")] * 2]
    assert statuses == [200, 401], "a JWT for the public URL passes once"
    assert send(site, "GET", site.prefix + "/cds-services", token=jwt(f"https://localhost:{site.port}/other/cds-services")).status == 401, "a JWT for another prefix fails"
    assert [send(site, "GET", site.prefix + "/metrics", token=t).status for t in (None, site.his)] == [403, 200], "the proxy is no local client"
    assert send(site, "POST", site.prefix + "/api/v1/results", b"x" * (3 << 20), site.his).status in (200, 422), "a large file passes the proxy"


def physician(node, site, b):
    def click(selector):
        b.click(selector)
        look()

    def look():
        assert not [line for line in chromium.spoken(b) if line.startswith("console")], ("the page has no error", list(chromium.spoken(b)))
        outside = b.value("[...document.querySelectorAll('[href],[action],[src]')].map(e => e.href || e.action || e.src)"
                          f".filter(u => !u.startsWith({json.dumps(site.public + '/')}))")
        assert outside == [], "every URL of the page is under the public one"
        assert b.value("document.styleSheets[0].cssRules.length") > 50, "the style is loaded"

    def shows(*texts):
        page = b.value("document.body.innerText")
        assert all(text in page for text in texts), (f"the page shows {texts}", page)

    def open_link(url):
        b.call("Page.navigate", url=url)
        wait_for("the link opens the page", lambda: b.value("document.readyState == 'complete' && location.pathname.includes('/lookup/')"))
        look()

    def shot(name):
        if os.environ.get("SHOTS"):
            pathlib.Path(os.environ["SHOTS"], name + ".png").write_bytes(base64.b64decode(b.call("Page.captureScreenshot")["data"]))

    b.call("Emulation.setDeviceMetricsOverride", width=1366, height=768, deviceScaleFactor=1, mobile=False)
    b.open(site.public + "/zh")
    look()
    b.value(f"document.querySelector('[name=token]').value = {json.dumps(node.token('doctor', '--name', 'D1')['token'])}")
    click("form.fields button")
    chromium.look_up(b, site.public, card(site.first), "LAB.K")
    look()
    shows("4.10")
    answer = b.value("location.href")
    click(".sum .main")
    assert b.value("!!document.querySelector('#record') && !document.querySelector('.line')"), "the result is recognized"
    click("a[lang=en]")
    assert b.value("[location.href, document.documentElement.lang]") == [answer, "en"], "the language changes in place"
    click("a[lang=zh-CN]")
    b.open(answer + "/0")
    look()
    shows("4.10")
    b.open(answer + "/print")
    look()
    shows("4.10")
    b.open(answer)
    click("nav button")
    shows("4.10")

    one, two = launch(site, site.first + 1), launch(site, site.first + 2)
    assert one["url"].startswith(site.public + "/open/"), ("a link is under the public URL", one)
    open_link(one["url"])
    page = b.value("location.href")
    b.open("about:blank")
    open_link(two["url"])
    shows(card(site.first + 2)[-4:])
    b.open(page)
    shows(card(site.first + 1)[-4:], "4.10")
    shot("launched")
    click(".sum .main")
    orders = call(site, "orders", {"page": one["page"]})
    assert orders["settled"] and [[x["item"] for x in orders[k]] for k in ("recognized", "order")] == [["LAB.K"], ["LAB.NA"]], ("the HIS learns what is left", orders)
    cookies = b.call("Network.getAllCookies")["cookies"]
    assert len(cookies) == 4 and all(c["secure"] and (c["path"] + "/").startswith(site.prefix + "/") for c in cookies), ("cookies are secure and stay under the prefix", cookies)

    opened = send(site, "POST", site.prefix + "/open", "ticket=" + launch(site, site.first + 1)["url"].partition("#")[2])
    kept = [cookie.partition(";")[0] for cookie in opened.headers.get_all("Set-Cookie") if "SameSite=None" not in cookie]
    assert len(kept) == 2 and send(site, "GET", opened.headers["Location"], Cookie="; ".join(kept)).status in (200, 303), "Chromium 51 to 66 rejects SameSite=None"
    assert send(site, "GET", opened.headers["Location"]).status not in (200, 303), "without any cookie, the page stays closed"

    before = len(site.log.read_text())
    His.link = launch(site, site.first)["url"]
    b.open(site.his_url)
    wait_for("the page opens in a frame of another site", lambda: re.search(r'GET \S*/at/\w+/lookup/\w+ HTTP/1.1" 200', site.log.read_text()[before:]))
    shot("framed")
    return [link["url"].partition("#")[2] for link in (one, two)]


def reader_of_the_log(site, b, tickets):
    """All sessions are still open, and one link has been seen by the proxy but not used."""
    unused = launch(site, site.first)
    send(site, "HEAD", unused["url"].partition("#")[0].removeprefix(f"https://localhost:{site.port}"))
    wait_for("the proxy has logged it", lambda: "HEAD" in site.log.read_text())
    text, unused_ticket = site.log.read_text(), unused["url"].partition("#")[2]
    assert not any(ticket in text for ticket in (*tickets, unused_ticket)), "no ticket is in the log"
    paths = sorted(set(re.findall(r'"(?:GET|HEAD|POST) (\S+)', text)))
    assert sum("/at/" in path for path in paths) >= 4 and sum("/open/" in path for path in paths) >= 4, ("the log has the pages", paths)
    for path in paths:
        r = send(site, "GET", path)
        if r.status == 303 and r.headers["Set-Cookie"].startswith("lang="):
            r = send(site, "GET", r.headers["Location"])
        assert "4.10" not in r.text and not r.headers["Location"] and not r.headers["Set-Cookie"], (f"{path} opens nothing", r)
    for word in set(re.findall(r"/([0-9a-f]{12,})", text)):
        assert send(site, "POST", site.prefix + "/open", "ticket=" + word).status == 404, "no part of a URL is a ticket"
    assert send(site, "POST", site.prefix + "/open", "ticket=" + unused["page"]).status == 404, "nor is the `page` that the HIS stores"
    assert send(site, "POST", site.prefix + "/open", "ticket=" + unused_ticket).status == 303, "the unused link still works for its owner"
    b.open(site.public + "/")
    b.click("header form button")
    assert b.value("location.href + document.querySelector('[name=token]').name") == site.public + "/token", "signing out leads to the sign-in"


def test_a_physician_and_a_reader_of_the_log(node, site):
    with contextlib.closing(chromium.Browser(work / f"profile-{site.first}")) as b:
        reader_of_the_log(site, b, physician(node, site, b))

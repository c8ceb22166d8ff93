# Tier: full
# Goal: people sign in with Chromium and oathtool, and through the manual's Apache recipe with a directory's password.
# During 1,000 wrong passwords, look-ups are answered and the web server grows by under 256 MiB.
# Method: Chromium, slapd and Apache run on loopback.
import base64
import concurrent.futures
import copy
import json
import pathlib
import re
import subprocess
import urllib.parse

import pytest

from accounts import FIRST, HOME, PATIENT, WORK, account, attempt, code, connect, cookie_of, invite, node, row
from browser import LOOK
from harness import needs, serving
from http_node import wait_for
from network import Network

pytestmark = needs("oathtool", "chromium", "slapd", "apache2")
PROXY_PORT, LDAP_PORT = map(int, subprocess.check_output(["scripts/alliance.sh", "ports", "2"]).split())


@pytest.fixture(scope="module", autouse=True)
def net(work):
    started = Network(work, HR_WITNESSES="2")
    connect()
    return started


def test_flood():
    def children(pid):
        return [child for task in pathlib.Path(f"/proc/{pid}/task").iterdir() for child in (task / "children").read_text().split()]

    def mib(name):
        return int(re.search(name + r":\s+(\d+)", pathlib.Path(f"/proc/{server}/status").read_text())[1]) // 1024

    server, = (pid for pid in children(int((HOME / "serve.pid").read_text())) if b"console" in pathlib.Path(f"/proc/{pid}/cmdline").read_bytes())
    his, before, answered = node.token("integration")["token"], mib("VmRSS"), 0
    account("F0")
    with concurrent.futures.ThreadPoolExecutor(50) as pool:
        guesses = [pool.submit(attempt, f"F{i % 5}", f"wrong {i}") for i in range(1000)]
        while concurrent.futures.wait(guesses, timeout=0.2).not_done:
            assert node.send("POST", "/api/v1/lookup", PATIENT, his).status == 200, "a look-up is answered"
            answered += 1
    assert {guess.result().status for guess in guesses} == {401}, "all guesses are refused"
    assert answered > 1 and mib("VmHWM") - before < 256, "the server stays small"
    print(f"{answered} look-ups during the flood; the web server grew by {mib('VmHWM') - before} MiB")


def test_in_browser(browser):
    b = browser

    def click(selector):
        b.click(selector)
        return b.value("document.body.innerText")

    def send(**fields):
        for name, value in fields.items():
            b.value(f"document.querySelector('[name={name}]').value = {json.dumps(value)}")
        return click("main button.main")

    def look(name):
        assert b.value(LOOK) == [], f"the page {name} is sound"
        (WORK / f"{name}.png").write_bytes(base64.b64decode(b.call("Page.captureScreenshot")["data"]))

    def accept(invitation):
        b.open(node.url + "/zh")
        click("[href$=invitation]")
        assert "密码已设置" in send(invitation=invitation, new=FIRST, again=FIRST), "an invitation sets a password"

    b.call("Emulation.setDeviceMetricsOverride", width=1366, height=768, deviceScaleFactor=1, mobile=False)
    accept(invite("IT1", "--role", "operator"))
    for password in ["wrong"] * 5 + [FIRST]:
        assert "已锁定" in send(user="IT1", password=password), "five failures lock her out"
    look("locked")
    accept(invite("IT1"))
    send(user="IT1", password=FIRST)
    node.run("token", "level", "3", codes=(0,))
    click("[href$=password]")
    look("authenticator")
    assert b.value("(e => e.getBoundingClientRect().height > 150 && getComputedStyle(e).fill)(document.querySelector('path'))") == "rgb(0, 0, 0)", "a phone can scan the code"
    secret = b.value("document.querySelector('code').textContent")
    send(password=FIRST, code=code(secret))
    b.open(node.url + "/tokens")
    click("[action$=logout] button")
    b.value("history.back()")  # A page from the back/forward cache fires no load event.
    wait_for("the browser goes back", lambda: b.value("location.pathname == '/tokens' && document.readyState == 'complete'"))
    assert "我有邀请码" in b.value("document.body.innerText"), "Back shows nothing of her session"
    b.open(node.url + "/")
    assert "有误" in send(user="IT1", password=FIRST), "a password is no longer enough"
    send(user="IT1", password=FIRST, code=code(secret, 30))
    b.open(node.url + "/tokens")
    b.value("document.querySelector('[value=doctor]').click()")
    assert "请现在把邀请码交给本人" in send(name="D1024"), "she invites a physician"
    look("people")
    node.run("token", "revoke", row("IT1")["id"], codes=(0,))
    assert "我有邀请码" in click("nav a"), "her session ends when she leaves"


def configure_directory():
    (WORK / "directory").mkdir()
    (WORK / "slapd.conf").write_text("include /etc/ldap/schema/core.schema\ninclude /etc/ldap/schema/cosine.schema\nmodulepath /usr/lib/ldap\n"
                                     f"moduleload back_mdb\ndatabase mdb\nsuffix o=hospital\ndirectory {WORK}/directory\n")
    people = "".join(f"dn: uid={name},o=hospital\nobjectClass: account\nobjectClass: simpleSecurityObject\nuserPassword: {FIRST}\n\n"
                     for name in ("D1024", "D9999"))
    subprocess.run(["slapadd", "-f", WORK / "slapd.conf"], input="dn: o=hospital\nobjectClass: organization\n\n" + people, text=True, check=True)


def configure_apache(url):
    recipe, = {re.search("```apache\n(.*?)```", page.read_text(), re.S)[1] for page in pathlib.Path("node/manual").glob("*/accounts.md")}
    for printed, ours in (("http://127.0.0.1:8420", url), ("ldaps://directory.hospital.example", f"ldap://127.0.0.1:{LDAP_PORT}"),
                          ("PROXY_TOKEN", node.token("proxy")["token"])):
        assert printed in recipe
        recipe = recipe.replace(printed, ours)
    modules = "mpm_event authn_core authz_core authz_user auth_basic ldap authnz_ldap headers proxy proxy_http".split()
    (WORK / "apache.conf").write_text("".join(f"LoadModule {name}_module /usr/lib/apache2/modules/mod_{name}.so\n" for name in modules)
                                      + f"ServerName 127.0.0.1\nListen 127.0.0.1:{PROXY_PORT}\nPidFile httpd.pid\nDefaultRuntimeDir {WORK}\n"
                                      + "ErrorLog apache.log\n" + recipe)


def test_through_apache(net, browser):
    def basic(name, password=FIRST):
        return "Basic " + base64.b64encode(f"{name}:{password}".encode()).decode()

    net.stop("h1")
    with open(HOME / "config.yaml", "a", encoding="utf-8") as config:
        config.write(f"public_url: http://127.0.0.1:{PROXY_PORT}\n")
    net.start("h1")
    connect()
    front = copy.copy(node)
    front.address = urllib.parse.urlsplit(f"http://127.0.0.1:{PROXY_PORT}")
    configure_directory()
    configure_apache(node.url)
    with serving(LDAP_PORT, "slapd", "-d", "0", "-f", "slapd.conf", "-h", f"ldap://127.0.0.1:{LDAP_PORT}", start_new_session=True), \
            serving(PROXY_PORT, "apache2", "-d", WORK, "-f", "apache.conf", "-DFOREGROUND", start_new_session=True):
        first = front.send("GET", "/", Authorization=basic("d1024"), Huren_User="F0")
        assert "<span>D1024<" in first.text, ("the directory's user signs in as herself", first)
        form = urllib.parse.urlencode({"proof": re.search(r"name=proof value=(\w+)", first.text)[1], "type": "RI", "number": PATIENT["patient"][3:]})
        assert front.send("POST", "/lookup", form, Authorization=basic("D1024"), Cookie=cookie_of(first)).status == 303, "she looks a patient up"
        assert front.send("GET", "/", Authorization=basic("D1024", "wrong")).status == 401, "a wrong password is refused"
        assert front.send("GET", "/", Authorization=basic("D9999")).status == 403, "an employee without an account is refused"
        assert node.send("GET", "/", Huren_User="D1024").status == 403, "the header without the proxy's token is refused"
        assert front.send("GET", "/metrics").status == 403 and not cookie_of(front.send("GET", "/api", Huren_User="F0")), "the exempt paths admit no stranger"
        browser.open(json.loads(front.send("POST", "/api/v1/launch", PATIENT, node.token("integration")["token"]).text)["url"])
        wait_for("a launched page opens without a sign-in", lambda: browser.value("!!document.querySelector('.who')"))

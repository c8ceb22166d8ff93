# Tier: change
# Goal: the offices of a hospital in two networks see one of them at a time, and a province sees its cities.
# Method: it runs a province with two cities and a second network, and follows the links of their pages.
"""`county` is in both networks, `town` and its city's auditor `hs` only in hb, and `city` only in yc."""
import os
import pathlib
import re

import pytest

import offices
from founded import Founded
from harness import WORK
from network import ago
from nodes import until

HEEDED = {"hb": 1, "yc": 2}
MONTH = ago(0)[:7]


@pytest.fixture(scope="module")
def net():
    net = Founded(WORK)
    offices.HUREN, offices.ALLIANCE = os.environ["HUREN"], net.folder
    found(net)
    return net


def found(net):
    net.invite("county", "420581")
    net.invite("town", "420281")
    net.invite("hs", "420200", "--roles", "auditor", "--oversees", "420200")
    net.admit("county", "town", "hs")
    net.assess(["county", "town"], ["LAB.K"])
    out, heard = f"{net.work}/yc", []
    os.mkdir(out)
    net.run("bureau", "network", "create", "--name", "市卫生健康委", "--institution", "bureau", "--region", "420500", "--network", "yc",
            "--no-passphrase", "--no-recovery", "--out", out, *net.addresses("bureau"))
    net.start("bureau")
    net.stop("county")
    for name in "county", "city":
        net.run("bureau", "network", "invite", name, "--name", f"{name}院", "--level", "三级甲等", "--ownership", "public", "--territory", "420581", "--out", out)
        joined = net.run(name, "join", f"{out}/invitations/{name}.invitation", *(net.addresses(name) if name == "city" else ["--no-service"]))[0]
        heard.append(f"{name}={joined['fingerprint'].replace(' ', '-')}")
    rows = [f"city,LAB.K,provincial,{ago(days)[:10]},yes\n" for days in range(20, 750, 90)]
    for command in ("approve", *heard), ("quality", net.file("quality.csv", "institution,item,organiser,date,passed\n" + "".join(rows))):
        net.run("bureau", "network", *command, "--key", f"{out}/official.key")
    net.start("county", "city")
    for name in "county", "city":
        until(f"{name} has the charter", lambda: net.networks(name)["yc"].get("charter", {}).keys() == net.networks("bureau")["yc"]["charter"].keys())


def published(net, issuer, asker, network):
    """Return a patient whose result the asker sees, and the decision on it."""
    patient = net.patient()
    net.publish(issuer, [patient.row("钾", "4.1", 项目代码="LAB.K", 单位="mmol/L")], "--network", network, settle=False)

    def decisions():
        results = net.ask(asker, "lookup", patient, ["LAB.K"], network=network)["results"]
        return results and results[0]["decisions"]

    return patient, until("the result arrives", decisions)[0]["decided"]


@pytest.fixture(scope="module")
def orders(net):
    """The patients of five orders.  The last one has a result of `city`."""
    patients = []
    for issuer, asker, network, *outcome in [("town", "county", "hb", "recognized"), ("county", "town", "hb", "repeated", "--anyway"), ("city", "county", "yc", "recognized"),
                                             ("city", "county", "yc", "recognized"), ("city", "county", "yc", "repeated", "--anyway")]:
        patient, decided = published(net, issuer, asker, network)
        patients.append(patient)
        net.run(asker, "outcome", decided, *outcome, "--network", network)
    until("the audit finds the repeat", lambda: "reason" in str(net.run("county", "audit", "find", codes=(0, 1))))
    net.run("county", "figures", "--update")
    return patients


def link(page, pattern):
    return re.search(f'href="({pattern})"', page.html)[1]


def test_one_network_at_a_time(net, orders):
    affairs = offices.Office("county", "affairs")
    first = affairs.get("")
    assert re.search(r'w\.hb" aria-current=true>省卫生健康委', first.html)
    for network, heeded in HEEDED.items():
        overview = affairs.get(link(first, rf'[^"]*/w\.{network}'))
        menu = offices.Page(overview.html.split("</nav>")[0])
        form = affairs.get(link(menu, '/affairs/form[^"]*'))
        [row] = [row for row in net.run("county", "audit", "report", "--month", MONTH, "--network", network) if row["institution"] == "county"]
        counted = {text for text, url in form.numbers if "/s.1/" in url}
        assert counted == {str(heeded)} and row["heeded"] == heeded, (network, form.numbers, row)
        ledger = affairs.get(link(menu, '/affairs/ledger[^"]*'))
        assert ("improper repeats (cases" in ledger.text) == (network == "yc"), ledger.text
        assert "huren " not in ledger.text, ledger.text
    assert [row["heeded"] for row in net.run("county", "audit", "report", "--month", MONTH)] == [1, 1]
    assert net.run("county", "figures")[-1]["recognized"] == 1 and "counts the network hb" in net.last.stderr, net.last
    for network in HEEDED:
        assert "handed in on" not in affairs.get(f"form/{MONTH}/w.{network}").text
        assert "handed in on" in affairs.post(f"form/{MONTH}/w.{network}", revision=0, submitted="yes").text
    affairs.get("form/w.other", status=403)


def test_emergencies(net, orders):
    def tasks():
        return sorted(task["command"] for task in net.todo("county") if task.get("kind") == "emergency")

    for reason in "昏迷", "休克":
        net.order("county", orders[-1], ["钾"], basis="emergency", emergency_reason=reason)
    assert tasks() == [f"huren emergency list --network {network}" for network in HEEDED]
    assert len(net.run("county", "emergency", "list", "--network", "yc")) == 2
    for left in 2, 1:
        listed = net.run("county", "emergency", "list")
        assert len(listed) == left and tasks(), listed
        net.run("county", "emergency", "review", "--id", listed[0]["id"], "--person", "A1")
    assert not tasks()


def test_cities(net, orders):
    def figures(name):
        return {row.get("city"): (row["prompts"], row["recognized"]) for row in net.run(name, "figures", "--by", "city", codes=(0, 1))}

    until(lambda: f"the province counts {figures('authority')}", lambda: figures("authority") == {"4202": (1, 0), "4205": (1, 1), None: (2, 1)} and figures("hs")[None] == (1, 0))
    form = pathlib.Path(net.work, "form.xlsx")
    form.write_bytes(offices.Office("county", "affairs").ask(f"form/{MONTH}/w.hb/xlsx"))
    assert not net.run("authority", "audit", "report", "--month", MONTH, "--check", str(form)) and "county alone" in net.last.stderr
    province = offices.Office("authority", "commission")
    overview = province.get(link(province.get(""), '[^"]*/city'))
    assert [row["City"].split()[1] for row in overview.rows("By city")[:2]] == ["4202", "4205"] and "hs院" in overview.rows("By city")[0]["City"]
    of_city = province.get(link(overview, r'[^"]*/c\.4202/hospital'))
    assert "City 4202 hs院" in of_city.text, of_city.text
    hospitals = of_city.rows("By hospital")
    assert [row["Hospital"].split()[0] for row in hospitals] == ["town院", "Total"], hospitals
    book = province.book(f"month/{MONTH}/xlsx")
    assert "City" in book and any({"City", "4202", "4205"} <= set(map(str, column)) for column in zip(*book["Hospital"])), book
    city = offices.Office("hs", "commission")
    assert "By city" not in city.get("").text and "City" not in city.book(f"month/{MONTH}/xlsx")
    for office, wanted in (city, {"town院", "hs院"}), (province, {"town院", "county院"}):
        assert set(re.findall(r"[a-z]+院", office.get("/govern/notice.html").text)) == wanted


def test_lists_and_rounds(net):
    for territory in "4202", "4205":
        said = net.official("items", net.file("items.csv", "项目名称,互认时限\nNT-proBNP,7天\n"), "--territory", territory, "--mark", "市HR", "--citation", "第1号")
    assert "territory 4205 gets" in said and "4202" not in said and "waiting version" in said, said
    page = offices.Office("authority", "official").get("/govern/items").text
    assert page.count("In force: ") == 1 and "Potassium" in page, page
    assert page.count("not yet in force: ") == 2, page
    table = net.file("round.csv", f"医院名称,组织者,日期,钾\ntown院,市级,{ago(5)[:10]},合格\n")
    assert "the city's centre held 1." in net.official("quality", table)

# Tier: full
# Goal: a story ends the same through clinics, drives, digests and further networks as between two online hospitals of one network.
# Method: each story of county_stories.py is told along each route, which names who orders and who issued the reports.
import collections
import os

import pytest

from county_networks import HOSTS, MEMBERS, OWN_TEST, THIRD, County
from county_stories import NEXT_DAY, PDF, STEPS, STORIES, Visit, study_of
from harness import needs
from pacs import orthanc

pytestmark = needs("Orthanc")
ROUTES = {"plain": ("tcm", "county"), "city": ("county", "city"), "city to clinic": ("east", "city"), "two networks": ("county", "east"),
          "clinic to city": ("city", "east"), "drive": ("county", "town"), "third": ("county", "top")}
CAST = [(name, route) for name in STORIES for route in ROUTES]
FIGURES = "prompts", "recognized", "justified", "violations", "unrecorded", "reordered"
# What the plain route must show, so that the law does not hold because nothing happens.
EXPECTED = {
    "accepted": {"orders": (True, ["drop", "keep"], 1, 0), "figures": {"prompts": 1, "recognized": 1}},
    "emergency": {"figures": {"prompts": 1, "justified": 1}},
    "unordered_critical_value": {"danger": (True, True, True)},
    "positive_culture": {"血培养": (True, True), "血糖": (True, True)},
    "images": {"images": (True, True)},
    "stay": {"monitoring interrupts": False, "case file": ("chart.zip", ["accepted.html", "report-1.html", "sheet.css"], [1, 1])},
    "attachment": {"case file": ("chart.zip", ["accepted.html", "report-1-1.pdf", "report-1.html", "sheet.css"], [1])},
    "corrected_after_use": {"recalls": ["changed"]},
    "opted_out": {"leaks": (False, False)},
    "disputed": {"the issuer hears": 1},
}


@pytest.fixture(scope="module")
def net(work):
    os.environ["HUREN_LOOKUP_TIMEOUT_MS"] = "8000"
    studies = {serial: study_of(serial) for serial, (name, _) in enumerate(CAST, 1) if name == "images"}
    with orthanc(studies, "size=16", "name=林小禾") as pacs:
        yield County(work, pacs)


def add_figures(net, visits):
    """Add up each physician's figures of all networks."""
    for network, name in ((network, name) for network in MEMBERS for name in MEMBERS[network] if name in {visit.here for visit in visits}):
        net.run(HOSTS.get(name, name), "figures", "--update", "--network", network, codes=(0, 1))
        rows = {row.get("person"): row for row in net.at_member(name, "figures", "--by", "person", "--network", network)}
        for visit in (visit for visit in visits if visit.here == name):
            counts = collections.Counter({figure: rows.get(visit.doctor, {}).get(figure) or 0 for figure in FIGURES})
            visit.saw["figures"] = dict(collections.Counter(visit.saw.get("figures")) + counts)


def test_every_route_ends_as_the_plain_one(net):
    outbox = collections.defaultdict(list)
    visits = {(name, route): Visit(net, net.patient(), *ROUTES[route], outbox) for name, route in CAST}
    running = [STORIES[name](visit) for (name, _), visit in visits.items()]
    for step in range(STEPS):
        if step == NEXT_DAY:
            net.advance(25 * 3600)
            net.spread()
        for steps in running:
            next(steps, None)
        for (issuer, _), rows in outbox.items():
            net.issue(issuer, rows)
        outbox.clear()
        net.spread()
    add_figures(net, visits.values())

    faults = [f"{name}, {route}: {visit.saw} is not {visits[name, 'plain'].saw}" for (name, route), visit in visits.items()
              if visit.page and visit.saw != visits[name, "plain"].saw]
    faults += [f"{name}: {visits[name, 'plain'].saw} lacks {facts}" for name, facts in EXPECTED.items() if not facts.items() <= visits[name, "plain"].saw.items()]
    assert not faults, "\n".join(faults)


def test_a_test_of_one_networks_own_list(net):
    patient = net.patient()
    code, = (item["item"] for item in net.run("top", "policy", "items") if item["name_zh"] == OWN_TEST)
    net.issue("top", [patient.row(OWN_TEST, "7.7", -0.5, 互认项目代码=code, 单位="U/L", 参考区间="5-9", attachment=PDF)])
    net.issue("city", [patient.row("钾", "4.2", -0.5, 互认项目代码="LAB.K", 单位="mmol/L", 参考区间="3.5-5.3")])
    net.spread()

    # The other networks do not know the test, which is no failure of theirs.
    answer, = net.run("county", "lookup", "--patient", patient.card, "--item", code, "--network", THIRD, codes=(0, 1))
    assert [result["value"] for result in answer["results"]] == ["7.7"] and answer["results"][0]["decisions"]
    assert {caveat["kind"] for caveat in answer["caveats"] + answer["results"][0]["caveats"]} & {"unseen", "newer_value"} == set()

    page = net.order("county", patient, [OWN_TEST])
    assert "未查到" not in page.text and "7.7" in page.switch(THIRD).text

    net.stop("county")
    files = net.work + "/files"
    net.run("county", "lookup", "--patient", patient.card, "--item", code, "--network", THIRD, "--attachments", files, codes=(0, 1))
    assert [name[-4:] for name in os.listdir(files)] == [".pdf"]

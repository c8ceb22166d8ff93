# Tier: change
# Goal: through referral, stay and return, Accept records exactly what the row offered, and nothing that was rechecked.
# Method: it predicts page, cards, lookup, FHIR, medical record and log for seeded journeys; HR_PATIENTS
# sets their number.  caution_cases.py adds fixed patients: blood groups, limits, restricted reports and departments.
"""Each value is unique, so a text that has it shows that very result."""
import collections
import os
import random

import pytest

import caution_cases
from harness import WORK, each_case
from interfaces import ask_cards, ask_fhir, read_decisions, unfolded
from network import Network
from one_story import objects

Test = collections.namedtuple("Test", "name reference normal abnormal")
TESTS = {"LAB.K": Test("钾", "3.5-5.3", "4.2", "5.7"),
         "LAB.NA": Test("钠", "137-147", "145.1", "148.1"),
         "LAB.CL": Test("氯", "99-110", "104.3", "112.3")}
PANEL = "钾+钠+氯"
Value = collections.namedtuple("Value", "item text days hospital is_final is_abnormal")
# At each stage, one hospital has measured so many days ago, and one orders the panel.
Stage = collections.namedtuple("Stage", "name days measures orders visit")
STAGES = [Stage("the referral", 5, "h1", "h2", "stay"),
          Stage("the first morning", 4, "h2", "h2", "stay"),
          Stage("the second morning", 3, "h2", "h2", "stay"),
          Stage("the way back", 2, "h2", "h1", "return"),
          Stage("the check at home", 1, "h1", "h1", "check")]


@pytest.fixture(scope="module")
def net():
    os.environ["HUREN_LOOKUP_TIMEOUT_MS"] = "8000"
    return Network(WORK)


class Journey:
    def __init__(self, net):
        self.net = net
        self.patient, self.values, self.entries = net.patient(), [], {}
        self.dice = random.Random(f"{os.environ['HR_SEED']} journey {self.patient.serial}")

    def measure(self, stage):
        """Return the rows of a report.  Each hospital's first one is final, and the very first has the whole panel."""
        is_final = stage.days >= 4 or self.dice.random() < 0.6
        count = self.dice.choice([1, 1, 2, 3, 3]) if self.values else 3
        for item in self.dice.sample(sorted(TESTS), count):
            test, is_abnormal = TESTS[item], self.dice.random() < 0.25
            text = f"{test.abnormal if is_abnormal else test.normal}{stage.days}7"
            self.values.append(Value(item, text, stage.days, stage.measures, is_final, is_abnormal))
            yield self.patient.row(test.name, text, stage.days, 互认项目代码=item, 单位="mmol/L",
                                   参考范围=test.reference, 结果状态="已审核" if is_final else "初步")

    def later(self, value):
        return [v for v in self.values if v.item == value.item and v.days < value.days]

    def current(self, hospital):
        """Return the other hospital's values that no final one has followed."""
        return [v for v in self.values if v.hospital != hospital and not any(o.is_final for o in self.later(v))]

    def offered(self, hospital):
        """Of each test, that is the final value, or else the newest preliminary one."""
        best = {v.item: v for v in sorted(self.current(hospital), key=lambda v: (v.is_final, -v.days))}
        return [v for v in self.values if v in best.values()]

    def check_programs(self, hospital):
        offered = {v.text for v in self.offered(hospital)}
        answer = self.net.ask(hospital, "lookup", self.patient, [PANEL])
        self.entries = {r["value"]: (r["origin"], str(r["leaf"]), r["item"]) for r in answer["results"]}
        preselected = {r["value"] for r in answer["results"] if r["preselected"]}
        assert preselected <= offered, answer
        assert (answer["lines"][0]["offer"] != "nothing") == bool(offered), answer["lines"]

        chosen = {"url": "urn:huren:preselected", "valueBoolean": True}
        bundle = ask_fhir(self.net, hospital, self.patient, PANEL)
        in_fhir = {str(o["valueQuantity"]["value"]) for o in objects(bundle) if chosen in o.get("extension", [])}
        assert in_fhir == preselected, bundle

        cards = ask_cards(self.net, hospital, self.patient, [PANEL])
        assert bool(cards) == bool(offered), cards
        if any(o.get("type") == "delete" for o in objects(cards)):
            assert len(offered) == len(TESTS), cards

    def check_page(self, stage):
        """Accept the panel, and return the values that must be recognized, by their log entries."""
        offered = self.offered(stage.orders)
        whole_lines = len(offered) != 1 and self.dice.random() < 0.3
        # Each day has another physician, so that no choice is carried from the day before.
        order = self.net.order(stage.orders, self.patient, [PANEL], whole_lines=whole_lines, person=f"D{stage.days}",
                               encounter_id=f"{stage.visit}{self.patient.serial}")
        seen = unfolded(order)
        assert bool(order.accepts) == bool(offered), seen
        if not offered:
            assert not order.launched["interrupt"], seen
            assert "照常开单" in seen, seen
        if whole_lines and len(offered) == 2:
            assert "仍要采用" in seen, seen
        assert all(v.text in (seen if v.is_abnormal else order.text) for v in offered), seen
        for value in filter(self.later, offered):
            assert all(v.text in seen for v in [value, *self.later(value)]), seen
            assert all(f"更新 {newer.text}" in seen for newer in self.later(value)), seen

        signed = order.accept().sign()
        assert signed["settled"], order.text
        assert [v for v in self.values if " " + v.text in signed["record"]] == offered, signed
        remaining = set() if whole_lines and offered else set(TESTS) - {v.item for v in offered}
        assert {test["item"] for test in signed["order"]} == remaining, signed
        return {self.entries[v.text]: v for v in offered}


def entries_of(decisions, column, cell):
    return sorted((row["result_log"], row["result_idx"], row["item"]) for row in decisions if row[column] == cell)


def test_journeys(net):
    journeys = [Journey(net) for _ in range(int(os.environ.get("HR_PATIENTS", 10)))]
    logged = read_decisions(net, "h1") | read_decisions(net, "h2")
    for stage in STAGES:
        net.publish(stage.measures, [row for journey in journeys for row in journey.measure(stage)])
        expected = {}
        for journey in journeys:
            try:
                journey.check_programs(stage.orders)
                expected |= journey.check_page(stage)
            except AssertionError as fault:
                raise AssertionError(f"{stage.name}: {journey.values}") from fault

        new = {place: row for place, row in read_decisions(net, stage.orders).items() if place not in logged}
        logged |= new
        assert entries_of(new.values(), "outcome", "recognized") == sorted(expected), stage
        finals = {entry for entry, value in expected.items() if value.is_final}
        assert finals <= set(entries_of(new.values(), "offered", "yes")) <= set(expected), stage
        assert not entries_of(new.values(), "outcome", "repeated"), stage

    findings = [line for line in net.run("regulator", "audit", "nightly") if "finding" in line]
    assert not findings, findings


@pytest.fixture(scope="module")
def waiting(net):
    return caution_cases.start(net)


@each_case(caution_cases.CASES)
def test_caution(waiting, number):
    next(waiting[number], None)

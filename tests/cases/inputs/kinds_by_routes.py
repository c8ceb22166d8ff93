"""Every kind of report by every route gives the expected page and recall, and the same ones."""
import base64
import copy
import itertools
import random
import types

import culture_life
import lib
from lib import at, report, result
from network import Network
from nodes import until

ROUTES = "hl7 fhir cda table json database".split()
EVENTS = "plain critical corrected reissued".split()


# Each kind returns the order, the report's content, and a text that the page must show.  A grave report is critical.
def numbers(rng, grave):
    value = f"{rng.uniform(*((6.8, 7.5) if grave else (3.8, 4.9))):.2f}"
    rows = [result("K", "钾", value, "mmol/L", "3.5-5.3", "HH" * grave), result("NA", "钠", "140", "mmol/L", "137-147")]
    return ["钾", "钠"], dict(service="电解质", specimen="血清", results=rows), value


def words(rng, grave):
    text = rng.choice(["金黄色葡萄球菌生长", "大肠埃希菌生长，药敏进行中"] if grave else ["无细菌生长", "培养5天未见细菌生长"])
    return ["血培养"], dict(service="血培养", specimen="全血", results=[]) | {rng.choice(["findings", "impression"]): text}, text


def pdf(rng, grave):
    file = base64.b64encode(b"%%PDF-1.4\n1 0 obj<</N %d>>endobj\n%%%%EOF\n" % rng.randrange(10**6)).decode()
    return ["血常规"], dict(service="血常规", specimen="全血", results=[], file=file, text_flag="AA" * grave), "见附件"


def drugs(rng, grave):
    organism, value = "大肠埃希菌", rng.choice([">=16", ">=32"] if grave else ["<=0.25", "<=0.5"])
    rows = [result("CUL", "尿培养", organism, flag="AA" * grave), result("MEM", "美罗培南", value, "μg/mL", "", "SR"[grave]), result("GEN", "庆大霉素", "<=1", "μg/mL", "", "S")]
    return ["尿培养"], dict(service="尿培养", specimen="尿液", results=[row | dict(organism=organism) for row in rows]), organism


def imaging(rng, grave):
    text = rng.choice(["右侧基底节区脑出血。", "蛛网膜下腔出血。"] if grave else ["颅内未见异常。", "轻度脑萎缩。"])
    return ["头颅CT平扫"], dict(service="头颅CT平扫", specimen="", results=[], findings="中线结构居中。", impression=text, text_flag="AA" if grave else ""), text


class Story:
    """The versions of one report.  A changed report becomes critical, on the same day or the next."""

    def __init__(self, seed, kind, event, timed, route, **more):
        self.key, self.kind, self.route = (kind.__name__, event, timed), kind, route
        rng = random.Random(f"{seed}{self.key}")
        self.lines, content, self.text = kind(rng, event == "critical")
        first = report(**content, **more, timed=timed, collected=at(2, 8), reported=at(2, 10), has_file_column=True)
        self.patient = types.SimpleNamespace(card=first["card"], name=first["name"])
        self.versions, self.is_critical, self.decisions = {0: first}, event != "plain", {}
        if event in ("corrected", "reissued"):
            _, content, self.text = kind(rng, True)
            later = dict(findings="", impression="", reported=at(rng.choice([1, 2]), 15), status="C" if event == "corrected" else "F", edition=2)
            self.versions[2] = copy.deepcopy(first) | later | content
        if event == "reissued":
            self.versions[1] = first | dict(status="W", reported=at(2, 12))

    def results(self, net, everything=False):
        answer = lib.look(self.patient.card) if everything else net.ask("h2", "lookup", self.patient, self.lines)
        return [r for r in answer["results"] if "report_id" in r and r["status"] != "withdrawn"]

    def recognize(self, net):
        for r in self.results(net):
            if r.get("decisions"):
                self.decisions[r["item"]] = r["decisions"][0]["decided"]
                net.run("h2", "outcome", self.decisions[r["item"]], "recognized", "--person", "D1")

    def is_recalled(self, uses):
        def is_right(item, use):
            if item == "LAB.NA":
                return use.get("state") == "unchanged"
            has_text = self.kind is drugs or self.text in f"{use.get('new_value')} {use.get('new_impression')}"  # Its organism stays.
            return use.get("state") == "changed" and use["critical"] and has_text

        return all(is_right(item, uses.get(decision, {})) for item, decision in self.decisions.items())

    def page(self, net):
        order = net.order("h2", self.patient, self.lines)
        rows = [tuple(r.get(k) or "" for k in "item name value unit critical doubtful findings impression".split()) for r in self.results(net, everything=True)]
        drugs_shown = self.kind is not drugs or "美罗培南" in order.text
        is_right = self.text in order.text and drugs_shown and any(row[4] for row in rows) == self.is_critical and not (self.kind is pdf and order.accepts)
        return is_right, len(order.accepts), order.launched["interrupt"], sorted(rows, key=str)


def start(work):
    net = Network(work)
    net.map_exact_names("h1")
    return net


def deliver(net, stories, step):
    for route in ROUTES:
        lib.send(route, [s.versions[step] for s in stories if s.route == route and step in s.versions])
    net.settle()


def uses_of(net):
    return {use.get("decided"): use for row in net.run("h2", "recall", "list") for use in row.get("uses", [])}


def await_recalls(net, stories):
    def untold():
        uses = uses_of(net)
        return [(s.key, s.route, [uses.get(d, {}).get("state") for d in s.decisions.values()]) for s in stories if not s.is_recalled(uses)]

    until(lambda: f"these are recalled: {untold()}", lambda: not untold(), 60)


def compare_kinds(work, seed):
    net = start(work)
    stories = [Story(seed, *choice) for choice in itertools.product((numbers, words, pdf, drugs, imaging), EVENTS, (True, False), ROUTES)]
    deliver(net, stories, 0)
    changed = [s for s in stories if 2 in s.versions]
    for story in changed:
        story.recognize(net)
        assert len(story.decisions) == len(story.lines) * (story.kind is not pdf), (story.key, story.route)
    deliver(net, stories, 1)
    deliver(net, stories, 2)
    await_recalls(net, changed)
    wrong = 0
    for key, group in itertools.groupby(stories, lambda s: s.key):
        pages = {s.route: s.page(net) for s in group}
        for route, page in pages.items():
            if not page[0] or page != pages["hl7"]:
                wrong += 1
                print(key, route, page, "by HL7:", pages["hl7"])
    print(f"seed {seed}: {wrong} of {len(stories)} pages are wrong, and {sum(len(s.decisions) for s in changed)} recalls are right")
    culture_life.follow(net, seed, net.settle)
    culture_life.check_layouts(net)
    assert wrong == 0

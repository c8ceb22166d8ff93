"""A clinic's clerk at her page, by plain HTTP, and what another hospital gets."""
import collections
import itertools
import re

from form_filling import Page
from http_node import Node
from network import ago
from session import Session

TAKEN = ago(0.2)
TESTS = {"K": "钾", "NA": "钠", "CL": "氯", "CA": "钙", "GLU": "葡萄糖", "UREA": "尿素"}
CODES = {name: code for code, name in TESTS.items()}
STATES = {"To correct": "yellow", "To publish": "ready", "To withdraw": "ready", "Now published": "published", "Not yet usable": "unusable"}
HEADINGS = "报告单号,身份证号,姓名,采样时间,项目名称,互认项目代码,结果,单位"
NAMES = ("林" + "".join(pair) for pair in itertools.product("春夏秋冬山川云雨松竹梅兰江河星月", repeat=2))
Row = collections.namedtuple("Row", "link state html")


def visitor(net):
    who = net.patient()
    who.name = next(NAMES)
    return who


def lines(who, card=None, **values):
    return [f"R{who.serial},{card or who.card},{who.name},{TAKEN},{TESTS[code]},LAB.{code},{value},mmol/L" for code, value in values.items()]


def rows_of(page, who):
    rows = [row for row in page.html.split("<tr") if f"<b>{who.name}</b>" in row]
    return [Row(re.search(r"/today/report/\w+", row)[0], STATES[re.search("|".join(STATES), row)[0]], row) for row in rows]


def boxes_of(form):
    """The field of each value's box on a report's page, as a list of (test, field), so that a doubled test shows."""
    cells, texts, labels = ([pair for pair in form.fields if pair[0] == name] for name in ("cell", "text", "label"))
    return [(CODES[label[1]], text) for cell, text, label in zip(cells, texts, labels) if ":value " in cell[1]]


def found(net, who):
    answer = net.run("h2", "lookup", "--patient", "RI:" + who.card, "--all", "--person", "D1", codes=(0, 1, 2))[0]
    return [result for result in answer["results"] if result.get("value")]


def seen(net, who):
    """What h2 gets.  A question mark follows a doubtful value."""
    return sorted((CODES[result["name"]], result["value"] + "?" * bool(result.get("doubtful"))) for result in found(net, who))


class Clerk:
    """The clerk of a hosted clinic."""

    def __init__(self, net, clinic="h3", host="h1"):
        self.session = Session.of_new_token(Node(net.home(host)), "doctor,operator", "--member", clinic)

    def page(self, path="/today"):
        return Page(self.session, path)

    def states(self, who):
        return [row.state for row in rows_of(self.page(), who)]

    def post(self, path, **fields):
        reply = self.session.post(path, **fields)
        assert reply.status == 303, reply.text

    def upload(self, *rows):
        reply = self.session.upload("/today/upload", "\n".join([HEADINGS, *rows]))
        assert reply.status == 303, reply.text

    def type(self, who, **values):
        fields = {f"LAB.{code}{ending}": text for code, value in values.items() for ending, text in (("", value), (".unit", "mmol/L"))}
        self.post("/today/type", patient=who.name, number=who.card, time=TAKEN, **fields)

    def publish(self, page=None):
        return (page or self.page()).form("/today/act", "publish").press("publish").send()

    def report(self, who, page=None):
        row, = rows_of(page or self.page(), who)
        return self.page(row.link).form("/today/act")

    def values(self, who, page=None):
        return sorted((code, box[1]) for code, box in boxes_of(self.report(who, page)))

    def press(self, form, button, **values):
        """Enter values on a report's page, and press a button."""
        for code, box in boxes_of(form):
            box[1] = values.get(code, box[1])
        fields = collections.defaultdict(list)
        for name, value in form.press(button).fields:
            fields[name].append(value)
        self.post("/today/act", **fields)

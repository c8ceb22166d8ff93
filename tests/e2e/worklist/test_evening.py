# Tier: change
# Goal: on a clinic's page a report has one row, no entered value is lost unasked, nothing withdrawn returns without her Save,
# and another hospital gets what the page calls published.  That also holds across an update and a rollback.
# Method: seeded stories share an analyser and a page, and a model that knows nothing of entries follows each of them.
import base64
import io
import os
import pathlib
import random
import re

import openpyxl
import pytest

from clerk import HEADINGS, TAKEN, TESTS, Clerk, boxes_of, found, lines, rows_of, seen, visitor
from form_filling import Page
from harness import HUREN, WORK
from network import Network, ago
from screen import click, element, fill

SEED = os.environ.get("HR_SEED", "1")
STORIES, ROUNDS = 14, 4
LOWEST = {"K": 3.6, "NA": 138, "CL": 100, "CA": 2.15, "GLU": 4.0, "UREA": 4.0}
ON_THE_FORM = "K", "NA", "CL", "CA"
MORNING = {"K": "4.4", "NA": "140", "CL": "100"}


@pytest.fixture(scope="module")
def net():
    return Network(WORK, HR_WITNESSES="2", HR_HOSTED="h1 h1 h1")


@pytest.fixture(scope="module")
def clerk(net):
    return Clerk(net)


class Story:
    """One report's day.  No value occurs twice, unless an old table brings it back."""

    def __init__(self, net, clerk, number):
        self.net, self.clerk, self.who = net, clerk, visitor(net)
        self.dice, self.told = random.Random(f"{SEED} {number}"), []
        self.steps = {code: self.dice.sample(range(60), 60) for code in TESTS}
        self.is_typed = number % 4 == 0
        self.needs_card = number % 7 == 1 and not self.is_typed
        self.card = self.who.card[:-1] + "12"[self.who.card[-1] == "1"] if self.needs_card else None
        self.analyser, self.tables = {}, []
        self.came, self.wanted, self.published = {}, {}, {}
        self.is_withdrawn = self.opted_out = self.may_ask = False

    def value(self, code):
        return f"{LOWEST[code] + 0.005 * self.steps[code].pop():.3f}"

    def some(self, codes, least, most):
        return self.dice.sample(list(codes), self.dice.randint(min(least, len(codes)), min(most, len(codes))))

    def next_table(self, how):
        unused = [code for code in TESTS if code not in self.analyser]
        if how == "grown":
            self.analyser = {code: self.value(code) for code in self.some(unused, 1 if self.analyser else 2, 2)} | self.analyser
        if how.startswith("rerun"):
            code = self.dice.choice(list(self.analyser))
            self.analyser[code] = self.value(code)
            return {code: self.analyser[code]} if how == "rerun alone" else dict(self.analyser)
        if how == "old":
            return self.dice.choice(self.tables)
        count = len(self.analyser)
        return {code: self.analyser[code] for code in self.some(self.analyser, 1 if how == "shorter" else count, count)}

    def export(self):
        """The report's rows in the analyser's next table."""
        if self.is_typed:
            return []
        how = self.dice.choice(["reordered", "grown", "grown", "rerun", "rerun alone", "shorter", "old"]) if self.tables else "grown"
        sent = self.next_table(how)
        changed = {code: value for code, value in sent.items() if self.came.get(code) != value}
        self.may_ask = any(table.get(code) == value for table in self.tables for code, value in changed.items())
        self.told.append((how, sent))
        self.tables.append(sent)
        self.came |= changed
        if not self.is_withdrawn:
            self.wanted |= changed
        return lines(self.who, self.card, **sent)

    def by_hand(self, page):
        stands = bool(self.wanted)
        weights = {"type": 4 * self.is_typed, "mend": 4 * stands, "remove": bool(self.published), "misfiled": bool(self.published),
                   "opt out": 0.5 * stands, "nothing": 1}
        step = "card" if self.needs_card else self.dice.choices(list(weights), list(weights.values()))[0]
        values = {}
        if step == "type":
            values = {code: self.value(code) for code in self.some(ON_THE_FORM, 1, 3)}
            self.clerk.type(self.who, **values)
            self.is_withdrawn = False
        elif step == "mend":
            values = {code: self.value(code) for code in self.some(self.wanted, 1, 1)}
            self.clerk.press(self.clerk.report(self.who, page), "save", **values)
        elif step == "card":
            self.clerk.press(self.clerk.report(self.who, page).retype(self.card, self.who.card), "save")
            self.needs_card = False
        elif step in ("remove", "misfiled"):
            self.clerk.press(self.clerk.report(self.who, page), step)
            self.wanted, self.published, self.is_withdrawn = {}, {}, True
        elif step == "opt out":
            self.net.run("h1", "optout", "out", "--member", "h3", "--patient", "RI:" + self.who.card, codes=(0, 1))
            self.opted_out = True
        self.wanted |= values
        self.told.append((step, values))

    def check_page(self, page):
        states = [row.state for row in rows_of(page, self.who)]
        if not self.wanted:
            assert states in ([], ["yellow"]), ("nothing withdrawn is ready", self.told)
            return
        assert len(states) == 1, ("a report has one row", self.told)
        form = self.clerk.report(self.who, page)
        assert sorted((code, box[1]) for code, box in boxes_of(form)) == sorted(self.wanted.items()), ("no value is lost", self.told)
        assert (states == ["yellow"]) == (self.needs_card or self.may_ask), ("only a mistake or an old value is yellow", self.told)
        assert states != ["published"] or self.published == self.wanted, ("the page calls only that published", self.told)
        if self.may_ask:
            self.clerk.press(form, "save")
            self.may_ask = False

    def check_other_hospital(self, page):
        if self.wanted and not self.needs_card:
            assert [row.state for row in rows_of(page, self.who)] == ["published"], self.told
            self.published = dict(self.wanted)
        self.told.append("publish")
        assert seen(self.net, self.who) == ([] if self.opted_out else sorted(self.published.items())), ("h2 gets what is published", self.told)


def test_random_days_keep_the_law(net, clerk):
    print("HR_SEED =", SEED)
    stories, dice = [Story(net, clerk, number) for number in range(STORIES)], random.Random(SEED)
    steps = [step for _ in range(ROUNDS) for step in dice.sample(["table", "hand", "publish"], 3)]
    for step in "table", "hand", *steps, "publish":
        page = clerk.page()
        if step == "publish":
            page = clerk.publish(page)
            net.settle()
            for story in stories:
                story.check_other_hospital(page)
            continue

        if step == "table":
            clerk.upload(*(line for story in stories for line in story.export()))
        for story in stories if step == "hand" else []:
            story.by_hand(page)
        page = clerk.page()
        for story in stories:
            story.check_page(page)


def test_her_save_brings_a_withdrawn_report_back_with_her_mend(net, clerk):
    who = visitor(net)
    clerk.upload(*lines(who, **MORNING))
    clerk.press(clerk.report(who), "save", K="5.1")
    clerk.publish()
    clerk.press(clerk.report(who), "remove")
    clerk.upload(*lines(who, NA="140", K="4.4"))
    clerk.press(clerk.report(who), "save")
    clerk.publish()
    clerk.upload(*lines(who, **MORNING))
    assert clerk.states(who) == ["yellow"], "her Save did not cover the withdrawn chloride"
    net.settle()
    assert seen(net, who) == [("K", "5.1"), ("NA", "140")]


def test_a_spreadsheet_that_drops_zeros_changes_nothing(net, clerk):
    def table(number, **values):
        return [number + line[line.index(","):] for who in (mended, withdrawn) for line in lines(who, **values)]

    mended, withdrawn = visitor(net), visitor(net)
    clerk.upload(*table("008", K="4.10", NA="140"))
    clerk.press(clerk.report(mended), "save", K="5.1")
    clerk.publish()
    clerk.press(clerk.report(withdrawn), "misfiled")
    clerk.upload(*table("8", K="4.1", NA="141"))
    clerk.publish()
    net.settle()
    assert [clerk.states(who) for who in (mended, withdrawn)] == [["published"], ["yellow"]]
    assert [seen(net, who) for who in (mended, withdrawn)] == [[("K", "5.1"), ("NA", "141")], []]


@pytest.mark.parametrize("times, panels", [(("08:00", "10:00"), ("", "")), (("08:00", "08:00"), ("电解质", "血糖"))], ids=["draws", "panels"])
def test_a_report_of_two_draws_or_panels_stays_one(net, clerk, times, panels):
    def send(**values):
        places = {"K": (times[0], panels[0]), "GLU": (times[1], panels[1])}
        rows = [f"{line.replace(TAKEN, f'{ago(1)[:10]} {places[code][0]}')},{places[code][1]}" for code, line in zip(values, lines(who, **values))]
        assert clerk.session.upload("/today/upload", "\n".join([HEADINGS + ",组合名称", *rows])).status == 303
        clerk.publish()
        net.settle()
        assert clerk.values(who) == seen(net, who)
        return dict(seen(net, who))

    who = visitor(net)
    send(K="4.4", GLU="5.5")
    assert send(GLU="5.6") == {"K": "4.4", "GLU": "5.6"}
    assert send(GLU="5.7", K="4.5") == {"K": "4.5", "GLU": "5.7"}
    assert send(GLU="5.8") == {"K": "4.5", "GLU": "5.8"}


def test_merged_tables_keep_their_profile(net):
    def table(**values):
        return "\n".join(["F1,F2,F3,F4,F5,F6,F7,F8,F9", *(line + ",7" for line in lines(who, **values))])

    who, clerk = visitor(net), Clerk(net, "h4")
    fields = "report_id resident_card name examined_at item_name item value unit status".split()
    answers = [f"--column=F{n}={field}" for n, field in enumerate(fields, 1)]
    net.run("h1", "--member", "h4", "source", "add", "analyser", net.file("sample.csv", table(K="4.0")), *answers, "--means=status:7=final", "--yes", codes=(0, 1))
    who = visitor(net)
    for values in MORNING, {"K": "4.9"}:
        assert clerk.session.upload("/today/upload", table(**values)).status == 303
    clerk.publish()
    net.settle()
    assert clerk.values(who) == seen(net, who) == sorted((MORNING | {"K": "4.9"}).items())


def test_slips_are_yellow_and_a_critical_one_alarms(net, clerk):
    typed = {value: visitor(net) for value in ("6.8+", "4+", "2/3", "q", ">10")}
    for value, who in typed.items():
        clerk.type(who, K=value, NA="140")
    page = clerk.page()
    assert [rows_of(page, who)[0].state for who in typed.values()] == ["yellow"] * 4 + ["ready"]
    assert [f"Critical value {who.name}" in page.text for who in typed.values()] == [True, False, False, False, True]

    who = visitor(net)
    clerk.upload(f"R{who.serial},{who.card},{who.name},{TAKEN},葡萄糖,,2+,")
    assert clerk.states(who) == ["ready"], "a urine's grade is a result"


def test_what_other_hospitals_would_doubt_waits_for_her_save(net, clerk):
    def type_glucose(who, unit):
        clerk.post("/today/type", patient=who.name, number=who.card, time=ago(0.1), **{"LAB.GLU": "5.9", "LAB.GLU.unit": unit, "LAB.GLU.reference": "3.9-6.1"})

    owner, copied, wrong_unit = visitor(net), visitor(net), visitor(net)
    copied.card = owner.card
    clerk.type(owner, K="4.4")
    clerk.publish()
    type_glucose(copied, "mmol/L")
    type_glucose(wrong_unit, "mg/dL")
    page = clerk.publish()
    for who, cause in (copied, "this ID number, but another name"), (wrong_unit, "would see this as doubtful"):
        row, = rows_of(page, who)
        assert row.state == "yellow" and cause in row.html
        clerk.post("/today/act", save=row.link.rsplit("/", 1)[1])
    clerk.publish()
    assert clerk.states(copied) == clerk.states(wrong_unit) == ["published"]

    who = visitor(net)
    clerk.type(who, K="4.4")
    who.name += "（自费）"
    type_glucose(who, "mmol/L")
    assert clerk.states(who) == ["ready"], "a remark makes no other name"


def test_her_page_follows_a_suspension_and_a_move(net):
    def official_edits(*words):
        net.run("authority", "network", "edit", "h5", *words, "--key", net.home("authority") + "/li.key")
        net.settle()

    clerk, early, late = Clerk(net, "h5"), visitor(net), visitor(net)
    clerk.type(early, K="4.4")
    clerk.publish()
    clerk.type(late, K="4.5")
    assert "no recognition mark" not in clerk.page().text
    official_edits("--standing", "suspended")
    assert "get no recognition mark: Potassium. The institution is listed as suspended" in clerk.page().text

    official_edits("--host", "h2", "--host-from", TAKEN[:10])
    row, = rows_of(clerk.page(), early)
    assert seen(net, early) == [] and row.state == "unusable" and "has moved to another server" in row.html

    clerk = Clerk(net, "h5", host="h2")
    clerk.type(early, K="4.4")
    row, = rows_of(clerk.publish(), early)
    assert row.state == "yellow" and "repeat its opt-outs" in row.html and "name=save" in row.html and "delete it" not in row.html
    net.run("h2", "optout", "confirm", "--member", "h5")
    clerk.post("/today/act", save=row.link.rsplit("/", 1)[1])
    assert rows_of(clerk.publish(), early)[0].state == "published"


def test_only_a_changed_value_is_called_corrected(net, clerk):
    def corrected(who):
        net.settle()
        return [result["name"] for result in found(net, who) if any(caveat["kind"].startswith("corrected") for caveat in result["caveats"])]

    def marked(sheet):
        return re.findall(r"([\d.]+) ?(?:已更正|amended)", re.sub("<[^>]*>", "", sheet))

    who, other = visitor(net), visitor(net)
    clerk.upload(*lines(who, **MORNING))
    clerk.publish()
    clerk.upload(*lines(who, CA="2.3"))
    clerk.publish()
    assert corrected(who) == []
    clerk.press(clerk.report(who), "save", K="4.9")
    row, = rows_of(clerk.publish(), who)
    assert corrected(who) == ["钾"]
    assert marked(clerk.session.post("/today/print", id=row.link.rsplit("/", 1)[1]).text) == ["4.9"]

    for status, values in ("final", MORNING), ("corrected", MORNING | {"CA": "2.3"}):
        net.publish("h1", [other.row(TESTS[code], value, 互认项目代码="LAB." + code, 单位="mmol/L", 状态=status) for code, value in values.items()])
    assert corrected(other) == [] and len(found(net, other)) == 4
    sheet = net.text("h1", "report", "--html", "--patient", "RI:" + other.card, other.report()["报告单号"], "--person", "D1")
    assert "4.4" in sheet and marked(sheet) == []


def test_an_opt_out_leaves_the_report_to_its_clinic(net, clerk):
    who = visitor(net)
    net.run("h1", "optout", "out", "--member", "h3", "--patient", "RI:" + who.card)
    clerk.type(who, **MORNING)
    assert "Will be restricted" in rows_of(clerk.page(), who)[0].html
    row, = rows_of(clerk.publish(), who)
    assert "4.4" in clerk.page(re.search(r"/today/report/\w+/print", row.html)[0]).text


def test_a_search_ignores_spaces(net, clerk):
    who = visitor(net)
    clerk.type(who, K="4.4")
    clerk.publish()
    assert rows_of(Page(clerk.session, clerk.session.post("/today", name=f" {who.name}　")), who)


def test_two_workbooks_at_1280_pixels(net, clerk, browser):
    def upload(*rows):
        book, file = openpyxl.Workbook(), io.BytesIO()
        for row in HEADINGS, *rows:
            book.active.append(row.split(","))
        book.save(file)
        browser.loaded(lambda: browser.value(f"""{{const d = new DataTransfer(), e = document.querySelector('[type=file]');
            d.items.add(new File([new Uint8Array({list(file.getvalue())})], '化验.xlsx')); e.files = d.files; e.onchange()}}"""))

    mended, misfiled, rerun, long = (visitor(net) for _ in range(4))
    long.name = "阿卜杜热合曼·买买提艾力·吐尔逊江"
    morning = [line for who in (mended, misfiled, rerun) for line in lines(who, **MORNING)]
    url = clerk.session.node.url
    browser.call("Emulation.setDeviceMetricsOverride", width=1280, height=900, deviceScaleFactor=1, mobile=False)
    browser.open(url + "/")
    fill(browser, "[name=token]", net.run("h1", "token", "new", "--role", "doctor,operator", "--member", "h3")[0]["token"])
    click(browser, "[action='/login'] button")
    browser.open(url + "/today")
    upload(*morning)
    clerk.press(clerk.report(mended), "save", K="5.1")
    clerk.upload(*lines(rerun, K="4.9"))
    clerk.publish()
    clerk.press(clerk.report(misfiled), "misfiled")
    upload(*lines(mended, CA="2.3"), *morning, *lines(long, long.card[:-2], K="6.8+"))
    assert [clerk.states(who) for who in (mended, misfiled, rerun, long)] == [["ready"], ["yellow"], ["yellow"], ["yellow"]]
    assert ("K", "5.1") in clerk.values(mended)

    for language in "en", "zh":
        browser.open(f"{url}/{language}")
        browser.open(url + "/today")
        if "HR_PICTURES" in os.environ:
            pathlib.Path(os.environ["HR_PICTURES"], f"evening-{language}.png").write_bytes(base64.b64decode(browser.call("Page.captureScreenshot")["data"]))
        assert browser.value("(card => card.scrollWidth <= card.clientWidth)(document.querySelector('.today'))"), f"every button is in view in {language}"

    fill(browser, "#typing [name=patient]", mended.name)
    fill(browser, "#typing [name=number]", mended.card)
    browser.value(element(browser, "#typing [name=number]") + ".focus()")
    browser.key("Enter", 13)
    assert browser.value("document.activeElement.name") == "panel", "Enter moves on, and sends nothing"


def test_the_limit_counts_only_new_drafts(net, clerk):
    who = visitor(net)
    table = [f"L{n},{who.card},{who.name},,钾,LAB.K,4.4,mmol/L" for n in range(310)]
    clerk.upload(*table[:160])
    clerk.upload(*table[:170])
    assert "Nothing was added" in clerk.session.upload("/today/upload", "\n".join([HEADINGS, *table])).text
    assert len(clerk.states(who)) == 170


def test_entries_survive_an_update_and_its_rollback(network, old, monkeypatch):
    def run(program):
        monkeypatch.setenv("HUREN", program)
        net.start("h1")
        return Clerk(net)

    def enter(parted, withdrawn, draft):
        clerk.upload(*lines(parted, **MORNING), *lines(withdrawn, **MORNING))
        clerk.press(clerk.report(parted), "save", NA="139")
        clerk.publish()
        clerk.upload(*lines(parted, K="4.9"), *lines(withdrawn, **MORNING, CA="2.3"))
        clerk.publish()
        clerk.press(clerk.report(withdrawn), "misfiled")
        clerk.upload(*lines(draft, **MORNING))
        clerk.press(clerk.report(draft), "save", K="5.1")

    monkeypatch.setenv("HUREN", old)
    net = network(2, HR_HOSTED="h1")
    clerk = Clerk(net)
    parted, withdrawn, draft, parted2, withdrawn2, draft2, asked = (visitor(net) for _ in range(7))
    merged = [("CL", "100"), ("K", "4.9"), ("NA", "139")]
    mended = [("CL", "102"), ("K", "5.1"), ("NA", "140")]
    enter(parted, withdrawn, draft)
    net.stop("h1")

    clerk = run(HUREN)
    assert clerk.states(parted) == ["published"] and clerk.values(parted) == merged
    clerk.upload(*lines(parted, **MORNING | {"K": "4.9"}), *lines(withdrawn, K="4.4"), *lines(draft, CA="2.3", **MORNING))
    assert [clerk.states(who) for who in (parted, withdrawn, draft)] == [["published"], ["yellow"], ["ready"]]
    clerk.press(clerk.report(parted), "save", CL="101")
    enter(parted2, withdrawn2, draft2)
    clerk.upload(*lines(draft2, CL="102"), *lines(asked, K="4.4"))
    for value in "4.9", "4.4":
        clerk.upload(*lines(asked, K=value))
    deleted, twin, emptied = (visitor(net) for _ in range(3))
    clerk.type(twin, K="4.4", NA="140")
    clerk.upload(*lines(deleted, **MORNING), *lines(twin, **MORNING), *lines(emptied, **MORNING))
    clerk.press(clerk.report(deleted), "remove")
    clerk.press(clerk.report(emptied), "save", CL="")
    net.stop("h1")
    net.run("h1", "rollback")

    clerk = run(old)
    assert clerk.values(parted2) == merged
    assert clerk.states(deleted) == []
    clerk.upload(*lines(withdrawn2, **MORNING), *lines(deleted, **MORNING))
    clerk.publish()
    net.settle()
    assert seen(net, parted) == [("CL", "101"), *merged[1:]] and seen(net, parted2) == merged
    assert seen(net, draft) == [("CA", "2.3"), ("CL", "100"), ("K", "5.1"), ("NA", "140")]
    assert seen(net, draft2) == mended
    assert seen(net, withdrawn) == seen(net, withdrawn2) == seen(net, asked) == seen(net, deleted) == []
    assert seen(net, twin) == sorted(MORNING.items()) and seen(net, emptied) == [("K", "4.4"), ("NA", "140")]
    net.stop("h1")

    clerk = run(HUREN)
    assert clerk.values(draft2) == mended and clerk.states(asked) == ["yellow"]

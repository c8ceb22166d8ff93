# Tier: change
# Goal: the law of effects.  A page says only what has happened: a press with an effect and one without get different answers,
# green means an effect, every count of changed reports is true, and no answer shows a command.
# Method: an operator at h1 presses, and the oracle is what a physician at h2 is offered before, and after the worker has finished.
import pathlib
import re

import pytest

from form_filling import Page
from http_node import Node
from network import Network
from nodes import until
from session import Session

TESTS = dict(K=("钾", "4.2", "mmol/L"), NA=("钠", "140", "mmol/L"), CL=("氯", "103", "mmol/L"), GLU=("葡萄糖", "5.1", "mmol/L"),
             UA=("尿酸", "300", "umol/L"), ALB=("白蛋白", "45", "g/L"), TP=("总蛋白", "70", "g/L"))


class Desk:
    """The operator of h1, and the patients whom the oracle watches."""

    def __init__(self, net):
        self.net, self.operator = net, Session.of_new_token(Node(net.home("h1")), "operator", "--name", "IT1")

    def offered(self, patients):
        """For each patient, the items and values that an order at h2 finds."""
        until("the worker has finished", lambda: not [task for task in self.tasks() if task.get("about") == "running"])
        self.net.settle()
        items = ["LAB." + test for test in TESTS]
        answers = (self.net.ask("h2", "lookup", patient, items)["results"] for patient in patients)
        return [{one["item"]: one["value"] for one in results if one.get("value") and one.get("item")} for results in answers]

    def tasks(self):
        return [task for task in self.net.todo("h1") if task["kind"] == "meanings"]

    def press(self, form, patients):
        """Send the form, hold its answer against the oracle, and return the answer and how many patients' offers have changed."""
        before = self.offered(patients)
        answer = form.send()
        changed = sum(old != new for old, new in zip(before, self.offered(patients)))
        claimed = sum(map(int, re.findall(r"(\d+) (?:published|corrected|withdrawn)\b(?! reports)", answer.text.partition("See details")[0])))
        assert claimed == changed, answer.text
        assert changed or not is_green(answer), answer.text
        assert not re.search(r"huren [a-z]| --[a-z]", answer.text), answer.text
        return answer, changed

    def upload(self, rows, source=None, kind="results"):
        if source is None:
            return Page(self.operator, "/setup").form("/setup/" + kind).fill(file=csv(rows))
        return Page(self.operator, "/sources/of/" + source.encode().hex()).form("/sources/act", kind).fill(do=kind, file=csv(rows))

    def remapping(self, code, item):
        listed = Page(self.operator, "/codes").form("/codes/list", "search").fill(search=code).send()
        return listed.form("/codes/list", "key0").fill(new0=item).send().form("/codes/agreed")

    def coded(self, count, *tests):
        """Publish a report with these tests for so many new patients, under new codes.  Returns the patients and the codes."""
        patients = [self.net.patient() for _ in range(count)]
        codes = [f"X{patients[0].serial}{test}" for test in tests]
        self.net.publish("h1", [row(patient, test, 项目代码=code) for patient in patients for test, code in zip(tests, codes)])
        return patients, *codes

    def edit(self, code, old, new):
        path = pathlib.Path(self.net.home("h1"), "codemap.csv")
        path.write_text("".join(line.replace(old, new) if code in line else line for line in path.read_text().splitlines(keepends=True)))

    def source(self, rows, *options):
        name = f"s{self.net.patient().serial}"
        self.net.run("h1", "source", "add", name, self.net.file("sample.csv", csv(rows).decode()), *options, "--yes", codes=(0, 1))
        return name


def row(patient, test, **columns):
    name, value, unit = TESTS[test]
    return patient.row(name, value, 单位=unit, 标本类型="血清") | columns


def numbered(patient, **columns):
    return row(patient, "K", 身份证号="", 病历号=f"P0000{patient.serial}", **columns)


def person(patient):
    return dict(病历号=f"P0000{patient.serial}", 身份证号=patient.card, 姓名=patient.name)


def csv(rows):
    return "".join(",".join(line) + "\n" for line in [rows[0], *(one.values() for one in rows)]).encode()


def is_green(page):
    return bool(re.search(r"class=.?done\b", page.html))


@pytest.fixture(scope="module")
def desk(work):
    net = Network(work)
    net.map_exact_names("h1")
    return Desk(net)


@pytest.mark.parametrize("has_source", [False, True])
def test_an_upload_is_green_only_with_an_effect(desk, has_source):
    patient = desk.net.patient()
    old, new = (row(patient, "K", 结果=value, 报告时间=patient.report(days)["采样时间"]) for value, days in [("4.6", 0.9), ("4.2", 0.8)])
    source = desk.source([old]) if has_source else None
    first, changed = desk.press(desk.upload([new], source), [patient])
    assert changed == 1 and is_green(first)

    again, _ = desk.press(desk.upload([new], source), [patient])
    assert "nothing new" in again.text and "class=alert" not in again.html, "a repeated upload is no alarm"
    assert "NOTHING was published" in desk.press(desk.upload([old], source), [patient])[0].text

    unknown = desk.upload([new | row(desk.net.patient(), "K", 项目名称="自建指数")], source).send()
    assert not is_green(unknown) and "which no order finds: 1" in unknown.text, unknown.text


@pytest.mark.parametrize("has_source", [False, True])
def test_a_patient_table_says_what_it_released(desk, has_source):
    patients = [desk.net.patient() for _ in range(3)]
    source = desk.source([numbered(patients[0])], "--hospital-numbers") if has_source else None
    desk.press(desk.upload([numbered(patient) for patient in patients[:2]], source), patients)

    results = [row(patient, "K") | person(patient) for patient in patients]
    assert "this is a table of results" in desk.press(desk.upload(results, source, "patients"), patients)[0].text
    idle, _ = desk.press(desk.upload([person(patients[2])], source, "patients"), patients)
    assert "Waiting reports released: 0" in idle.text and "class=alert" not in idle.html
    answer, changed = desk.press(desk.upload([person(patient) for patient in patients[:2]], source, "patients"), patients)
    assert changed == 2 and is_green(answer) and "Waiting reports released: 2" in answer.text


def test_a_new_column_strands_no_waiting_report(desk):
    early, late = desk.net.patient(), desk.net.patient()
    source = desk.source([numbered(early)], "--hospital-numbers")
    desk.upload([numbered(early)], source).send()
    assert not re.search(r"huren [a-z]", Page(desk.operator, "/quarantine").text)

    sample = desk.net.file("sample.csv", csv([numbered(early, 状态="已审核")]).decode())
    desk.net.run("h1", "source", "add", source, sample, "--column", "状态=status", "--yes", codes=(0, 1))
    desk.upload([numbered(late)], source).send()
    desk.press(desk.upload([person(early), person(late)], source, "patients"), [early, late])
    assert desk.offered([early, late]) == [{"LAB.K": "4.2"}, {}], "the export that has lost the column still waits"
    desk.net.run("h1", "quarantine", "drop", "--all")


def test_a_source_leads_to_the_quarantine_only_for_what_is_there(desk):
    patient = desk.net.patient()
    source = desk.source([row(patient, "K", 状态="已审核")])
    desk.press(desk.upload([row(patient, "K", 状态="未审核")], source), [patient])
    page = Page(desk.operator, "/sources/of/" + source.encode().hex())
    assert "has no reviewed result yet" in page.text and "<li><a href=/quarantine>" not in page.html, page.text


@pytest.mark.parametrize("count", [2, 60])
def test_a_removed_mapping_corrects_what_the_page_says(desk, count):
    patients, code = desk.coded(count, "GLU")
    assert desk.press(desk.remapping(code, "-"), patients)[1] == count and not desk.tasks()
    desk.press(Page(desk.operator, "/quarantine").form("/quarantine", "retry").fill(do="retry"), patients[:2])


def test_a_consent_releases_only_its_own_row(desk):
    patients, large, small = desk.coded(50, "ALB", "TP")
    watched = [patients[0], patients[-1]]
    desk.edit(large, "LAB.ALB", "-")
    task, = until("the worker has counted", lambda: [task for task in desk.tasks() if "50 published reports" in task["text"]])
    outdated = Page(desk.operator, task["page"]).form("/todo/mappings").press("do")

    assert "50 corrected" in desk.remapping(small, "-").send().text
    assert desk.offered(watched) == [{"LAB.ALB": "45"}] * 2, "the agreed loss is applied, and the other one in the same report waits"
    assert desk.press(outdated, watched)[0].status == 409

    assert desk.press(Page(desk.operator, task["page"]).form("/todo/mappings").press("do"), patients)[1] == 50
    assert desk.offered(watched) == [{}, {}] and not desk.tasks()

    # The consent to the small row is used up, so it does not cover the same edit in the file.
    desk.net.run("h1", "map", small, "LAB.TP", "--retry", codes=(0, 1))
    desk.edit(small, "LAB.TP", "-")
    until("the edit is held", lambda: [task for task in desk.tasks() if "50 published reports" in task["text"]])
    desk.net.run("h1", "import", "--retry", "--withdraw", codes=(0, 1))
    assert desk.offered(watched) == [{}, {}] and not desk.tasks()


def test_the_worker_applies_a_small_edit_by_itself(desk):
    patients, code = desk.coded(2, "UA")
    desk.edit(code, "LAB.UA", "-")
    until("the task has ended", lambda: not desk.tasks())
    assert desk.offered(patients) == [{}, {}]

# Tier: change
# Goal: a page shows what the log holds, changes only that, and says what it did.
# Method: a clinic's clerk and the host's operator use their pages, some with workbooks that LibreOffice saved, and h2 looks up.
import pathlib
import re

import pytest

from form_filling import Page
from harness import WORK, needs
from http_node import Node
from network import Network, ago
from nodes import run_command
from session import Session

HEADINGS = "报告单号,身份证号,姓名,采样时间,项目名称,结果,单位"


@pytest.fixture(scope="module")
def net():
    net = Network(WORK, HR_WITNESSES="2", HR_HOSTED="h1")
    net.map_exact_names("h1")
    return net


@pytest.fixture(scope="module")
def clerk(net):
    return Session.of_new_token(Node(net.home("h1")), "doctor,operator", "--member", "h3", "--name", "C1")


@pytest.fixture(scope="module")
def operator(net):
    return Session.of_new_token(Node(net.home("h1")), "operator", "--name", "IT")


def rows(patient, more="", **values):
    return [f"R{patient.serial},{patient.card},{patient.name},{ago(1)},{name},{value},mmol/L{more}" for name, value in values.items()]


def table(*lines, headings=HEADINGS):
    return "\n".join([headings, *lines, ""]).encode()


def workbooks(*tables):
    """The tables as LibreOffice saves them, with all columns as text."""
    paths = [pathlib.Path(WORK, f"book{n}.csv") for n in range(len(tables))]
    for path, content in zip(paths, tables):
        path.write_bytes(content)
    run_command(["soffice", "--headless", f"-env:UserInstallation=file://{WORK}/office", "--infilter=CSV:44,34,76,1," + "/".join(f"{n}/2" for n in range(1, 8)),
                 "--convert-to", "xlsx", "--outdir", WORK, *paths], (0,))
    return [path.with_suffix(".xlsx").read_bytes() for path in paths]


def seen(net, patient, codes=(0, 1)):
    net.settle()
    results = net.run("h2", "lookup", "--patient", "RI:" + patient.card, "--all", "--person", "D1", codes=codes)[0]["results"]
    return sorted(result["value"] + "?" * bool(result.get("doubtful")) for result in results if result.get("value"))


def publish(page):
    return page.form("/today/act", "publish").press("publish").send()


def only_report(clerk):
    path, = Page(clerk, "/today").links(r"/today/report/\w+")
    return Page(clerk, path).form("/today/act")


def at_setup(operator, file):
    return Page(operator, "/setup").form("/setup/results").fill(file=file).send()


@needs("soffice")
def test_a_report_of_several_tables_has_one_row(net, clerk):
    patient = net.patient()
    for book in workbooks(table(*rows(patient, 钾="4.0", 钠="140", 氯="100")), table(*rows(patient, 钾="5.0")), table(*rows(patient, 钙="2.3"))):
        day = publish(Page(clerk, "/today").form("/today/upload").fill(file=book).send())
    assert seen(net, patient) == ["100", "140", "2.3", "5.0"]
    printed = day.form("/today/print", "id").press("id").send().text
    assert all(value in printed for value in ("100", "140", "2.3", "5.0")), printed

    publish(only_report(clerk).retype("140", "128").press("save").send())
    assert seen(net, patient) == ["100", "128", "2.3", "5.0"], "a test of the first table is corrected, and its old potassium stays away"

    early = only_report(clerk)
    publish(only_report(clerk).retype("5.0", "5.1").press("save").send())
    refusal = early.retype("5.0", "5.2").press("save").send()
    assert 'was "5.0", and is now "5.1"' in refusal.text and '"5.2"' in refusal.text, refusal.text
    publish(refusal.form("/today/act").press("save").send())
    assert seen(net, patient) == ["100", "128", "2.3", "5.2"], "the refusal shows the report with what she typed"

    only_report(clerk).press("misfiled").send()
    assert seen(net, patient) == [] and not Page(clerk, "/today").links(r"/today/report/\w+")


def add(clerk, *lines):
    return Page(clerk, "/today").form("/today/upload").fill(file=table(*lines)).send()


def withdraw(clerk):
    return only_report(clerk).press("remove").send()


@pytest.mark.parametrize("wrong, right", [("4.2", "5.0"), ("5.0", "4.2")])
def test_two_values_of_a_test_wait_until_one_is_emptied(net, clerk, wrong, right):
    patient = net.patient()
    lines = [*rows(patient, 钾="4.2", 钠="140"), *rows(patient, 钾="5.0")]
    day = publish(add(clerk, *lines))
    assert "different values" in day.text and "empty the box" in day.text and seen(net, patient) == [], day.text

    publish(only_report(clerk).retype(wrong, "").press("save").send())
    assert seen(net, patient) == ["140", right]
    assert len(net.run("h2", "lookup", "--patient", "RI:" + patient.card, "--all", "--person", "D1")[0]["results"]) == 2, "no empty result"
    publish(add(clerk, *lines, *rows(patient, 氯="99")))
    assert seen(net, patient) == ["140", right, "99"], "the next export does not bring it back"
    publish(only_report(clerk).retype(right, "4.6").press("save").send())
    assert seen(net, patient) == ["140", "4.6", "99"]

    publish(add(clerk, *rows(patient, 钾="4.4", 钠="140"), *rows(patient, 钾="4.5")))
    publish(add(clerk, *rows(patient, 钾="4.4", 钠="140", 氯="99")))
    assert seen(net, patient) == ["140", "4.4", "99"], "a table with one value leaves no second one"
    withdraw(clerk)


def test_a_share_and_a_count_are_two_tests(net, clerk):
    patient = net.patient()
    share, count = (rows(patient, 中性粒细胞=value)[0].replace("mmol/L", unit) for value, unit in [("60", "%"), ("3.6", "10^9/L")])
    assert "1 to publish" in add(clerk, share, count).text
    withdraw(clerk)


def test_a_withdrawal_is_named(net, clerk):
    patient = net.patient()
    publish(add(clerk, *rows(patient, 钾="4.2", 钠="142")))
    day = only_report(clerk).retype("4.2", "3.0").press("save").send()
    assert "earlier version stays published" in day.text

    early = publish(day).form("/today/print", "id").press("id")
    assert seen(net, patient) == ["142", "3.0"]
    day = withdraw(clerk)
    assert day.text.count("Withdrawn today") == 1 and re.search(f"Withdrawn today: [^:]*{patient.name}", day.text)
    assert "has been withdrawn" in early.send().text
    net.settle()
    void = re.findall(r": ([^:]*) is void", net.text("h2", "lookup", "--patient", "RI:" + patient.card, "--all", "--person", "D1", codes=(0, 1)))
    assert void == ["the earlier result"], "a row of several tests does not name the value of one"


def sampled(patient, **changes):
    """A table with every cell that identifies a report.  A name that begins with last_ changes only its last row."""
    cells = dict(card=patient.card, taken=ago(1), specimen="血清", tube="T1", last_tube="T2", panel="电解质", reported=ago(0.5), potassium="3.6") | changes
    last = cells | {name.removeprefix("last_"): text for name, text in cells.items() if name.startswith("last_")}
    line = "R{},{card},{},{taken},{},{},mmol/L,{specimen},{tube},{panel},{reported}"
    return table(line.format(patient.serial, patient.name, "钾", cells["potassium"], **cells), line.format(patient.serial, patient.name, "钠", "140", **last),
                 headings=HEADINGS + ",标本类型,标本号,service,报告时间")


def upload(clerk, content):
    return Page(clerk, "/today").form("/today/upload").fill(file=content).send()


def reports(clerk):
    """The forms of the day's reports, drafts first."""
    return [Page(clerk, path).form("/today/act") for path in Page(clerk, "/today").links(r"/today/report/\w+")]


@pytest.mark.parametrize("cell, text", [("taken", ago(1.02)), ("last_taken", ago(1.02)), ("last_specimen", "血浆"),
                                        ("tube", "T3"), ("card", None)],
                         ids=["time", "one time", "one specimen", "tube", "patient"])
def test_a_table_that_cannot_replace_its_report_waits(net, clerk, cell, text):
    patient, neighbour = net.patient(), net.patient()
    publish(upload(clerk, sampled(patient)))
    day = publish(upload(clerk, sampled(patient, potassium="4.9", **{cell: text or neighbour.card})))
    assert "1 published , 0 to publish" in day.text and "cannot replace it" in day.text, day.text
    assert seen(net, patient) == ["140", "3.6"]

    reports(clerk)[1].press("misfiled").send()
    assert seen(net, patient) == []
    if cell == "card":
        publish(Page(clerk, "/today"))
        assert seen(net, neighbour) == ["140", "4.9"], "the right patient's draft stays"
        withdraw(clerk)
    assert not reports(clerk)


def test_a_table_that_was_reported_earlier_needs_her_save(net, clerk):
    patient = net.patient()
    publish(upload(clerk, sampled(patient)))
    day = publish(upload(clerk, sampled(patient, potassium="4.9", reported=ago(0.6))))
    assert "0 to publish, 1 to correct" in day.text and "钾 4.9 (before this table: 3.6)" in day.text, day.text
    assert seen(net, patient) == ["140?", "3.6?"]
    publish(save(clerk))
    assert seen(net, patient) == ["140", "4.9"]
    withdraw(clerk)


def test_another_time_follows_a_withdrawal_or_is_confirmed(net, clerk):
    patient = net.patient()
    publish(upload(clerk, sampled(patient)))
    upload(clerk, sampled(patient, potassium="4.9", taken=ago(1.02)))
    publish(reports(clerk)[1].press("remove").send())
    assert seen(net, patient) == ["140", "4.9"]

    publish(upload(clerk, sampled(patient, potassium="4.4", taken=ago(0.9))).form("/today/act", "save").press("save").send())
    assert seen(net, patient) == ["140", "140", "4.4", "4.9"], "a second sample may have the same number"
    reports(clerk)[0].press("remove").send()
    assert seen(net, patient) == ["140", "4.4"]
    withdraw(clerk)
    assert seen(net, patient) == []


def glucose(patient, value, time="08:00", specimen="血清", card=None, day=ago(2)[:10]):
    return table(f"R{patient.serial},{card or patient.card},{patient.name},{day} {time},葡萄糖,{value},mmol/L,{specimen}", headings=HEADINGS + ",标本类型")


def save(clerk):
    return Page(clerk, "/today").form("/today/act", "save").press("save").send()


@pytest.mark.parametrize("other", [{"time": "10:00"}, {"specimen": "血浆"}], ids=["time", "specimen"])
def test_a_draft_of_another_sample_stays_and_both_wait(net, clerk, other):
    patient = net.patient()
    upload(clerk, glucose(patient, "5.5"))
    reports(clerk)[0].press("save").send()
    day = upload(clerk, glucose(patient, "12.5", **other))
    assert "0 to publish, 2 to correct" in day.text and day.text.count("Another unpublished report") == 2, day.text
    day = upload(clerk, glucose(patient, "12.6", **other))
    assert re.findall(r"葡萄糖 ([\d.]+)", day.text) in (["5.5", "12.6"], ["12.6", "5.5"]), ("a table replaces only its own sample", day.text)

    if "time" in other:
        assert "1 to publish, 1 to correct" in save(clerk).text
        publish(save(clerk))
        assert seen(net, patient) == ["12.6", "5.5"]
        reports(clerk)[0].press("remove").send()
    else:
        assert "1 to publish, 0 to correct" in reports(clerk)[0].press("remove").send().text
    withdraw(clerk)


@pytest.mark.parametrize("mistake", [{}, {"time": "25:61"}, {"card": "110105194912310021"}], ids=["value", "time", "ID number"])
def test_a_corrected_table_replaces_its_draft(net, clerk, mistake):
    patient = net.patient()
    upload(clerk, glucose(patient, "5.5", **mistake))
    day = upload(clerk, glucose(patient, "6.5"))
    for report in reports(clerk):
        report.press("remove").send()
    assert "1 to publish, 0 to correct" in day.text and "葡萄糖 6.5" in day.text, day.text


def test_a_printed_draft_tells_its_samples_apart(net, clerk):
    patient, day = net.patient(), ago(1)[:10]
    samples = ("血清", "10:00", "12.5"), ("血清", "08:00", "5.5"), ("尿", "08:00", "0.3")
    lines = [f"R{patient.serial},{patient.card},{patient.name},{day} {time},葡萄糖,{value},mmol/L,{specimen}" for specimen, time, value in samples]
    page = Page(clerk, "/today").form("/today/upload").fill(file=table(*lines, headings=HEADINGS + ",标本类型")).send()
    printed = Page(clerk, *page.links(r"/today/report/\w+/print")).text
    assert all(f"葡萄糖 {specimen} {day} {time} {value}" in printed for specimen, time, value in samples), printed
    withdraw(clerk)


def test_a_draft_is_printed_as_one_and_not_published_unseen(net, clerk):
    def printed():
        return Page(clerk, *Page(clerk, "/today").links(r"/today/report/\w+/print")).text

    patient = net.patient()
    early = add(clerk, *rows(patient, 钾="4.0"))
    assert "Draft: this version has not been published" in printed() and "earlier version" not in printed()
    add(clerk, *rows(patient, 钾="4.1"))
    assert "they were not published" in publish(early).text and seen(net, patient) == []

    publish(Page(clerk, "/today"))
    add(clerk, *rows(patient, 钾="5.o"))
    assert re.search("Draft: this version needs a correction.*Other hospitals have an earlier version", printed())
    withdraw(clerk)
    assert seen(net, patient) == []


def test_a_double_click_is_not_called_unsaved(net, clerk):
    add(clerk, *rows(net.patient(), 钾="4.1"))
    typing = only_report(clerk).retype("4.1", "44").press("save")
    for day in typing.send(), typing.send():
        assert day.status == 200 and "1 to correct" in day.text, day.text
    confirming = day.form("/today/act", "44").press("save")
    for day in confirming.send(), confirming.send():
        assert day.status == 200 and "1 to publish" in day.text, day.text
    withdraw(clerk)


def test_a_confidential_draft_stays_restricted(net, clerk):
    secret, screened, headings = net.patient(), net.patient(), HEADINGS + ",保密标志"

    assert upload(clerk, table(*rows(secret, ",1", 钾="4.2"), *rows(screened, ",0", 钾="3.8"), headings=headings)).text.count("Will be restricted") == 1
    upload(clerk, table(*rows(screened, 钾="3.9", HIV抗体="阴性")))
    day = upload(clerk, table(*rows(secret, 钾="4.3"), *rows(screened, 钾="4.0")))
    assert day.text.count("Will be restricted") == 2, "the shorter table leaves the sensitive test"
    day = publish(day)
    assert day.text.count("Restricted, and not shown") == day.text.count("Restricted results are not shown") == 1
    assert (seen(net, secret, codes=(2,)), seen(net, screened, codes=(0, 2))) == ([], ["4.0"])

    upload(clerk, table(*rows(screened, 钾="4.1")))
    texts = [Page(clerk, path).html for path in ["/today", *Page(clerk, "/today").links(r"/today/report/\w+")]]
    assert "4.1" in texts[1] and not any("HIV" in text for text in texts), "a correction discloses no published secret"


def test_a_void_row_says_that_others_remain(net, operator):
    patient, headings = net.patient(), HEADINGS + ",报告时间,状态"
    at_setup(operator, table(*rows(patient, f",{ago(0.9)},final", 钾="4.0", 钠="140"), headings=headings))
    assert "remain published" in at_setup(operator, table(*rows(patient, f",{ago(0.8)},withdrawn", 钾="4.0"), headings=headings)).text
    assert "remain published" not in at_setup(operator, table(*rows(patient, f",{ago(0.7)},withdrawn", 钠="140"), headings=headings)).text


@needs("soffice")
def test_an_erasure_takes_only_her_rows(net, operator):
    before, patient, after = (net.patient() for _ in range(3))
    lines = [*rows(before, 钾="4.11"), *rows(patient, 钾="4.22"), ",,,,钠,151.7,mmol/L", *rows(after, 钾="4.33")]
    refusal = at_setup(operator, *workbooks(table(*lines, headings="F1,F2,F3,F4,F5,F6,F7"))).text
    assert "line 1 " in refusal, refusal
    early = Page(operator, "/erase").form("/erase").fill(number=patient.card).send()
    at_setup(operator, table(*rows(patient, 氯="101")))
    assert "This click deleted nothing" in early.form("/erase", "erase").press("do").send().text

    preview = Page(operator, "/erase").form("/erase").fill(number=patient.card).send()
    assert all(words in preview.text for words in (patient.name, patient.card, "Reports of this hospital: 1", "Send it again")), preview.text
    assert "deleted nothing" not in preview.text + preview.form("/erase", "erase").press("do").send().text
    waiting = "".join(net.text("h1", "quarantine", "show", record["id"]) for record in net.run("h1", "quarantine", "list", codes=(0, 1)))
    assert [text in waiting for text in ("4.11", "4.22", "151.7", patient.card, "4.33")] == [True, False, False, False, True]


def test_a_preview_names_a_draft_and_only_her_own_folders(net, clerk, operator, folder):
    patient, sample = net.patient(), net.file("sample.csv", table(*rows(net.patient(), 钾="4.1")).decode())
    net.run("h1", "source", "add", "watched", sample, "--folder", str(folder), "--yes", codes=(0, 1))
    add(clerk, *rows(patient, 钾="4.1"))
    hers, hosts = (Page(user, "/erase").form("/erase").fill(number=patient.card).send().text for user in (clerk, operator))
    assert patient.name in hers and str(folder) not in hers and f"{folder}/done" in hosts, (hers, hosts)
    net.run("h1", "source", "remove", "watched")


def test_a_source_counts_and_names_what_it_took(net, operator):
    patient, headings = net.patient(), HEADINGS + ",项目代码"
    file = table(*rows(patient, ",X1", 钙="1.21"), *rows(patient, ",X2", 自建="5.2"), *rows(patient, ",X3", HIV抗体="阴性"), headings=headings)
    net.run("h1", "source", "add", "lis", net.file("sample.csv", file.decode()), "--yes", codes=(0, 1))

    def upload(content):
        return Page(operator, "/sources/of/" + b"lis".hex()).form("/sources/act", "results").fill(do="results", file=content).send()

    def remap(code, item):
        return Page(operator, "/codes").form("/codes/list", "search").fill(search=code).send().form("/codes/list", "key0").fill(new0=item).send()

    answer = upload(file).text
    assert "1 published" in answer and f"R{patient.serial}: has restricted results" in answer, answer
    assert net.network("h1")["sources"][0]["results"] == 3
    question = remap("X1", "离子钙")
    assert "usually means another test" in question.text
    answer = question.form("/codes/agreed").send().text
    assert "are saved" in answer and "Agree only" not in answer, answer
    net.settle()
    assert net.run("h2", "lookup", "--patient", "RI:" + patient.card, "--item", "LAB.CA.ION", "--person", "D1", codes=(0, 1))[0]["results"]

    other, unmapped = net.patient(), net.network("h1")["sources"][0]["unmapped"]
    upload(table(*rows(other, ",X4", 生化乙="5.2"), headings=headings))
    assert net.network("h1")["sources"][0]["unmapped"] == unmapped + 1
    remap("X4", "葡萄糖").form("/codes/agreed").send()
    assert net.network("h1")["sources"][0]["unmapped"] == unmapped

    other = net.patient()
    answers = [upload(table(*rows(other, ",K", 钾=value), headings=headings)).text for value in ("4.2", "5.0", "4.2")]
    assert re.search(f"R{other.serial}: WARNING", answers[2]), answers

    rivals, curve, spelt, culture = (net.patient() for _ in range(4))
    file = table(*rows(rivals, ",K", 钾="4.2"), *rows(rivals, ",NA", 钠="140"), *rows(rivals, ",K", 钾="5.0"),
                 *rows(curve, ",GLU", **{"葡萄糖(空腹)": "5.1", "葡萄糖(服糖后1小时)": "9.8", "葡萄糖(服糖后2小时)": "7.2"}),
                 *rows(spelt, ",K", 钾="4.2"), *rows(spelt, ",K", 钾="4.20"),
                 *rows(culture, ",BC", 细菌培养="大肠埃希菌"), *rows(culture, ",BC", 细菌培养="粪肠球菌"), headings=headings)
    for answer in (upload(file).text, upload(file).text):
        assert re.findall(r"(R\d+): one test has different values[^:]*: (\w+)", answer) == [(f"R{rivals.serial}", "钾")], answer
    assert re.search(f"report R{rivals.serial}: .*different values", at_setup(operator, file).text)


def test_a_waiting_upload_goes_to_its_own_institutions_source(net, clerk, operator):
    fields = ("report_id", "resident_card", "name", "examined_at", "item_name", "value", "unit")
    headings = ",".join(f"G{n}" for n in range(len(fields)))
    sample = net.file("sample.csv", table(*rows(net.patient(), 钾="4.0"), headings=headings).decode())

    def add(source, *more):
        net.run("h1", "source", "add", source, sample, *(f"--column=G{n}={field}" for n, field in enumerate(fields)), *more, "--yes", codes=(0, 1))

    def issuers(patient):
        net.settle()
        return [result["issuer"] for result in net.run("h2", "lookup", "--patient", "RI:" + patient.card, "--all", "--person", "D1", codes=(0, 1, 2))[0]["results"]]

    of_host, of_clinic = net.patient(), net.patient()
    Page(clerk, "/sources").form("/setup/results").fill(file=table(*rows(of_clinic, 钾="4.6"), headings=headings)).send()
    add("ward")
    assert issuers(of_clinic) == [], "the host's source does not take the clinic's file"
    at_setup(operator, table(*rows(of_host, 钾="4.7"), headings=headings))
    add("town", "--member", "h3")
    assert (issuers(of_clinic), issuers(of_host)) == (["h3"], []), "the clinic's source takes it, although the host's has the same columns"
    add("town")
    assert issuers(of_host) == [], "the clinic's source does not take the host's file, whoever saves it"
    add("ward")
    assert issuers(of_host) == ["h1"]


def test_a_source_waits_only_for_what_the_quarantine_holds(net, operator):
    def add(headings, *columns):
        sample = net.file("sample.csv", table(*rows(net.patient(), 钾="4.0"), headings=headings).decode())
        net.run("h1", "source", "add", "export", sample, *columns, "--yes", codes=(0, 1))

    def upload(*patients, headings):
        file = table(*(rows(patient, 钾="4.4")[0] for patient in patients), headings=headings)
        return Page(operator, "/sources/of/" + b"export".hex()).form("/sources/act", "results").fill(do="results", file=file).send().text

    def counts():
        source, = (source for source in net.network("h1")["sources"] if source["name"] == "export")
        return source["published"], source["waiting"], [notice["kind"] for notice in source["notices"]]

    add(HEADINGS)
    fields = ("report_id", "resident_card", "name", "examined_at", "item_name", "value", "unit")
    erased, other = net.patient(), net.patient()
    assert "HTTP" not in upload(erased, other, headings="K0,K1,K2,K3,K4,K5,K6")
    Page(operator, "/erase").form("/erase").fill(number=erased.card).send().form("/erase", "erase").press("do").send()
    assert counts() == (0, 1, ["confirm"]), "the other patient still waits"
    add("K0,K1,K2,K3,K4,K5,K6", *(f"--column=K{n}={field}" for n, field in enumerate(fields)))
    assert (counts(), seen(net, other)) == ((1, 0, []), ["4.4"])

    upload(net.patient(), headings="M0,M1,M2,M3,M4,M5,M6")
    assert counts()[2] == ["confirm"]
    net.run("h1", "quarantine", "drop", *(record["id"] for record in net.run("h1", "quarantine", "list") if record.get("sender") == "export"))
    assert counts() == (1, 0, [])


def test_the_setup_shows_rival_values_and_an_obeyed_column(net, operator):
    patient = net.patient()
    file = table(*rows(patient, ",0", 钾="4.2"), *rows(patient, ",0", 钾="5.0"), *rows(net.patient(), ",1", 钾="4.0"), headings=HEADINGS + ",保密标志")
    operator.get("/sources/new/file")
    setup = Page(operator, "/sources/draft").form("/sources/sample").fill(name="trial", file=file).send()
    assert f"R{patient.serial}: one test has different values" in setup.text and "This column counts because of its heading" in setup.text, setup.text
    assert ">Restricts the reports that it marks" in setup.html
    assert ">Resident ID number" in setup.html and ">resident_card" not in setup.html

# Tier: change
# Goal: on a clinic's page one tube is one report, a single test can be withdrawn or hidden, nothing deleted returns unasked,
# the page says what an upload has changed, and nothing typed is lost.
# Method: the clerk of h3 uses her page by plain HTTP, and h2 looks up.  The expectations are model-labelled.
import datetime
import re

import pytest

from clerk import HEADINGS, TAKEN, Clerk, found, lines, rows_of, visitor
from form_filling import Page
from harness import WORK
from network import Network

BASE = {"K": "4.4", "NA": "140"}
DAY = f"{datetime.date.fromisoformat(TAKEN[:10]) - datetime.timedelta(days=1)}"


@pytest.fixture(scope="module")
def net():
    return Network(WORK, HR_WITNESSES="2", HR_HOSTED="h1")


@pytest.fixture(scope="module")
def clerk(net):
    return Clerk(net)


def upload(clerk, *rows, headings=HEADINGS):
    """Return the page to which the upload leads."""
    return Page(clerk.session, clerk.session.upload("/today/upload", "\n".join([headings, *rows])))


def type_in(clerk, who, **values):
    fields = {f"LAB.{code}{ending}": text for code, value in values.items() for ending, text in (("", value), (".unit", "mmol/L"))}
    clerk.post("/today/type", patient=who.name, number=who.card, time=f"{DAY} 08:00", **fields)


def analyse(clerk, who, time="08:03", number="A", **values):
    """The analyser has its own number, time, panel and names."""
    rows = [f"{number}{who.serial},{who.card},{who.name},{DAY} {time},{code},LAB.{code},{value},mmol/L,生化" for code, value in values.items()]
    return upload(clerk, *rows, headings=HEADINGS + ",组合名称")


def states(page, who):
    return [row.state for row in rows_of(page, who)]


def press(clerk, page, who, button):
    """Press a button in her only yellow row."""
    row, = (row for row in rows_of(page, who) if row.state == "yellow")
    return Page(clerk.session, clerk.session.post("/today/act", **{button: re.search(rf'name={button} value="(\w+)"', row.html)[1]}))


def published(net, clerk, who):
    """Publish, and return the items and values that h2 gets."""
    clerk.publish()
    net.settle()
    return sorted((result["item"].removeprefix("LAB."), result["value"] + "?" * bool(result.get("doubtful"))) for result in found(net, who))


def test_an_emptied_box_withdraws_one_test(net, clerk):
    who = visitor(net)
    clerk.publish(upload(clerk, *lines(who, **BASE, CL="101")))
    clerk.press(clerk.report(who), "save", CL="")
    row, = rows_of(clerk.page(), who)
    assert row.state == "ready" and "氯: value taken out" in row.html
    assert published(net, clerk, who) == sorted(BASE.items())

    assert "Nothing was new" in upload(clerk, *lines(who, **BASE, CL="101")).text
    upload(clerk, *lines(who, **BASE, CL="102"))
    assert published(net, clerk, who) == sorted((BASE | {"CL": "102"}).items())


@pytest.mark.parametrize("is_typed_first", [True, False], ids=["typed first", "uploaded first"])
def test_one_tube_is_one_report(net, clerk, is_typed_first):
    who = visitor(net)
    steps = [lambda: type_in(clerk, who, **BASE, CL="100"), lambda: analyse(clerk, who, K="4.40", NA="140", CA="2.3")]
    for step in steps if is_typed_first else reversed(steps):
        step()
        page = clerk.publish()
    assert states(page, who) == ["published"]
    net.settle()
    results = found(net, who)
    assert sorted(float(result["value"]) for result in results) == [2.3, 4.4, 100, 140]
    assert not [caveat for result in results for caveat in result["caveats"] if caveat["kind"] in ("corrected", "doubtful")]

    assert "Reports that were changed: 1" in analyse(clerk, who, K="4.9", NA="140", CA="2.3").text
    assert published(net, clerk, who) == [("CA", "2.3"), ("CL", "100"), ("K", "4.9"), ("NA", "140")], "a rerun corrects both"
    type_in(clerk, who, K="5.0", NA="141", CL="101", CA="2.4")
    assert published(net, clerk, who) == [("CA", "2.4"), ("CL", "101"), ("K", "5.0"), ("NA", "141")], "so does the form"

    clerk.report(who).press("misfiled").send()
    assert states(analyse(clerk, who, K="4.9", NA="140", CA="2.3"), who) == ["yellow"]
    assert published(net, clerk, who) == []


def test_a_table_repeats_two_typed_panels(net, clerk):
    who = visitor(net)
    type_in(clerk, who, **BASE, TC="4.5", TG="1.2")
    page = analyse(clerk, who, **BASE, TC="4.5", TG="1.2", GLU="5.1")
    assert states(page, who) == ["ready", "ready"]
    assert published(net, clerk, who) == [("GLU", "5.1"), ("K", "4.4"), ("NA", "140"), ("TC", "4.5"), ("TG", "1.2")]


def test_she_decides_about_draws_that_are_hours_apart(net, clerk):
    one, two = visitor(net), visitor(net)
    for who in one, two:
        type_in(clerk, who, **BASE)
        analyse(clerk, who, "10:00", **BASE, CA="2.3")
    page = clerk.publish()
    assert states(page, one) == states(page, two) == ["yellow", "published"]

    press(clerk, page, one, "merge")
    press(clerk, page, two, "save")
    assert published(net, clerk, one) == [("CA", "2.3"), *BASE.items()]
    page = clerk.page()
    assert (states(page, one), states(page, two)) == (["published"], ["published", "published"])
    assert "Nothing was new" in analyse(clerk, one, "10:00", **BASE, CA="2.3").text
    assert states(analyse(clerk, one, number="B", **BASE), one) == ["ready", "published"], "two uploads never merge"


def test_a_table_that_differs_in_one_value_asks(net, clerk):
    who = visitor(net)
    type_in(clerk, who, **BASE, CL="100")
    page = clerk.publish(analyse(clerk, who, K="5.9", NA="140", CL="100"))
    assert states(page, who) == ["yellow", "published"] and "one or more differ" in page.text


def test_the_same_results_under_another_patient_ask(net, clerk):
    first, copied, stranger = visitor(net), visitor(net), visitor(net)
    copied.serial = stranger.serial = first.serial
    clerk.publish(upload(clerk, *lines(first, **BASE)))
    upload(clerk, *lines(copied, **BASE))
    page = clerk.publish(upload(clerk, *lines(stranger, K="3.9", NA="143")))
    assert [states(page, who) for who in (first, copied, stranger)] == [["published"], ["yellow"], ["published"]]
    assert first.name in rows_of(page, copied)[0].html
    assert states(press(clerk, page, copied, "save"), copied) == ["ready"]
    clerk.report(copied).press("remove").send()


def test_void_rows_are_announced(net, clerk):
    who, headings = visitor(net), HEADINGS + ",状态"
    hiv = f"R{who.serial},{who.card},{who.name},{TAKEN},HIV抗体,,阴性,"
    clerk.publish(upload(clerk, *lines(who, **BASE, CL="100"), hiv))
    page = upload(clerk, *(row + ",作废" for row in (*lines(who, CL="100"), hiv)), headings=headings)
    assert page.text.count("氯: value taken out; A restricted test: value taken out") == 2 and "HIV" not in page.text
    assert "氯 Void" in clerk.page(rows_of(page, who)[0].link).text
    assert published(net, clerk, who) == sorted(BASE.items()) and not is_hiv_held(net, who)


@pytest.mark.parametrize("title, left", [("血糖", BASE), ("", {})], ids=["a panel", "the report"])
def test_a_void_row_without_a_test_withdraws_what_it_names(net, clerk, title, left):
    who, headings = visitor(net), HEADINGS + ",组合名称,状态"
    clerk.publish(upload(clerk, *(row + ",电解质," for row in lines(who, **BASE)), lines(who, GLU="5.1")[0] + ",血糖,", headings=headings))
    page = upload(clerk, f"R{who.serial},{who.card},{who.name},{TAKEN},,,,,{title},作废", headings=headings)
    assert "To withdraw" in page.text
    assert published(net, clerk, who) == sorted(left.items())
    assert clerk.values(who) == sorted(left.items()) if left else clerk.states(who) == []


def test_a_twin_keeps_its_restriction(net, clerk):
    who = visitor(net)
    type_in(clerk, who, **BASE)
    page = upload(clerk, *(line.replace(TAKEN, f"{DAY} 08:03") + ",1" for line in lines(who, **BASE)), headings=HEADINGS + ",保密标志")
    row, = rows_of(page, who)
    assert "Will be restricted" in row.html
    assert published(net, clerk, who) == []


def test_a_rounded_id_number_makes_no_twin(net, clerk):
    who = next(one for one in (visitor(net) for _ in range(3)) if one.card.isdigit())
    clerk.publish(upload(clerk, *lines(who, **BASE)))
    rounded = f"{int(who.card):.5E}"
    assert states(upload(clerk, *lines(who, rounded, **BASE)), who) == ["published"]
    upload(clerk, *lines(who, rounded, **BASE, CL="100"))
    assert published(net, clerk, who) == [("CL", "100"), *BASE.items()]


def test_a_deleted_draft_returns_only_as_a_question(net, clerk):
    who = visitor(net)
    clerk.press(clerk.report(who, upload(clerk, *lines(who, **BASE))), "remove")
    page = clerk.publish(upload(clerk, *lines(who, **BASE)))
    assert states(page, who) == ["yellow"] and "You deleted this report" in page.text

    clerk.publish(press(clerk, page, who, "save"))
    assert states(upload(clerk, *lines(who, **BASE, CL="100")), who) == ["ready"], "she is asked only once"
    assert published(net, clerk, who) == [("CL", "100"), *BASE.items()]


def is_hiv_held(net, who):
    answer = net.run("h2", "lookup", "--patient", "RI:" + who.card, "--item", "LAB.HIVAB", "--person", "D1", codes=(0, 1, 2))[0]
    return [result["status"] for result in answer["results"]] == ["held by the issuer"]


def test_an_added_hiv_test_hides_only_itself(net, clerk):
    who = visitor(net)
    hiv = f"R{who.serial},{who.card},{who.name},{TAKEN},HIV抗体,,阴性,"
    clerk.publish(upload(clerk, *lines(who, **BASE)))
    row, = rows_of(clerk.publish(upload(clerk, *lines(who, **BASE), hiv)), who)
    sheet = clerk.page(re.search(r"/today/report/\w+/print", row.html)[0]).text
    assert "4.4" in sheet and not re.search("HIV|estricted", sheet)
    assert "HIV" not in row.html + clerk.page(row.link).html and "All within" not in row.html

    clerk.press(clerk.report(who), "save", K="4.9", NA="")
    assert "HIV" not in clerk.page().html
    assert published(net, clerk, who) == [("K", "4.9")] and is_hiv_held(net, who)


def test_emptying_the_only_box_leaves_the_hidden_test(net, clerk):
    who = visitor(net)
    rows = *lines(who, GLU="5.1"), f"R{who.serial},{who.card},{who.name},{TAKEN},HIV抗体,,阴性,"
    page = clerk.publish(upload(clerk, *(row + ",葡萄糖" for row in rows), headings=HEADINGS + ",组合名称"))
    clerk.press(clerk.report(who, page), "save", GLU="")
    assert published(net, clerk, who) == [] and is_hiv_held(net, who)


def test_an_opt_out_hides_no_more_than_the_hiv_test(net, clerk):
    who = visitor(net)
    net.run("h1", "optout", "out", "--member", "h3", "--patient", "RI:" + who.card)
    page = clerk.publish(upload(clerk, *lines(who, **BASE), f"R{who.serial},{who.card},{who.name},{TAKEN},HIV抗体,,阴性,"))
    assert clerk.values(who, page) == sorted(BASE.items())


def test_an_upload_says_what_it_has_changed(net, clerk):
    grown, rerun, new = visitor(net), visitor(net), visitor(net)
    clerk.publish(upload(clerk, *lines(grown, K="6.9"), *lines(rerun, **BASE)))
    page = upload(clerk, *lines(grown, K="6.9", NA="140"), *lines(rerun, K="4.9", NA="140"), *lines(new, **BASE))
    assert "New reports: 1. Reports that gained a test: 1. Reports that were changed: 1." in page.text
    assert f"{rerun.name} R{rerun.serial} 钾: 4.4 mmol/L → 4.9 mmol/L" in page.text
    assert "Not published yet" not in page.text, "a published critical value does not alarm again"

    search = Page(clerk.session, clerk.session.post("/today", name=new.name))
    assert f"R{new.serial}" in search.text and rerun.name not in search.text and "name=publish" not in search.html

    clerk.press(clerk.report(grown, clerk.publish()), "save", K="4.1")
    row, = rows_of(clerk.page(), grown)
    assert "6.9 mmol/L → 4.1 mmol/L" in row.html


def test_the_call_about_a_critical_correction_names_its_report(net, clerk):
    who = visitor(net)
    clerk.publish(upload(clerk, *lines(who, **BASE)))
    net.settle()
    net.order("h2", who, ["钾"]).accept()
    net.stop("h2")
    clerk.press(clerk.report(who), "save", K="6.9")
    page = clerk.publish()
    net.start("h2")
    call, = (notice for notice in re.findall("<p class=\"tell alarm.*?</p>", page.html) if "must not wait" in notice and who.name in notice)
    assert rows_of(page, who)[0].link in call


def test_refusals_and_mends_are_explained(net, clerk):
    who = visitor(net)
    assert "nCa" in upload(clerk, f"R1,{who.card},{who.name},{TAKEN},4.4,140,1.2", headings="报告单号,身份证号,姓名,采样时间,钾(mmol/L),钠(mmol/L),nCa(mmol/L)").text

    outside = upload(clerk, *(line + ",某县人民医院" for line in lines(visitor(net), K="4.4")), headings=HEADINGS + ",检测机构")
    assert "done by another laboratory" in outside.text and "OBX" not in outside.text

    page = clerk.publish(upload(clerk, *lines(who, K="4.o"))).form("/today/act").retype("4.o", "4.0").press("publish").send()
    assert "saved, but not published: 1" in page.text and states(page, who) == ["ready"]


def test_a_test_that_is_being_repeated_is_no_slip(net, clerk):
    who = visitor(net)
    assert states(upload(clerk, *lines(who, K="待复查", NA="140")), who) == ["ready"]


def test_a_typed_form_returns_only_to_its_author(net, clerk):
    def typing(user):
        return user.page().form("/today/type")

    who, colleague = visitor(net), Clerk(net)
    refusal = typing(clerk).fill(patient=who.name, number=who.card, panel="4", **{"LAB.K.reference": "3.5-5.3"}).send()
    assert refusal.status == 422 and "Type at least one result" in refusal.text

    form = refusal.form("/today/type").fill(time=TAKEN, **{"LAB.K": "4.4"})
    clerk.session.post("/logout")
    assert "has what you typed" in form.send().text
    author = form["author"]
    assert "enter it again" in form.fill(author=typing(colleague)["author"][:8] + author[8:]).send().text, "nobody can leave a form for another"
    assert typing(colleague)["patient"] == ""

    clerk.session.sign_in()
    form = typing(clerk)
    assert [form[name] for name in ("patient", "panel", "LAB.K", "LAB.K.reference")] == [who.name, "4", "4.4", "3.5-5.3"]
    assert states(form.send(), who) == ["ready"] and typing(clerk)["patient"] == ""


def test_a_twin_may_come_through_a_profile(net, clerk):
    """This comes last, because the clinic's tables are from now on read with the profile."""
    def rows(who, **values):
        return [f"P{who.serial},{who.card},{who.name},{DAY} 08:03,{code},LAB.{code},{value},mmol/L" for code, value in values.items()]

    headings = "F1,F2,F3,F4,F5,F6,F7,F8"
    fields = "report_id resident_card name examined_at item_name item value unit".split()
    sample = net.file("sample.csv", "\n".join([headings, *rows(visitor(net), **BASE)]))
    net.run("h1", "--member", "h3", "source", "add", "analyser", sample, *(f"--column=F{n}={field}" for n, field in enumerate(fields, 1)), "--yes", codes=(0, 1))

    who = visitor(net)
    type_in(clerk, who, **BASE)
    clerk.publish()
    assert states(upload(clerk, *rows(who, **BASE), headings=headings), who) == ["published"]
    upload(clerk, *rows(who, K="4.9", NA="141"), headings=headings)
    assert published(net, clerk, who) == [("K", "4.9"), ("NA", "141")], "the typed values are replaced, although no typed row is left"
    clerk.report(who).press("remove").send()
    assert published(net, clerk, who) == []

# Tier: change
# Goal: an official's upload loses no failure and no column, a refused form keeps its text, and a hospital is counted by the verdict that it saw.
# Method: two hospitals of one county.  Forms are sent with the fields that their page preselects.
import datetime
import html.parser
import re

import pytest

import offices
from founded import Founded
from harness import HUREN
from network import BEGUN, ago
from nodes import until
from session import multipart

MONTH = f"{BEGUN:%Y-%m}"


@pytest.fixture(scope="module")
def net(work):
    net = Founded(work)
    offices.HUREN, offices.ALLIANCE = HUREN, net.folder
    for name in "h1", "h2":
        net.invite(name, "420581")
    net.admit("h1", "h2")
    net.assess(["h1", "h2"], ["LAB.K", "LAB.NA"])
    return net


class Fields(html.parser.HTMLParser):
    """What a browser would send for the form that has the field `name`."""

    def __init__(self, page, name):
        super().__init__()
        self.values, self.select = {}, None
        self.feed(next(form for form in re.findall(r"(?s)<form.*?</form>", page.html) if re.search(f'name="?{name}\\b', form)))

    def handle_starttag(self, tag, pairs):
        given = dict(pairs)
        if tag == "select":
            self.select = given["name"]
        elif tag == "option" and ("selected" in given or self.select not in self.values):
            self.values[self.select] = given["value"]
        elif tag == "input" and (given.get("type") not in ("radio", "checkbox", "file") or "checked" in given):
            self.values[given["name"]] = given.get("value") or ""


def send(office, path, fields, status=200):
    body, header = multipart(fields)
    return offices.Page(office.ask(path, body, status, **header).decode())


def asked(page):
    """Map the text of each question to its preselected answer, in the page's order."""
    fields = Fields(page, "upload").values
    return {text: fields.get("choice" + name[4:]) for name, text in fields.items() if re.fullmatch(r"text\d+", name)}


def answer(official, page, answers, status=200):
    fields = Fields(page, "upload").values
    for number in [name[4:] for name, text in fields.items() if name.startswith("text") and text in answers]:
        means = answers[fields["text" + number]]
        fields[("choice" if f'name=choice{number} value="{means}"' in page.html else "typed") + number] = means
    return send(official, "/govern/table", fields, status)


def test_a_remembered_answer_is_shown_and_can_be_changed(net):
    strangers = [f"外地第{n}医院" for n in range(450)]
    with open(net.home("authority") + "/names.csv", "w") as names:
        names.write("kind,name,code\nresult,需改进,yes\nitem,氯化物甲,LAB.CL\ninstitution,别处,-\n" + "".join(f"institution,{name},-\n" for name in [*strangers, "中医院"]))
    table = "单位名称,氯化物甲\n" + "".join(f"{name},合格\n" for name in strangers) + "人民医院,需改进\n中医院,不合格\n"

    net.run("authority", "network", "quality", net.file("round.csv", table.replace("人民医院", "h1")), "--organiser", "provincial", "--date", ago(3)[:10], "--draft")
    said = re.findall(r'(failure counts depends on|uses) the answer "(.*?)"', net.last.stderr)
    assert [name for _, name in said] == ["需改进", "中医院", "氯化物甲", *strangers] and said[1][0] != said[2][0], net.last.stderr
    net.run("authority", "network", "discard", "quality")

    official = offices.Office("authority", "official")
    page = official.upload("/govern/table", table.encode(), page="quality", organiser="provincial", date=ago(3)[:10])
    assert list(asked(page).items()) == [("需改进", "yes"), ("中医院", "-"), ("人民医院", None), *((name, "-") for name in strangers)]
    assert 'name=choice2 value="h2"> h2院' in page.html and "<input name=typed2 " not in page.html, "one group of buttons has one answer"

    page = answer(official, page, {"人民医院": "h1", "中医院": "h2"})
    assert asked(page)["氯化物甲"] == "LAB.CL" and asked(page)["中医院"] == "h2", "an answer that the others have brought into use is shown too"
    assert "h2院 failed Chloride" in answer(official, page, {}).text
    net.run("authority", "network", "discard", "quality")


def test_a_rounds_settings_stay_only_after_a_refusal(net):
    official, day = offices.Office("authority", "official"), ago(4)[:10]

    def settings(table, *status):
        page = official.upload("/govern/table", table.encode(), *status, page="quality", organiser="national", date=day, limit="77", corrects="on")
        assert "as it was issued" in page.html, "the form for the next table is there"
        return [bool(re.search(kept, page.html)) for kept in (r'national"? selected', f'value="{day}"', 'value="77"', "corrects checked")]

    assert all(settings("单位名称\n", 422))
    assert not any(settings("单位名称,钾\nh1,合格\n")), "they would override what the next table says"
    net.run("authority", "network", "discard", "quality")


def test_a_change_of_mind_leaves_no_wrong_failure_in_the_draft(net):
    official = offices.Office("authority", "official")

    def upload(table):
        return official.upload("/govern/table", table.encode(), page="quality", organiser="provincial", date=ago(2)[:10])

    table = "单位名称,钾,白蛋白成绩\n二院,合格,不合格\n"
    page = answer(official, upload(table), {"二院": "h1"})
    assert list(asked(page)) == ["二院", "白蛋白成绩"]
    page = send(official, "/govern/table", Fields(page, "upload").values | dict(typed1="LAB.TP", choice1="-"))
    assert "both a chosen and a typed answer" in page.text and asked(page)["白蛋白成绩"] is None
    assert "h1院 failed Total protein" in answer(official, page, {"白蛋白成绩": "LAB.TP"}).text
    net.run("authority", "network", "discard", "quality")
    assert "h1院 failed Albumin" in answer(official, upload(table), {"白蛋白成绩": "LAB.ALB"}).text, "a typed answer replaces a preselected one"

    page = answer(official, upload(table), {"二院": "h2"}, 422)
    assert "discard the draft" in page.text and "h2院 failed" not in page.text
    page = answer(official, upload(table.replace("钾", "钠")), {})
    assert "also keeps the results of earlier tables" in page.text and "h2院 failed" not in page.text

    net.run("authority", "network", "discard", "quality")
    page = answer(official, upload(table), {"二院": "h2"})
    assert "h2院 failed Albumin" in page.text and "h1院 failed" not in page.text and "earlier tables" not in page.text
    net.run("authority", "network", "discard", "quality")


@pytest.mark.parametrize("kind, table, status, named", [
    ("prices", "项目名称,价格（元）,,\n,三级,二级,一级\n钾,5,4.5,4", 422, ["价格（元）", "二级"]),
    ("prices", "项目名称,价格（三级）,价格（二级）\n钾,5,4.5", 422, ["价格（三级）", "价格（二级）"]),
    ("prices", "项目名称,一类价,二类价\n钾,5,4.5", 422, ["一类价", "二类价"]),
    ("prices", "项目名称,政府指导价,,说明\n钾,5.25,干化学法加收5元,不含材料", 200, ["5.25", "not read: 干化学法加收5元, 说明"]),
    ("prices", "项目名称,价格（二级）,单价\n钾,4.75,4.75", 200, ["4.75"]),
    ("prices", "项目名称,价格\n钾,5\nCT胸部平扫,¥1.200\n肌酐,0.500\n尿酸,1300.000", 200, ["0 were refused", "1.20", "0.50", "1300.00"]),
    ("prices", "项目名称,价格\n钾,4.500\n肌酐,0.600", 200, ["0 were refused", "4.50", "0.60"]),
    ("prices", "项目名称,价格\n钾,4.500\n肌酐,7.200", 200, ["0 were refused", "4.50", "7.20"]),
    ("prices", "互认代码,收费编码,价格\nLAB.K,250304001,4.35", 200, ["4.35", "not read: 收费编码"]),
    ("prices", "价格表（单位：分）\n项目名称,价格\n钾,450", 422, ["单位：分", "another unit"]),
    ("prices", "项目名称,价格\n钾,45\n注：价格以角为单位。", 422, ["以角为单位", "another unit"]),
    ("prices", "项目名称,价格（分）\n钾,450", 422, ["another unit"]),
    ("prices", "价格表（分院）\n填报单位：分水镇卫生院,单位：元\n项目名称,价格\n钾,4.45", 200, ["4.45"]),
    ("departments", "科室代码,国家代码,科室名称\n12,03.07,内分泌科", 422, ["科室代码", "国家代码"]),
    ("physicians", "工号,工号2,职工号,姓名\n1,2,,甲\n3,4,5,乙", 422, ["'工号'", "职工号"])])
def test_a_filled_column_is_read_or_named(net, kind, table, status, named):
    page = offices.Office("h1", "affairs").upload("tables/x." + kind, table.encode(), status)
    assert all(text in page.text for text in named), page.text


def test_a_member_has_one_level(net):
    net.run("authority", "network", "edit", "--table", net.file("members.csv", "机构代码,医院等级,等级\nh2,二级甲等,三级乙等\n"), "--draft", codes=(1, 2))
    assert "'医院等级' (column 2)" in net.last.stderr and "'等级' (column 3)" in net.last.stderr


def test_a_refused_member_form_keeps_its_text(net):
    official = offices.Office("authority", "official")
    official.language = "zh"
    typed = dict(name="新名称", level="primary", telephone="", territory="4205", alliances="420000:county_group")
    for path, action, more in ("/govern/member/h2", "edit", {}), ("/govern/clinic", "add", dict(subject="c1", host="h2")):
        page = send(official, "/govern/do", Fields(official.get(path), "level").values | typed | more | {"do": action}, 422)
        assert (typed | more).items() <= Fields(page, "level").values.items()
        assert "行政区划代码 '4205'" in page.text


def test_a_refused_invitation_keeps_its_text(net):
    official = offices.Office("authority", "official")
    typed = dict(name="新医院", institution="h1", level="二级乙等", ownership="private", telephone="0700-555 0142")
    page = send(official, "/govern/do", Fields(official.get("/govern"), "institution").values | typed | {"do": "invite"}, 422)
    assert typed.items() <= Fields(page, "institution").values.items()


def test_an_untitled_list_is_asked_for_its_citation_once(net):
    official = offices.Office("authority", "official")
    page = official.upload("/govern/table", "项目名称,时限\n钾,3天\n钠,3天\n氯,3天\n".encode(), page="items")
    assert asked(page) == {"": None}
    assert "The rows are right" in answer(official, page, {"": "某卫发1号"}).text


def test_of_two_columns_of_limits_one_can_be_left_out(net):
    official = offices.Office("authority", "official")
    page = official.upload("/govern/table", "项目名称,互认时限,时限\n钾,3天,7天\n".encode(), page="items", citation="第1号")
    assert "Two columns are for the same field" in page.text and re.findall(r'name=choice0 value="(.*?)"', page.html) == ["-", "correct"]
    assert "did not settle" not in page.text and "new ones; questions" in page.text
    page = answer(official, page, {"时限": "limit_days"})
    assert "did not settle" in page.text
    assert "3 days" in answer(official, page, {"时限": "-"}).text
    page = official.upload("/govern/table", "时限,时限2,时限,项目名称\n3天,,7天,钾\n".encode(), page="items", citation="第1号")
    assert "Two columns are for the same field" in page.text and "name=choice0" not in page.html, "leaving out both would lift the limit"


def counted(net):
    """The row of h2, once the auditor has all of its log."""
    sizes = lambda name: {log["origin"]: log["size"] for log in net.network(name)["logs"] if "/h2/exch/" in log["origin"]}  # noqa: E731
    until("the auditor has the log", lambda: sizes("authority") == sizes("h2"))
    net.run("authority", "figures", "--update")
    return next(row for row in net.run("authority", "figures", "--month", MONTH, codes=(0, 1)) if row.get("hospital") == "h2")


def test_only_the_verdict_that_is_shown_counts(net):
    net.official("items", net.file("list.csv", "项目名称,互认时限\n钾,3天\n"), "--territory", "420581", "--mark", "县HR", "--citation", "第1号", "--announced")
    until("all hold the list", lambda: all(net.network(name)["packs"] == net.network("authority")["packs"] for name in ("h1", "h2")))
    patients = {days: net.patient() for days in (1, 2, 5, 6)}
    net.publish("h1", [patient.row("钾", "4.2", days, 互认项目代码="LAB.K", 单位="mmol/L", 标本类型="血清") for days, patient in patients.items()])
    decisions = {days: net.ask("h2", "lookup", patient, ["钾"], encounter_id=f"V{days}")["results"][0]["decisions"] for days, patient in patients.items()}

    assert [one["repeat"] for one in decisions[5]] == ["free", "free"]
    net.call("h2", "outcome", decision=decisions[5][-1]["decided"], person="D1", what="repeated")
    net.call("h2", "outcome", decision=decisions[6][-1]["decided"], person="D1", what="recognized")
    net.call("h2", "outcome", decision=decisions[1][0]["decided"], person="D1", what="recognized")
    row = counted(net)
    assert (row["prompts"], row["recognized"], row["violations"], row["unprompted"]) == (2, 1, 0, 1), row

    commission = offices.Office("authority", "commission")
    issued = dict(text="本月没有违规重复", issued="yes")
    commission.post(f"notice/{MONTH}", revision=0, **issued)
    assert "have changed" not in commission.get(f"notice/{MONTH}/html").text
    net.call("h2", "outcome", decision=decisions[2][0]["decided"], person="D1", what="repeated", anyway=True)
    assert counted(net)["violations"] == 1
    commission.post(f"notice/{MONTH}", revision=1, **issued)
    assert "have changed" in commission.get(f"notice/{MONTH}/html").text
    commission.post(f"notice/{MONTH}", revision=2, text="本月有一项违规重复", issued="yes")
    assert "have changed" not in commission.get(f"notice/{MONTH}/html").text

    commission.upload("tables/x.prices", "项目名称,价格\n钾,5\n".encode())
    for uncompared in "机构代码,我院互认数\nh2,999\n", "机构代码,class,yuan\nh2,1,999\n":
        assert "nothing was compared" in commission.upload(f"form/{MONTH}", uncompared.encode(), 422, hospital="h2", do="received").text
    form = "机构代码,recognized,yuan,lab_yuan\nh2,2,9.00,9.00\n".encode()
    assert "agrees with the log" in commission.upload(f"form/{MONTH}", form, hospital="h2", do="received").text
    commission.language = "zh"
    commission.upload(f"form/{MONTH}", "机构代码,prompts\nh2,9\n".encode(), hospital="h2", do="received")
    commission.language = "en"
    page = commission.get(f"form/{MONTH}")
    assert "Eligible: reported 9, counted 2" in page.text
    assert re.search(r"counted up to ([-\d]+ [:\d]+)", page.text)[1] < f"{datetime.datetime.now(BEGUN.tzinfo):%Y-%m-%d %H:%M}", "the current minute is not counted to its end"

    net.run("h2", "figures", "--update")
    affairs = offices.Office("h2", "affairs")
    page = affairs.post(f"form/{MONTH}", revision=0, heeded=20, why_heeded="paper", prompts=25, why_prompts="paper", compiled_by="A7", checked_by="A8")
    assert "With the corrections: 20" in page.text
    headings, row, *_, signatures = next(iter(affairs.book(f"form/{MONTH}/xlsx").values()))[1:]
    assert row[headings.index("recognized")] == 20, "a whole is at least its corrected part"
    assert re.match("Compiled by: A7 +Checked by: A8", signatures[0]), "the sheet that is printed names who made it"


def test_a_second_member_of_one_name_is_noticed(net):
    facts = "--level", "二级甲等", "--ownership", "public", "--out", net.work
    net.run("authority", "network", "invite", "h3", "--name", "h1院", *facts, codes=(1, 2))
    assert "has h1院 already, with the code h1" in net.last.stderr
    for code in "h3", "h4":
        net.run("authority", "network", "invite", code, "--name", "同名医院", *facts)
    assert "h3 and h4 are both called 同名医院" in net.admit("h3", "h4")

    affairs, removed = offices.Office("h4", "affairs"), "This hospital is no longer a member of the network"
    assert removed not in affairs.get("").text
    net.official("remove", "h4")
    until("a removed hospital's overview says so", lambda: removed in affairs.get("").text)

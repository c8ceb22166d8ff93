# Tier: change
# Goal: the law of forms for drafts.  No test that a draft calls failed or not recognized is preselected,
# unless the draft names the rule that prevails; and then it is preselected.
# A page says "published" if and only if the press has changed what the physician is offered, and no page shows a command.
# Method: an official of a county in Hubei uploads tables, and signs.  The oracle is the page of a physician at the other hospital.
import html
import io
import pathlib
import re

import openpyxl
import pytest
import urllib3

from form_filling import Page
from founded import Founded
from http_node import Node
from network import ago
from nodes import run_at, until
from session import Session

TESTS = {"Potassium": ("钾", "LAB.K", "4.2", "mmol/L", "3.5-5.3"), "Sodium": ("钠", "LAB.NA", "140", "mmol/L", "137-147"),
         "Chloride": ("氯", "LAB.CL", "103", "mmol/L", "99-110"), "Uric acid": ("尿酸", "LAB.UA", "300", "umol/L", "155-357"),
         "Cystatin C": ("胱抑素C", "LAB.CYSC", "0.8", "mg/L", "0.6-1.0"), "Creatinine": ("肌酐", "LAB.CREA", "70", "umol/L", "41-81"),
         "Albumin": ("白蛋白", "LAB.ALB", "45", "g/L", "40-55"), "Total protein": ("总蛋白", "LAB.TP", "70", "g/L", "65-85")}
LIST = [("项目名称", "互认时限"), ("钾", "3天")]


@pytest.fixture(scope="module")
def net(work):
    net = Founded(work)
    for name in "h1", "h2":
        net.invite(name, "420581")
    net.admit("h1", "h2")
    net.assess(["h1", "h2"], [test[1] for test in TESTS.values()])
    return net


@pytest.fixture(scope="module")
def official(net):
    session = Session.of_new_token(Node(net.home("authority")), "official,commission")
    session.pages = []
    return session


def workbook(**sheets):
    book, out = openpyxl.Workbook(), io.BytesIO()
    book.remove(book.active)
    for name, rows in sheets.items():
        sheet = book.create_sheet(name)
        for row in rows:
            sheet.append([row] if isinstance(row, str) else row)
    book.save(out)
    return out.getvalue()


def send_round(official, organiser="provincial", days=2, **sheets):
    form = Page(official, "/govern/quality").form("/govern/table")
    return form.fill(file=workbook(**sheets), organiser=organiser, date=ago(days)[:10], limit="80").send()


def send_list(official, **sheets):
    form = Page(official, "/govern/items").form("/govern/table", "list")
    return form.fill(file=workbook(**sheets), territory="420581", mark="县HR", citation="第1号").send()


def choices(page):
    """Map each answer of the page's only question to its label."""
    assert "name=choice1" not in page.html, page.text
    return {value: html.unescape(label).strip() for value, label in re.findall(r'name=choice0 value="(.*?)"[^>]*>(.*?)</label>', page.html)}


def answer(page, means):
    return page.form("/govern/table", "upload").fill(choice0=means).send()


def confirm(page):
    return page.form("/govern/table", "upload").fill(announced="on").press("new_items").send()


def lines_of(draft):
    return [html.unescape(line) for line in re.findall(r"<li><span class=\"tag.*?</span><span>(.*?)</span>", draft.html)]


def key_of(net):
    return pathlib.Path(net.work, "official.key").read_bytes()


def button(page, action, **fields):
    return page.form("/govern/do", action).fill(do=action, **fields)


def sign(net, draft):
    signed = button(draft, "sign", key=key_of(net)).send()
    assert signed.status == 200, signed.text
    net.settle()
    until("all hold the rules", lambda: net.network("h2")["packs"] == net.network("h1")["packs"] == net.network("authority")["packs"])


def publish(net, tests):
    """Publish a result of each test at h1, and return their patients."""
    patients = {test: net.patient() for test in tests}
    net.publish("h1", [patients[test].row(name, value, 0.2, 互认项目代码=code, 单位=unit, 参考区间=interval, 标本类型="血清")
                       for test, (name, code, value, unit, interval) in TESTS.items() if test in tests])
    return patients


def is_preselected(net, patient, test):
    return bool(net.order("h2", patient, [TESTS[test][0]], encounter_id="V1", encounter="outpatient").preselected())


def preselections(net, tests):
    return {test: is_preselected(net, patient, test) for test, patient in publish(net, tests).items()}


def obeys_the_law(net, draft):
    """Sign the draft.  Map each test that it denies to whether it names a prevailing rule."""
    lines = lines_of(draft)

    def named(test, pattern):
        return any(re.search(pattern, line) and (test in line or TESTS[test][0] in line) for line in lines)

    denied = {test: named(test, "rules .*Hubei.* still") for test in TESTS if named(test, "h1院 failed|NOT recognized|Also fail")}
    sign(net, draft)
    assert preselections(net, denied) == denied, lines
    return denied


def test_an_exclusion_holds_or_the_draft_names_the_province(net, official):
    sign(net, confirm(send_list(official, Sheet1=[*LIST, ("胱抑素C", "3天")])))
    assert all(preselections(net, TESTS).values()), "at first each test is preselected"

    page = send_list(official, 互认项目=LIST, 另议=[("序号", "项目名称"), (1, "钠"), (2, "胱抑素C"), (3, "氯（自费）")])
    assert obeys_the_law(net, confirm(answer(page, "no"))) == {"Sodium": True, "Chloride": True, "Cystatin C": False}


def test_a_failure_holds_or_the_draft_says_what_prevails(net, official):
    def failed(name):
        return [("医院名称", "不合格项目"), ("h1院", name)]

    send_round(official, Sheet1=failed("尿酸"))
    send_round(official, "county", Sheet1=failed("钠"))
    draft = send_round(official, days=25, Sheet1=failed("氯"))
    assert "prevail over a local one: Sodium" in draft.text and "a later round was passed: Chloride" in draft.text
    assert obeys_the_law(net, draft) == {"Uric acid": False, "Sodium": True, "Chloride": True}


def test_the_draft_repeats_the_words_of_a_choice(net, official):
    page = send_round(official, 生化=[("医院名称", "钾", "肌酐", "备注"), ("h1院", 100, 60, "肌酐须整改")])
    offered = choices(page)
    assert "生化 row 2 肌酐须整改" in page.text and offered["no"] == "Also fail these passes: h1院 (1): Potassium"

    draft = answer(page, "no")
    assert any(line.endswith(offered["no"]) for line in lines_of(draft)), draft.text
    until("the overview has the task", lambda: "Quality record: a draft waits for you" in Page(official, "/commission").text)
    assert "a draft waits" not in Page(Session.of_new_token(Node(net.home("authority")), "commission"), "/commission").text
    assert obeys_the_law(net, draft) == {"Potassium": False, "Creatinine": False}
    assert "a draft waits" not in Page(official, "/commission").text


def oracle(net, test):
    """Return a function that sends a form, and holds its answer against the physician's offer of one result of `test`.
    It returns the answer's status, and whether the result is preselected now."""
    patient = publish(net, [test])[test]

    def versions(name):
        return [document["version"] for document in net.network(name)["charter"].values()]

    def press(form):
        before = is_preselected(net, patient, test)
        page = form.send()
        until("h2 has the authority's charter", lambda: versions("h2") == versions("authority"))
        after = is_preselected(net, patient, test)
        assert ("It is published" in page.text) == (after != before), page.text
        assert (page.status == 200) == ('lines done"' in page.html), page.text
        return page.status, after
    return press


def failure_of(official, test):
    return send_round(official, days=1, Sheet1=[("医院名称", "不合格项目"), ("h1院", TESTS[test][0])])


def test_only_a_signature_that_takes_effect_is_called_published(net, official, folder):
    press, stranger = oracle(net, "Albumin"), pathlib.Path(folder, "stranger.key")
    net.run("authority", "charter", "keygen", "stranger", "-o", stranger)
    discarded = failure_of(official, "Albumin")
    assert press(button(discarded, "discard")) == (200, True)
    assert press(button(discarded, "sign", key=key_of(net))) == (422, True)

    draft = failure_of(official, "Albumin")
    assert press(button(draft, "sign", key=stranger.read_bytes())) == (422, True)
    assert press(button(draft, "sign", key=key_of(net))) == (200, False)
    assert press(button(draft, "sign", key=key_of(net))) == (422, False)


def test_so_is_a_signature_that_was_made_offline(net, official):
    press, file = oracle(net, "Total protein"), pathlib.Path(net.work, "draft.charter")
    draft = failure_of(official, "Total protein")
    file.write_bytes(urllib3.PoolManager().request("GET", official.node.url + "/govern/draft/quality", headers={"Cookie": official.cookie}).data)
    assert press(button(draft, "merge", file=file.read_bytes())) == (422, True)

    net.run("authority", "charter", "sign", file, "--key", f"{net.work}/official.key")
    assert press(button(draft, "merge", file=file.read_bytes())) == (200, False)
    assert press(button(draft, "merge", file=file.read_bytes())) == (422, False)


def test_so_are_a_suspension_and_its_end(net, official):
    press = oracle(net, "Sodium")
    for status, preselects in ("suspended", False), ("listed", True):
        draft = button(Page(official, "/govern/member/h1"), "standing", status=status, reason="质控").send()
        assert press(button(draft, "sign", key=key_of(net))) == (200, preselects)


def test_a_note_that_changes_rows_ends_the_upload(official):
    for page, cell in [(send_round(official, days=1, Sheet1=[("医院名称", "钠"), ("h1院", "合格"), "注：加粗者另计"]), "不合格"),
                       (send_list(official, Sheet1=[*LIST, "注：加粗者另计"]), "是否互认")]:
        assert list(choices(page)) == ["-", "correct"]
        ended = answer(page, "correct")
        assert ended.status == 422 and '"注：加粗者另计"' in ended.text and cell in ended.text and not lines_of(ended), ended.text


def test_a_table_without_a_members_result_is_not_refused(official):
    for row in ("h1院", "无"), ("无", "无"):
        page = send_round(official, Sheet1=[("医院名称", "不合格项目"), row])
        assert page.status == 200 and "nothing is new" in page.text, page.text


def test_a_remark_narrows_an_item_or_is_said_to_be_unchecked(net, official):
    page = send_list(official, Sheet1=[("项目名称", "互认时限", "备注"), ("葡萄糖", "3天", "须空腹"), ("血红蛋白", "3天", "术前另测")])
    assert "术前另测" in page.text and "Huren does not check this condition" in choices(page)["yes"]
    draft = confirm(answer(page, "yes"))
    assert "[术前另测; Huren does not check this]" in draft.text
    sign(net, draft)

    def is_listed(code):
        return net.run("authority", "policy", "facts", "--issuer", "h1", "--item", code, "--pack", "list-420581")[0]["annex"]["listed"]
    assert is_listed("LAB.GLU") and not is_listed("LAB.GLU.PP2H")


def test_a_price_list_may_have_several_sheets(official):
    def upload(**sheets):
        form = Page(official, "/commission/tables").form("/commission/tables")
        return form.fill(file=workbook(**{name: [("项目名称", "价格"), *rows] for name, rows in sheets.items()})).send()

    stored = upload(化验=[("钾", 4.5)], 放射=[("胸部CT平扫", 185), ("某某检查", 9)])
    assert "4.50" in stored.text and "185.00" in stored.text and "放射 某某检查" in stored.text, stored.text
    refused = upload(甲类=[("钾", 5), ("钠", 5)], 乙类=[("钾", 4)])
    assert refused.status == 422 and "甲类 钾 5" in refused.text and "乙类 钾 4" in refused.text, refused.text
    assert "185.00" in Page(official, "/commission/tables").text


def test_in_hunan_the_draft_says_that_marked_results_outlast_an_exclusion(folder):
    home = f"{folder}/authority"
    run_at(home, "network", "create", "--name", "某医院", "--institution", "h1", "--region", "430102", "--network", "hn",
           "--no-passphrase", "--no-recovery", "--no-service", "--out", str(folder), "--offline")

    def draft(rows, *options):
        table = pathlib.Path(folder, "list.csv")
        table.write_text("项目名称,是否互认\n" + rows, encoding="utf-8")
        return run_at(home, "network", "items", str(table), "--citation", "第1号", "--announced", *options).stdout

    draft("钾,是\n钠,是\n", "--key", f"{folder}/official.key")
    said = draft("钾,是\n钠,否\n氯,否\n", "--draft")
    assert "that already carry the mark: Sodium\n" in said and "must still" not in said, said


def test_a_date_above_prices_is_their_first_day(official):
    def upload(**sheets):
        form = Page(official, "/commission/tables").form("/commission/tables")
        return form.fill(file=workbook(**{name: [title, ("项目名称", "价格"), ("钾", yuan)] for name, (title, yuan) in sheets.items()})).send()

    stored = upload(今年=("执行日期：2026年1月1日", 5), 明年=("生效时间：2027年3月1日起 单位：元", 3))
    assert "5.00 2026-01-01" in stored.text and "3.00 2027-03-01" in stored.text, stored.text
    refused = upload(现行=("价格表", 5), 已停用=("价格表", 5))
    assert refused.status == 422 and '"已停用"' in refused.text, refused.text


def test_a_list_begins_on_its_own_day_or_the_draft_says_so(official):
    day = ago(-40)[:10]
    table = ["施行日期：" + day, ("项目名称", "互认时限", "附注"), ("葡萄糖", "3天", "餐后2小时")]
    for announced, said in ([], f"It takes effect on {day}."), ("on", f"the list begins on {day}, but"):
        form = Page(official, "/govern/items").form("/govern/table", "list")
        page = form.fill(file=workbook(Sheet1=table), territory="420581", mark="县HR", citation="第2号").send()
        rows = page.form("/govern/table", "upload").fill(choice0="yes", choice1="remark").send()
        draft = rows.form("/govern/table", "upload").fill(announced=announced).press("new_items").send()
        assert said in draft.text and "Answered as the column of remarks" in draft.text, draft.text
        assert "葡萄糖（餐后2小时） = Glucose 2 hours" in draft.text and "1 hour post" not in draft.text, draft.text
        draft.form("/govern/do", "discard").fill(do="discard").send()


def test_no_official_is_shown_a_command(net, official):
    """This story comes last.  It reads all pages so far, and those whose messages name a command at a terminal."""
    net.invite("h3", "420581")
    request = pathlib.Path(net.work, "h3.request")
    joined = net.run("h3", "join", f"{net.work}/invitations/h3.invitation", "--offline", "--no-service", "--request", request, codes=(0, 1))[0]
    assert "not a hospital's request to join" in button(Page(official, "/govern"), "receive", file=b"{}").send().text
    button(Page(official, "/govern"), "receive", file=request.read_bytes()).send()
    button(Page(official, "/govern"), "approve", heard=joined["fingerprint"][-4:], note="已电话核对").send()
    net.run("authority", "network", "approve", "--draft", "--key", f"{net.work}/official.key", codes=(0, 1))
    assert "has no address. By USB drive" in Page(official, "/govern/members").text

    revoking = Page(official, "/govern/member/h2").form("/govern/do", "revoked").fill(do="edit", revoked=ago(0)[:10], key=key_of(net))
    assert "until it makes new keys and you enter its new join file" in revoking.send().text
    assert "须由本节点的管理员" in Page(official, official.node.send("GET", "/govern/members", Cookie=official.cookie + "; lang=zh")).text
    assert not [found for page in official.pages for found in page.commands()]

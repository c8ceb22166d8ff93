"""Four hospitals with an invented history, and what both offices do with it in a month.  Each step checks its pages."""
import csv
import html
import io
import json
import re
import statistics
from decimal import Decimal

import openpyxl
import xlwt

import offices
from harness import HUREN
from network import Network
from nodes import run_at, until
from offices import Office, huren

DEPARTMENTS = ["03.07", "04.03", "03.01", "03.02", "03.04", "03.03", "04.01", "20"]  # node/oversight/figures/history.c
MARKUP, FORMULA = "<img src=x onerror=1>{1}", '=HYPERLINK("x")'
PRICES = {"LAB.K": "4.50", "LAB.CREA": "6", "CT.CHEST.PLAIN": "1200", "DR.CHEST": "62"}


def wait_for_figures(net, name):
    until(f"{name} serves its pages", lambda: net.run(name, "status", codes=(0, 1))[0]["listen"].get("http"))
    until(f"{name} lacks no log", lambda: run_at(net.home(name), "figures").returncode == 0)


def start(work):
    net = Network(work, 4, HR_BEFORE_START="tests/e2e/lib/year.sh", HR_MONTHS="2", HR_VISITS="250")
    offices.HUREN, offices.ALLIANCE = HUREN, net.folder
    net.settle()
    for name in "h4", "regulator":
        wait_for_figures(net, name)
    net.text("regulator", "audit", "nightly", "--monthly", codes=(1,))
    return net


def number(text):
    return Decimal(0 if text == "no price" else text.replace(",", ""))


def saved(book):
    out = io.BytesIO()
    book.save(out)
    return out.getvalue()


def xlsx(rows):
    book = openpyxl.Workbook()
    for row in rows:
        book.active.append(row)
    for cell in (cell for row in book.active.iter_rows() for cell in row if cell.data_type == "f"):
        cell.data_type = "s"
    return saved(book)


def xls(rows):
    book = xlwt.Workbook()
    sheet = book.add_sheet("表")
    for r, row in enumerate(rows):
        for c, value in enumerate(row):
            sheet.write(r, c, value)
    return saved(book)


def text(rows, charset):
    out = io.StringIO()
    csv.writer(out).writerows(rows)
    return out.getvalue().encode(charset)


def adds_up(page, label, report):
    """Each row's states add up to its eligible items, the rows to the total, and that is the audit's."""
    *rows, total = page.rows(label)
    states = "Recognized", "Justified", "Improper repeats", "Unrecorded"
    assert rows, label
    for row in rows:
        assert sum(number(row[s]) for s in states) == number(row["Eligible"]), (label, row)
    for column in {*states, "Eligible", "Saved, yuan"} & total.keys():
        assert sum(number(row[column]) for row in rows) == number(total[column]), (label, column)
    assert (number(total["Eligible"]), number(total["Recognized"])) == (report["prompts"], report["heeded"]), (label, total, report)


def opens_cases(office, *shown_pages):
    """Each count on the pages opens exactly so many cases.  Returns the pages."""
    counts = {url: shown for page in shown_pages for shown, url in page.numbers if "/cases/" in url and "/s.17" not in url and re.fullmatch(r"[\d,]+", shown)}
    assert len(counts) > 30, counts
    pages = []
    for url, shown in list(counts.items())[::len(counts) // 30]:
        pages.append(office.get(url))
        assert len(pages[-1].rows("Cases")) == min(200, number(shown)) and f"<span id=total>{shown}<" in pages[-1].html, (url, shown)
    return pages


def report(home, month, *more):
    rows = map(json.loads, huren(home, "--json", "audit", "report", "--month", month, *more).splitlines())
    return {row["institution"]: row for row in rows}


def uploads(affairs):
    names = [["科室代码", "科室名称"], [3.07, MARKUP], [4.03, FORMULA], *([code, f"科室{code}"] for code in DEPARTMENTS[2:]),
             ["03.01", "二病区"], ["A7", "检验"], ["05", ""]]
    for data in text(names, "utf-8-sig"), text(names, "gbk"), xls(names), xlsx([["本院科室"], *names, ["合计", 11]]):
        page = affairs.upload("tables/x.departments", data)
        assert "Of 11 rows, 8 were accepted, 1 were merged with another row, and 2 were refused" in page.text, page.text
        assert [row["Content"].split() for row in page.rows("Refused rows")] == [["A7", "检验"], ["05"]]
    assert "1 row not read" in page.text
    assert [row["Code"] for row in page.rows("Names of departments") if row["Ranked"] == "no"] == ["20"]
    staff = [["工号", "姓名", "科室"], *([1001 + i, f"{(MARKUP, FORMULA, '医师')[min(i, 2)]}{i}", "内科"] for i in range(32)), [7, "甲"], [7, "乙"]]
    assert "Of 34 rows, 32 were accepted, 0 were merged with another row, and 2 were refused" in affairs.upload("tables/x.physicians", xlsx(staff)).text
    prices = [["项目名称", "单价（元）"], ["血清钾测定", 4.5], ["肌酐", "６元"], ["CT胸部平扫", "¥1,200.00"], ["DR.CHEST", 62],
              ["血常规", 15], ["床位费", 40], ["葡萄糖", "4.555"], ["尿酸", -3]]
    page = affairs.upload("tables/x.prices", xls(prices))
    assert "Of 8 rows, 4 were accepted, 0 were merged with another row, and 4 were refused" in page.text
    assert {row["Item"]: row["Price in yuan"] for row in page.rows("Price list")} == {
        "Potassium": "4.50", "Creatinine": "6.00", "Chest CT, plain": "1200.00", "Chest DR (any projection)": "62.00"}
    for bad in b"\x00\x01\x02\xff", xlsx(prices)[:900], "a,b\n1,2\n".encode(), "项目名称,单价（万元）\n钾,1\n".encode(), "项目名称,单价\n床位费,1\n".encode():
        affairs.upload("tables/x.prices", bad, 422)
    assert "价格" in affairs.upload("tables/x.prices", "项目名称,三级医院\n钾,1\n".encode(), 422).text
    for language in "zh", "en":  # what was downloaded can be uploaded again, and is the same then
        affairs.language = language
        for name in "departments", "physicians", "prices":
            before = affairs.ask(f"tables/x.{name}/csv")
            assert not re.search(rb'(^|,)"?=', before, re.M), before
            for data in before, affairs.ask(f"tables/x.{name}/xlsx"):
                affairs.upload(f"tables/x.{name}", data)
                assert affairs.ask(f"tables/x.{name}/csv") == before, (name, language)


def figures(affairs, month):
    counted, page = report("h4", month)["h4"], affairs.get("")
    tables = {key: affairs.get(re.search(f'href="([^"]*/{key})"', page.html)[1]) for key in ("department", "physician", "item", "reason")}
    for key in "department", "physician", "item":
        adds_up(tables[key], "By " + key, counted)
    assert f"{counted['heeded']:,} of {counted['prompts']:,} eligible items" in page.text
    book = affairs.book(f"month/{month}/xlsx")
    by_code = {row[1]: (row[4], row[5]) for row in book["Department"][2:-1]}
    assert by_code == {k[3:]: (r["prompts"], r["heeded"]) for k, r in report("h4", month, "--by", "department").items() if k != "all"}
    assert {MARKUP, FORMULA} <= {row[0] for row in book["Department"]}
    items = book["Item"][2:-1]
    money = sum((row[5] + row[9]) * Decimal(PRICES.get(row[1], 0)) for row in items)
    unpriced = sum(row[5] + row[9] for row in items if row[1] not in PRICES)
    assert money > 0 and number(tables["item"].rows("By item")[-1]["Saved, yuan"]) == money
    assert unpriced > 0 and f"Not included: {unpriced:,} items without a price" in page.text
    for one in page, *tables.values(), *opens_cases(affairs, page, *tables.values()), affairs.get("notice"), affairs.get(f"notice/{month}/d.03.07"), affairs.get("ledger"):
        assert "img" not in one.tags
    assert MARKUP in page.text and FORMULA in page.text
    assert len(affairs.book(f"cases/{month}/xlsx")["Prompts"]) == counted["prompts"] + 2
    return counted, money


def documents(affairs, month, counted, money):
    form = f"form/{month}"
    assert "name=why_" not in affairs.get(form).html and "name=why_ct " in affairs.get(f"{form}/correct").html
    assert "give a reason" in affairs.post(form, 400, revision=0, ct="7", remark="typed by hand").text
    refused = affairs.post(form, 400, revision=0, ct="7.5", why_ct="films", remark="typed by hand", submitted="yes").html
    for kept_text in 'name=ct [^>]*value="7.5"', 'name=why_ct [^>]*value="films"', 'name=remark [^>]*value="typed by hand"', "value=yes checked":
        assert re.search(kept_text, refused), "the refused form comes back as it was typed"
    for impossible in dict(heeded=45, prompts=30), dict(prompts=counted["heeded"] - 1), dict(reports=counted["found"] + 1), dict(ct=7777), dict(lab_yuan=99999999), \
            dict(heeded=7000, prompts=8000, recognized=6999):
        assert "of which it is a part" in affairs.post(form, 400, revision=0, **impossible, **{"why_" + name: "x" for name in impossible}).text
    correcting = affairs.post(form, revision=0, checked_by="typed before", then="correct").html
    assert "name=why_ct " in correcting and 'value="typed before"' in correcting
    affairs.post(form, revision=1, ct="７７７７", why_ct=FORMULA, recognized="8888", why_recognized="films", compiled_by=MARKUP, submitted="yes")
    assert "name=why_ct " not in affairs.post(form, 400, revision=0, ct="1").html, "an outdated form does not come back as a current one"
    assert "Somebody else" in affairs.post(form, 409, revision=0, ct="1", why_ct="late").text
    first, second, last = affairs.book(f"{form}/xlsx").values()
    unpriced = re.search(r"Not included: ([\d,]+) items", affairs.get("").text)[1]
    assert "incomplete" in first[0][0] and last[2][0].endswith(f"add nothing to the savings: {unpriced}."), (first[0], last)
    row = dict(zip(first[1], first[2]))
    assert "2 corrections" in first[0][0] and (row["ct"], row["heeded"], row["yuan"]) == (7777, counted["heeded"], money), row
    assert second[2] == ["CT recognized", counted["ct"], 7777, FORMULA], second

    assert f"had {counted['prompts']:,} items" in affairs.get("notice").text
    affairs.post(f"notice/{month}", revision=0, text=f"{MARKUP}\r\n第二段", issued="yes")

    offered = re.findall(r'name=take value="([^"]+)"', affairs.get("ledger").html)
    assert len(offered) > 1
    page = affairs.post(f"ledger/{month}/suggested", take=offered[:1])
    assert re.findall(r'name=take value="([^"]+)"', page.html) == offered[1:] and len(page.rows("Ledger of problems")) == 1
    assert f'/ledger/{month}/x.new">Back' in affairs.post(f"ledger/{month}/x.new", 400, state="new", text="").html
    assert "1 overdue" in affairs.post(f"ledger/{month}/x.new", state="new", who=MARKUP, text=FORMULA, due="2020-01-01").text
    for language in "zh", "en":
        affairs.language = language
        rows, = affairs.book(f"ledger/{month}/xlsx").values()
        assert re.search("(changed: |修改 )0", affairs.upload(f"ledger/{month}/upload", xlsx(rows)).text)
    rows[2][4:6] = "已整改", "已培训"
    assert "New or changed: 2" in affairs.upload(f"ledger/{month}/upload", xlsx([*rows[:4], [None, None, "骨科", "新问题"]])).text
    rows[2][5] = "from the old copy"
    assert "changed after the workbook was downloaded" in affairs.upload(f"ledger/{month}/upload", xlsx(rows), 422).text


def kept(affairs):
    month = re.search(r"/cases/(\d{4}-\d\d)", affairs.get("").html)[1]
    form = affairs.get("form")
    assert f"Corrected to 7777: {FORMULA}" in form.text and '<input type=hidden name=ct value="7777">' in form.html
    assert 'value="7777"' in affairs.get("form/correct").html and "handed in on" in form.text and "img" not in form.tags
    notice = affairs.get(f"notice/{month}/html")
    assert MARKUP + "第二段" in notice.text and "img" not in notice.tags
    assert [row["Progress"] for row in affairs.get("ledger").rows("Ledger of problems")] == ["Newly found", "Newly found", "Rectified"]
    assert FORMULA in affairs.get("").text and "items without a price" in affairs.get("").text


def region(commission, month, form):
    counted, page = report("regulator", month), commission.get("")
    hospitals, items = commission.get(f"by/{month}/hospital"), commission.get(f"by/{month}/item")
    adds_up(hospitals, "By hospital", counted["all"])
    adds_up(items, "By item", counted["all"])
    assert "Savings need a price list" in page.text and "yuan" not in page.text
    median = statistics.median(own["by_prompt"] for code, own in counted.items() if code != "all" and own["prompts"] >= 20)
    for path in "notice", f"notice/{month}/h.h4":
        assert abs(float(re.search(r"median was ([\d.]+)%", commission.get(path).text)[1]) - median) < 0.11
    for row in hospitals.rows("By hospital")[:-1]:
        own = counted["h" + row["Hospital"].split()[1]]
        assert (number(row["Eligible"]), number(row["Recognized"])) == (own["prompts"], own["heeded"])
        assert ("clearly below" in row["Hospital"]) == (own["by_prompt"] <= median - 15), (row, own)
        assert (f"Hospital {row['Hospital'].split()[1]} is clearly below the median" in page.text) == ("clearly below" in row["Hospital"])
    assert "is clearly below the median" in page.text and "Newly found" in page.text
    assert 'see its row "h4"' in commission.upload(f"form/{month}", form, 422, hospital="h2", do="received").text
    for title in "2019年3月报表", "March 2019", "Form 2019-03":
        for charset in "utf-8", "gbk":
            typed = text([[title], ["机构代码", "ct"], ["h2", 1]], charset)
            assert "form for March 2019" in commission.upload(f"form/{month}", typed, 422, hospital="h2", do="received").text
    typed = text([["填报日期：2019年3月5日，2019-03-05"], ["机构代码", "ct"], ["h3", counted["h3"]["ct"]]], "gbk")
    assert "agrees with the log" in commission.upload(f"form/{month}", typed, hospital="h3", do="received").text
    commission.upload(f"form/{month}", form, hospital="h4", do="received")
    commission.post(f"form/{month}", hospital="h4", do="received")
    assert f"CT examinations: reported 7777, counted {counted['h4']['ct']}" in commission.get("form").text
    commission.language = "zh"  # the row of sums has another name
    commission.upload(f"form/{month}", form, hospital="h4", do="received")
    assert commission.get("form").text.count("上报 7777") == 1
    commission.language = "en"
    reminder = commission.get(f"reminder/{month}").text
    assert "Hospital 2" in reminder and "Hospital 4" not in reminder
    finding = re.search(r"/ledger/\S+/x\.(\d{4}-[\w-]+)", commission.get("audit").html)[1]
    revision = re.search(r'name=revision value="(\d+)"', commission.get(f"ledger/x.{finding}").html)[1]
    commission.post(f"ledger/{month}/x.{finding}", revision=revision, state="explained", measure="答复属实")
    assert "答复属实" in huren("regulator", "audit", "ledger", "--state", "explained")

    cases = commission.get(f"ledger/x.{month}-h4-reason")
    assert cases.rows("Cases") and all(row["Item"] and row["Department"] for row in cases.rows("Cases")) and "The audit closed" in cases.text
    assert not re.search(r": \d+ improper repeats", commission.get(f"ledger/{month}").text)

    pages = [page, *opens_cases(commission, page, hospitals, items), *map(commission.get, ("audit", "members", "form", "notice", "ledger", f"notice/{month}/h.h4"))]
    assert all("are counted up to" in one.text for one in pages)
    books = [commission.book(f"{path}/{month}/xlsx") for path in ("month", "cases", "form", "ledger")]
    assert "incomplete" not in str(books)
    names = re.compile(r"Ordering physician|Visit code|/p\.|医师\d")
    assert not any(names.search(html.unescape(one.html)) for one in pages) and not names.search(str(books))
    for path in f"by/{month}/physician", f"cases/{month}/p.0123456789abcdef", "/affairs", f"/affairs/cases/{month}":
        commission.get(path, 404)


def incomplete(month):
    """A node that is no auditor has one log of four, and its downloads say so."""
    commission, said = Office("h4", "commission"), "not on this node: 3. The figures leave them out."
    for path in "", f"notice/{month}/html":
        assert said in commission.get(path).text, path
    assert "3 other hospitals had no eligible item" in commission.get("").text
    assert "not on this node: 1." in commission.get(f"notice/{month}/h.h2/html").text
    assert not re.search("figures (leave|may lack)", commission.get(f"notice/{month}/h.h4/html").text)
    for path in f"month/{month}", f"form/{month}", f"cases/{month}", f"by/{month}/item":
        first, *_, last = commission.book(f"{path}/xlsx").values()
        assert "incomplete" in first[0][0] and said in last[2][0], path


def edit():
    affairs = Office("h4", "affairs")
    page = affairs.get("")
    month = re.search(r"/cases/(\d{4}-\d\d)", page.html)[1]
    assert "Savings need a price list" in page.text and "yuan" not in page.text and "Upload the names" in page.text
    assert "so there is no rate" in affairs.get("month/2001-01").text
    for path in "/commission", f"cases/{month}/h.h2", f"cases/{month}/s.128", "month/2026-13/x/y", f"ledger/{month}/x.none":
        affairs.get(path, 404)
    uploads(affairs)
    documents(affairs, month, *figures(affairs, month))
    region(Office("regulator", "commission"), month, affairs.ask(f"form/{month}/xlsx"))
    incomplete(month)
    kept(affairs)

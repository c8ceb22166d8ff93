# Tier: change
# Goal: a status word or a specimen condition means the same in every format.
# Method: it sends every word of node/core/vocabulary by every route, in trial imports.
import csv
import pathlib

from harness import ALLIANCE, WORK
from network import Network, ago
from nodes import objects, run_at

HOME, FOLDER, DAY = ALLIANCE + "/h1", pathlib.Path(WORK), ago(1)[:10]
CARD, TIME = "11010519491231002X", DAY.replace("-", "") + "073000"
FATES = {"R": "not final", "I": "not final", "P": "not final", "D": "withdrawn", "X": "withdrawn", "C": "final", "A": "final", "F": "final"}
# These are stated apart from the tables, so that a wrong row there fails the test too.
KNOWN = {word: fate for fate, words in {"withdrawn": "作废 注销 已注销 回收 撤销 撤回 召回 删除 已收回 报告已作废 已取消",
                                        "not final": "待复核 未终审 审核不通过 待签发 复核中 取消审核 撤销发布 初步报告",
                                        "final": "已复核 已审核 已发布"}.items() for word in words.split()}
HARMLESS = dict.fromkeys("合格 正常 已签收 已接收 已采集 已检验 未发现异常 未作废".split(), "final")


def rows(name):
    return list(csv.DictReader(pathlib.Path(f"node/core/vocabulary/{name}.csv").read_text().splitlines()))


def write(name, text):
    (FOLDER / name).write_text(text)
    return FOLDER / name


def table(heading, words):
    lines = "".join(f"R{i},{CARD},{DAY} 07:30,钾,4.1,mmol/L,{word}\n" for i, word in enumerate(words))
    return [write("table.csv", f"报告单号,身份证号,采样时间,项目名称,结果,单位,{heading}\n{lines}")]


def messages(ending, words):
    return [write("messages.hl7", "".join(
        f"MSH|^~\\&|HL7|H|||{TIME}||ORU^R01|M{i}|P|2.5.1||||||UNICODE UTF-8\rPID|1||{CARD}^^^^NI\rOBR|1||R{i}|E^电解质|||{TIME}\r"
        f"OBX|1|NM|2823-3^钾^LN||4.1|mmol/L|||||{ending.format(word)}\r" for i, word in enumerate(words)))]


def documents(element, words):
    return [write(f"{i}.xml", f"""<ClinicalDocument xmlns="urn:hl7-org:v3"><code code="C0007"/><effectiveTime value="{TIME}"/>
<recordTarget><patientRole><id root="2.16.156.10011.1.33" extension="R{i}"/><patient><id root="2.16.156.10011.1.3" extension="{CARD}"/></patient></patientRole></recordTarget>
<component><structuredBody><component><section><entry><organizer><component><observation><code code="DE04.30.019.00"/>
<effectiveTime value="{TIME}"/><value>LAB.K</value>{element.format(word)}</observation></component><component><observation><code code="DE04.30.015.00"/>
<value value="4.1" unit="mmol/L"/></observation></component></organizer></entry></section></component></structuredBody></component></ClinicalDocument>""")
            for i, word in enumerate(words)]


def huren(*words):
    return objects(run_at(HOME, "--json", *words, codes=(0, 1)).stdout)


def fate_of(report):
    if report is None:
        return "waits"
    if report["action"] == "withdraw" or report["items"][0]["status"] in ("cancelled", "entered-in-error"):
        return "withdrawn"
    if report["items"][0]["status"] in ("preliminary", "registered"):
        return "not final"
    return "final" if report["action"] == "publish" else "waits"


def warns(report):
    return fate_of(report) != "final" or bool(report["items"][0].get("specimen_state"))


def check(route, make, form, expected, *options, judge=fate_of):
    reports = {r.get("report_id"): r for r in huren("import", "--dry-run", *options, *make(form, expected))}
    assert "R0" in reports, (route, reports)
    found = {word: judge(reports.get(f"R{i}")) for i, word in enumerate(expected)}
    return [f"{route}: {word} is {found[word]}, not {fate}" for word, fate in expected.items() if found[word] != fate]


def test_every_word_has_its_fate_by_every_route():
    Network(WORK, 1, HR_HTTP="no", HR_OFFLINE="1")
    statuses = [(word, row) for row in rows("statuses") if row["status"] for word in row["words"].split("|")]
    everywhere = {word: FATES[row["status"]] for word, row in statuses} | KNOWN
    unconfirmed = {word: "waits" for word, row in statuses if row["confirm"] == "yes"}
    of_specimen = everywhere | {word: "final" for word, row in statuses if row["scope"] == "stage"} | HARMLESS
    conditions = {word: True for row in rows("conditions") for word in f"{row['words']}|{row['stems']}".split("|") if word}
    STATE = '<entryRelationship><observation><code code="DE04.50.135.00" displayName="标本状态"/><value>{}</value></observation></entryRelationship>'
    huren("source", "add", "lis", *table("报告状态", ["已审核"]), "--column=报告状态=status", "--yes")
    wrong = [*check("HL7", messages, "{}", everywhere),
             *check("table", table, "报告状态", everywhere),
             *check("profile", table, "报告状态", everywhere | unconfirmed, "--sender", "lis"),
             *check("WS/T 500", documents, '<statusCode code="{}"/>', everywhere),
             *check("specimen in WS/T 500", documents, STATE, of_specimen),
             *check("specimen in a table", table, "标本状态", of_specimen),
             *check("specimen as a result", messages, "F\rOBX|2|ST|S^标本状态||{}||||||F",
                    {word: fate != "final" for word, fate in of_specimen.items()} | conditions, judge=warns),
             *check("condition in WS/T 500", documents, STATE, conditions, judge=warns),
             *check("condition in a table", table, "标本性状", conditions, judge=warns)]
    assert not wrong, "\n".join(wrong)

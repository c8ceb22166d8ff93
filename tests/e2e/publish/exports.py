"""A made-up laboratory's day, and the ways to export it.  Nothing here knows Huren: the truth is a list of rows at each export."""
import csv
import dataclasses
import datetime
import io
import itertools
import json
import random

DAY = datetime.datetime.combine(datetime.date.today() + datetime.timedelta(days=2), datetime.time())
EXPORTS = 10 * 60 + 30, 13 * 60, 16 * 60  # All times are minutes since the day began.
FINAL, CORRECTED, VOID = "已审核", "已更正", "作废"

# A test has a local code, a unit and an interval.  The last test of a panel is only done as an add-on.
TESTS = {"钾": ("105", "mmol/L", "3.50-5.30"), "钠": ("121", "mmol/L", "137.0-147.0"), "氯": ("113", "mmol/L", "99.0-110.0"),
         "肌酐": ("102", "umol/L", "57.0-81.0"), "尿素": ("117", "mmol/L", "3.10-7.50"), "尿酸": ("109", "umol/L", "210-350"),
         "丙氨酸氨基转移酶": ("111", "U/L", "9.0-40.0"), "白蛋白": ("103", "g/L", "40.0-55.0"), "总胆红素": ("124", "umol/L", "5.0-21.0"),
         "总胆固醇": ("107", "mmol/L", "3.00-5.18"), "甘油三酯": ("119", "mmol/L", "0.50-1.70"), "残粒脂蛋白指数": ("101", "U/L", "10.0-30.0"),
         "高密度脂蛋白胆固醇": ("126", "mmol/L", "1.10-1.90"),
         "血红蛋白": ("204", "g/L", "130-150"), "血小板计数": ("207", "10^9/L", "125-350"), "白细胞计数": ("201", "10^9/L", "3.50-9.50")}
CHEMISTRY = {"电解质": ["钾", "钠", "氯"], "肾功能": ["肌酐", "尿素", "尿酸"], "肝功能": ["丙氨酸氨基转移酶", "白蛋白", "总胆红素"],
             "血脂": ["总胆固醇", "甘油三酯", "残粒脂蛋白指数", "高密度脂蛋白胆固醇"]}  # No catalog has 残粒脂蛋白指数.
BLOOD = {"血常规": ["血红蛋白", "血小板计数", "白细胞计数"]}
PARTS = {"胸部CT平扫": ["两肺未见异常。", "右肺上叶结节。"], "上腹部CT平扫": ["肝胆胰脾未见异常。", "肝右叶囊肿。"], "头颅CT平扫": ["颅内未见异常。", "左侧基底节腔隙灶。"]}
NAMES = "林小禾 沈一苇 顾青川 方知秋 陆南星 许望舒 唐雨桐".split()
EVENTS = "nothing", "add_test", "add_panel", "rerun_same", "rerun_other", "correct", "void_panel", "void_tube", "reissue", "secret"
STUDY_EVENTS = "study_nothing", "study_correct", "study_void"


def at(minutes, form="%Y-%m-%d %H:%M"):
    return (DAY + datetime.timedelta(minutes=minutes)).strftime(form)


@dataclasses.dataclass(frozen=True)
class Row:
    """One result as the laboratory's system holds it.  A part of an examination has no specimen, and its value is its impression."""
    patient: int
    barcode: str
    number: str
    sample: str
    specimen: str
    panel: str
    test: str
    value: str
    drawn: int
    reported: int
    status: str = FINAL
    secret: bool = False
    key = property(lambda row: (row.test, at(row.drawn)))  # This is all that identifies one of a patient's results.
    order = property(lambda row: (row.barcode, row.panel))
    name = property(lambda row: NAMES[row.patient % len(NAMES)])


@dataclasses.dataclass
class Story:
    """One patient's rows at each export."""
    event: str
    rows: list
    patient = property(lambda story: story.rows[0][0].patient)


def card(patient):
    digits = f"420581{1950 + patient % 40}0{1 + patient % 9}1{patient % 7}{patient % 1000:03}"
    return digits + "10X98765432"[sum(int(digit) * 2 ** (17 - n) for n, digit in enumerate(digits)) % 11]


class Laboratory:
    def __init__(self, seed):
        self.dice, self.patients, self.serials = random.Random(seed), itertools.count(1), itertools.count(1)
        self.samples = {"血清": itertools.count(1), "全血": itertools.count(1)}  # Each bench counts from 1 every day.

    def measure(self, test, unlike=None):
        low, high = TESTS[test][2].split("-")
        while (value := f"{self.dice.uniform(float(low), float(high)):.{len(low.partition('.')[2])}f}") == unlike:
            pass
        return value

    def numbers(self, specimen):
        return dict(number=f"{at(0, '%y%m%d')}{next(self.serials):04}", sample=str(next(self.samples[specimen])))

    def panel(self, tube, panel, reported, is_numbered):
        """The rows of a panel, under the tube's numbers or under its own."""
        tube = dataclasses.replace(tube, panel=panel, reported=reported, **self.numbers(tube.specimen) if is_numbered else {})
        return [dataclasses.replace(tube, test=test, value=self.measure(test)) for test in (CHEMISTRY | BLOOD)[panel][:-1]]

    def release(self, export):
        return EXPORTS[export] - self.dice.randrange(5, 90)

    def tube(self, patient, specimen, drawn):
        return Row(patient, f"88{next(self.serials):08}", specimen=specimen, panel="", test="", value="", drawn=drawn, reported=0, **self.numbers(specimen))

    def story(self, event):
        dice, patient, change = self.dice, next(self.patients), dataclasses.replace
        tube, is_numbered = self.tube(patient, "血清", drawn := dice.randrange(7 * 60, 8 * 60 + 30)), dice.random() < 0.35
        panels, is_at_once = dice.sample(list(CHEMISTRY), dice.choice([1, 2, 2, 3])), dice.random() < 0.5
        first, rows = self.release(0), []
        for n, panel in enumerate(panels):
            rows += self.panel(tube, panel, first if is_at_once or n == 0 else self.release(dice.choice([0, 0, 1])), is_numbered and n > 0)
        if dice.random() < 0.4:
            rows += self.panel(self.tube(patient, "全血", drawn), "血常规", self.release(0), False)
        if dice.random() < 0.15:  # The ward draws the first panel again at noon.
            rows += self.panel(self.tube(patient, "血清", 11 * 60), panels[0], self.release(1), False)
        yesterday = []
        if dice.random() < 0.15:  # An inpatient had the same daily number yesterday.
            old = change(tube, barcode="77" + tube.barcode[2:], number=at(-1, "%y%m%d") + tube.number[6:], drawn=drawn - 24 * 60)
            yesterday = self.panel(old, panels[0], first - 24 * 60, False)

        when = 1 if event == "reissue" else dice.choice([1, 2])
        one = dice.choice([row for row in rows if row.barcode == tube.barcode and row.reported < EXPORTS[when - 1]])
        exports = []
        for export, moment in enumerate(EXPORTS):
            now, added = self.release(export), []
            step = event if export == when else "rerun_other" if event == "reissue" and export == 2 else "nothing"
            if step == "add_test":
                added = [change(one, test=(test := CHEMISTRY[one.panel][-1]), value=self.measure(test), reported=now)]
            elif step == "add_panel":
                added = self.panel(tube, dice.choice([panel for panel in CHEMISTRY if panel not in panels]), now, is_numbered)
            elif step in ("rerun_other", "correct"):
                rows = [change(row, value=self.measure(row.test, row.value)) if row.key == one.key else row for row in rows]
            if step in ("add_test", "rerun_same", "rerun_other", "correct"):  # The panel is reviewed again.
                rows = [change(row, reported=now, status=CORRECTED if step == "correct" and row.key == one.key else FINAL) if row.order == one.order else row for row in rows]
            elif step in ("void_panel", "reissue"):
                rows = [change(row, status=VOID) if row.order == one.order else row for row in rows]
            elif step == "void_tube":
                rows = [change(row, status=VOID) if row.barcode == one.barcode else row for row in rows if row.barcode != one.barcode or row.reported < moment]
            elif step == "secret":
                rows = [change(row, secret=True) if row.order == one.order else row for row in rows]
            rows += added
            exports.append(yesterday + [row for row in rows if row.reported < moment])
        return Story(event, exports)

    def study(self, event):
        dice, number = self.dice, f"CT{at(0, '%y%m%d')}{next(self.serials):04}"
        scan = Row(next(self.patients), number, number, number, "", "", "", "", dice.randrange(8 * 60, 9 * 60), EXPORTS[0] - dice.randrange(5, 60))
        rows = [dataclasses.replace(scan, panel=part, test=part, value=PARTS[part][0]) for part in dice.sample(list(PARTS), dice.choice([2, 2, 3]))]
        one = dice.choice(rows)
        changes = dict(study_nothing={}, study_void=dict(status=VOID), study_correct=dict(status=CORRECTED, value=PARTS[one.test][1], reported=EXPORTS[1] - 20))[event]
        later = [dataclasses.replace(row, **changes) if row == one else row for row in rows]
        return Story(event, [rows, later, later])

    def day(self, rounds):
        """Every event happens `rounds` times, and half as often to examinations.  An ordinary day has far fewer events."""
        events = self.dice.sample(EVENTS * rounds, len(EVENTS) * rounds)
        return [self.story(event) for event in events] + [self.study(event) for event in STUDY_EVENTS * ((rounds + 1) // 2)]


@dataclasses.dataclass(frozen=True)
class Way:
    sort: str = "panel"  # or "code", "oldest" or "newest"
    scope: str = "day"  # or the "tube", "panel" or "row" that has changed
    files: str = "one"  # or one for each "panel"
    title: str = "panel"  # or "none", the "bench", or the tube's panels "joined"
    numbers: tuple = ("报告单号",)
    routes: tuple = ("plain",) * 3  # or "source", "database", "hl7_panel", "hl7_tube", "fhir" or "page", for each export


TWO_NUMBERS = "条码号", "样本号"
WAYS = dict(by_panel=Way(), by_code=Way(sort="code"), oldest_first=Way(sort="oldest"), newest_first=Way(sort="newest"),
            changed_panels=Way(scope="panel"), changed_rows=Way(scope="row"), file_per_panel=Way(files="panel"), joined_title=Way(title="joined"),
            untitled=Way(title="none"), untitled_changes=Way(title="none", sort="code", scope="row"), daily_numbers=Way(title="none", numbers=("样本号",)),
            source=Way(routes=("source",) * 3), source_changes=Way(routes=("source",) * 3, scope="panel"),
            plain_then_source=Way(routes=("plain", "source", "source")),
            plain_then_source_two_numbers=Way(routes=("plain", "source", "source"), numbers=TWO_NUMBERS),
            source_then_plain_two_numbers=Way(routes=("source", "plain", "plain"), numbers=TWO_NUMBERS),
            hl7_panels=Way(routes=("hl7_panel",) * 3, scope="panel"), hl7_tube=Way(routes=("hl7_tube",) * 3, scope="tube", title="bench"),
            hl7_tube_joined=Way(routes=("hl7_tube",) * 3, scope="tube", title="joined"), database=Way(routes=("database",) * 3),
            database_joined=Way(routes=("database",) * 3, title="joined"), fhir=Way(routes=("fhir",) * 3, scope="panel"))
ON_A_PAGE = dict(page=Way(routes=("page",) * 3), page_changes=Way(routes=("page",) * 3, scope="panel", sort="newest"))


def groups(rows, key):
    found = {}
    for row in rows:
        found.setdefault(key(row), []).append(row)
    return list(found.values())


def chosen(way, now, before):
    """The rows of an export, in its order.  Only the first export and a database have yesterday's."""
    unit = dict(day=lambda row: 0, tube=lambda row: row.barcode, panel=lambda row: row.order, row=lambda row: row)[way.scope]
    changed = {unit(row) for row in set(now) - set(before)}
    rows = [row for row in now if (way.scope == "day" or unit(row) in changed) and (row.drawn > 0 or not before or "database" in way.routes)]
    order = dict(panel=lambda row: row.panel, code=lambda row: TESTS.get(row.test, [row.test])[0], oldest=lambda row: row.reported, newest=lambda row: -row.reported)
    return sorted(rows, key=lambda row: (row.patient, order[way.sort](row)))


def title(way, row, now, number=lambda row: row.number):
    if way.title == "joined":
        return "+".join(dict.fromkeys(other.panel for other in now if other.patient == row.patient and number(other) == number(row)))
    return row.panel if way.title == "panel" else {"血清": "生化", "全血": "临检"}.get(row.specimen, "")


def cells(way, row, now):
    who, when = dict(身份证号=card(row.patient), 姓名=row.name), dict(报告时间=at(row.reported), 状态=row.status)
    if not row.specimen:
        numbers = dict(报告单号=row.number) | (dict(影像号=row.sample) if row.sample != row.number else {})
        return numbers | who | dict(检查项目=row.test, 检查时间=at(row.drawn), 检查所见="所见从略。", 诊断意见=row.value, 报告医师="鲁一舟", 审核医师="闻修文") | when
    code, unit, interval = TESTS[row.test]
    numbers = {heading: dict(报告单号=row.number, 条码号=row.barcode, 样本号=row.sample)[heading] for heading in way.numbers}
    panel = {} if way.title == "none" else dict(组合名称=title(way, row, now))
    return numbers | who | panel | dict(标本类型=row.specimen, 项目代码=code, 项目名称=row.test, 结果=row.value, 单位=unit, 参考区间=interval, 采样时间=at(row.drawn)) | when | dict(保密="否是"[row.secret])


def table(rows):
    text = io.StringIO()
    writer = csv.DictWriter(text, list(rows[0]))
    writer.writeheader()
    writer.writerows(rows)
    return text.getvalue()


def tables(way, rows, now):
    """Pairs of a system and a file's text."""
    files = groups(rows, lambda row: (bool(row.specimen), way.files == "panel" and row.panel))
    return [("lis" if rows[0].specimen else "ris", table([cells(way, row, now) for row in rows])) for rows in files]


def messages(way, route, rows, now, sent):
    """One message for each tube.  It has an order for each panel, or one for the tube, whose number is then the barcode."""
    stamp, text = lambda minutes: at(minutes, "%Y%m%d%H%M"), ""
    for serial, tube in enumerate(groups(rows, lambda row: row.barcode)):
        text += (f"MSH|^~\\&|{'LIS' if tube[0].specimen else 'RIS'}|H|||{stamp(sent)}||ORU^R01|{sent}-{serial}|P|2.5||||||UNICODE UTF-8\r"
                 f"PID|1||{card(tube[0].patient)}^^^^NNCHN||{tube[0].name}\r")
        is_whole = route == "hl7_tube" and tube[0].specimen
        for n, order in enumerate([tube] if is_whole else groups(tube, lambda row: row.panel), 1):
            one, statuses = order[0], {row.status for row in order}
            number, service = (one.barcode, title(way, one, now, lambda row: row.barcode)) if is_whole else (one.number, one.panel)
            text += (f"ORC|RE{'|' * 27}{'R' * any(row.secret for row in order)}\rOBR|{n}||{number}|^{service}|||{stamp(one.drawn)}{'|' * 8}{one.specimen}{'|' * 7}"
                     f"{stamp(max(row.reported for row in order))}||{'LAB' if one.specimen else 'CT'}|{'X' if statuses == {VOID} else 'C' if CORRECTED in statuses else 'F'}\r")
            for k, row in enumerate(order, 1):
                code, unit, interval = TESTS.get(row.test, ("", "", ""))
                what = f"NM|{code}^{row.test}" if row.specimen else "TX|^诊断意见"
                text += f"OBX|{k}|{what}||{row.value}|{unit.replace('^', '*')}|{interval}||||{'FCD'[(FINAL, CORRECTED, VOID).index(row.status)]}\r"
    return text


def resources(serial, order):
    """A DiagnosticReport for one panel or examination, with all that it refers to."""
    one, statuses = order[0], {row.status for row in order}
    words = {FINAL: "final", CORRECTED: "corrected", VOID: "entered-in-error"}
    common = dict(subject={"reference": f"Patient/p{serial}"}, effectiveDateTime=at(one.drawn, "%FT%T+08:00"),
                  issued=at(max(row.reported for row in order), "%FT%T+08:00"))
    report = dict(resourceType="DiagnosticReport", id=f"r{serial}", identifier=[{"value": one.number}], code={"text": one.panel}, **common,
                  status=words[VOID if statuses == {VOID} else CORRECTED if CORRECTED in statuses else FINAL],
                  meta={"security": [{"code": "R" if one.secret else "N"}]},
                  category=[{"coding": [{"system": "http://terminology.hl7.org/CodeSystem/v2-0074", "code": "LAB" if one.specimen else "RAD"}]}])
    yield dict(resourceType="Patient", id=f"p{serial}", name=[{"text": one.name}],
               identifier=[{"system": "urn:oid:2.16.156.10011.1.3", "value": card(one.patient)}])
    if not one.specimen:
        yield report | dict(conclusion=one.value)
        return

    yield report | dict(specimen=[{"reference": f"Specimen/s{serial}"}], result=[{"reference": f"Observation/o{serial}-{n}"} for n in range(len(order))])
    yield dict(resourceType="Specimen", id=f"s{serial}", type={"text": one.specimen})
    for n, row in enumerate(order):
        code, unit, interval = TESTS[row.test]
        yield dict(resourceType="Observation", id=f"o{serial}-{n}", status=words[row.status], code={"coding": [{"code": code, "display": row.test}]},
                   valueQuantity={"value": f"<{row.value}>", "unit": unit}, referenceRange=[{"text": interval}], **common)


def bundle(rows):
    orders = groups(rows, lambda row: row.order)
    entries = [{"resource": resource} for serial, order in enumerate(orders) for resource in resources(serial, order)]
    text = json.dumps(dict(resourceType="Bundle", type="collection", entry=entries), ensure_ascii=False)
    return text.replace('"<', "").replace('>"', "")  # A number keeps its trailing zeros.

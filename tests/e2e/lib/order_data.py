"""Made-up patients for test_order.py: random histories, a typical order, and a stay in intensive care.

usage: order_data.py FOLDER     writes h1.hl7, h2.hl7 and the hospitals' codemap.csv"""
import collections
import datetime
import os
import pathlib
import random
import sys

from messages import BEGUN, card

Test = collections.namedtuple("Test", "loinc name unit low high")
Report = collections.namedtuple("Report", "hospital number hours values")
TESTS = {"LAB." + code: Test(loinc, name, unit.strip("-"), float(low), float(high)) for code, loinc, name, unit, low, high in map(str.split, """
K 2823-3 钾 mmol/L 3.5 5.3;NA 2951-2 钠 mmol/L 137 147;CL 2075-0 氯 mmol/L 99 110;ALT 1742-6 丙氨酸氨基转移酶 U/L 7 40;AST 1920-8 天门冬氨酸氨基转移酶 U/L 13 35;
ALP 6768-6 碱性磷酸酶 U/L 50 135;GGT 2324-2 γ-谷氨酰基转移酶 U/L 7 45;TBIL 14631-6 总胆红素 umol/L 0 21;DBIL 14629-0 直接胆红素 umol/L 0 8;TP 2885-2 总蛋白 g/L 65 85;
ALB 1751-7 白蛋白 g/L 40 55;UREA 22664-7 尿素 mmol/L 2.6 7.5;CREA 14682-9 肌酐 umol/L 41 73;UA 14933-6 尿酸 umol/L 155 357;WBC 6690-2 白细胞 10*9/L 3.5 9.5;
RBC 789-8 红细胞 10*12/L 3.8 5.1;HGB 718-7 血红蛋白 g/L 115 150;HCT 4544-3 红细胞压积 % 35 45;MCV 787-2 MCV fL 82 100;MCH 785-6 MCH pg 27 34;MCHC 786-4 MCHC g/L 316 354;
PLT 777-3 血小板 10*9/L 125 350;NEUT.ABS 751-8 中性粒细胞计数 10*9/L 1.8 6.3;NEUT.PCT 770-8 中性粒细胞百分比 % 40 75;LYMPH.ABS 731-0 淋巴细胞计数 10*9/L 1.1 3.2;
LYMPH.PCT 736-9 淋巴细胞百分比 % 20 50;PT 5902-2 PT s 11 14.5;INR 6301-6 INR - 0.8 1.2;APTT 14979-9 APTT s 28 43;TT 3243-3 TT s 14 21;FIB 3255-7 纤维蛋白原 g/L 2 4;
HBA1C 4548-4 糖化血红蛋白 % 4 6""".split(";"))}


def codes(names):
    return ["LAB." + name for name in names.split()]


SALTS, LIVER, KIDNEY = codes("K NA CL"), codes("ALT AST ALP GGT TBIL DBIL TP ALB"), codes("UREA CREA UA")
COUNT, DIFFERENTIAL = codes("WBC RBC HGB HCT MCV MCH MCHC PLT"), codes("NEUT.ABS NEUT.PCT LYMPH.ABS LYMPH.PCT")
CLOTTING = codes("PT INR APTT TT FIB")
# The codes of the HIS, what its code map says of each, and the tests that the HIS means by it.
ORDERS = {"F01": ("血常规", COUNT + ["白细胞分类"]), "F02": ("肝功能", LIVER), "F03": ("肾功能", KIDNEY), "F04": ("钾+钠+氯", SALTS),
          "F05": ("钾", ["LAB.K"]), "F06": ("肝肾功能", LIVER + KIDNEY), "F07": ("糖化血红蛋白", ["LAB.HBA1C"]), "F08": ("转氨酶", LIVER[:2]),
          "N99": ("-", ["N99"])}
PICTURED, OUTPATIENT, INTENSIVE, UNMAPPED, UNKNOWN, ILL, CHRONIC = 1, 2, 3, 4, 5, 7, 8
RANDOM = range(10, 10 + int(os.environ.get("HR_PATIENTS", 30)))


def normal(tests, **others):
    values = {code: float(f"{(TESTS[code].low + TESTS[code].high) / 2:.3g}") for code in tests}
    return values | {"LAB." + name.replace("_", "."): value for name, value in others.items()}


def history(patient):
    dice, reports = random.Random(f"{os.environ['HR_SEED']} {patient}"), []
    for n in range(dice.randrange(8)):
        panel = dice.choice((SALTS, LIVER, KIDNEY, LIVER + KIDNEY + SALTS, COUNT, COUNT + DIFFERENTIAL, COUNT + DIFFERENTIAL, ["LAB.HBA1C"]))
        tests = [code for code in panel if code in DIFFERENTIAL or dice.random() < 0.93] or panel
        values = {code: round(TESTS[code].high * 1.04, 2) if dice.random() < 0.06 else value for code, value in normal(tests).items()}
        values = {code: round(value + n / 100, 2) for code, value in values.items()}  # Equal reports would count as one tube's.
        reports.append(Report(dice.choice(("h1", "h2")), f"R{patient}x{n}", 24 * dice.choice((1, 2, 3, 4, 10, 104)) + n, values))
    return reports


def message(patient, report, more=(), service="检验", section="CH", version=0):
    at, number = f"{BEGUN - datetime.timedelta(hours=report.hours):%Y%m%d%H%M%S}", card(patient)
    reported = f"{BEGUN - datetime.timedelta(hours=report.hours, minutes=-version):%Y%m%d%H%M%S}"
    rows = [f"NM|{t.loinc}^{t.name}^LN||{value:g}|{t.unit}|{t.low:g}-{t.high:g}|" for code, value in report.values.items() for t in [TESTS[code]]]
    if report.hospital == "h2":
        rows = [row.replace("|U/L|", "|IU/L|").replace("|s|", "|秒|") for row in rows]
    return report.hospital, "\r".join([
        f"MSH|^~\\&|LIS|HOSP|HUREN|HUB|{reported}||ORU^R01^ORU_R01|{report.number}.{version}|P|2.5.1||||||UNICODE UTF-8",
        f"PID|1||{number}^^^^NI||王测试||{number[6:14]}|{'M' if int(number[16]) % 2 else 'F'}",
        f"OBR|1|A{report.number}|{report.number}|{service}^{service}^L|||{at}|||||||||||||||{reported}||{section}|F",
        *(f"OBX|{i}|{row}|||F" for i, row in enumerate([*rows, *more], 1)), ""])


def messages():
    for patient in RANDOM:
        yield from (message(patient, report) for report in history(patient))
    for n, values in enumerate((normal(COUNT, WBC=8.9, NEUT_ABS=7.6, NEUT_PCT=85.4, LYMPH_ABS=0.72, LYMPH_PCT=8.1), normal(LIVER), normal(KIDNEY[:2]), normal(CLOTTING))):
        yield message(PICTURED, Report("h1", f"JY260{n}", 24, values))
    yield message(PICTURED, Report("h2", "TH01", 104 * 24, normal([], HBA1C=7.8)))
    yield message(PICTURED, Report("h2", "DJ01", 2, normal([], K=2.4)))
    yield message(PICTURED, Report("h2", "XD01", 2, {}), ["TX|IMP^诊断意见^L||1. 窦性心律，88 次/分。2. T 波低平，V2–V4 导联 U 波增高，请结合血钾。|||"], "心电图", "EC")
    yield message(PICTURED, Report("h1", "CT01", 23, {}), ["TX|IMP^诊断意见^L||1. 右肺下叶斑片状实变，考虑感染。2. 主动脉及冠状动脉钙化。|||"], "胸部CT平扫", "CT")
    yield message(OUTPATIENT, Report("h1", "MZ01", 48, normal(COUNT + DIFFERENTIAL + LIVER + KIDNEY)))
    yield message(OUTPATIENT, Report("h1", "MZ02", 5, {}), ["NM|X9^某院自建指数^L||3|U|1-5|"])
    yield message(UNMAPPED, Report("h1", "WD01", 5, {}), ["NM|X7^血清钾（二号机）^L||4.4|mmol/L|3.5-5.3|"])
    ailing = dict(WBC=15.2, HGB=88, HCT=27, NEUT_PCT=88, LYMPH_PCT=6, ALT=96, AST=120, ALB=28, UREA=19, CREA=260, K=6.9, NA=131, PT=17, INR=1.5, HBA1C=8.4)
    for day in 1, 2, 3:
        yield message(ILL, Report("h1", f"WZ{day}", 24 * day, normal(TESTS, **{code: round(value * (1.02 - day / 50), 1) for code, value in ailing.items()})))
    yield message(CHRONIC, Report("h1", "MB1", 24 * 5, normal(LIVER + KIDNEY, HBA1C=7.9, CREA=71, UA=402, FIB=4.6)))
    yield message(CHRONIC, Report("h1", "MB2", 24 * 110, normal(LIVER + KIDNEY + SALTS, HBA1C=7.1, CREA=45)))
    yield message(CHRONIC, Report("h1", "MB3", 24 * 6, {}), ["TX|IMP^诊断意见^L||未见异常。|||"], "胸部CT平扫", "CT")
    for day in 9, 12, 15, 18, 21, 200:
        yield message(CHRONIC, Report("h2", f"NX{day}", 24 * day, normal(CLOTTING[:2])))
    for day in (*range(1, 9), *range(30, 35)):
        own = [f"NM|Z{k}^某院自建指数{k}^L||{7 if k % 15 == 0 else 3}|U|1-5|" for k in range(120)]
        values = normal(SALTS if day == 30 else TESTS, K=7.1 if day in (1, 33) else 4.4, NA=112 if day == 3 else 140, CREA=300 - 6 * day)
        yield message(INTENSIVE, Report("h1" if day < 30 else "h2", f"ZZ{day}", 24 * day, values), own)


if __name__ == "__main__":
    folder, made = pathlib.Path(sys.argv[1]), list(messages())
    for hospital in "h1", "h2":
        (folder / f"{hospital}.hl7").write_text("".join(text for at, text in made if at == hospital), newline="")
    rows = [f"*,order,{code},{meaning}" for code, (meaning, _) in ORDERS.items()] + ["*,L,心电图,EP.ECG", "*,L,胸部CT平扫,CT.CHEST.PLAIN"]
    (folder / "codemap.csv").write_text("\n".join(["sender,system,local_code,item", *rows, ""]))

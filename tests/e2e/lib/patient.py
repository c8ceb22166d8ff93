"""A made-up inpatient's reports as HL7: panels with a history, a critical potassium, a urine culture and a CT.

usage: patient.py CARD recent|earlier"""
import datetime
import sys

card, part = sys.argv[1:]
NOW = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=8)))
# LOINC, name, unit, reference interval, and the values from the newest to the oldest.
SALTS = """2823-3 钾 mmol/L 3.5-5.3 6.9 5.2 4.6 4.3;2951-2 钠 mmol/L 137-147 139 140 141 140;2075-0 氯 mmol/L 99-110 103 104 102 105"""
CHEMISTRY = """1742-6 丙氨酸氨基转移酶 U/L 7-40 86 52 31 22;1920-8 天门冬氨酸氨基转移酶 U/L 13-35 61 40 27 20;6768-6 碱性磷酸酶 U/L 50-135 96 90 88 91;
2324-2 γ-谷氨酰基转移酶 U/L 7-45 41 36 30 28;14631-6 总胆红素 umol/L <21 14.2 12.9 13.1 11.8;14629-0 直接胆红素 umol/L 0-8 4.1 3.6 3.8 3.2;
2885-2 总蛋白 g/L 65-85 67.0 69.5 71.2 72.0;1751-7 白蛋白 g/L 40-55 33.1 37.4 41.0 43.2;22664-7 尿素 mmol/L 2.6-7.5 18.4 9.9 6.1 5.2;
14682-9 肌酐 umol/L 41-73 236 118 76 71;14933-6 尿酸 umol/L 155-357 466 380 322 301"""
BLOOD = """6690-2 白细胞计数 10*9/L 3.5-9.5 12.8 8.1 6.2 5.9;789-8 红细胞计数 10*12/L 3.8-5.1 3.92 4.05 4.21 4.30;718-7 血红蛋白 g/L 115-150 116 121 128 131;
4544-3 红细胞比容 % 35-45 35.6 37.0 38.8 39.5;787-2 平均红细胞体积 fL 82-100 88.1 88.9 90.2 90.0;785-6 平均红细胞血红蛋白含量 pg 27-34 29.0 29.5 30.1 30.3;
786-4 平均红细胞血红蛋白浓度 g/L 316-354 329 330 332 331;777-3 血小板计数 10*9/L 125-350 188 201 215 220"""
ANTIBIOTICS = "AMP 氨苄西林 >=32 R;CRO 头孢曲松 >=64 R;LVX 左氧氟沙星 >=8 R;SXT 复方新诺明 >=320 R;TZP 哌拉西林/他唑巴坦 32 I;MEM 美罗培南 <=0.25 S;AMK 阿米卡星 <=2 S;NIT 呋喃妥因 <=16 S"
IMPRESSION = "1. 右肺上叶磨玻璃结节，约 8 mm，建议 3 个月后复查。2. 双侧少量胸腔积液。3. 主动脉及冠状动脉钙化。4. 肝右叶低密度灶，恶性不除外，建议增强检查。"


def report(number: str, hours: int, service: str, specimen: str, section: str, rows: list[str]) -> None:
    at = f"{NOW - datetime.timedelta(hours=hours):%Y%m%d%H%M%S}"
    sys.stdout.write("\r".join([
        f"MSH|^~\\&|LIS|HOSP|HUREN|HUB|{at}||ORU^R01^ORU_R01|{number}|P|2.5.1||||||UNICODE UTF-8",
        f"PID|1||{card}^^^^NI||王测试||{card[6:14]}|{'M' if int(card[16]) % 2 else 'F'}",
        f"OBR|1|A{number}|{number}|{service}|||{at}||||||||{specimen}|||||||{at}||{section}|F",
        *(f"OBX|{i}|{row}|||F" for i, row in enumerate(rows, 1)), ""]))


for visit, days in enumerate((0, 24, 75, 150)):
    if (visit < 2) == (part == "recent"):
        for n, (name, specimen, table) in enumerate((("电解质", "血清", SALTS), ("生化", "血清", CHEMISTRY), ("血常规", "全血", BLOOD))):
            rows = [f"NM|{c}^{t}^LN||{values[visit]}|{unit}|{reference}|" for c, t, unit, reference, *values in map(str.split, table.split(";"))]
            report(f"L{visit}{n}", 24 * days + (20 if n else 2), f"P{n}^{name}^L", specimen, "CH", rows)
if part == "recent":
    report("B1", 70, "UC^尿培养^L", "尿液", "MB",
           ["ST|ORG^细菌鉴定^L|1|大肠埃希菌|||", "ST|ESBL^ESBL^L|1|阳性|||",
            *(f"ST|{c}^{t}^L|1|{mic}|ug/mL||{flag}" for c, t, mic, flag in map(str.split, ANTIBIOTICS.split(";")))])
    report("C1", 72, "CT1^胸部CT平扫^L", "", "CT",
           ["TX|FIND^检查所见^L||右肺上叶见磨玻璃结节，边界清。双侧胸腔见少量液性密度影。|||", f"TX|IMP^诊断意见^L||{IMPRESSION}|||"])

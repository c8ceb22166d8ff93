#!/usr/bin/env python3
"""Print the HL7 v2 messages of the demo's last step: full panels of one made-up patient.

usage: panels.py h1|h2|corrected"""
import datetime
import sys

CHINA = datetime.timezone(datetime.timedelta(hours=8))
# LOINC code, name, unit, reference interval, the value at h1, the value at h2
BLOOD = """6690-2 WBC 10*9/L 3.5-9.5 7.9 6.4
789-8 RBC 10*12/L 3.8-5.1 4.21 4.30
718-7 HGB g/L 115-150 126 129
4544-3 HCT % 35-45 38.2 39.0
787-2 MCV fL 82-100 90.7 90.7
785-6 MCH pg 27-34 29.9 30.0
786-4 MCHC g/L 316-354 330 331
777-3 PLT 10*9/L 125-350 231 244"""
CHEMISTRY = """1742-6 ALT U/L 7-40 52 31
1920-8 AST U/L 13-35 30 27
6768-6 ALP U/L 50-135 88 84
2324-2 GGT U/L 7-45 33 29
14631-6 TBIL umol/L 3-21 12.4 11.8
14629-0 DBIL umol/L 0-8 3.9 3.6
2885-2 TP g/L 65-85 71.5 72.0
1751-7 ALB g/L 40-55 42.6 43.1
22664-7 UREA mmol/L 3.1-8.8 5.6 5.2
14682-9 CREA umol/L 41-81 68 66
14933-6 UA umol/L 155-357 301 288
2823-3 K mmol/L 3.5-5.3 4.7 4.2
2951-2 NA mmol/L 137-147 141 140
2075-0 CL mmol/L 99-110 103 104
2000-8 CA mmol/L 2.11-2.52 2.31 2.28
14879-1 PHOS mmol/L 0.85-1.51 1.12 1.09
2601-3 MG mmol/L 0.75-1.02 0.88 0.90"""


def report(hospital: str, number: str, rows: str, days_ago: int, corrected: bool = False) -> str:
    day = (datetime.datetime.now(CHINA) - datetime.timedelta(days=days_ago)).strftime("%Y%m%d")
    taken, done, status = day + "073000", day + ("150000" if corrected else "100000"), "C" if corrected else "F"
    lines = [f"MSH|^~\\&|LAB|{hospital}|||{done}||ORU^R01^ORU_R01|{number}{status}|P|2.5.1||||||UNICODE UTF-8",
             "PID|1||110105196703120026^^^^NI||演示^患者||19670312|F",
             f"OBR|1|A{number}|{number}|{number}^检验|||{taken}|||||||||||||||{done}||CH|{status}"]
    for i, row in enumerate(rows.splitlines()):
        code, name, unit, reference, at_h1, at_h2 = row.split()
        changed = corrected and name == "K"
        value = "6.9" if changed else at_h1 if hospital == "h1" else at_h2
        lines.append(f"OBX|{i + 1}|NM|{code}^{name}^LN||{value}|{unit}|{reference}||||{'C' if changed else 'F'}|||{taken}")
        if name == "PHOS" and hospital == "h1":
            lines.append("NTE|1||标本轻度溶血，建议复查")
    return "\r".join(lines) + "\r"


MESSAGES = {"h1": report("h1", "P101", BLOOD, 2) + report("h1", "P102", CHEMISTRY, 2),
            "h2": report("h2", "P201", BLOOD, 1) + report("h2", "P202", CHEMISTRY, 20),
            "corrected": report("h1", "P102", CHEMISTRY, 2, corrected=True)}
if len(sys.argv) != 2 or sys.argv[1] not in MESSAGES:
    sys.exit(__doc__)
sys.stdout.buffer.write(MESSAGES[sys.argv[1]].encode())

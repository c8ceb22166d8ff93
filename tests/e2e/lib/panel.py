#!/usr/bin/env python3
"""Writes a chemistry panel as an HL7 message.

usage: panel.py PATIENT VERSION [ITEM=VALUE[:FLAG[:STATUS]]...] [NOTE=TEXT] [NAME=TEXT]
Version 0 is the first report.  Later versions mark every row as corrected, as many laboratory
systems do."""
import datetime
import sys

from messages import BEGUN, NAME, card

ROWS = {"K": ("2823-3^钾", "4.7", "3.5-5.3"), "NA": ("2951-2^钠", "140.0", "137-147"),
        "CL": ("2075-0^氯", "101", "99-110")}


def main():
    patient, version = int(sys.argv[1]), int(sys.argv[2])
    given = dict(word.split("=") for word in sys.argv[3:])
    number, status = card(patient), "C" if version else "F"
    at = BEGUN - datetime.timedelta(hours=3)
    examined, reported = (t.strftime("%Y%m%d%H%M%S") for t in (at, at + datetime.timedelta(minutes=30 + version)))
    lines = [f"MSH|^~\\&|LIS|HOSP|HUREN|HUB|{reported}||ORU^R01^ORU_R01|P{patient}V{version}|P|2.5.1||||||UNICODE UTF-8",
             f"PID|1||{number}^^^^NI||{given.get('NAME', NAME)}||{number[6:14]}|{'M' if int(number[16]) % 2 else 'F'}",
             f"OBR|1|A{patient}|P-{patient}|24321-2^电解质^LN|||{examined}|||||||||||||||{reported}||CH|{status}"]
    lines += [f"NTE|1||{given['NOTE']}"] if "NOTE" in given else []
    for i, (item, (code, usual, reference)) in enumerate(ROWS.items(), 1):
        value, flag, own = (given.get(item, usual) + "::").split(":")[:3]
        lines.append(f"OBX|{i}|NM|{code}^LN||{value}|mmol/L|{reference}|{flag}|||{own or status}|||{examined}")
    sys.stdout.buffer.write(("\r".join(lines) + "\r").encode())


main()

#!/usr/bin/env python3
"""Add a potassium report with a PDF file to a laboratory's SQLite database.

usage: laboratory.py DATABASE REPORT CARD CONFIDENTIAL [BYTES OF THE FILE]"""
import datetime
import sqlite3
import sys

path, report, card, held = sys.argv[1:5]
now = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=8))) - datetime.timedelta(minutes=5)
pdf = f"%PDF-1.4\n%{report}{'x' * int((sys.argv + ['0'])[5])}\n%%EOF\n".encode()
with sqlite3.connect(path, timeout=120) as db:  # The node locks the file while it reads.
    db.execute("CREATE TABLE IF NOT EXISTS results (report_id TEXT, resident_card TEXT, examined_at TEXT, item_name TEXT, "
               "value TEXT, unit TEXT, flagged TEXT, attachment BLOB, changed TEXT)")
    db.execute("INSERT INTO results VALUES (?,?,?,'钾','4.10','mmol/L',?,?,?)", (report, card, f"{now:%F %T}", held, pdf, f"{now:%F %T}"))

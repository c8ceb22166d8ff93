#!/usr/bin/env python3
"""The reader of the county and hospital guides.

usage: guide.py workbooks LANGUAGE FOLDER    write the workbooks that the guides show as tables, with dates of today
       guide.py steps LANGUAGE PAGE          print each command of the page's steps on one line, after its step's number
       guide.py runbook LANGUAGE             print the commands that bring a node back
       guide.py type COMMAND...              run it at a terminal and answer its questions; $TYPED gets a line for each
       guide.py page URL TOKEN CARD ITEM     sign in, look a patient up, and print the text of the page
       guide.py accept URL CARD ITEM         order from the demo's start page, accept the first line, and print the page that follows
       guide.py forge INVITATION FIELD VALUE print the invitation with another value and a check that fits it"""
import datetime
import hashlib
import html
import http.cookiejar
import os
import pathlib
import pty
import re
import sys
import urllib.parse
import urllib.request
import zipfile

MANUAL = pathlib.Path(__file__).resolve().parents[3] / "node/manual"
PASSPHRASE = "a passphrase of the official"
OFFICE = "http://schemas.openxmlformats.org/"


def write_workbook(path: pathlib.Path, rows: list[list[str]]) -> None:
    cells = "".join("<row>" + "".join(f'<c t="inlineStr"><is><t>{html.escape(c)}</t></is></c>' for c in row) + "</row>"
                    for row in rows)
    kinds = OFFICE + "officeDocument/2006/relationships"
    link = (f'<Relationships xmlns="{OFFICE}package/2006/relationships">'
            f'<Relationship Id="r1" Type="{kinds}/%s" Target="%s"/></Relationships>')
    with zipfile.ZipFile(path, "w") as z:
        z.writestr("[Content_Types].xml", f'<Types xmlns="{OFFICE}package/2006/content-types"/>')
        z.writestr("_rels/.rels", link % ("officeDocument", "xl/workbook.xml"))
        z.writestr("xl/_rels/workbook.xml.rels", link % ("worksheet", "worksheets/sheet1.xml"))
        z.writestr("xl/workbook.xml", f'<workbook xmlns="{OFFICE}spreadsheetml/2006/main" xmlns:r="{kinds}">'
                   '<sheets><sheet name="Sheet1" sheetId="1" r:id="r1"/></sheets></workbook>')
        z.writestr("xl/worksheets/sheet1.xml",
                   f'<worksheet xmlns="{OFFICE}spreadsheetml/2006/main"><sheetData>{cells}</sheetData></worksheet>')


def of_today(cell: str) -> str:
    """The guides are written in the second half of 2026.  A sample was taken two hours ago, and a round keeps its
    distance in half-years."""
    then = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=8))) - datetime.timedelta(hours=2)
    if re.fullmatch(r"\d{4}-\d\d-\d\d \d\d:\d\d", cell):
        return then.strftime("%Y-%m-%d %H:%M")
    if re.fullmatch(r"\d{4}-\d\d-\d\d", cell):
        half = 2 * (then.year + int(cell[:4]) - 2026) + (then.month > 6) + (int(cell[5:7]) > 6) - 1
        return f"{half // 2}-{1 + 6 * (half % 2):02}-01"
    return cell


def workbooks(language: str, folder: str) -> None:
    for page in ("county", "governing", "hospital"):
        text = (MANUAL / language / f"{page}.md").read_text(encoding="utf-8")
        for name, table in re.findall(r"(?m)^```table (\S+)\n([^`]*)", text):
            rows = [[of_today(cell) for cell in re.split("  +", line)] for line in table.splitlines()]
            if "托管医院" in rows[0]:  # The guide prints two of twenty clinics.
                rows += [[str(420581100 + n), f"第{n}卫生院", *rows[-1][2:]] for n in range(3, 21)]
            write_workbook(pathlib.Path(folder, name), rows)


def steps(language: str, page: str) -> None:
    for section in (MANUAL / language / f"{page}.md").read_text(encoding="utf-8").split("\n## "):
        step = re.match(r"Step (\d)|第(.)步", section)
        for info, block in re.findall(r"^```(.*)\n((?:.*\n)*?)```$", section, re.M) if step else ():
            assert info.split()[0] in ("sh", "table"), f"a step of {page} has a file to type: {info}"
            for command in re.sub(r"\\\n +", "", block).splitlines() if info == "sh" else ():
                print(step[1] or "一二三四五".index(step[2]) + 1, command)


def runbook(language: str) -> None:
    print(re.findall(r"```sh\n([^`]*)", (MANUAL / language / "disaster.md").read_text(encoding="utf-8"))[0], end="")


def type_at_terminal(*command: str) -> int:
    pid, terminal = pty.fork()
    if pid == 0:
        os.execvp(command[0], command)
    line = b""
    while True:
        try:
            said = os.read(terminal, 4096)
        except OSError:  # the command has ended
            break
        sys.stdout.buffer.write(said.replace(b"\r", b""))
        line = (line + said).rsplit(b"\n", 1)[-1]
        asked = line.decode(errors="replace")
        secret = re.search(r"(?i)(passphrase (for|of) .*|again): $|(密码|一次)：$", asked)
        if secret or re.search(r"[?？)）] ?\[[^ ]+\] $", asked):
            setting = "BACKUP" if re.search("backups|备份", asked) else "ALARM"
            needs_yes = asked.endswith("[y/n] ") or bool(re.search("Save this profile|保存这份配置", asked))
            answer = os.environ.get(setting, "") if asked.endswith("[-] ") else "y" * needs_yes
            os.write(terminal, (PASSPHRASE if secret else answer).encode() + b"\n")
            line = b""
            with open(os.environ.get("TYPED", os.devnull), "a", encoding="utf-8") as typed:
                print(asked, file=typed)
    return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])


def new_browser() -> urllib.request.OpenerDirector:
    browser = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))
    browser.addheaders = [("Accept-Language", "zh-CN")]
    return browser


def page(url: str, token: str, card: str, item: str) -> None:
    browser = new_browser()

    def post(path: str, **fields: str) -> str:
        return str(browser.open(url + path, urllib.parse.urlencode(fields).encode(), timeout=60).read().decode())
    proof = re.findall("name=proof value=\"?([0-9a-f]+)", post("login", token=token))[0]
    shown = post("lookup", proof=proof, type="RI", number=card, items=item)
    for path in re.findall('action="/([^"]*basis)"', shown):
        shown = post(path, proof=proof, view=re.findall('name=view value="([^"]+)', shown)[0], basis="treatment", person="D001")
    print(re.sub("<[^>]*>", " ", shown))


def accept(url: str, card: str, item: str) -> None:
    browser = new_browser()

    def post(action: str, **fields: str) -> str:
        return str(browser.open(urllib.parse.urljoin(url, action), urllib.parse.urlencode(fields).encode(), timeout=60).read().decode())
    start = browser.open(url, timeout=60).read().decode()
    shown = post(re.findall('method=post action="([^"]*/demo/[^"]*)"', start)[0], type="RI", number=card, name="", items=item)
    hidden = dict(re.findall(r'<input type=hidden name="?(\w+)"? value="?([^">]*)', shown))
    line = re.findall(r'name="?(\w+)"? value="?accept', shown)[0]
    print(re.sub("<[^>]*>", " ", post(re.findall('action="?(/[^" >]*take)', shown)[0], **hidden, **{line: "accept"})))


def forge(path: str, field: str, value: str) -> None:
    body = re.sub(f"(?m)^{field} .*", f"{field} {value}", pathlib.Path(path).read_text(encoding="utf-8").split("check ")[0])
    print(f"{body}check {hashlib.sha256(('check' + chr(10) + body).encode()).hexdigest()[:16]}")


if __name__ == "__main__":
    todo = {"workbooks": workbooks, "steps": steps, "runbook": runbook, "type": type_at_terminal, "page": page, "forge": forge,
            "accept": accept}
    if len(sys.argv) < 2 or sys.argv[1] not in todo:
        sys.exit(__doc__)
    sys.exit(todo[sys.argv[1]](*sys.argv[2:]))  # type: ignore[operator]

#!/usr/bin/env python3
"""How fast images of another hospital come over a slow line: the first slice after the click, one that is far away while
others load, slices a second beside the archive itself, and the whole study into the own archive beside storescu of dcmtk.

usage: images.py [HUREN [SLICES [MBIT [SIZE]]]]   two hospitals on loopback, an archive (Orthanc) at each, a line of MBIT Mbit/s with
                                           40 ms there and back between them; 0: no line.  Default: 60 slices of 512 x 512,
                                           10 Mbit/s"""
import concurrent.futures
import datetime
import html
import http.client
import json
import os
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
import time
import urllib.parse

from line import Line

HUREN = str(pathlib.Path(sys.argv[1] if len(sys.argv) > 1 else "build/huren").resolve())
SLICES = int(sys.argv[2]) if len(sys.argv) > 2 else 60
MBIT = float(sys.argv[3]) if len(sys.argv) > 3 else 10
SIZE = int(sys.argv[4]) if len(sys.argv) > 4 else 512
DELAY_MS = 20 if MBIT else 0
STUDY = "1.2.826.0.1.3680043.9.77.5"
TOGETHER = 4  # as the page
SOME = 60  # slices that are looked at


def run(*words: str) -> str:
    return subprocess.run(words, check=True, capture_output=True, text=True).stdout


def get(port: int, path: str, body: str | None = None, cookie: str = "", accept: str = "*/*") -> http.client.HTTPResponse:
    connection = http.client.HTTPConnection("127.0.0.1", port)
    connection.request("GET" if body is None else "POST", path, body,
                       {"Cookie": cookie, "Accept": accept, "Content-Type": "application/x-www-form-urlencoded"})
    return connection.getresponse()


def free_port() -> int:
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        return int(s.getsockname()[1])


def archive(folder: pathlib.Path, name: str) -> tuple[subprocess.Popen[bytes], int, int]:
    """The process, its port for HTTP, and that for DICOM."""
    port, dicom = free_port(), free_port()
    config = {"StorageDirectory": str(folder / name), "IndexDirectory": str(folder / name), "HttpPort": port, "DicomPort": dicom,
              "DicomAlwaysAllowStore": True, "AuthenticationEnabled": False, "RemoteAccessAllowed": False,
              "Plugins": ["/usr/share/orthanc/plugins/libOrthancDicomWeb.so"]}
    (folder / f"{name}.json").write_text(json.dumps(config), encoding="utf-8")
    process = subprocess.Popen(["Orthanc", str(folder / f"{name}.json")], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    while True:
        try:
            get(port, "/system").read()
            return process, port, dicom
        except OSError:
            time.sleep(0.1)


def slices(port: int, paths: list[str], cookie: str) -> float:
    """Slices a second, TOGETHER at a time."""
    def one(path: str) -> int:
        while (answer := get(port, path, None, cookie, "image/jpeg")).status == 503:
            time.sleep(0.1)
        return len(answer.read()) if answer.status == 200 else sys.exit(f"images.py: {path}: {answer.status} {answer.read()[:200]!r}")
    begun = time.perf_counter()
    with concurrent.futures.ThreadPoolExecutor(TOGETHER) as pool:
        sizes = list(pool.map(one, paths))
    print(f"  {sum(sizes) // len(sizes) // 1024} KB each", file=sys.stderr)
    return len(paths) / (time.perf_counter() - begun)


def memory(home: pathlib.Path) -> int:
    """Most MiB that the node's process and its children had of their own at a time, each."""
    node = (home / "serve.pid").read_text().strip()
    total = 0
    for one in [node, *pathlib.Path(f"/proc/{node}/task/{node}/children").read_text().split()]:
        total += int(re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{one}/status").read_text())[1])
    return total // 1024


def measure(folder: pathlib.Path, pacs: int, card: str) -> None:
    home = folder / "a" / "h2"
    url = json.loads(run(HUREN, "--home", str(home), "--json", "status"))["listen"]["http"]
    port = int(url.rsplit(":", 1)[1])
    token = run(HUREN, "--home", str(home), "token", "new", "--role", "doctor").strip()
    cookie = get(port, "/login", urllib.parse.urlencode({"token": token})).getheader("Set-Cookie", "").split(";")[0]

    def page(path: str) -> str:
        return get(port, path, None, cookie).read().decode()

    def post(path: str, form: dict[str, str]) -> str:
        answer = get(port, path, urllib.parse.urlencode(form), cookie)
        return answer.getheader("Location") or sys.exit(f"images.py: {path}: {answer.status} {html.unescape(answer.read().decode())[-600:]}")

    proof = re.search(r"name=proof value=(\w+)", page("/"))[1]
    view = post("/lookup", {"proof": proof, "type": "RI", "number": card, "items": "CT.CHEST.PLAIN"})
    before = memory(folder / "a" / "h1")
    begun = time.perf_counter()
    film = post("/images", {"proof": proof, "view": view.rsplit("/", 1)[1], "row": "0"})
    page(film)
    get(port, film + "/0/0/auto", None, cookie).read()
    print(f"first slice {time.perf_counter() - begun:.2f} s after the click, study of {SLICES} slices")
    some = range(min(SOME, SLICES - 1))
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        ahead = pool.submit(slices, port, [f"{film}/0/{n}/auto" for n in some], cookie)
        time.sleep(0.5)
        begun = time.perf_counter()
        while get(port, f"{film}/0/{SLICES - 1}/auto", None, cookie).status == 503:
            time.sleep(0.1)
        print(f"the last slice {time.perf_counter() - begun:.2f} s after it was asked for, while {TOGETHER} others load")
        through = ahead.result()
    direct = slices(pacs, [f"/dicom-web/studies/{STUDY}/series/{STUDY}.1/instances/{STUDY}.1.{n + 1}/rendered?window=40,400,linear&quality=85"
                           for n in some], "")
    print(f"{through:.1f} slices a second, {through / direct:.2f} of what the archive gives without a line")
    print(f"{memory(folder / 'a' / 'h1') - before} MiB more at the node that shows them")


def copy(folder: pathlib.Path, look: list[str], dicom: int) -> None:
    """The whole study into the own archive, beside storescu over a line like it."""
    begun = time.perf_counter()
    run("storescu", "+sd", "127.0.0.1", str(Line(dicom, MBIT, DELAY_MS).port), str(folder / "ct"))
    plain = time.perf_counter() - begun
    result = json.loads(subprocess.run(look, capture_output=True, text=True, check=False).stdout)["results"][0]
    home = ["--home", str(folder / "a" / "h2"), "--json", "images"]
    homes = [folder / "a" / name for name in ("h1", "h2")]
    before = [memory(one) for one in homes]
    begun = time.perf_counter()
    task = json.loads(run(HUREN, *home, result["origin"], str(result["leaf"]), "--keep", "B1"))["task"]
    while (state := json.loads(run(HUREN, *home, "--kept", str(task))))["state"] == "copying":
        time.sleep(0.1)
    ours = time.perf_counter() - begun
    print(f"{[memory(one) - was for one, was in zip(homes, before)]} MiB more at the nodes of both while it was copied")
    print(f"{state['done']} of {SLICES} images copied ({state['state']}) in {ours:.1f} s, storescu {plain:.1f} s: {ours / plain:.2f}")


def connect(folder: pathlib.Path, pacs: list[int]) -> None:
    """Both nodes get an archive, and h2 reaches h1 by the slow line alone."""
    for home, port in zip(("h1", "h2"), pacs):
        config = folder / "a" / home / "config.yaml"
        run("scripts/alliance.sh", "stop", str(config.parent))
        text = config.read_text(encoding="utf-8")
        known, own = int(re.search(r"listen: \S*:(\d+)", text)[1]), free_port()
        text = re.sub(r"(listen: \S*:)\d+", rf"\g<1>{own}", text)
        config.write_text(text.replace("\nnetworks:", f"\npacs: http://127.0.0.1:{port}/dicom-web\nnetworks:"), encoding="utf-8")
        if home == "h1":
            Line(own, MBIT, DELAY_MS, known)
    for home in "h1", "h2":
        run("scripts/alliance.sh", "start", str(folder / "a" / home))


def main() -> None:
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        archives = [archive(folder, "one"), archive(folder, "two")]
        try:
            card = run(sys.executable, "tests/e2e/lib/messages.py", "--card", "1").strip()
            run(sys.executable, "tests/e2e/lib/dicom.py", str(folder / "ct"), f"study={STUDY}", f"slices={SLICES}", f"size={SIZE}", "noise=40",
                f"patient={card}", "birth=", "sex=")
            run("storescu", "+sd", "127.0.0.1", str(archives[0][2]), str(folder / "ct"))
            os.environ["HUREN"] = HUREN
            run("scripts/alliance.sh", "up", str(folder / "a"), "2")
            connect(folder, [a[1] for a in archives])
            day = datetime.date.today() - datetime.timedelta(days=2)
            (folder / "r.csv").write_text("检查号,身份证号,互认项目代码,检查项目,检查结论,检查时间,StudyInstanceUID\n"
                                          f"E1,{card},CT.CHEST.PLAIN,胸部CT平扫,正常,{day} 10:00,{STUDY}\n", encoding="utf-8")
            run(HUREN, "--home", str(folder / "a" / "h1"), "import", str(folder / "r.csv"))
            look = [HUREN, "--home", str(folder / "a" / "h2"), "--json", "lookup", "--patient", f"RI:{card}", "--item", "CT.CHEST.PLAIN"]
            while '"images_here":true' not in subprocess.run(look, capture_output=True, text=True, check=False).stdout.replace(" ", ""):
                time.sleep(0.5)
            measure(folder, archives[0][1], card)
            copy(folder, look, archives[1][2])
        finally:
            subprocess.run(["scripts/alliance.sh", "down", str(folder / "a")], check=False, stderr=subprocess.DEVNULL)
            for process, _, _ in archives:
                process.terminate()
                process.wait()


if __name__ == "__main__":
    main()

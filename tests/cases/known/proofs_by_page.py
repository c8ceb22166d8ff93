"""A physician and medical affairs download their proofs, and an auditor verifies them, all on pages.  No download holds what its user may not read."""
import io
import pathlib
import re
import shutil
import urllib.parse
import zipfile

import offices
from case_steps import A, KEY, hl7, home, look, must, need, publish, run, sees, size, spread, text, today, up, work
from harness import HUREN
from network import RI

offices.HUREN, offices.ALLIANCE = HUREN, A


def grounds(doctor, patient):
    """Return the address of a new order's page, and the links of its evidence files."""
    order = doctor.post("/lookup", type="RI", number=RI(patient)[3:], items="LAB.K", encounter="outpatient")
    assert "4.1" in order.text, order.text
    base = "/lookup/" + re.search(r"name=view value=(\w+)", order.html)[1]
    return base, re.findall(r'href="([^"]+\.hre)"', doctor.get(base + "/grounds").html)


def verdict(auditor, file):
    verdict.page = auditor.upload("/verify", file)
    return re.sub("<[^>]+>", "", re.search("<h1>(.*)</h1>", verdict.page.html)[1])


def results(doctor, auditor):
    for patient in 1, 4:
        publish("h1", f"R{patient}", patient, "4.10")
    must("h1", "import", "--hold", hl7("R2", 2, "4.10"))
    must("h1", "release", "--patient", RI(2), "--to", "h2")
    publish("h1", "R3", 3, "4.10", more=["NM|2075-0^氯^LN||103|mmol/L|99-110"])
    spread("h1")
    sees("h2", 2, "4.10")
    base, (link,) = grounds(doctor, 1)
    accesses = len(must("h2", "audit", "who", "--patient", RI(1)))
    evidence = doctor.ask(link)
    assert len(must("h2", "audit", "who", "--patient", RI(1))) > accesses + 1, "the download is not logged"
    assert re.fullmatch(r"Verified: this result of Potassium was issued by Hospital 1 on \S+, and no correction or withdrawal is known", verdict(auditor, evidence))
    assert all(words in verdict.page.text for words in ("欧阳测试", "4.10 mmol/L", "is the same", "What is not proven")), verdict.page.text
    at = len(evidence) // 2
    assert verdict(auditor, evidence[:at] + bytes([evidence[at] ^ 1]) + evidence[at + 1:]).startswith("Not verified") and "欧阳" not in verdict.page.text
    assert verdict(auditor, b"a letter").startswith("Not checked")
    auditor.ask(link, status=404)

    # A restricted report has none, even if it was released to this hospital.
    restricted, links = grounds(doctor, 2)
    assert not links
    doctor.ask(restricted + "/0.hre", status=403)

    # What was offered is refused once the patient opts out, or a row that nobody ordered counts as sensitive.
    (opted_out,), (mixed,) = grounds(doctor, 4)[1], grounds(doctor, 3)[1]
    must("h1", "optout", "out", "--patient", RI(4))
    doctor.ask(opted_out, status=409)
    source = pathlib.Path(home("authority"), "policy.yaml")
    source.write_text(source.read_text().replace("settings:", "settings:\n  sensitive: [LAB.CL]"))
    must("authority", "charter", "build", "policy", source, "--version", "2", "-o", "policy.charter")
    must("authority", "charter", "sign", "policy.charter", *KEY)
    must("h2", "charter", "adopt", "policy.charter")
    assert not grounds(doctor, 3)[1]
    doctor.ask(mixed, status=409)

    publish("h1", "R1", 1, "4.30", "C")
    spread("h1")
    doctor.ask(link, status=409)
    assert re.fullmatch("Take note: .*, but it was corrected later", verdict(auditor, evidence))


def logs(auditor):
    def export():
        must("h2", "log", "tiles", "exch", work + "/tiles")
        return pathlib.Path(shutil.make_archive(work + "/tiles", "zip", work + "/tiles")).read_bytes()

    need(lambda: size("regulator", "h2", "exch") == size("h2", "h2", "exch"), "the auditor lacks the log")
    archive = export()
    while verdict(auditor, archive).endswith("that this node has"):  # The recall has added an entry meanwhile.
        archive = export()
    said = verdict.page.text
    files = zipfile.ZipFile(io.BytesIO(archive))
    entries = files.read("checkpoint").split()[1].decode()
    assert f"Verified: Hospital 2 signed this log of {entries} entries, and none was altered or left out" in said
    pathlib.Path(work, "log.zip").write_bytes(archive)
    for command in ("verify",), ("audit", "verify"):
        assert must("regulator", *command, "log.zip")[-1]["sound"]

    def packed_in(*folders):
        packed = io.BytesIO()
        with zipfile.ZipFile(packed, "w") as out:
            for folder in folders:
                for name in files.namelist():
                    out.writestr(f"{folder}/{name}", files.read(name))
        return packed.getvalue()

    assert verdict(auditor, packed_in("交换日志")) == verdict(auditor, archive)
    assert verdict(auditor, packed_in("one", "two")).startswith("Not checked"), "one of two exports stands for both"
    pathlib.Path(work, "folder.zip").write_bytes(packed_in("tiles"))
    assert must("regulator", "audit", "verify", "folder.zip")[-1]["sound"]

    changed = io.BytesIO()
    with zipfile.ZipFile(changed, "w", zipfile.ZIP_DEFLATED) as out:
        for name in files.namelist():
            out.writestr(name, files.read(name).replace(b"LAB.K", b"LAB.X"))
    assert verdict(auditor, changed.getvalue()).startswith("Not verified") and not run("regulator", "audit", "ledger")
    assert verdict(auditor, archive[:-30]).startswith("Not checked")
    assert verdict(auditor, text("h2", "log", "prove", "exch", 0).encode()) == "Verified: Hospital 2 wrote this entry into its log"


def ledger(commission):
    """Two patients' orders of two tests each were repeated without a reason."""
    for patient in 5, 6:
        publish("h1", f"R{patient}", patient, "4.10", more=["NM|2951-2^钠^LN||141|mmol/L|137-147"])
    spread("h1")
    for patient in 5, 6:
        look("h2", patient, "--item", "LAB.K", "--item", "LAB.NA")
        for result in look.answer["results"]:
            must("h2", "outcome", result["decisions"][0]["decided"], "repeated", "--anyway")
    need(lambda: size("regulator", "h2", "exch") == size("h2", "h2", "exch"), "the auditor lacks the log")
    run("regulator", "audit", "find", codes=(1,))
    group = today()[:7] + "-h2-reason"
    assert [f["what"] for f in must("regulator", "audit", "ledger", group)] == ["the repeat states none of the reasons that the rules list"] * 4
    rows = commission.get("ledger/x." + group).rows("Cases")
    assert [(sorted(r["Item"].split(", ")), r["Problem"]) for r in rows] == [(["Potassium", "Sodium"], "no reason was given for the repeat")] * 2, rows
    first = must("regulator", "audit", "ledger", group)[0]
    proof = commission.ask("/entry.proof", urllib.parse.urlencode({"exch": first["log"], "entry": first["entry"], "proof": commission.proof}).encode())
    assert verdict(commission, proof).startswith("Verified") and "Repeated, without a reason" in verdict.page.text


def scenario():
    up(HR_HOSTED="h2", HR_HTTP="yes")
    auditor = offices.Office("regulator", "auditor")
    results(offices.Office("h2", "doctor"), auditor)
    logs(auditor)
    ledger(offices.Office("regulator", "commission"))
    assert re.fullmatch(r"Take note: .* but the file lacks \d+ later ones that this node has", verdict(auditor, pathlib.Path(work, "log.zip").read_bytes()))

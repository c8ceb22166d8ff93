"""An erasure takes her waiting reports and nobody else's, holds although it found nothing, and reaches a repeated backup."""
import glob

from case_steps import carry, edit, erase, hl7, must, pdf, potassium, publish, run, stored, table, text, up, waiting, work, write
from messages import card
from network import RI


def reports(patient):
    return must("h1", "optout", "status", "--patient", RI(patient))[0]["reports"]


def scenario():
    up(usb=True)
    carry()
    publish("h1", "R1", 1, "4.10", number="4711", file=pdf("hers"))
    publish("h1", "R2", 2, "4.10", file=pdf("his"))
    publish("h1", "4711", 0, "4711", "Z", number="4712")
    publish("h1", "R4", 3, "4.20", "Z", more=[f"ST|NOTE^家属||{card(1)}||"])
    run("h1", "import", edit(hl7("R5", 0, "4.20", number="4711"), "欧阳测试", "司马测试"))
    hers, his = (open(hl7(f"R{6 + patient}", patient, "4.30", "Z"), newline="").read() for patient in (1, 4))
    run("h1", "import", write("two.hl7", hers + his.partition("\r")[2]))
    run("h1", "import", table("short.csv", potassium("R8", 0, "4.40", 病历号="4711", 姓名="欧阳测试", 采样时间="2999-01-01 08:00:00")))
    run("h1", "import", write("broken.hl7", f"MSH|broken {card(1)}\r"))
    assert waiting("h1") == 6, run.said
    must("h1", "backup", work + "/backup", "--unencrypted")
    assert len(stored(work + "/backup")) == 2
    erase("h1", 1)
    left = "".join(text("h1", "quarantine", "show", record["id"]) for record in must("h1", "quarantine", "list"))
    assert waiting("h1") == 4 and all(f"||{number}|" in left for number in ("4711", "R4", "R5", "R10")) and "|R7|" not in left, left
    assert (reports(1), reports(4)) == (0, 1), "only the other patient keeps a stand-in"
    must("h1", "quarantine", "drop", "--all")
    assert reports(4) == 0, "the stand-in outlives its message"

    must("h1", "backup", work + "/backup", "--unencrypted")
    assert len(stored(work + "/backup")) == 1
    assert glob.glob(work + "/backup/**/data.mdb", recursive=True) == [work + "/backup/2/store/data.mdb"]
    must("elsewhere", "restore", work + "/backup")

    assert "--take-again" in text("h1", "erase", "--patient", RI(5), "--reason", "wish", "--yes", codes=(1,))
    for options in ["--dry-run"], []:
        run("h1", "erase", "--patient", RI(6), "--reason", "wish", *options, codes=(1,))
    old = publish("h1", "R11", 5, "4.50")
    publish("h1", "R12", 6, "4.60")
    assert (reports(5), reports(6)) == (0, 1)
    must("h1", "erase", "--patient", RI(5), "--take-again")
    must("h1", "import", old)
    assert reports(5) == 1

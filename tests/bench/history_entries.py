"""The tasks that history.py times, in the order in which they run."""
from collections.abc import Callable, Iterator
from typing import NamedTuple

import panels
from history_stage import OF_PEER, OWN, SPECIAL, UNNAMED, Stage, report, shown, until

Steps = Callable[[Stage], Iterator[None]]  # It prepares, yields, does the work that counts, and may yield again to check that.


class Entry(NamedTuple):
    name: str
    steps: Steps
    reads_everything: bool = False


def only(work: Callable[[Stage], object]) -> Steps:
    def steps(stage: Stage) -> Iterator[None]:
        yield
        work(stage)
    return steps


def command(*words: str) -> Steps:
    return only(lambda stage: stage.command(*words))


def page(path: str) -> Steps:
    return only(lambda stage: stage.page(path))


def list_unmapped(stage: Stage) -> Iterator[None]:
    yield
    assert ",T1," in stage.command("import", "--unmapped"), "a rare code is missing"


def import_new_test(stage: Stage) -> Iterator[None]:
    yield
    stage.load([report("N2", SPECIAL + 101, 2, extra=("T3", "肌酸激酶"))])
    yield
    stage.wait_for_result(SPECIAL + 101, "LAB.CK")


def mapping(code: str, name: str, item: str, oldest_patient: int) -> Steps:
    def steps(stage: Stage) -> Iterator[None]:
        listed = stage.page("/codes").form("/codes/list", "search").fill(search=code).send()
        agreement = listed.form("/codes/list", "key0").fill(new0=name).send().form("/codes/agreed")
        yield
        shown(agreement.send())
        yield
        stage.wait_for_result(oldest_patient, item)
    return steps


def identify_patient(stage: Stage) -> Iterator[None]:
    table = stage.net.file("patients.csv", f"病历号,身份证号,姓名\nP{UNNAMED:08},{panels.card(UNNAMED)},王测试\n")
    yield
    stage.command("import", "--patients", table)
    stage.wait_for_result(UNNAMED, "LAB.K")


def export_log(stage: Stage) -> Iterator[None]:
    yield
    stage.command("log", "tiles", "exch", stage.work / "tiles")
    assert (stage.work / "tiles/checkpoint").exists(), "no checkpoint"


def audit_after_renewal(stage: Stage) -> Iterator[None]:
    stage.command("audit", "oversight")
    stage.change_quality("renew", "quality")
    yield
    stage.command("audit", "oversight")


def list_decisions(stage: Stage) -> Iterator[None]:
    """Four tests failed many months ago, and ALT has just failed.  The physicians who accepted an ALT since then must be named."""
    stage.enter_round("LAB.K LAB.CREA LAB.HBA1C LAB.TC", [330, 240], "no")
    stage.enter_round("LAB.ALT", [7], "no")
    until("the count has ended", lambda: not stage.net.network("h1")["impact"]["running"], 900)
    yield
    assert "alanine" in stage.page("/todo/decisions").text.lower(), "the decisions after the newest failure are not listed"


def second_backup(stage: Stage) -> Iterator[None]:
    stage.command("backup", stage.work / "backup", "--unencrypted")
    stage.load([report("N3", SPECIAL + 102, 2)])
    yield
    stage.command("backup", stage.work / "backup", "--unencrypted")


ENTRIES = (
    Entry("huren status", command("status")),
    Entry("GET /todo", page("/todo")),
    Entry("huren lookup", command("lookup", "--patient", "RI:" + panels.card(OF_PEER), "--item", "LAB.K", "--person", "D1")),
    Entry("huren import, one report", only(lambda stage: stage.load([report("N1", SPECIAL + 100, 2)]))),
    Entry("huren audit who", command("audit", "who", "--patient", "RI:" + panels.card(OWN + 1))),
    Entry("GET /quarantine", page("/quarantine")),
    Entry("GET /codes", page("/codes")),
    Entry("huren import --unmapped", list_unmapped),
    Entry("POST /quarantine, Retry all", only(lambda stage: shown(stage.page("/quarantine").form("/quarantine", "retry").fill(do="retry").send()))),
    Entry("huren import, one report with a new test", import_new_test),
    Entry("POST /codes, a first mapping of five reports", mapping("T1", "乳酸脱氢酶", "LAB.LDH", SPECIAL)),
    Entry("POST /codes, a changed mapping of five reports", mapping("T2", "脂肪酶", "LAB.LPS", SPECIAL + 10)),
    Entry("then one waiting patient is identified", identify_patient),
    Entry("huren erase --dry-run", command("erase", "--patient", "RI:" + panels.card(OWN + 2), "--dry-run"), reads_everything=True),
    Entry("huren recall overdue", command("recall", "overdue")),
    Entry("huren log tiles exch", export_log, reads_everything=True),
    Entry("then a round in which all passed", only(lambda stage: stage.enter_round("LAB.CA", [3], "yes"))),
    Entry("huren audit oversight, after a renewal", audit_after_renewal),
    Entry("GET /todo/decisions, after a second failed round", list_decisions),
    Entry("huren backup, the second one", second_backup, reads_everything=True),
)

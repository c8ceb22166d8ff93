"""A member leaves a county that exchanges by drive."""
import re
import shlex
import subprocess
import urllib.parse

from drive_county import CODE, NAME, when
from drive_steps import TWO, admit, correct, found_with_result, notices, order, recognize, restore, sign, tasks, use_release, verdict
from founded import words
from network import RI

OLD = ""  # This means the last release.  A scenario may name another.
THREE = *TWO, "t2"


def follow_advice(c, h):
    """The clerk runs each task's command, makes the calls that it lists, and tells the physicians."""
    for task in c.todo(h):
        if task["kind"] in ("recall", "critical_correction") and task["level"] != "watch":
            for number in set(re.findall(r"huren recall done (\d+)", c.text(h, *task["command"].split()[1:]))):
                c.must(h, "recall", "done", number)
        elif task["kind"] == "used":
            for use in (use for row in notices(c, h, "heard") for use in row["uses"] if use.get("decided")):
                c.must(h, "outcome", use["decided"], "read")
        elif task["kind"] == "unlinked":
            sign(c, "link", task["about"])


def urgent_kinds(c, h):
    return {task["kind"] for task in c.todo(h) if task["level"] == "now"} - {"stopped"}


def files_for(c, maker, reader):
    return [row for row in c.json(maker, "bundle", "exchange", c.stick) if CODE[reader] in row.get("for", [])]


def township_leaves_and_returns(c):
    """The third hospital, t2, is an auditor of the last release."""
    use_release(c, OLD, "t2")
    c.found(THREE).at(0, 9)
    roles = c.write("roles.csv", ["institution,roles", f"{CODE['t2']},hospital;auditor"])
    sign(c, "edit", "--table", roles)
    for patient in 1, 3, 4:
        c.publish("t1", f"R{patient}", patient)
    c.publish("county", "R2", 2)
    c.courier(1)
    recognize(c, "county", 1)
    recognize(c, "t1", 2)
    c.courier(2)

    sign(c, "edit", CODE["t1"], "--standing", "suspended")
    c.must("t1", "backup", "backup", "--unencrypted")
    sign(c, "remove", CODE["t1"])
    correct(c, "t1", 4.9)
    correct(c, "county", 4.8, patient=2)
    (file,) = files_for(c, "county", "t1")
    assert file["entries"] + file["records"] == 0, f"the former member gets results: {file}"
    for day in 3, 4:
        c.courier(day)
    for h in TWO:
        assert [bool(row["acknowledged_at"]) for row in notices(c, h, "told")] == [True], f"{h}: {c.said}"
    (heard,) = notices(c, "t1", "heard")
    assert not any(use.get("new_value") for use in heard["uses"]), f"the former member reads a new value: {heard}"
    for h in c.homes:
        c.text(h, "bundle", "exchange", c.stick, codes=(0,))

    restore(c, "t1", days=(5, 6, 7))
    correct(c, "t1", 5.1)
    c.must("t1", "erase", "--patient", RI(3), "--reason", "wish", "--yes")
    c.courier(8)
    order(c, "t2", 1)
    assert c.values() == ["5.1"], f"after its restore, the former member cannot correct: {c.values()}"
    follow_advice(c, "t1")
    assert urgent_kinds(c, "t1") == {"outside"}, c.said

    refusal = c.text("office", "network", "edit", CODE["t1"], "--standing", "listed", codes=(1,))
    assert "network invite" in refusal, refusal
    admit(c, "t1")
    assert verdict(c, patient=4) == "barred", "the readmission lifted the suspension"
    sign(c, "edit", CODE["t1"], "--standing", "listed")
    assert verdict(c, patient=4) == "must", c.said
    for day in 9, 10:
        c.courier(day)
    for h in c.homes:
        follow_advice(c, h)
        assert not urgent_kinds(c, h), f"{h}: {c.said}"
    for audit in ("verify", "exch"), ("replay",), ("reconcile",):
        c.must("t2", "audit", *audit)


def earlier_removal_is_a_task(c):
    use_release(c, OLD, "office")
    found_with_result(c, "t1")
    sign(c, "remove", CODE["t1"])
    assert verdict(c) == "must", "the last release ended the listing"

    use_release(c, OLD)
    c.at(2, 9)
    c.start("office")
    assert "移出互认名单</button>" in c.page("office", "official", "/govern/members"), "the page has no button"
    c.stop()
    (task,) = tasks(c, "office", "former_member")
    assert "NOTHING of it" in sign(c, *task["command"].split()[2:]), "the draft is silent"
    assert verdict(c) == "barred", c.said
    assert c.answer["results"][0]["issuer_left"] == f"{when(1):%F}", "the day of leaving has moved"
    assert not tasks(c, "office", "former_member"), "the task stays"

    c.start("county")
    assert "出具机构已退出本网络" in words(c.order_page("county", 1, "钾")), "the physician is not told"
    c.stop()
    c.courier(3)
    c.must("office", "audit", "replay")


def former_member_answers_by_letter(c):
    found_with_result(c, "t1", options=())
    sign(c, "remove", CODE["t1"])
    order(c, "county", 1)
    c.courier(2)
    order(c, "county", 1)
    assert c.values() == ["4.2"], c.said


def former_member_misses_drive_only_for_a_notice(c):
    found_with_result(c, "t1")
    recognize(c, "county", 1)
    c.courier(2)
    sign(c, "remove", CODE["t1"])
    c.at(40, 9)
    assert not tasks(c, "t1", "silent"), c.said
    correct(c, "t1", 4.9)
    assert tasks(c, "t1", "silent"), "a notice waits, but nobody is asked for the drive"


def revoked_former_member_gets_no_letter(c):
    found_with_result(c, "county")
    recognize(c, "t1", 1)
    c.courier(2)
    correct(c, "county", 4.9)
    c.homes.remove("t1")
    sign(c, "edit", CODE["t1"], "--revoked", when(2, 14).isoformat())
    sign(c, "remove", CODE["t1"])
    (file,) = files_for(c, "county", "t1")
    assert file["letters"] + file["logs"] == 0, file


def former_member_is_called_about_a_critical_value(c):
    """It acknowledges the notice, but can never read the new value."""
    found_with_result(c, "county")
    recognize(c, "t1", 1)
    c.courier(2)
    sign(c, "remove", CODE["t1"])
    correct(c, "county", 6.9)
    c.courier(3)
    assert notices(c, "county", "told")[0]["acknowledged_at"], c.said
    assert tasks(c, "county", "critical_correction"), "the task vanished unseen"
    follow_advice(c, "county")
    assert not urgent_kinds(c, "county"), c.said


def one_call_after_a_new_key(c, side="telephone"):
    """The removal brings a new network key, so the correction takes two entries.  Either number records all its calls."""
    def open_numbers():
        return {row["side"]: row["by"] for row in c.json("county", "recall", "list", "--open")}

    found_with_result(c, "county")
    recognize(c, "t1", 1)
    c.courier(2)
    sign(c, "remove", CODE["t1"])
    correct(c, "county", 6.9)
    first = open_numbers()
    assert first["told"] != first["telephone"], first
    c.must("county", "recall", "done", first[side])
    assert not urgent_kinds(c, "county"), c.said
    for number in first.values():
        assert "没有这个编号的待办" in c.text("county", "recall", "done", number, codes=(2,))

    c.at(3, 9)
    correct(c, "county", 7.4)
    c.json("county", "recall", "done", first[side])
    assert "critical_correction" in urgent_kinds(c, "county"), "the earlier number ended the task of a later correction"


def one_call_by_the_number_of_the_notice(c):
    one_call_after_a_new_key(c, "told")


def tasks_about_a_closed_hospital_end(c):
    found_with_result(c, "clinic", (*TWO, "clinic"))
    recognize(c, "t1", 1)
    c.courier(2)
    c.homes.remove("t1")
    sign(c, "remove", CODE["t1"])
    for value in 4.9, 5.0:
        c.publish("clinic", "R1", 1, examined=when(0, 8), status="corrected", K=value)
        c.exchange("county")
        assert urgent_kinds(c, "county") == {"recall"}, f"the correction to {value} raises no task"
        follow_advice(c, "county")
        assert not urgent_kinds(c, "county"), c.said
    assert all(row["telephoned_by"] and row["telephoned_at"] for row in notices(c, "clinic", "told")), c.said

    c.courier(9)
    assert c.json("office", "recall", "overdue")[-1]["overdue"] == 2, "the auditor misses no acknowledgement"


def dispute_of_a_closed_hospital_can_be_answered(c):
    found_with_result(c, "county")
    order(c, "t1", 1)
    c.must("t1", "doubt", c.decided()[0], "value")
    c.courier(2)
    c.homes.remove("t1")
    sign(c, "remove", CODE["t1"])
    assert urgent_kinds(c, "county") == {"doubt"}, c.said
    (doubt,) = c.json("county", "doubt", "list", "--open")
    c.must("county", "doubt", "answer", doubt["doubt"], "confirmed")
    assert not urgent_kinds(c, "county"), c.said


def later_user_raises_a_new_task(c):
    found_with_result(c, "county", THREE)
    recognize(c, "t1", 1)
    c.courier(2)
    recognize(c, "t2", 1)
    c.exchange("t2")
    c.publish("county", "R1", 1, examined=when(0, 8), status="corrected", K=6.9)
    (task,) = tasks(c, "county", "critical_correction")
    done = c.must("county", "recall", "done", task["about"])[0]
    assert done["hospitals"] == {CODE[h]: NAME[h] for h in ("t1", "t2")}, done
    assert not urgent_kinds(c, "county"), c.said
    c.text("county", "recall", "done", task["about"], codes=(2,))

    c.exchange("county")
    assert [task["about"] for task in tasks(c, "county", "recall")] == [CODE["t2"]], c.said
    (row,) = notices(c, "county", "telephone")
    assert [contact["institution"] for contact in row["contacts"]] == [CODE["t2"]], row
    c.must("county", "recall", "done", task["about"])


def delivered_correction_can_be_marked_done_once(c):
    found_with_result(c, "county")
    recognize(c, "t1", 1)
    c.courier(2)
    c.publish("county", "R1", 1, examined=when(0, 8), status="corrected", K=6.9)
    (task,) = tasks(c, "county", "critical_correction")
    for day in 3, 4:
        c.courier(day)
    assert not urgent_kinds(c, "county"), c.said

    (done,) = c.must("county", "recall", "done", task["about"])
    assert done["hospitals"] == {}, done
    c.text("county", "recall", "done", task["about"], codes=(2,))
    c.must("county", "audit", "verify")


def advised_commands(c, h):
    """Return the arguments of each command that `recall list` advises at a terminal."""
    command = ["script", "-qec", shlex.join(c.command(h, "recall", "list")), "/dev/null"]
    text = subprocess.check_output(command, env=c.env(h), stdin=subprocess.DEVNULL, text=True)
    return [line.split() for line in re.findall(r"huren (outcome .*)", text)]


def terminal_advice_ends_a_received_correction(c):
    found_with_result(c, "county")
    recognize(c, "t1", 1)
    c.courier(2)
    correct(c, "county", 4.9)
    c.courier(3)
    assert urgent_kinds(c, "t1") == {"used"}, c.said

    (command,) = advised_commands(c, "t1")
    c.must("t1", *command)
    assert not urgent_kinds(c, "t1"), c.said
    assert not advised_commands(c, "t1"), "the advice outlasts the task"


def button_records_one_call(c):
    found_with_result(c, "county", THREE)
    for h in "t1", "t2":
        recognize(c, h, 1)
    c.courier(2)
    correct(c, "county", 4.9)
    c.start("county")
    forms = re.findall(r"(?s)<form.*?</form>", c.page("county", "operator", "/recalls"))
    (form,) = [form for form in forms if CODE["t1"] in form]
    fields = re.findall(r'name=(\w+) value="?([^">]*)', form)
    c.http("county", "/recalls", urllib.parse.urlencode(fields), Cookie=c.cookie)
    assert [task["about"] for task in tasks(c, "county", "recall")] == [CODE["t2"]], c.said
    c.stop()

    c.courier(3)
    told = notices(c, "county", "told")
    assert all(row["acknowledged_at"] for row in told), "a call replaced the signed notice"
    assert [row["institution"] for row in told if row.get("telephoned_by")] == [CODE["t1"]], told


STORIES = [township_leaves_and_returns, earlier_removal_is_a_task, former_member_answers_by_letter, former_member_misses_drive_only_for_a_notice,
           revoked_former_member_gets_no_letter, former_member_is_called_about_a_critical_value, one_call_after_a_new_key,
           one_call_by_the_number_of_the_notice, tasks_about_a_closed_hospital_end, dispute_of_a_closed_hospital_can_be_answered,
           later_user_raises_a_new_task, button_records_one_call, delivered_correction_can_be_marked_done_once,
           terminal_advice_ends_a_received_correction]

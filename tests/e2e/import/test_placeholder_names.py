# Tier: change
# Goal: an unnamed patient's results arrive once she is identified, although her age was only estimated, and a stranger's do not.
# Method: results wait under temporary numbers, which a patient table then links to cards of people who were born in 1950.
from network import ago

# Each row has the name, the birth date, whether the sex is the card's, and what another hospital sees.
STORIES = [
    ("无名氏", "1955-01-01", True, "doubtful"), ("无名氏01", "1938-06-01", None, "doubtful"), ("三无患者", "1962-01-01", True, "doubtful"),
    ("三无患者", "", None, "plain"), ("无名氏", "1950-07-01", True, "plain"),
    ("无名氏", "1963-01-01", True, "nothing"), ("无名氏", "1937-01-01", True, "nothing"), ("无名氏", "1955-01-01", False, "nothing"),
    ("", "1955-01-01", True, "nothing"), ("林小禾", "1955-01-01", True, "nothing"), ("王五", "1950-01-01", True, "nothing")]


def result(patient, name, born, has_own_sex):
    is_male = int(patient.card[16]) % 2 == 1
    sex = "" if has_own_sex is None else "男" if is_male == has_own_sex else "女"
    return dict(报告单号=f"R{patient.serial}", 病历号=f"T{patient.serial}", 姓名=name, 性别=sex, 出生日期=born, 采样时间=ago(0.1), 互认项目代码="LAB.K", 项目名称="钾", 结果="6.9", 单位="mmol/L")


def identify(net, number, card, name):
    net.run("h1", "import", "--patients", net.file("patients.csv", f"病历号,姓名,身份证号\nT{number},{name},{card}\n"))


def seen(net, patient):
    answer = net.ask("h2", "lookup", patient, ["LAB.K"], critical=True)
    if not answer["results"]:
        return "nothing"
    [caveats] = [{caveat["kind"] for caveat in row["caveats"]} for row in answer["results"]]
    assert "critical" in caveats and net.order("h2", patient, ["LAB.GLU"]).launched["interrupt"]
    return "doubtful" if "doubtful" in caveats else "plain"


def release(net):
    net.run("h1", "import", "--retry", codes=(0, 1))
    net.settle()


def test_an_estimated_age_makes_a_result_doubtful(net):
    patients = [net.patient() for _ in STORIES]
    net.publish("h1", [result(patient, *story[:3]) for patient, story in zip(patients, STORIES)], codes=(1,))
    for patient in patients:
        identify(net, patient.serial, patient.card, patient.name)
    release(net)
    assert [story[:3] + (seen(net, patient),) for patient, story in zip(patients, STORIES)] == STORIES


def test_a_reused_temporary_number_gives_nobody_a_strangers_result(net):
    first, second = net.patient(), net.patient()
    identify(net, first.serial, first.card, first.name)
    identify(net, first.serial, second.card, "王五")
    net.publish("h1", [result(first, "无名氏", "1955-01-01", None)], codes=(1,))
    release(net)
    second.name = "王五"
    assert seen(net, first) == seen(net, second) == "nothing"


def test_the_other_sex_is_a_stranger_whatever_the_age(net):
    age = int(ago(0)[:4]) - 1950
    stories = [(age - 8, True, "doubtful"), (age - 8, False, "nothing"), (age, False, "nothing")]
    patients = [net.patient() for _ in stories]
    net.publish("h1", [result(patient, "无名氏", "", has_own_sex) | {"年龄": f"{years}岁"} for patient, (years, has_own_sex, _) in zip(patients, stories)], codes=(1,))
    for patient in patients:
        identify(net, patient.serial, patient.card, patient.name)
    release(net)
    assert [seen(net, patient) for patient in patients] == [story[2] for story in stories]


def test_a_childs_age_is_never_taken_for_an_estimate(net):
    young = net.patient()
    young.card = "110105200801010014"
    identify(net, young.serial, young.card, young.name)
    net.publish("h1", [result(young, "无名氏", "2016-01-01", None)], codes=(1,))
    release(net)
    assert seen(net, young) == "nothing"

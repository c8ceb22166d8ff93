"""Sends the same drawn reports by every route, and prints where the other hospital sees a difference."""
import collections
import copy
import json
import random
import re

from lib import ROUTES, at, is_number, limits, line, nodes, report, result, seen, send

# code, name, unit, reference, and the values that are no plain numbers: normal ones, and after "|" abnormal ones
PANELS = {
    (
        "血常规",
        "全血",
    ): "WBC,白细胞计数,10^9/L,3.50-9.50;RBC,红细胞计数,10^12/L,3.80-5.10;HGB,血红蛋白,g/L,115-150;PLT,血小板计数,10^9/L,125-350;NEP,中性粒细胞百分比,%,40.0-75.0;CRP,C反应蛋白,mg/L,0-6.0,<0.5 2.4|>200",
    ("电解质", "血清"): "K,钾,mmol/L,3.50~5.30;NA,钠,mmol/L,137.0~147.0;CL,氯,mmol/L,99.0~110.0;CA,钙,mmol/L,2.11~2.52",
    ("肝肾功能", "血清"): "ALT,丙氨酸氨基转移酶,U/L,7--40;ALB,白蛋白,g/L,40.0--55.0;CREA,肌酐,μmol/L,41--81;GLU,葡萄糖,mmol/L,3.90--6.10;TBIL,总胆红素,μmol/L,≤21.0,12.4 8.0|46.2",
    ("血脂", "血清"): "TC,总胆固醇,mmol/L,<5.20,4.10 4.87|6.31;TG,甘油三酯,mmol/L,<1.70,1.02|>11.3;HDL,高密度脂蛋白胆固醇,mmol/L,>1.04,1.40|0.82",
    ("凝血功能", "血浆"): "PT,凝血酶原时间,s,9.4-12.5,11.0|>120;INR,国际标准化比值,,0.80-1.20;FIB,纤维蛋白原,g/L,2.00-4.00;DD,D-二聚体,mg/L FEU,0-0.55,<0.19 0.30|>35.2",
    ("甲状腺功能", "血清"): "TSH,促甲状腺激素,mIU/L,0.27-4.20,2.150|<0.005 >100;FT4,游离甲状腺素,pmol/L,12.00-22.00",
    ("血气分析", "动脉血"): "PH,酸碱度,,7.350-7.450,7.400|7.281;BE,剩余碱,mmol/L,-3.0-3.0,-1.2 0.0|-9.4;PCO2,二氧化碳分压,mmHg,35.0-45.0",
    (
        "尿常规",
        "尿液",
    ): "UPRO,尿蛋白,,阴性,阴性 -|2+ ± +-;UGLU,尿葡萄糖,,阴性,阴性 -|+++ 1+;USG,尿比重,,1.003-1.030,1.020 1.010|>=1.035;UWBC,镜检白细胞,/HP,0-5,0-2 1~3 未见|10-15 20~30 满视野;UCOL,颜色,,,淡黄色|红色",
    ("乙肝五项", "血清"): "SAG,乙型肝炎表面抗原,IU/mL,0-0.05,0.00 <0.03 阴性(0.01)|>250.00 阳性(182.4);EAG,乙型肝炎e抗原,,阴性,阴性(-) 阴性|弱阳性 阳性(+)",
    ("乙肝DNA", "血清"): "DNA,乙型肝炎病毒DNA,IU/mL,<1.0E+02,<1.0E+02 低于检测下限|3.52E+05 2.1×10^6",
    ("自身抗体", "血清"): "ANA,抗核抗体,,<1:100,<1:100 阴性|1:320 1:1000;RF,类风湿因子,IU/mL,0-20,<9.8|86.0",
    ("血型", "全血"): "ABO,ABO血型,,,A型 O B|AB型;RHD,Rh(D)血型,,,阳性|阴性",
}


def drawn_result(rng, text):
    code, name, unit, reference, *words = text.split(",")
    low, high = limits(reference)
    abnormal = rng.random() < 0.2
    if words:
        value = rng.choice(words[0].split("|")[abnormal].split())
    else:
        value = f"{rng.choice([float(low) * 0.85, float(high) * 1.25]) if abnormal else rng.uniform(float(low), float(high)):.{len(high.partition('.')[2])}f}"
    number = value.lstrip("<>=")
    flag = "" if not abnormal or not reference else "A" if not is_number(number) else "L" if low and float(number) < float(low) else "H"
    return result(code, name, value, unit, reference, flag)


def culture():
    return [
        x
        for organism, drugs in (("大肠埃希菌", [(">=64", "R"), ("<=0.25", "S"), ("<=4/4", "S")]), ("肺炎克雷伯菌", [("<=1", "S"), (">=16", "R"), ("32/4", "I")]))
        for x in [result("ORG", "细菌鉴定", organism, organism=organism)]
        + [result(c, n, v, "μg/mL", "", f, organism=organism) for (c, n), (v, f) in zip((("CRO", "头孢曲松"), ("MEM", "美罗培南"), ("TZP", "哌拉西林/他唑巴坦")), drugs)]
    ]


def draw(rng, n):
    """The versions of one report, and the name of what happens to it."""
    kind = n % (len(PANELS) + 2)
    if kind == len(PANELS):
        r = report("尿培养及药敏", "尿液", culture())
    elif kind > len(PANELS):
        r = report("胸部CT平扫", "", [], findings="右肺上叶见结节，直径4~6mm，CT值<-600HU。\n纵隔居中。", impression="1.右肺上叶磨玻璃结节。\n2.建议3~6个月复查。")
    else:
        (service, specimen), tests = list(PANELS.items())[kind]
        r = report(service, specimen, [drawn_result(rng, t) for t in tests.split(";")])
        remark = rng.randrange(12)
        r["note"] = {0: "本报告仅对所检测的标本负责", 1: "输液侧采血，建议复查"}.get(remark, "")
        r["state"] = {2: "轻度溶血", 3: "合格"}.get(remark, "") if "血" in specimen else ""
        r["results"][0]["note"] = {4: "已复查", 5: "结果与临床不符"}.get(remark, "")
    event = rng.choice(["none"] * 6 + ["changed", "changed", "withdrawn", "finalized", "unreviewed", "one withdrawn", "resent"])
    later = copy.deepcopy(r) | {"reported": at(1, 15)}
    if event == "changed" and kind < len(PANELS):  # It has a new value, and no status that says so.
        while later["results"][0]["value"] == r["results"][0]["value"]:
            later["results"][0] = drawn_result(rng, tests.split(";")[0])
    elif event == "one withdrawn" and len(r["results"]) > 1:
        later["results"][-1]["status"] = "W"
    elif event == "finalized":
        r["status"] = "P"
    elif event == "resent":
        later = r
    else:
        later["status"] = "R" if event == "unreviewed" else "W"
    return event, [r] if event == "none" else [r, later]


def meaning(r):
    """What matters to the physician, without differences of spelling."""

    def plain(text):
        return re.sub(r"[ =]", "", text or "").translate(str.maketrans("~≤≥", "-<>")).replace("--", "-")

    value, everything = plain(r.get("value")), json.dumps({k: v for k, v in r.items() if k != "decisions"}, ensure_ascii=False)
    return dict(
        item=r.get("item"),
        value=value + plain(r.get("unit")) * bool(re.search(r"\d", value)),
        reference=plain(r.get("reference")),
        flags=tuple(r.get("flags") or ()),
        side=r.get("interval"),
        critical=r.get("critical"),
        preselected=r["preselected"],
        final=r["status"] in ("final", "corrected"),
        time=r.get("examined_at"),
        kind=r.get("kind"),
        text=plain(r.get("findings")) + plain(r.get("impression")) if r.get("kind") != "laboratory" else "",
        doubt=r.get("doubtful") or r.get("contradicted"),
        says=tuple(w for w in ("溶血", "输液侧", "临床不符", "大肠埃希菌", "肺炎克雷伯菌") if w in everything),
    )


def compare_routes(seed, count):
    sets = {}
    for route in ROUTES:
        rng = random.Random(seed)
        sets[route] = [draw(rng, n) for n in range(count)]
        for step in (0, 1):
            send(route, [v[step] for _, v in sets[route] if step < len(v)])
    nodes.settle()
    differing, odd_routes, results = 0, collections.Counter(), 0
    for n, (event, versions) in enumerate(sets["csv"]):
        views = {route: {json.dumps(meaning(r), ensure_ascii=False): r for r in seen(sets[route][n][1][0]["card"])} for route in ROUTES}
        usual = collections.Counter(frozenset(v) for v in views.values()).most_common(1)[0][0]
        odd, results = [route for route in ROUTES if set(views[route]) != usual], results + len(usual)
        model = next(v for v in views.values() if set(v) == usual)
        differing += bool(odd)
        odd_routes.update(odd)
        for route in odd:
            print(
                f"report {n} ({versions[0]['service']}, {event}) by {route}:",
                *(f"\n    most: {line(model[k])}" for k in sorted(usual - set(views[route]))[:2]),
                *(f"\n    here: {line(views[route][k])}" for k in sorted(set(views[route]) - usual)[:2]),
            )
    print(f"{differing} of {len(sets['csv'])} reports ({results} standing results) differ by some route:", dict(odd_routes))
    assert differing == 0 and results > 0, dict(odd_routes)

"""Two days of cultures in five layouts, whose operator answers only what she is asked.

The names of the columns come from the public classes that LAYOUTS names.  The joins, the Chinese headings and all
values are made up."""
import lib
from asked import connect, table
from lib import at, report, result

STERILE = "培养48小时无细菌生长"
COLI = {"大肠埃希菌": [("氨苄西林", ">=32", "R"), ("头孢曲松", "<=1", "S"), ("复方新诺明", "<=20", "S")]}
STAPH = {"金黄色葡萄球菌": [("苯唑西林", "<=0.25", "S"), ("万古霉素", "1", "S")]}
MRSA = {"金黄色葡萄球菌": [("苯唑西林", ">=4", "R"), ("万古霉素", "1", "S")]}
KLEBSIELLA = {"肺炎克雷伯菌": [("头孢曲松", ">=64", "R"), ("亚胺培南", "2", "I")]}
# Each culture has its title, its specimen, and its isolates on both days.
CULTURES = [
    ("血培养", "全血", {}, COLI),
    ("血培养", "静脉血", {"金黄色葡萄球菌": []}, STAPH),
    ("血培养", "全血", STAPH, MRSA),
    ("血培养", "全血", {"革兰阴性杆菌": []}, KLEBSIELLA),
    ("血培养", "全血", {}, {}),
    ("尿培养", "中段尿", COLI, KLEBSIELLA),
    ("尿培养", "尿液", {}, {}),
    ("痰培养", "痰", KLEBSIELLA, KLEBSIELLA | STAPH),
    ("痰培养", "痰", COLI | KLEBSIELLA, COLI | KLEBSIELLA),
    ("真菌培养", "痰", {"白色念珠菌": []}, {"白色念珠菌": [("氟康唑", "<=1", "S")]}),
]
HEAD = "身份证号={card}=resident_card 姓名={name}=name 采样时间={collected}=examined_at 报告时间={reported}=reported_at "
ORDER = "标本类型={specimen}=specimen 检查项目={service}=service "
# Each layout has its form, and the columns of a report, an isolate and a drug.
LAYOUTS = {
    "LisDetailInfoModel": (
        "csv", "labNum={number}=report_id 标本类型={specimen}=specimen itemName={service}=item_name",
        "microorganismName={organism}=organism cultureResult={verdict}=value",
        "antibioticName={test}=item_name antibioticQualitativeResult={flag}=flags "
        "antibioticQuantitativeResult={value}=value bacteriostatDiameter"),
    "LAB_MICRO_RESULT": (
        "database", "TEST_NO={number}=report_id SPCM_TYPE={specimen}=specimen TEST_PACKAGE_NAME={service}=service "
        "TEST_ITEM_NAME={service}=item_name UPDATED_AT={reported}",
        "MICRO_RESULT_NAME={finding}=organism",
        "MICRO_MED={test}=item_name RESULT1={value}=value RESULT2={flag}=flags"),
    "AppMicro": (
        "nested", ORDER + "报告单号={number}=report_id",
        "MicroName={organism}=organism MicroNo={key} MicroDesc={verdict}=value",
        "AnitName={test}=item_name MethodName=MIC=method SusQuan={value}=value Suscept={flag}=flags"),
    "T_MICROBE_SUSCEPT_RES": (
        "xlsx", ORDER + "test_report_no={number}=report_id",
        "bacteria_id={key} bacteria_name={finding}=organism",
        "drug_susceptible_name={test}=item_name bacteriostatic_concentrate={value}=value "
        "drug_susceptibible_code={flag}=flags bacteriostat_ring"),
    "TbJyxjjg": (
        "lists", ORDER + "jybgjllsh={number}=report_id",
        "xjdh={key} xjmc={organism}=organism jcjgwz={verdict}=value",
        "xjdh={key} ymmc={test}=item_name yjnd={value}=value jcjg={flag}=flags yjhzj"),
}


def records_of(name, reports):
    """Return the records of a layout, and each column's true field."""
    form, of_report, of_isolate, of_drug = LAYOUTS[name]
    fields, records = {}, []

    def cells(columns, r, organism="", drug=("", "", "")):
        row = result("", drug[0], drug[1], flag=drug[2], organism=organism, finding=organism or STERILE,
                     verdict="阳性" if organism else STERILE, key=organism and f"M{ord(organism[0]) % 97}")
        lines, meanings = table(columns, [r | dict(results=[row])])
        fields.update(meanings)
        return lines[0]

    for r in reports:
        top, no_drug = cells(HEAD + of_report, r), dict.fromkeys(cells(of_drug, r), "")
        isolates = [(cells(of_isolate, r, organism), [cells(of_drug, r, organism, drug) for drug in drugs])
                    for organism, drugs in (r["isolates"] or {"": []}).items()]
        if form == "nested":
            records.append(top | {"MicroList": [isolate | {"AnitList": drugs} for isolate, drugs in isolates]})
        elif form == "lists":
            records.append(top | {"xjjg": [i for i, _ in isolates], "ymjg": [d for _, ds in isolates for d in ds]})
        else:
            records += [top | isolate | drug for isolate, drugs in isolates for drug in drugs or [no_drug]]
    return records, fields


def write(name, reports):
    """Return the arguments that name the data, and each column's true field."""
    form, (records, fields) = LAYOUTS[name][0], records_of(name, reports)
    if form == "database":
        return lib.as_database(name, records, "TEST_NO", "UPDATED_AT"), fields
    return [{"csv": lib.as_csv, "xlsx": lib.as_xlsx}.get(form, lib.as_json)(records)], fields


def is_whole(r):
    rows = [x for x in lib.look(r["card"])["results"] if x["status"] != "withdrawn" and not x.get("doubtful")]
    findings = {x.get("organism") or x.get("value") for x in rows if x.get("item")}
    drugs = {(x.get("organism"), x["name"], x.get("value"), x["flags"][0]) for x in rows if x.get("flags")}
    expected_drugs = {(organism, *drug) for organism, rated in r["isolates"].items() for drug in rated}
    is_critical = r["service"] == "血培养" and bool(r["isolates"])
    shown = findings, drugs, any(x.get("critical") for x in rows)
    if shown == (set(r["isolates"] or [STERILE]), expected_drugs, is_critical):
        return True
    print("  WRONG:", r["service"], list(r["isolates"]), [lib.line(x) for x in rows])
    return False


def check_cultures():
    cultures = {name: [report(title, specimen, [], days=days) for title, specimen, *days in CULTURES] for name in LAYOUTS}
    wrong = 0
    for day in 0, 1:
        for name, reports in cultures.items():
            for r in reports:
                r.update(isolates=r["days"][day], collected=at(3, 8), reported=at(2 - day, 10))
            origin, fields = write(name, reports)
            source = name.lower().replace("_", "")
            if day == 0:
                connect(source, origin, fields, {}, reports)
            elif "--database" in origin:
                lib.run("h1", "source", "run", f"{source}{lib.count['round']}")
            else:
                lib.run("h1", "import", "--sender", f"{source}{lib.count['round']}", *origin)
        lib.nodes.settle()
        for name, reports in cultures.items():
            whole = sum(map(is_whole, reports))
            wrong += len(reports) - whole
            print(f"{name}, day {day + 1}: {whole} of {len(reports)} are whole")
    assert wrong == 0

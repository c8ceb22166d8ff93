"""The routes and commands that sweep.py does not time, with the reasons, and those that it does not blame for growing."""


def routes(method: str, paths: str) -> set[str]:
    return {f"{method} {path}" for path in paths.split()}


def commands(names: str) -> set[str]:
    return {"huren " + name.strip() for name in names.split(",")}


REASONS = {
    "it acts on one order that its session holds":
        routes("POST", """/basis /doubt /grounds /noted /outcome /paper /photo /read /result /scan /undo /unpaper /unwarned /en /zh /logout
                          /cds-services/huren-order-select/feedback /cds-services/huren-order-sign/feedback /cds-services/huren-patient-view/feedback"""),
    "it needs images or attachments, which the network lacks; images.py and the row slice measure them":
        routes("GET", "/attachment/ /images/") | routes("POST", "/attachment /images /keep /fhir/ImagingStudy") | commands("images"),
    "it answers a task, finding or mishap that the network does not have":
        routes("POST", "/todo /todo/answers /todo/cancelled /todo/contradictions /todo/limits /todo/mappings /todo/requests /entry.proof /fork.proof /refused.note")
        | routes("GET", "/commission/evidence/ /todo/decisions/") | routes("POST", "/affairs/cases/")
        | commands("log drop, log fork, log retire pub, move, optout confirm, recall done, resume, restore, source dismiss, network link"),
    "it needs a database, a PACS or a receiver of alarms":
        routes("POST", "/setup/test") | commands("alarm, source add lis, source run"),
    "it is another form of an entry that is timed":
        routes("GET", "/fhir/DiagnosticReport/_search") | routes("POST", "/fhir /fhir/Observation"),
    "it only hands out or takes one file, or a fixed text":
        routes("GET", "/drive/file/ /govern/done/ /govern/invitation/ /setup/certificate") | routes("POST", "/drive/piece /fhir/metadata")
        | commands("help, charter, policy"),
    "it works on the files that it is given":
        routes("POST", "/drive/read")
        | commands("""bundle apply, bundle exchange, bundle inspect, audit open, charter build, charter diff, charter keygen, charter merge, charter new,
                      charter sign, policy build, policy check, policy decide, policy explain, policy export, policy mark, policy preview"""),
    "its job is to read whole logs; the rows audit and nights measure that":
        commands("audit export, audit export tables, audit find, audit reconcile, audit replay, audit sample, log tiles, policy simulate"),
    "it drafts or adopts a change of the charter, as network edit and network quality do; the row charter measures large documents":
        commands("""charter adopt, charter members add, charter quality add, policy adopt, keys rotate, network access, network approve, network format,
                    network invite, network items, network keys, network publish, network refuse, network remove, network renew, network sign,
                    network signers, network witnesses"""),
    "it creates a node, or runs until it is stopped": commands("console, demo, init, join, mllp, serve, network create"),
}
EXCUSED = set().union(*REASONS.values())

READS_EVERYTHING = {"huren backup {out} --unencrypted", "huren audit verify"}

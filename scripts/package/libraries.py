#!/usr/bin/env python3
"""Put the loader and every library that a program needs beside it, with their licences and a list of them (CycloneDX).

usage: libraries.py USR ROOT TRIPLET VERSION [LIBRARY.so]...

USR/lib/huren/program is there already; LIBRARY.so: what it loads when it runs. All of it is Debian's, for TRIPLET, and
stands below ROOT."""
import hashlib
import json
import pathlib
import re
import shutil
import subprocess
import sys
from urllib.parse import quote

LICENCES = pathlib.Path("/usr/share/common-licenses")


def needed(path: pathlib.Path) -> list[str]:
    text = subprocess.run(["readelf", "-d", path], check=True, capture_output=True, text=True).stdout
    return re.findall(r"\(NEEDED\).*\[(.+)\]", text)


def put(source: pathlib.Path, to: pathlib.Path) -> None:
    to.parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(source, to)


def file_of(name: str, folder: pathlib.Path, debians: set[pathlib.Path]) -> pathlib.Path:
    """Debian's file for a library.  The name itself may lead to a copy that came with a newer compiler."""
    for path in [folder / name, *sorted(folder.glob(name + ".*"))]:
        if path.resolve() in debians:
            return path.resolve()
    sys.exit(f"libraries.py: {folder / name} is of no package of Debian")


def closure(program: pathlib.Path, folder: pathlib.Path, more: list[str], debians: set[pathlib.Path]) -> dict[str, pathlib.Path]:
    """All libraries of a program, by the names that the loader looks for."""
    found: dict[str, pathlib.Path] = {}
    names = needed(program) + more
    while names:
        name = names.pop()
        if name not in found:
            found[name] = file_of(name, folder, debians)
            names += needed(found[name])
    return found


def packages_of(paths: list[pathlib.Path], root: pathlib.Path) -> dict[pathlib.Path, tuple[str, str]]:
    """Debian's package of each file that has one, and its version."""
    query = ["dpkg-query", f"--admindir={root}/var/lib/dpkg"]
    inside = {path: "/" + str(path.relative_to(root)) for path in paths}
    # Where /lib is a link, packages name either; so some of these names are of no package.
    names = [name for full in inside.values() for name in (full, full.removeprefix("/usr"))]
    owners = subprocess.run([*query, "-S", *names], capture_output=True, text=True).stdout.splitlines()
    owner = {path.removeprefix("/usr"): name for name, path in (line.split(": ", 1) for line in owners)}
    rows = subprocess.run([*query, "-W", "-f=${Package} ${Version} ${binary:Package}\n"], check=True, capture_output=True, text=True).stdout
    version = {row.split()[2].split(":")[0]: row.split()[1] for row in rows.splitlines() if len(row.split()) == 3}
    found = {}
    for path, full in inside.items():
        name = owner.get(full.removeprefix("/usr"), "").split(":")[0]
        if name in version:
            found[path] = (name, version[name])
    return found


def component(path: pathlib.Path, name: str, version: str, architecture: str) -> dict[str, object]:
    return {"type": "library", "bom-ref": path.name, "name": name, "version": version,
            "purl": f"pkg:deb/debian/{name}@{quote(version, safe=':')}?arch={architecture}&distro=debian-12",
            "hashes": [{"alg": "SHA-256", "content": hashlib.sha256(path.read_bytes()).hexdigest()}],
            "properties": [{"name": "file", "value": path.name}]}


def main() -> None:
    usr, root, (triplet, version), late = pathlib.Path(sys.argv[1]), pathlib.Path(sys.argv[2]).resolve(), sys.argv[3:5], sys.argv[5:]
    architecture = {"x86_64-linux-gnu": "amd64", "aarch64-linux-gnu": "arm64"}[triplet]
    home, doc = usr / "lib/huren", usr / "share/doc/huren"
    folder = root / "usr/lib" / triplet
    packages = packages_of([path.resolve() for path in folder.glob("*.so*") if path.exists()], root)
    found = closure(home / "program", folder, late, set(packages))
    loader = next(name for name in found if name.startswith("ld-linux"))
    for name, source in found.items():
        put(source, home / "huren" if name == loader else home / "lib" / name)
    (home / "huren").chmod(0o755)
    shutil.copytree(folder / "gconv", home / "gconv", ignore=shutil.ignore_patterns("*.cache"), copy_function=shutil.copyfile)
    (home / "openssl.cnf").write_text("# None: the program needs no setting of OpenSSL.\n")
    components = [component(path, *packages[path], architecture) for _, path in sorted(found.items())]
    for name in sorted({str(one["name"]) for one in components}):
        put(root / "usr/share/doc" / name / "copyright", doc / "libraries" / name)
    for licence in sorted(LICENCES.iterdir()):
        if not licence.is_symlink():
            put(licence, doc / "licences" / licence.name)
    sbom = {"bomFormat": "CycloneDX", "specVersion": "1.4", "version": 1,
            "metadata": {"component": {"type": "application", "bom-ref": "huren", "name": "huren", "version": version,
                                       "licenses": [{"license": {"id": "Apache-2.0"}}]}},
            "components": components,
            "dependencies": [{"ref": "huren", "dependsOn": [one["bom-ref"] for one in components]}]}
    (doc / "sbom.cdx.json").write_text(json.dumps(sbom, indent=1) + "\n")


main()

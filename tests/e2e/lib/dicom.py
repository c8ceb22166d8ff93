#!/usr/bin/env python3
"""Writes synthetic DICOM files, with nothing but Python.

usage: dicom.py FOLDER KEY=VALUE...

modality CT, slices 60, size 64, study UID, patient ID, name (UTF-8), sex, birth (YYYYMMDD),
accession, date (YYYYMMDD), frames 1, first 1 (number of the first slice), noise 0.  Slice n of series s is a ramp with a square at (n, n);
noise, in Hounsfield units, makes its JPEG as large as that of a real one.
in 1 (number of the series), series_count 1,
 kind (enhanced, raw, SR, PDF, localizer), encoding (Python's name) and charset (as declared),
photometric, spacing, orientation, shuffled (no instance numbers, and UIDs against the positions), history (earlier identifiers)."""
import array
import pathlib
import random
import struct
import sys

CLASSES = {"CT": "1.2.840.10008.5.1.4.1.1.2", "MR": "1.2.840.10008.5.1.4.1.1.4", "DX": "1.2.840.10008.5.1.4.1.1.1.1",
           "US": "1.2.840.10008.5.1.4.1.1.3.1"}
STORAGE = "1.2.840.10008.5.1.4.1.1."
KINDS = {"raw": "66", "SR": "88.11", "PDF": "104.1"}
ROUGH = []
LONG = "OB", "OW", "SQ", "UT", "UN"


def element(group, number, vr, value):
    if isinstance(value, list):  # the items of a sequence
        items = (b"".join(element(*row) for row in item) for item in value)
        value = b"".join(struct.pack("<HHI", 0xfffe, 0xe000, len(item)) + item for item in items)
    elif isinstance(value, str):
        value = value.encode()
        value += (b"\0" if vr == "UI" else b" ") * (len(value) % 2)
    elif isinstance(value, int):
        value = struct.pack("<H", value)
    head = struct.pack("<HH", group, number) + vr.encode()
    return head + (struct.pack("<HI", 0, len(value)) if vr in LONG else struct.pack("<H", len(value))) + value


def rough(size, n, noise):
    """A ramp with noise: one for all, moved by n rows."""
    if not ROUGH:
        chance = random.Random(1)
        ROUGH.append(array.array("H", (2000 * (i % size) // size + chance.randrange(noise) for i in range(size * size))).tobytes())
    at = 2 * size * (7 * n % size)
    return ROUGH[0][at:] + ROUGH[0][:at]


def picture(size, n, frames):
    """Hounsfield units from -1000 to 1000, stored 1000 higher."""
    out = []
    ramp = struct.pack(f"<{size}H", *(2000 * x // size for x in range(size)))
    for f in range(frames):
        at = (n + f) % max(size - 8, 1)
        square = ramp[:2 * at] + struct.pack("<8H", *[2000] * 8) + ramp[2 * (at + 8):]
        out += [square if at <= y < at + 8 else ramp for y in range(size)]
    return b"".join(out)


def pixels(o, number):
    size, frames = int(o["size"]), int(o["frames"])
    window = [(0x28, 0x1050, "DS", "40"), (0x28, 0x1051, "DS", "400")]
    rescale = [(0x28, 0x1052, "DS", "-1000"), (0x28, 0x1053, "DS", "1")]
    measures = [(0x18, 0x50, "DS", "5"), (0x28, 0x30, "DS", o["spacing"])]
    plane = [(0x20, 0x37, "DS", o["orientation"])]

    def position(n):
        return [(0x20, 0x32, "DS", f"0\\0\\{5 * n}")]
    rows = [(0x28, 2, "US", 1), (0x28, 4, "CS", o["photometric"]), *([(0x28, 8, "IS", str(frames))] if frames > 1 else []),
            (0x28, 0x10, "US", size), (0x28, 0x11, "US", size), (0x28, 0x100, "US", 16), (0x28, 0x101, "US", 16),
            (0x28, 0x102, "US", 15), (0x28, 0x103, "US", 0),
            (0x7fe0, 0x10, "OW", rough(size, number, int(o["noise"])) if o["noise"] != "0" else picture(size, number, frames))]
    if o["kind"] != "enhanced":
        return rows + window + rescale + ([] if o["modality"] == "US" else measures + plane + position(number))
    return rows + [
        (8, 0x23, "DA", o["date"]), (8, 0x33, "TM", "100000"),
        (0x5200, 0x9229, "SQ", [[(0x20, 0x9116, "SQ", [plane]), (0x28, 0x9110, "SQ", [measures]), (0x28, 0x9132, "SQ", [window])]]),
        (0x5200, 0x9230, "SQ", [[(0x20, 0x9113, "SQ", [position(number + f)]), (0x28, 0x9145, "SQ", [rescale])] for f in range(frames)])]


def file(o, number):
    def text(value):
        raw = value.encode(o["encoding"])
        return raw + b" " * (len(raw) % 2)
    kind = STORAGE + KINDS[o["kind"]] if o["kind"] in KINDS else CLASSES[o["modality"]] + ".1" * (o["kind"] == "enhanced")
    series = f"{o['study']}.{o['in']}"
    instance = f"{series}.{number * 7 % 11 + 1 if o['shuffled'] else number}"
    rows = [
        (8, 5, "CS", o["charset"]), (8, 0x16, "UI", kind), (8, 0x18, "UI", instance), (8, 0x20, "DA", o["date"]),
        (8, 8, "CS", "ORIGINAL\\PRIMARY\\" + ("LOCALIZER" if o["kind"] == "localizer" else "AXIAL")),
        (8, 0x30, "TM", "100000"), (8, 0x50, "SH", o["accession"]), (8, 0x60, "CS", o["modality"]),
        (8, 0x1030, "LO", text("胸部平扫")), (8, 0x103e, "LO", text(o["series"])),
        (0x10, 0x10, "PN", text(o["name"])), (0x10, 0x20, "LO", o["patient"]), (0x10, 0x21, "LO", "THERE"), (0x10, 0x30, "DA", o["birth"]),
        (0x10, 0x40, "CS", o["sex"]),
        (0x20, 0xd, "UI", o["study"]), (0x20, 0xe, "UI", series), (0x20, 0x10, "SH", "1"),
        (0x20, 0x11, "IS", o["in"]), (0x20, 0x13, "IS", "" if o["shuffled"] else str(number))]
    rows += [(8, 0x23, "DA", o["date"]), (8, 0x33, "TM", "100000")] if o["kind"] in KINDS else pixels(o, number)
    if o["kind"] == "SR":
        rows += [(0x40, 0xa040, "CS", "CONTAINER"), (0x40, 0xa491, "CS", "COMPLETE"), (0x40, 0xa493, "CS", "UNVERIFIED"),
                 (0x40, 0xa043, "SQ", [[(8, 0x100, "SH", "11528-7"), (8, 0x102, "SH", "LN"), (8, 0x104, "LO", "Radiology Report")]])]
    if o["kind"] == "PDF":
        rows += [(0x42, 0x11, "OB", b"%PDF-1.4"), (0x42, 0x12, "LO", "application/pdf")]
    if o["history"]:
        rows += [(0x10, 0x1002, "SQ", [[(0x10, 0x20, "LO", "CARD-1")]]), (0x40, 0x275, "SQ", [[(8, 0x50, "SH", o["accession"])]]),
                 (0x400, 0x561, "SQ", [[(0x400, 0x550, "SQ", [[(0x10, 0x20, "LO", "ER-0007")]]), (0x400, 0x563, "LO", "PACS")]])]
    rows.sort(key=lambda row: row[:2])
    body = b"".join(element(*row) for row in rows)
    meta = b"".join(element(2, n, vr, v) for n, vr, v in (
        (1, "OB", b"\0\1"), (2, "UI", kind), (3, "UI", instance), (0x10, "UI", "1.2.840.10008.1.2.1"),
        (0x12, "UI", "1.2.826.0.1.3680043.9.77")))
    return b"\0" * 128 + b"DICM" + element(2, 0, "UL", struct.pack("<I", len(meta))) + meta + body


def main():
    folder = pathlib.Path(sys.argv[1])
    o = {"modality": "CT", "slices": "60", "size": "64", "study": "1.2.826.0.1.3680043.9.77.1", "patient": "P1",
         "name": "测试", "sex": "M", "birth": "19491231", "accession": "A1", "date": "20260101", "frames": "1", "series": "肺窗", "noise": "0", "first": "1",
         "in": "1", "kind": "", "encoding": "utf-8", "charset": "ISO_IR 192", "photometric": "MONOCHROME2", "spacing": "1\\1",
         "orientation": "1\\0\\0\\0\\1\\0", "shuffled": "", "history": "", "series_count": "1"}
    o.update(word.split("=", 1) for word in sys.argv[2:])
    folder.mkdir(parents=True, exist_ok=True)
    for s in range(int(o["in"]), int(o["in"]) + int(o["series_count"])):
        for n in range(int(o["first"]), int(o["first"]) + int(o["slices"])):
            (folder / f"{'' if s == 1 else s}{n:05}.dcm").write_bytes(file({**o, "in": str(s)}, n))


main()

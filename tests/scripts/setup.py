#!/usr/bin/env python3
"""Goal: scripts/setup.sh refuses a compiler, CMake or Node.js that is too old before it installs anything.
Method: stand-ins describe a system without packages, on which sudo only reports that it was called."""
import pathlib
import shutil
import subprocess
import tempfile

CURRENT = {"cc": "16.2.0", "cmake": "cmake version 4.4.4", "node": "v26.1.0"}
for situation, sets, differences, refusal in [
    ("the current tools", ["build", "tools"], {}, None),
    ("a minor version of two digits", ["build"], {"cmake": "cmake version 4.10.0"}, None),
    ("a build needs no Node.js", ["build"], {"node": None}, None),
    ("the GCC of Debian 13", ["build"], {"cc": "14.2.0"}, "needs GCC 16 or newer, but the PATH has 14.2.0"),
    ("a major version of one digit", ["build"], {"cc": "9.5.0"}, "needs GCC 16"),
    ("no compiler", ["build"], {"cc": None}, "needs GCC 16 or newer, but the PATH has none"),
    ("the CMake of Debian 12", ["build"], {"cmake": "cmake version 3.25.1"}, "needs CMake 4.4"),
    ("no CMake", ["build"], {"cmake": None}, "needs CMake 4.4"),
    ("the Node.js of Debian 13", ["build", "tools"], {"node": "v20.19.2"}, "needs Node.js 26"),
]:
    outputs = {"id": "1000", "sudo": "INSTALLING", **CURRENT, **differences}
    with tempfile.TemporaryDirectory() as folder:
        for name in "bash", "dirname", "dpkg", "fold", "grep", "realpath", "sed":
            pathlib.Path(folder, name).symlink_to(shutil.which(name))
        for name, output in outputs.items():
            if output:
                pathlib.Path(folder, name).write_text(f"#!/bin/sh\necho '{output}'\n")
                pathlib.Path(folder, name).chmod(0o755)
        run = subprocess.run(["scripts/setup.sh", *sets], env={"PATH": folder}, capture_output=True, text=True)
    assert ("INSTALLING" in run.stdout) == (refusal is None), (situation, run)
    assert refusal is None or (refusal in run.stderr and run.returncode == 2), (situation, run)

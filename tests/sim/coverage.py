"""usage: coverage.py BUILD.  Print which share of the daemon's executable lines the worlds have reached in BUILD/sim_counted."""
import pathlib
import re
import subprocess
import sys

notes = pathlib.Path(sys.argv[1], "CMakeFiles/sim_counted.dir/node").rglob("*.gcno")
report = subprocess.run(["gcov", "--no-output", *notes], capture_output=True, text=True, check=True).stdout
files = [(round(int(count) * (1 - float(percent) / 100)), int(count), name)
         for name, percent, count in re.findall(r"File '.*(node/.*\.c)'\nLines executed:([\d.]+)% of (\d+)", report)]
for missed, count, name in sorted(files):
    print(f"{missed:5} of {count:4} lines not reached: {name}")
missed, count = sum(file[0] for file in files), sum(file[1] for file in files)
print(f"{count - missed} of {count} lines reached: {1 - missed / count:.1%}")

"""Build test programs that hold mutants, and run them.

The mutated objects are linked ahead of the libraries of an ordinary build, and so replace the originals.
Neither the sources nor that build's own programs change."""
import contextlib
import dataclasses
import fcntl
import fnmatch
import json
import os
import pathlib
import re
import resource
import shlex
import shutil
import signal
import subprocess
import tempfile

from mutants import conditions
from mutants.conditions import Mutant

HERE = pathlib.Path(__file__).resolve().parent
TOP = HERE.parents[1]
# The values of a switch, as in switches.h.
ON, REACHED = 1, 2


@dataclasses.dataclass(eq=False)
class Case:
    """One cmocka case of a unit test or one story of a scenario, or the whole test if `name` is None."""
    test: str
    command: list[str]
    name: str | None = None
    # The CPU seconds without a mutant.  The first value only limits the run that measures them.
    seconds: float = 150
    reached: set[Mutant] = dataclasses.field(default_factory=set)


def cpu_seconds_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def stories_of(test: str) -> list[str]:
    """Return the stories of a scenario in Python.  Any other test has none."""
    files = pathlib.Path("tests/e2e").glob(f"*/test_{test.removeprefix('e2e_')}.py")
    return [story for file in files for story in re.findall(r"^def (test_\w+)", file.read_text(encoding="utf-8"), re.M)]


class Build:
    def __init__(self, folder: pathlib.Path):
        self.folder = folder.resolve()
        self.work = self.folder / "mutants"
        self.mutants: dict[str, list[Mutant]] = {}

        # Two runs in one folder would share their switches, so the second one waits.
        self.work.mkdir(exist_ok=True)
        self.lock = open(self.work / "lock", "w")
        fcntl.flock(self.lock, fcntl.LOCK_EX)

        self.call("ninja", "hr_schema")
        entries = json.loads((self.folder / "compile_commands.json").read_text())
        self.compile_commands = {entry["file"]: entry["command"] for entry in reversed(entries)}
        self.test_names = re.findall(r"Test +#\d+: (\S+)", self.call("ctest", "-C", "all", "--show-only"))
        self.call("cc", "-c", f"{TOP}/tests/inject/one_case.c", "-o", "mutants/one_case.o")

    def call(self, *command: str) -> str:
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True)
        if done.returncode != 0:
            raise ValueError(f"{command[0]} failed:\n{done.stdout}{done.stderr}")
        return done.stdout

    def derived(self, file: str, suffix: str) -> pathlib.Path:
        return (self.work / file.replace("/", "-")).with_suffix(suffix)

    def add_file(self, file: str) -> list[Mutant]:
        """Compile a copy of the file with all its mutants, and return them."""
        path = pathlib.Path(file).resolve()
        if str(path) not in self.compile_commands:
            raise ValueError(f"the build has no file {file}")
        compiler, *words = shlex.split(self.compile_commands[str(path)].replace("-isystem ", "-I"))
        flags = [word for word in words if word.startswith(("-I", "-D", "-std="))]

        source = path.read_bytes()
        mutants = conditions.find(file, source, flags)
        if not mutants:
            raise ValueError(f"{file} has no condition")
        self.mutants[file] = mutants

        # switches.h includes system headers before the file can define this macro.
        if b"#define _GNU_SOURCE" in source:
            flags.append("-D_GNU_SOURCE")

        copy = self.derived(file, ".c")
        copy.write_bytes(conditions.instrumented(source, mutants))
        self.call(compiler, *flags, "-w", "-fPIC", "-UNDEBUG", "-include", f"{HERE}/switches.h",
                  f'-DMUTANT_SWITCHES="{self.derived(file, ".switches")}"', f"-DMUTANT_COUNT={len(mutants)}",
                  "-c", str(copy), "-o", str(self.derived(file, ".o")))
        return mutants

    def tests_matching(self, patterns: list[str]) -> set[str]:
        names = set()
        for pattern in patterns:
            if not (matching := fnmatch.filter(self.test_names, pattern)):
                raise ValueError(f"ctest has no test {pattern}")
            names.update(matching)
        return names

    def link(self, target: str, *additions: str) -> str:
        """Link a target with the mutated files, and return the new program's path."""
        # CMake writes a link command as ": && COMMAND && :".
        linker, *words = shlex.split(self.call("ninja", "-t", "commands", "-s", target).split("&&")[1])
        self.call("ninja", *(word for word in words if word.endswith((".o", ".a")) and not os.path.isabs(word)))

        program = str(self.work / target)
        words[words.index("-o") + 1] = program
        self.call(linker, *(str(self.derived(file, ".o")) for file in self.mutants), *additions, *words)
        return program

    def command_of(self, test: str) -> list[str]:
        if test.startswith("test_"):
            return [self.link(test, "mutants/one_case.o", "-Wl,--wrap=_cmocka_run_group_tests,--wrap=mkdtemp")]

        # Any other test is a script that is given the path of huren.
        program = self.link("huren")
        self.call("ninja", "measure")  # Every test's command begins with it.
        listed = json.loads(self.call("ctest", "-C", "all", "--show-only=json-v1", "-R", f"^{test}$"))["tests"][0]
        return [program if word == str(self.folder / "huren") else word for word in listed["command"]]

    def set_switches(self, mutant: Mutant | None) -> None:
        for file, mutants in self.mutants.items():
            switches = bytearray(len(mutants))
            if mutant is not None and mutant.file == file:
                switches[mutant.number] = ON

            # The file is new for each run, because a process that outlived its test may still write to the old one.
            path = self.derived(file, ".switches")
            path.unlink(missing_ok=True)
            path.write_bytes(switches)

    def output(self) -> str:
        """Return what the last run printed."""
        return (self.work / "last.log").read_text(errors="replace")

    def passes(self, case: Case, mutant: Mutant | None = None) -> bool:
        """Run a case.  A crash, an endless loop and a deadlock are failures too."""
        self.set_switches(mutant)
        limits = ["timeout", "--signal=KILL", str(60 + 40 * case.seconds),
                  "prlimit", "--core=0", f"--data={4 << 30}", f"--cpu={int(2 + 4 * case.seconds)}"]
        environment = {"PATH": os.environ["PATH"], "LC_ALL": "C.UTF-8", "PYTEST_ADDOPTS": "--exitfirst"}
        if case.name is not None:
            environment["HR_CASE"] = case.name
            environment["PYTEST_ADDOPTS"] += f" -k {case.name}"

        with tempfile.TemporaryDirectory() as scratch, open(self.work / "last.log", "w") as log:
            child = subprocess.Popen([*limits, *case.command], env={**environment, "TMPDIR": scratch},
                                     stdin=subprocess.DEVNULL, stdout=log, stderr=log, process_group=0)
            try:
                code = child.wait()
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(child.pid, signal.SIGKILL)

        for folder in re.findall(r"^temporary folder: (/tmp/\w[\w.-]{6,})$", self.output(), re.M):
            shutil.rmtree(folder, ignore_errors=True)
        return code == 0

    def trace(self, case: Case) -> bool:
        """Run a case without a mutant, record its cost and the mutants that it reaches, and say whether it passed."""
        before = cpu_seconds_of_children()
        passed = self.passes(case)
        case.seconds = cpu_seconds_of_children() - before

        for file, mutants in self.mutants.items():
            switches = self.derived(file, ".switches").read_bytes()
            case.reached.update(mutant for mutant in mutants if switches[mutant.number] == REACHED)
        return passed

    def traced_cases(self, test: str) -> list[Case]:
        """Build a test, and split it into its cases.  If a case cannot run alone, the whole test stands in for it."""
        command = self.command_of(test)
        names = stories_of(test)
        if test.startswith("test_") and self.passes(Case(test, command, name="")):
            names = sorted(set(re.findall(r"^case: (.+)$", self.output(), re.M)))

        cases = [Case(test, command, name) for name in names]
        independent = [case for case in cases if self.trace(case)]
        if cases and independent == cases:
            return cases

        whole = Case(test, command)
        if not self.trace(whole):
            raise ValueError(f"{test} fails without a mutant:\n{self.output()}")
        return [*independent, whole]

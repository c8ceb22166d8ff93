#!/usr/bin/env python3
"""Goal: scripts/mutate.py names exactly the conditions that the tests leave open, and never reports a false success.
Method: a small CMake project whose tests have known gaps."""
import os
import pathlib
import subprocess
import tempfile
import unittest

TOP = pathlib.Path(__file__).resolve().parents[2]
PROJECT = """cmake_minimum_required(VERSION 4.4)
project(door C)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
enable_testing()
add_custom_target(hr_schema)
add_library(door STATIC door.c)
foreach(name test_door test_broken)
    add_executable(${name} test.c)
    target_link_libraries(${name} door cmocka)
    target_compile_definitions(${name} PRIVATE ${name})
    add_test(NAME ${name} COMMAND ${name})
endforeach()
add_custom_target(measure)
add_executable(huren main.c)
target_link_libraries(huren door)
add_test(NAME e2e_door COMMAND sh -c "HUREN=$0 /usr/bin/python3 -m pytest tests/e2e/house/test_door.py" $<TARGET_FILE:huren>)
"""
DOOR = """int opens(int has_key, int is_banned) { return has_key && !is_banned; }
int fee(int age) { return age < 18 ? 0 : 5; }
"""
# No case has a banned visitor, and none checks a child's fee.  The case `adult` passes only after `key`.
TEST = """#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
int opens(int, int), fee(int), age;
void key(void **state) { assert_true(opens(1, 0)); assert_false(opens(0, 0)); age = 40; }
void adult(void **state) { assert_int_equal(fee(age), 5); }
void child(void **state) {
    fee(7);
#ifdef test_broken
    fail();
#endif
}
int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(key), cmocka_unit_test(adult), cmocka_unit_test(child)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
"""
MAIN = "int opens(int, int);\nint main(int count, char **words) { return opens(count > 1, count > 2); }\n"
# Each story notes that it ran.  Only the second one has a banned visitor.
SCENARIO = """import os, subprocess
def opens(*words):
    print(len(words), file=open("visits", "a"))
    return subprocess.run([os.environ["HUREN"], *words]).returncode
def test_key():
    assert opens("key")
def test_ban():
    assert not opens("key", "ban")
"""
EXCUSES = "opens: !is_banned => true\n    A reason.\nfee: age < 18 => false\n    Another reason.\n"


def mutate(*words, excuses="", source=DOOR):
    pathlib.Path("door.c").write_text(source)
    pathlib.Path("scripts/mutants/areas/house.txt").write_text("[door.c]\ntests = test_door\n" + excuses)
    return subprocess.run([TOP / "scripts/mutate.py", "--build", "build", *words], capture_output=True, text=True)


class Mutate(unittest.TestCase):
    def test_each_gap_is_named_with_its_kind(self):
        done = mutate("house")
        self.assertEqual(done.stdout.splitlines(), ["door.c:1: unreached: opens: !is_banned => true",
                                                    "door.c:2: survived: fee: age < 18 => false",
                                                    "house: 3 killed, 0 excused, 2 open"], done.stderr)
        self.assertEqual(done.returncode, 1)
        self.assertIn("0 killed, 0 excused, 2 open", mutate("--open").stdout)

    def test_a_mutant_meets_only_the_stories_that_reach_it(self):
        done = mutate("--tests", "e2e_door", excuses="functions = opens\n")
        self.assertEqual(done.stdout.splitlines(), ["door.c:1: unreached: opens: has_key => true", "house: 2 killed, 0 excused, 1 open"], done.stderr)
        self.assertEqual(pathlib.Path("visits").read_text().count("1"), 2, "test_key is traced, and reaches only one of the two")

    def test_excuses_outlast_new_lines_and_comments(self):
        done = mutate("door.c", excuses=EXCUSES, source="/* 门 */\n\n" + DOOR.replace("age < 18", "age /* years */\n < 18"))
        self.assertEqual(done.stdout, "house: 3 killed, 2 excused, 0 open\n")
        self.assertEqual(done.returncode, 0)

    def test_an_excuse_for_a_condition_that_is_gone_fails(self):
        done = mutate(excuses=EXCUSES + "fee: age > 65 => false\n    A reason.\n")
        self.assertIn("names no mutant: fee: age > 65", done.stdout)
        self.assertEqual(done.returncode, 1)

    def test_a_discarded_value_has_no_mutant_but_a_decision_inside_it_has(self):
        bell = "_Bool ring(int loud) { return loud; }\nvoid knock(int n) { ring(1); (void)!ring(n > 1); (void)(n > 2 && ring(0)); }\n"
        done = mutate(excuses=EXCUSES, source=DOOR + bell)
        self.assertEqual([line.split(": ", 3)[3] for line in done.stdout.splitlines()[:-1]],
                         ["n > 1 => true", "n > 1 => false", "n > 2 => true", "n > 2 => false"], done.stderr)

    def test_a_seed_repeats_its_sample(self):
        first, second = (mutate("--sample", "3", "--seed", "7").stdout for _ in range(2))
        self.assertEqual(first, second)
        self.assertEqual(sum(int(word) for word in first.splitlines()[-1].split() if word.isdigit()), 3)

    def test_nothing_is_counted_if_the_input_is_wrong(self):
        for error, words, excuses in [("fails without a mutant", ["--tests", "test_broken"], ""),
                                      ("ctest has no test", ["--tests", "test_window"], ""),
                                      ("neither an area nor a file", ["oor.c"], ""),
                                      ("has no condition in closes", [], "functions = closes\n"),
                                      ("has no reason", [], "opens: !is_banned => true\n")]:
            with self.subTest(error):
                done = mutate(*words, excuses=excuses)
                self.assertIn(error, done.stderr)
                self.assertEqual(done.stdout, "")
                self.assertEqual(done.returncode, 2)

    def test_our_lists_name_files_that_exist(self):
        lines = [line for area in TOP.glob("scripts/mutants/areas/*.txt") for line in area.read_text().splitlines()]
        files = [line.strip("[]") for line in lines if line.startswith("[")]
        self.assertTrue(files)
        self.assertEqual([file for file in files if not (TOP / file).exists()], [])


with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    os.makedirs("scripts/mutants/areas")
    os.makedirs("tests/e2e/house")
    for name, text in {"CMakeLists.txt": PROJECT, "door.c": DOOR, "test.c": TEST, "main.c": MAIN, "tests/e2e/house/test_door.py": SCENARIO}.items():
        pathlib.Path(name).write_text(text)
    subprocess.run(["cmake", "-B", "build", "-G", "Ninja"], check=True, stdout=subprocess.DEVNULL)
    unittest.main()

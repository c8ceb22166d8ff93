/* Goal: no two kinds of named values share a space: one would take the other's rows for its
 * own. Method: the numbers in store/spaces.h must rise, however its lines are broken. */
#include "store/spaces.h"
#include "tests/store/util.h"

static void
test_each_space_has_a_number_of_its_own(void **state)
{
    (void)state;
    char word[100], name[100] = "";
    long last = 0;
    FILE *f = fopen(HR_SOURCE_DIR "/store/spaces.h", "r");
    assert_non_null(f);
    while (fscanf(f, "%99s", word) == 1) {
        if (strcmp(word, "=") == 0 && strncmp(name, "SPACE_", 6) == 0 &&
            fscanf(f, "%99s", word) == 1 && strncmp(word, "SPACE_", 6) != 0) {
            const long number = strtol(word, NULL, 0);
            assert_in_range(number, last + 1, UINT8_MAX);
            last = number;
        }
        strcpy(name, word);
    }
    assert_int_equal(fclose(f), 0);
    assert_true(last >= SPACE_OLDER);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_space_has_a_number_of_its_own)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}

#!/usr/bin/env bash
# The entry of every scenario in Python: pytest runs its file within the harness of common.sh.
# usage: pytest.sh BINARY FILE [PYTEST_ARGUMENT...]
[ -n "${HR_ISOLATED:-}" ] || HR_HEAD=$2 exec tests/e2e/lib/isolation.sh "$0" "$@"
python_scenario=$(basename "${2##*/test_}" .py)
. tests/e2e/lib/common.sh
. tests/e2e/lib/clock.sh
export HR_WORK=$work HR_BEGUN

code=0
PYTEST_DISABLE_PLUGIN_AUTOLOAD=1 /usr/bin/python3 -m pytest "${@:2}" || code=$?
if [[ $code != 0 && $code != 77 ]] && [ -n "$(ls "$work")" ]; then
    HR_KEEP=1
    echo "The logs of the nodes stay in:"
    find "$work" -name serve.log -o -regex ".*/story[^/]*/[^/]*\.log" | sort
fi
[ "$code" != 77 ] || exit 77
[ "$code" = 0 ] || fail "pytest ended with exit code $code"

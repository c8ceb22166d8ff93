#!/usr/bin/env bash
# Tier: full
# Goal: hospitals update one by one: with the previous release at one hospital and the authority, or at all but one, the
# scenarios come out as if all had one program.
# Method: a script in place of the program, which chooses the release by the home.
# usage: mixed.sh BINARY [SCENARIO...]   HR_OLD_HOMES: homes of the older release, default "h2 authority"
#        HR_OLD_PROGRAM: another program in its place, such as that of another processor
. tests/e2e/lib/common.sh
. tests/e2e/lib/released.sh
shift
old=${HR_OLD_PROGRAM:-$(released "$LAST_RELEASE")} || exit
mkdir "$work/bin"
ln -s "$(dirname "$HUREN")"/* "$work/bin/" # scenarios look for helpers beside the program
rm "$work/bin/huren"
cat >"$work/bin/huren" <<END
#!/bin/bash
home=\${HUREN_HOME:-} last=
for word; do [ "\$last" != --home ] || home=\$word; last=\$word; done
[ "\$home" != . ] || home=\$PWD
words=() # The older release needs no option for an unencrypted backup.
for word; do [ "\$word" = --unencrypted ] || words+=("\$word"); done
case " \$HR_OLD_HOMES " in *" \${home##*/} "*) : >"$work/older" && exec "$old" "\${words[@]}" ;; esac
exec "$HUREN" "\$@"
END
chmod +x "$work/bin/huren"
try_all() { # HOMES SCENARIO...: prints a line for each
    local one log
    export HR_OLD_HOMES=$1
    for one in "${@:2}"; do
        log="$work/$one, older: $1.log"
        if scripts/scenario.sh "$one" "$work/bin/huren" >"$log" 2>&1; then
            echo "ok      $one, older: $1"
        else
            tail -n 40 "$log"
            echo "FAILED  $one, older: $1"
        fi
    done
}
if [ $# -gt 0 ]; then
    try_all "${HR_OLD_HOMES:-h2 authority}" "$@" | tee "$work/said"
else # what a test run has time for: scenarios mostly wait, so both ways go side by side
    try_all "h2 authority" alliance recall held >"$work/said.1" &
    try_all "h1 h3 regulator" alliance recall doubt >"$work/said.2"
    wait $!
    cat "$work"/said.? | tee "$work/said"
fi
! grep -q ^FAILED "$work/said" || fail "releases do not work together"
[ -f "$work/older" ] || fail "the older release was never run"

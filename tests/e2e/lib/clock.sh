# shellcheck shell=bash
# For scenarios that move the clock of what they start. Their own may have been moved already, by scripts/at.sh.
faketime=/usr/lib/$(uname -m)-linux-gnu/faketime/libfaketimeMT.so.1${HR_DATE_LIBRARY:+:$HR_DATE_LIBRARY}

in_days() { # DAYS COMMAND...: it happens so many days from now. A daemon: in_days 3 exec "$HUREN" ... &
    local -x LD_PRELOAD=$faketime FAKETIME=${FAKETIME:-0}
    printf -v FAKETIME %+d $((FAKETIME + 86400 * $1))
    "${@:2}"
}

moving_clock() { # from here on $HUREN, daemons too, has the time that `clock` set last; with PROGRAM=x, x has it
    cat >"$work/huren" <<END
#!/bin/sh
unset FAKETIME # it goes before the file
# With its "monotonic fix", libfaketime ends every timed wait at once, and daemons spin.
FAKETIME_TIMESTAMP_FILE=$work/clock FAKETIME_NO_CACHE=1 FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 \\
    LD_PRELOAD=$faketime exec "\${PROGRAM:-$HUREN}" "\$@"
END
    chmod +x "$work/huren"
    HUREN=$work/huren
}
clock() { # YYYY-MM-DD HH:MM, in China
    printf "%+d\n" "$(($(date -d "$1 +08:00" +%s) - $(date +%s) + ${FAKETIME:-0}))" >"$work/clock.new"
    mv "$work/clock.new" "$work/clock"
}

# shellcheck shell=bash
# For scenarios that move the clock of what they start, by tests/inject/start_date.c.
if [ -z "${HR_DATE_LIBRARY:-}" ]; then # The scenario runs on the real date.
    export HR_DATE_LIBRARY=$work/start_date.so
    cc -shared -fPIC -o "$HR_DATE_LIBRARY" "$source_tree/tests/inject/start_date.c"
    export LD_PRELOAD=${LD_PRELOAD:+$LD_PRELOAD:}$HR_DATE_LIBRARY
fi

in_days() { # DAYS COMMAND...: it happens so many days from now. A daemon: in_days 3 exec "$HUREN" ... &
    local -x HR_AHEAD_S=$((${HR_AHEAD_S:-0} + 86400 * $1))
    "${@:2}"
}

moving_clock() { # from here on $HUREN, daemons too, has the time that `clock` set last; with PROGRAM=x, x has it
    cat >"$work/huren" <<END
#!/bin/sh
HR_CLOCK_FILE=$work/clock exec "\${PROGRAM:-$HUREN}" "\$@"
END
    chmod +x "$work/huren"
    HUREN=$work/huren
}
clock() { # YYYY-MM-DD HH:MM, in China
    printf "%+d\n" "$(($(date -d "$1 +08:00" +%s) - $(date +%s)))" >"$work/clock.new"
    mv "$work/clock.new" "$work/clock"
}

#!/usr/bin/env bash
# Tier: change
# Goal: a restore undoes no decision about sharing that a profile, the code map or the tokens record.
# Method: each is changed after a backup, and the other hospital looks for what must stay confidential.
. tests/e2e/lib/common.sh
. tests/e2e/lib/laboratory.sh
HR_HTTP=no HR_MLLP=no up 2
restore_after() { # ENTRIES that the log must have by then
    wait_status "$A/h2" 60 "log['h1/pub']['size'] >= $1"
    scripts/alliance.sh stop "$h"
    rm -rf "$h"
    expect 0 --home "$h" restore "$work/backup"
    scripts/alliance.sh start "$h"
}
add_report 1 no
add_source -
expect 0 --home "$h" source run lis
expect 0 --home "$h" token new --role doctor --name D1
settle
expect 0 --home "$h" backup "$work/backup" --unencrypted
add_source held
expect 0 --home "$h" token revoke "$(grep ' D1$' "$h/tokens" | cut -c1-8)"
restore_after 3
add_report 2 yes
wait_until "todo names the source" todo_says "What lis says"
expect 2 --home "$h" source run lis
err_has paused
wait_until "the token is revoked again" grep -qE ' [1-9][0-9]+ D1$' "$h/tokens"
messages 3 1 >"$work/other.hl7"
expect 0 --home "$h" import "$work/other.hl7"
add_source held
wait_until "the repeated change resumes the source" "$HUREN" --home "$h" source run lis >/dev/null 2>&1
wait_until "the other sender's report is shown" is_shown 3
settle
! is_shown 2 || fail "the confidential report is shown"

expect 0 --home "$h" backup "$work/backup" --unencrypted
size=$(sed -n 's|.*/h1/pub up to ||p' "$work/out")
expect 0 --home "$h" map --system sensitive X1 yes
restore_after $((size + 1))
wait_until "todo names the code map" todo_says "What codemap.csv says"
messages 4 1 --tag B >"$work/later.hl7"
expect 2 --home "$h" import "$work/later.hl7"
err_has paused
expect 0 --home "$h" restore --confirm
expect 0 --home "$h" import "$work/later.hl7"

# The backup has a profile that reads the wrong column as the result.
printf '%s\n' 报告单号,身份证号,采样时间,项目名称,结果,上次结果,单位 "T5,$(card 5),$(day -1) 08:00,钾,4.1,5.1,mmol/L" >"$work/table.csv"
read_column() { expect 0 --home "$h" source add table "$work/table.csv" --column "$1=value" --column "$2=-" --yes; }
read_column 上次结果 结果
expect 0 --home "$h" restore --confirm # This journals the new source before the backup.
expect 0 --home "$h" backup "$work/backup" --unencrypted
size=$(sed -n 's|.*/h1/pub up to ||p' "$work/out")
read_column 结果 上次结果
restore_after $((size + 1))
wait_until "todo names the repaired source" todo_says "What table says"
expect 2 --home "$h" import --sender table "$work/table.csv"
err_has paused
read_column 结果 上次结果
wait_until "the repeated repair resumes the source" "$HUREN" --home "$h" import --sender table "$work/table.csv" >/dev/null 2>&1

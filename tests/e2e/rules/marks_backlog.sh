#!/usr/bin/env bash
# Tier: change
# Goal: before a first import publishes reports without the recognition mark, a person is asked and a program is not.
# Enter publishes if some results get the mark, unless the hospital's assessments are missing.  Medical affairs then reads which items have no mark.
# Method: h1 failed its last round of potassium.  h2 passed, but had no round in the year before its older report,
# and none of sodium.  h3 has no assessment, but its CT needs none.
. tests/e2e/lib/common.sh
export HR_QUALITY=$work/quality.csv HR_HTTP=yes
{
    echo institution,item,organiser,date,passed
    printf '%s\n' h{1,2}",LAB.K,national,$(day -365),yes" "h1,LAB.K,national,$(day -30),no" "h2,LAB.K,national,$(day -30),yes"
} >"$HR_QUALITY"
up 3
typed() { # ANSWER HOME ARGS...: run a command at a terminal
    local command=("$HUREN" --home "$A/$2" "${@:3}")
    SHELL=/bin/bash script -qec "${command[*]@Q}" /dev/null <<<"$1" >"$work/out" || true
}
browse() { # PATH [CURL_OPTIONS...]
    curl -fsSL -b "$work/jar" -c "$work/jar" -H 'Accept-Language: zh' -o "$work/out" "${@:2}" "$url$1"
}
page() { # HOME ROLE PATH
    url=$("$HUREN" --home "$A/$1" --json status | grep -oP '"http":"\K[^"]+')
    browse /login -d "token=$("$HUREN" --home "$A/$1" --json token new --role "$2" | grep -oP '"token":"\K[^"]+')"
    browse "$3"
}
hidden() { # NAME: a hidden field of the last page
    echo "$1=$(grep -oP "name=$1 value=\"?\K\w+" "$work/out" | sed -n 1p)"
}
messages 1 1 >"$work/new.hl7"
messages 2 1 --days 363 >"$work/old.hl7"

printf 'BGDH,SFZH,CJSJ,XMMC,JG,DW\nB1,%s,%s 07:30,钾,4.1,mmol/L\n' "$(card 3)" "$(day -1)" >"$work/lis.csv"
typed $'y\nn' h1 source add lis "$work/lis.csv"
out_has "get no recognition mark: Potassium."
[ ! -e "$A/h1/sources.json" ] || fail "the declined source was saved"
page h1 operator /sources/new/file
browse /sources/sample -F "$(hidden proof)" -F "$(hidden revision)" -F name=lis -F "file=@$work/lis.csv"
out_has "不能标注互认标识：钾。"
page h2 operator /sources/new/file
browse /sources/sample -F "$(hidden proof)" -F "$(hidden revision)" -F name=lis -F "file=@$work/lis.csv"
out_has "value=confirm"
! grep -q "不能标注互认标识：" "$work/out" || fail "h2 is warned of a mark that it has"

typed '' h1 import "$work/new.hl7"
out_has "None of these results would get the mark. Before you publish, ask medical affairs"
out_has "get no recognition mark: Potassium. The latest quality round was failed."
out_has "nothing was published"
expect 0 --home "$A/h1" import "$work/new.hl7"
out_has "1 published"
typed n h1 import "$work/old.hl7" # Only the first import asks.
out_has "1 published"

{
    echo report_id,resident_card,item,value,unit,examined_at
    for n in 4 5 6; do printf "M$n,$(card $n),%s,mmol/L,$(day -1) 0$n:30\n" LAB.K,4.1 LAB.NA,140; done
} >"$work/mixed.csv"
typed n h2 import "$work/mixed.csv"
out_has "At least 3 of these 6 mapped results get the mark."
out_has "nothing was published"
typed '' h2 import "$work/new.hl7" "$work/old.hl7"
out_has "The last quality round of the year before"
out_has "2 published"

echo "C1,$(card 7),CT.CHEST.PLAIN,未见异常,,$(day -1) 08:00" >>"$work/mixed.csv"
typed '' h3 import "$work/mixed.csv"
out_has "quality assessments have not arrived. Before you publish, ask"
out_has "nothing was published"

"$HUREN" --home "$A/h3" todo >"$work/out" || true
out_has "The authority must enter their quality rounds"
! grep -q "huren network" "$work/out" || fail "a hospital is told to run the authority's command"

page h1 affairs /affairs
out_has "不能标注互认标识：钾。最近一次质量评价不合格。"
page h2 affairs /affairs
! grep -q "不能标注互认标识：" "$work/out" || fail "h2 is told of a mark that it has"

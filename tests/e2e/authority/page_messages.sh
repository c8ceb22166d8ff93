#!/usr/bin/env bash
# Tier: change
# Goal: an official's pages name fields and rows in words, never by option or FILE:LINE, and ask her to admit nobody before a request.
# Method: curl signs in to a new offline network with one invited hospital and its clinic, and uploads incomplete tables.
. tests/e2e/lib/common.sh
cd "$work"
port=$(free_port)
printf '%s\n' institution,name,level,ownership,host h1,Hospital,secondary,public, c1,Clinic,primary,public,h1 >members.csv
expect 0 --home office network create --name Commission --region 410122 --hospitals members.csv --offline --replication full \
    --no-passphrase --no-recovery --no-service --http "127.0.0.1:$port"
token=$("$HUREN" --home office token new --role official 2>/dev/null)
"$HUREN" --home office serve >serve.log 2>&1 &
started+=($!)
wait_ready serve.log

page() { curl -sL --noproxy '*' -b jar -c jar -H "Accept-Language: $language" -o out "http://127.0.0.1:$port$1" "${@:2}"; }
refused() { # PAGE TABLE ENGLISH CHINESE
    for language in en zh; do
        page "/govern/$1"
        page /govern/table -F "proof=$(grep -oPm1 'name=proof value=\K\w+' out | head -1)" -F "page=$1" -F task=list -F "file=@$2"
        if [ $language = en ]; then out_has "$3"; else out_has "$4"; fi
        ! grep -oP '.{40}(?<![\w-])--[a-z]+' out || fail "the page $1 names an option"
    done
}
language=en
wait_until "the official signs in" page /login -d "token=$token"
out_has "<h1>Getting started</h1>"
page /govern
out_has "nothing is waiting for you"

printf '%s\n' institution,item,organiser,date,passed 410122000,LAB.K,provincial,2026-05,yes >month.csv
refused quality month.csv "Row 2 of the table: the date &#39;2026-05&#39; has no day; give the date of the round</p>" '表格第 2 行：日期“2026-05”没有写明哪一天，请填写这一轮的日期</p>'
printf '%s\n' 项目名称,互认时限 钾,3天 >list.csv
refused items list.csv "needs the number of its document</p>" "文号</p>"
out_has "<details id=list open>"
out_has "<details id=clinical>"

#!/usr/bin/env bash
# Tier: full
# Goal: every command of README.md and of the manual does what its page says, in both languages: it
# exists, knows its options, and ends with the exit code that stands there.  The examples that open the pages show the real output.
# Method: the commands are taken out of the pages and typed in their order, each page in a folder of
# its own, against a real alliance.  Where a page waits for somebody else (the authority lists a
# hospital, a colleague signs), `before` is that somebody.
# usage: manual.sh BINARY [PAGE...]     (regulator only after hospital; `examples` stands for the opening examples)
. tests/e2e/lib/common.sh
. "$lib/small_network.sh"
shift
export LC_ALL=C.UTF-8 # what is looked for in answers is English
for check in same described "options $HUREN" "help $HUREN"; do # the pages in Chinese have the same commands
    # shellcheck disable=SC2086
    python3 "$lib/manual.py" $check || fail "manual.py $check"
done
top=$PWD
build=$(dirname "$HUREN")
a=$A/authority
newcomer=110105197508150021 # the patient of the trial
# The node of the page `hospital` stops with that page.  With private summaries, every later look-up would be incomplete.
HR_SETTINGS=open_summaries=true up 3

# -- files that the pages name ----------------------------------------------------------------
files=$work/files
mkdir -p "$work/bin" "$files/scripts" "$files/drafts" "$files/stick"
cat >"$work/bin/huren" <<END
#!/bin/bash
[[ "\$1" != network || \$page != county && \$page != offline ]] || exec python3 -S "$top/$lib/guide.py" type "$HUREN" "\$@"
[[ "\$1 \$page" != "source hospital" ]] || exec python3 -S "$top/$lib/guide.py" type "$HUREN" "\$@"
[ "\$*" != demo ] || exit 0 # it waits for a signal; tests/e2e/demo/demo.sh runs it
exec "$HUREN" "\$@"
END
printf '#!/bin/bash\n[ $# = 0 ] || [ "$*" = "--once --lang zh" ]\n' | tee "$files/scripts/test.sh" >"$files/scripts/demo.sh" # CI runs both
# This run is a part of building and testing: of those commands the words alone are checked.
cat >"$files/scripts/build.sh" <<END
cd "$top" && [ -f "scripts/presets/\${1:-release}.cmake" ] || exit 2
for target in "\${@:2}"; do # test_ROOM_FILE is made of tests/ROOM/FILE.c
    source=\${target#test_}
    [ "\$target" = huren ] || [ "\$target" = sim ] || [ -f "tests/\${source%%_*}/\${source#*_}.c" ] || exit 2
done
END
# Only tests/e2e/home/installed.sh has services.
cat >"$work/bin/systemctl" <<'END'
#!/bin/bash
[[ $* =~ ^enable\ --now\ huren$ ]] || exit 2
huren serve >node.log 2>&1 </dev/null &
echo $! >node.pid
for _ in $(seq 600); do grep -q ' ready$' node.log && exit 0; sleep 0.05; done
exit 1
END
chmod +x "$work/bin/"* "$files/scripts/"*.sh
ln -s "$top/scripts/setup.sh" "$files/scripts/"
ln -s "$top/tests" "$top/policy" "$build" "$files/"
cp -r policy/packs/hubei-2023 "$files/drafts/hubei-2027"
cp "$a"/{*.charter,*.yaml,*.csv,li.key} "$files/"
(
    cd "$files"
    python3 "$top/$lib/messages.py" 0 1 --tag R2026 | sed 's/R2026-0/R2026-001/' >report.hl7
    python3 "$top/$lib/messages.py" 1 3 --tag C --csv >results.csv
    python3 "$top/$lib/messages.py" 0 1 --tag H >confidential.hl7
    printf 'sender,system,local_code,item\nLIS,*,1001,LAB.K\n' >codemap.csv
    printf 'code,limit_days,citation\nLAB.K,30,annex 1\n' >items-2027.csv
    head -3 policy/packs/hubei-2023/vectors.jsonl |
        python3 -c 'import json, sys; [print(json.dumps(json.loads(l)["input"])) for l in sys.stdin]' >inputs.jsonl
    (umask 077 && echo "a passphrase" | tee backup.pass >wang.pass)
    "$HUREN" charter keygen wang >/dev/null
    mkdir joins
)

# What went on in the alliance before: h1 published, h3 looked it up.
expect 0 --home "$A/h1" import "$files/report.hl7"
expect 0 --home "$A/h1" import --hold "$files/confidential.hl7"
settle
ask_h3() { expect 0 --home "$A/h3" lookup --patient "RI:$(card 0)" --item LAB.K "$@"; }
ask_h3 --evidence "$files/potassium.hre"
settle
expect 0 --home "$A/h3" log tiles exch "$files/exchange-log"
expect 0 --home "$A/h1" report --html --patient "RI:$(card 0)" R2026-001 --slip --png "$files/page"
mv "$files/page-1.png" "$files/page.png"

# -- what others do while somebody reads a page -------------------------------------------------
list_hospital() { # [FOLDER]: the authority lists the hospital that just made its home, and its rounds; FOLDER gets the unsigned draft
    cp home/join "$a/joins/420581001.join"
    (
        cd "$a"
        sed -i 's/^version: 1/version: 2\nprevious: members-1.charter/' members.yaml
        sed '/h2.join/,/h3.join/!d; /h3.join/d; s/h2.join/420581001.join/' members.yaml >row && cat row >>members.yaml
        "$HUREN" --home . charter build members members.yaml -o members-2.charter
        [ -z "${1:-}" ] || cp members-2.charter "$1"
        "$HUREN" --home . charter sign members-2.charter --key li.key
        "$HUREN" --home . charter adopt members-2.charter
        sed -i 's/^version: 1/version: 2\nprevious: quality-1.charter/' quality.yaml
        sed -n 's/^h1,/420581001,/p' quality.csv >row && cat row >>quality.csv
        "$HUREN" --home . charter build quality quality.yaml -o quality-2.charter
        "$HUREN" --home . charter sign quality-2.charter --key li.key
        "$HUREN" --home . charter adopt quality-2.charter
    ) >"$work/list.log" 2>&1 || fail "the authority cannot list the hospital: $(cat "$work/list.log")"
    cp "$a/members-2.charter" .
}
start_node() { systemctl enable --now huren; started+=("$(cat node.pid)"); }
joins() { # INVITATION: the fingerprint that its hospital reads out
    "$HUREN" --home "$(basename "$1" .invitation)" join "$1" --listen "tcp://127.0.0.1:$(free_port)" --http 127.0.0.1:0 |
        sed -n 's/ //g; /^[0-9]\{20\}$/p'
}
before() { # COMMAND
    case "$page: $1" in
        "county: huren network create"* | "offline: huren network create"*)
            rm -f ./*.{charter,yaml,csv,key,pub} # a network begins in an empty folder
            python3 "$top/$lib/guide.py" workbooks en . ;;
        "county: huren network approve"*)
            start_node
            first=$(joins invitations/420581001.invitation) second=$(joins invitations/420581002.invitation) ;;
        "offline: huren join"*) export HUREN_HOME=$desk/420581001 ;;
        "offline: huren network approve"*)
            export HUREN_HOME=$desk/home
            first=$(joins stick/420581001.invitation) second=$(joins stick/420581002.invitation) ;;
        "offline: huren bundle"*) [ -z "$(find stick -name '*.hrb')" ] || export HUREN_HOME=$desk/420581001 ;;
        "hospital: huren join"*)
            "$HUREN" --home "$a" network invite 420581001 --name 某县人民医院 >/dev/null 2>&1
            mv invitations/* . ;;
        "hospital: huren source add"*) # an authority that keeps its sources by hand can invite, too
            start_node
            list_hospital "$files"
            wait_status home 60 "n['member'] and n['charter']['quality']['version'] == 2"
            python3 "$top/$lib/guide.py" workbooks en . ;;
        "hospital: "*--dry-run*) wait_status home 60 "all(g['state'] == 'open' for g in n['signing'].values())" ;;
        "hospital: huren lookup"*) wait_index home h1 2 2 ;;
        "trial: huren import own"*) cp "$top"/tests/cases/trial/own.* . && sed -i "s/11010519491231002X/$newcomer/; s/2026-12-27/$(day -1)/; s/20261227/$(day -1 | tr -d -)/" own.* ;;
        "outcome: "*recognized | "doubt: "*value*) ask_h3 && learn "$work/out" ;;
        "doubt: huren doubt answer"*) # at the issuer, once the doubt has come
            export HUREN_HOME=$A/h1
            wait_until "the doubt has come" prints "huren doubt answer" doubt list
            doubt=$("$HUREN" doubt list | sed -n 's/.*huren doubt answer \([^ ]*\) .*/\1/p') ;;
        "restore: "*) "$HUREN" --home "$A/h1" backup stick/monday --passphrase-file backup.pass >/dev/null ;;
        "regulator: huren audit"*) "$HUREN" --home "$A/h3" log tiles exch exchange-log >/dev/null ;;
        "log: huren log tiles"*) rm -r exchange-log ;; # that of another hospital
        "serve: "*) "$top/scripts/alliance.sh" stop "$A/h2" ;;
        "network: huren network approve"*) # a network of two officials, and a hospital that has applied
            rm ./*.key ./*.pub
            "$HUREN" network create --name a --region 420581 --offline --no-service --no-passphrase --official li --official wang
            "$HUREN" network invite 420581002 --name b
            heard=$("$HUREN" --home applicant --json join invitations/420581002.invitation --no-service --listen tcp://127.0.0.1:9 |
                grep -oP '"fingerprint":"[0-9 ]{20}\K[0-9]{4}')
            "$HUREN" network approve "invitations/420581002.request=$heard" 2>/dev/null ;; # takes the request in; it lacks a key
        "charter: huren charter keygen"*) rm wang.key* ;;
        "charter: huren charter merge"*) "$HUREN" charter sign members-2.charter --key wang.key -o wang.charter \
            --passphrase-file wang.pass >/dev/null ;;
    esac
}
learn() { # FILE: the last decision that a look-up named; the newest results are the hospital's own
    decision=$(sed -n 's/.*decision \([0-9a-f]*\/[0-9]*\).*/\1/p' "$1" | tail -1)
}
after() { # CODE PROMISED PLACE COMMAND
    case $4 in
        *'serve &')
            started+=($!)
            wait_ready "$said" ;;
        'systemctl enable'*) started+=("$(cat node.pid)") ;;
        'huren demo --keep trial') pages=$(head -1 "$said") ;;
        'for try in'*) # The trial's reader sits at a terminal.
            local look_up=("$HUREN" --home trial/h3 lookup --patient "$newcomer" --item potassium)
            at_terminal() { python3 "$top/$lib/guide.py" type "${look_up[@]}" "$@"; }
            [[ $("${look_up[@]}") == *'suggested: recognize'* ]] || fail "the piped answer is not in full"
            [[ $(at_terminal) =~ \[x\]\ Potassium.*to\ be\ recognized ]] || fail "a terminal does not get the short table"
            [[ $(at_terminal --full) == *'suggested: recognize'* ]] || fail "--full does not explain the result"
            python3 "$top/$lib/guide.py" accept "$pages" $newcomer potassium >accepted
            grep -q '1 项不再开单.*4\.1 mmol/L' <(tr -d '\n' <accepted) || fail "the trial's reader cannot accept the result: $(cat accepted)" ;;
        'huren import own.csv'*)
            has_own() { [[ $("$HUREN" --home trial/h3 lookup --patient $newcomer --all) == *"$1 mmol/L"* ]]; }
            for value in 141 102 2.31; do wait_until "the trial finds its own file's $value" has_own "$value"; done ;;
        'huren source add'*) grep -q 'The profile is saved' "$said" || fail "$3: the reader has saved no source" ;;
        'huren lookup'*) learn "$said" ;;
    esac
    [ "$1" = "$2" ] && return 0
    fail "$3: exit code $1, the page promises $2: $4"
    head -c 1500 "$said"
}
write() { [[ $1 == *.xlsx ]] || cat >"$1"; } # FILE: as the page shows it; `before` makes the workbooks

# -- the pages ------------------------------------------------------------------------------------
run_page() { # PAGE HOME [FILE...]
    local -x page=$1
    local desk=$work/desk/$1 port file
    [ $# -gt 2 ] || set -- "$@" "node/manual/en/$page.md"
    mkdir -p "$work/desk"
    cp -a "$files" "$desk"
    cd "$desk"
    port=$(free_port)
    for file in "${@:3}"; do python3 "$top/$lib/manual.py" script "$top/$file"; done |
        sed "s#=2680#=\$heard#; s#/var/lib/huren#$desk/home#g; s#/mnt/stick#$desk/stick#g; s#/usr/local#$desk/usr#g
             s#build/dev/#build/#g
             s#10\.1\.0\.[0-9]*:7411#127.0.0.1:$port#g; s#1f2e3d4c/17#\$decision#g; s#5a6b7c8d/40#\$doubt#g; s#=4821[-0-9]*#=\$first#; s#=3305[-0-9]*#=\$second#" >page.sh
    export HUREN_HOME=${2:-$desk/home} PATH=$work/bin:$PATH
    started=()
    failed=0
    said=$desk/said
    set +euE
    . ./page.sh </dev/null
    if [ "$page" = hospital ]; then # the regulator's page counts from this log, and its node stops now
        size=$("$HUREN" log checkpoint exch | sed -n 2p)
        wait_status "$A/regulator" 60 "log['420581001/exch']['size'] >= $size"
    fi
    for pid in "${started[@]}"; do kill "$pid" && wait "$pid"; done 2>/dev/null
    for kept in demo trial; do [ ! -d $kept ] || "$HUREN" demo --stop $kept >/dev/null 2>&1; done
    exit $((failed > 0))
}
page() { # PAGE HOME [FILE...]
    [ -z "${wanted:-}" ] || [[ " $wanted " == *" $1 "* ]] || return 0
    echo "== $1"
    (trap - EXIT ERR; run_page "$@") || fail "page $1"
}
wanted=$*
page vendor "" & # Its demo is a network of its own, which mostly waits.
vendor=$!
for language in en zh; do
    [ -z "$wanted" ] || [[ " $wanted " == *" examples "* ]] || continue
    echo "== examples, $language"
    mkdir "$work/examples-$language"
    (cd "$work/examples-$language" && python3 "$top/$lib/manual_examples.py" $language) || fail "the examples in $language"
done
page readme "" README.md
page trial ""
page hospital ""
page county "" node/manual/en/{county,governing}.md
page network ""
page offline ""
page regulator "$A/regulator"
for one in huren help token connect console import move quarantine report recall release log audit status resume backup bundle; do page $one "$A/h1"; done
for one in lookup outcome doubt verify policy; do page $one "$A/h3"; done
for one in keys serve; do page $one "$A/h2"; done
for one in init restore; do page $one ""; done
small_network "$work/net"
cp "$work/net/charter/"{*.yaml,li.key} "$files/"
for kind in root members quality policy; do cp "$work/net/charter/$kind.charter" "$files/$kind-1.charter"; done
cp "$work/net/charter/"*.join "$files/"
page charter "$work/net/authority"
wait "$vendor"

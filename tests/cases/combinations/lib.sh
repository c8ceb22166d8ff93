# shellcheck shell=bash
# Shared by the scenarios: SCENARIO HUREN CHECKOUT.  Exit: 0 the program is right, 1 it is wrong, 2 it could not be tried.
[ $# = 2 ] || { echo "usage: $0 HUREN CHECKOUT" >&2; exit 2; }
set -- "$(realpath "$1")" "$2"
cd "$2" || exit 2
. tests/e2e/lib/common.sh
. "$lib/clock.sh"
set +e; trap - ERR; A=$work/homes
trap 'code=$?; for d in "$work"/*/h1; do scripts/alliance.sh down "${d%/h1}" 2>/dev/null; done; [ -n "${HR_KEEP:-}" ] && echo "kept: $work" || rm -rf "$work"; exit $code' EXIT
fail() { echo "COULD NOT BE TRIED: $*"; head -c 600 "$work/out" "$work/err" 2>/dev/null; exit 2; } # a step on the way
meet() { [ -n "${HR_ALONE:-}" ] || "$@"; } # the step of the second feature; HR_ALONE=1 leaves it out
wrong() { echo "WRONG: $*"; exit 1; }
run() { "$HUREN" --home "$A/$1" "${@:2}" >"$work/out" 2>"$work/err" </dev/null; } # HOME ARGS...
must() { run "$@" || fail "huren ${*:2} at $1: exit $?"; }
get() { python3 -S -c 'import json, sys; l = [json.loads(x) for x in open(sys.argv[1])]; o = l[0] if l else {}; print(eval(sys.argv[2]))' "$work/out" "$1"; }
said() { cat "$work/out" "$work/err" | head -1 | sed "s|$work/||g" | cut -c1-200; } # the first line of the last command
soon() { local end=$((SECONDS + $1)); until "${@:2}"; do [ $SECONDS -lt $end ] || return 1; sleep 0.4; done; } # SECONDS COMMAND...
start() { scripts/alliance.sh start "$A/$1" || fail "$1 does not start"; }
stop() { scripts/alliance.sh stop "$A/$1"; }
signs() { run "$1" --json status && [ "$(get 'all(g["state"] == "open" for n in o["networks"] for g in n["signing"].values())')" = True ]; }
restart() { stop "$1"; start "$1"; soon 90 signs "$1" || fail "$1 does not sign"; }
size() { run "$1" --json status; get "sum(l['size'] for l in o['networks'][0]['logs'] if l['origin'].endswith('/$2/pub'))"; } # HOME OF
has_all() { [ "$(size "$1" "$2")" = "$(size "$2" "$2")" ]; }
spread() { local h; for h in "${@:2}"; do soon 60 has_all "$h" "$1" || fail "$h does not get the log of $1"; done; } # OF HOME...
restore() { # HOME BACKUP: the home is lost, and comes back as `huren help restore` says
    local before; spread "$1" regulator; before=$(size "$1" "$1")
    stop "$1"; rm -rf "${A:?}/$1"; must "$1" restore "$2"; start "$1"
    soon 90 signs "$1" && [ "$(size "$1" "$1")" -ge "$before" ] || fail "$1 does not come back"
}
sign() { # KIND: the next version of a document, from its source as it stands
    local a=$A/authority v; v=$(sed -n 's/^version: //p' "$a/$1.yaml")
    sed -i "s/^version: .*/version: $((v + 1))/; /^previous:/d" "$a/$1.yaml"
    [ "$1" != members ] || sed -i "/^version:/a previous: members-$v.charter" "$a/$1.yaml"
    must authority charter build "$1" "$a/$1.yaml" -o "$a/$1-$((v + 1)).charter"
    must authority charter sign "$a/$1-$((v + 1)).charter" --key "$a/li.key"
    must authority charter adopt "$a/$1-$((v + 1)).charter"
}
leaves() { sed -i "/joins\/$1.join/a \ \ \ \ left: $(day)" "$A/authority/members.yaml"; sign members; } # HOME: this ends the epoch, too
replication() { sed -i "s/replication: .*/replication: $1/" "$A/authority/policy.yaml"; sign policy; }
lab() { # NAME PATIENT [options of messages.py]: one potassium as $work/NAME; NUMBER=x adds the hospital's own number, CARD=no takes the card away
    local id; id="$(card "$2")^^^^NI"
    messages "$2" 1 "${@:3}" | sed "s/|[0-9X]*^^^^NI|/|${NUMBER:+$NUMBER^^^HIS^PI~}$([ "${CARD:-}" = no ] || echo "$id")|/; s/~|/|/" >"$work/$1"
}
look() { run "$1" --json lookup --patient "RI:$(card "$2")" --item "${ITEM:-LAB.K}" "${@:3}"; seen=$(get '" ".join(sorted(r.get("value") or r["status"] for r in o.get("results", [])))'); }
sees() { look "$1" "$2"; [ "$seen" = "$3" ]; } # HOME PATIENT VALUES (or why there is none); what it saw is in $seen
decision() { get 'o["results"][0]["decisions"][0]["decided"]'; }
recognizes() { soon 60 sees "$1" "$2" "$3" || fail "$1 sees '$seen' of patient $2, not $3"; decided=$(decision); must "$1" outcome "$decided" recognized; }
told() { run "$1" --json recall list; [ "$(get 'any(r["side"] == "heard" for r in l)')" = True ]; }
erase() { run "$1" --json erase --patient "RI:$(card "$2")" --reason wish --yes; }
in_files() { local n; n=$(python3 "$lib/record_in.py" "$1" "$A/$2") || fail "no record in $1"; [ "$n" != 0 ]; } # EVIDENCE HOME: a part of its record is in a file
gone() { ! in_files "$@"; }
evidence() { look "$1" "$2" --evidence "$work/k.hre"; [ -s "$work/k.hre" ]; } # HOME PATIENT: into $work/k.hre
fast_digests() { local c; for c in "$A"/h*/config.yaml; do sed -i 's/^  - name: .*/&\n    digest_s: 1/' "$c"; done; }
by_digest() { run "$1" --json status; [ "$(get "any(l['origin'].endswith('/$2/pub') and l.get('digests', {}).get('entries', 0) >= ${3:-1} for l in o['networks'][0]['logs'])")" = True ]; } # HOME OF ENTRIES
link() { run "$1" --json status; local n; n=$(get "', '.join(l['origin'] for l in o['networks'][0]['logs'] if '/$1/exch/' in l['origin'] and not l['linked'])"); sed -i "/joins\/$1.join/a \ \ \ \ linked: [$n]" "$A/authority/members.yaml"; sign members; }
county() { HR_REPLICATION=$1 scripts/county.sh up "$A" >"$work/out" 2>&1 || fail "county.sh up"; }
round() { local h; for h in "$@"; do run "$h" bundle exchange "$A/stick"; [ $? -le 1 ] || fail "stick at $h"; done; }
whose() { printf '病历号,姓名,身份证号\n%s,欧阳测试,%s\n' "$1" "$(card "$2")" >"$work/whose.csv"; must h1 import --patients "$work/whose.csv" "${@:3}"; } # NUMBER PATIENT
none_waits() { run h1 quarantine list; [ ! -s "$work/out" ]; }
doubts() { must "$1" doubt "$decided" value --note haemolysed; soon 30 eval '! run h1 doubt list --open' || fail "the doubt does not arrive"; }
by_stick() { rm -rf "${A:?}/$1"; must "$1" restore "$2"; for _ in 1 2 3; do round h1 h2 h3 regulator; done; signs "$1" || fail "$1 does not sign"; } # restore, in a county
second_network() { # h1 joins city.hb.cn, too
    HR_OFFLINE=1 HR_NETWORK=city.hb.cn scripts/alliance.sh up "$work/city" 2 || fail "the second network"
    stop h1; must h1 init --network city.hb.cn; cp "$A/h1/join.city.hb.cn" "$work/city/authority/joins/h1.join"
    sed -i '/joins\/h1.join/a \ \ \ \ keys_lost: yes' "$work/city/authority/members.yaml"; A=$work/city sign members
    must h1 charter adopt "$work"/city/authority/{root-1,members-1,members-2,quality-1,policy-1}.charter
    start h1; soon 90 signs h1 || fail "h1 does not sign"
}
year=$(date +%Y); export HR_QUALITY=$work/quality.csv # few rows: a network starts sooner
{ echo institution,item,organiser,date,passed; for h in 1 2 3 4; do for d in $((year - 1))-01-01 $((year - 1))-07-01 "$year-01-01" "$year-07-01"; do [[ $d > $(day) ]] || echo "h$h,LAB.K,national,$d,yes"; done; done; } >"$HR_QUALITY"
version() { run "$1" --json status; get "o['networks'][0]['charter']['$2']['version']" 2>/dev/null; } # HOME KIND
has_charter() { [ "$(version "$1" "$2")" = "$(version authority "$2")" ]; }
reaches() { local h; for h in "${@:2}"; do soon 90 has_charter "$h" "$1" || fail "$h does not get the $1 document"; done; } # KIND HOME...
official() { must authority network "$@" --key "$A/authority/li.key"; }
change_members() { # TABLE
    printf "$1" >"$work/t.csv"; rm -f "$work/m.charter"; must authority charter members add "$work/t.csv" -o "$work/m.charter"
    must authority charter sign "$work/m.charter" --key "$A/authority/li.key"; must authority charter adopt "$work/m.charter"
}
optout() { must "$1" optout "$2" --patient "RI:$(card "$3")"; } # HOME out|in PATIENT
hidden() { look "$1" "$2"; [[ $seen != *[0-9].[0-9]* ]]; }      # HOME PATIENT: no value is shown
answer() { get '(o["items"][0]["state"], [c["text"][:150] for c in o["caveats"] + o["items"][0].get("caveats", [])])'; } # of the last look-up
own_clock() { # HOME: from here on its programs have the clock that `jump` sets
    cat >"$work/huren" <<END
#!/bin/sh
case "\$*" in *"--home $A/$1 "*) export HR_CLOCK_FILE=$work/clock ;; esac
exec "$HUREN" "\$@"
END
    chmod +x "$work/huren"; HUREN=$work/huren; jump 0
}
jump() { printf '%+d\n' $(($1 * 86400)) >"$work/clock.new"; mv "$work/clock.new" "$work/clock"; sleep 2.5; } # DAYS from the true time
scheduled() { mkdir -p "$work/target"; sed -i "1i backup:\n  target: $work/target${2:+\\n  $2}" "$A/$1/config.yaml"; } # HOME [SETTING]
newcomer() { # h4 is invited, joins and is approved, as the county guide says
    must authority network invite h4 --name "Hospital 4" --level secondary --ownership public --out "$work"
    must h4 --json join "$(find "$work" -name h4.invitation)" --no-service --listen "tcp://127.0.0.1:$(free_port)" --http 127.0.0.1:0
    local print; print=$(get 'o["fingerprint"].replace(" ", "-")'); start h4; official approve "h4=$print"; reaches members h4; soon 90 signs h4 || fail "h4 does not sign"
}

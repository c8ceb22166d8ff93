#!/usr/bin/env bash
# Tier: change
# Goal: a hospital that cannot take part yet is told why and what to do, wherever it tries; and so is
# the authority that enters a hospital without its external quality assessment.
# Method: a hospital joins a network step by step, and each step that is missing is tried first.
. tests/e2e/lib/common.sh
. "$lib/small_network.sh"
small_network "$work/net"
new=$work/new c=$work/net/charter auth=$work/net/authority
messages 0 1 >"$work/a.hl7"
told() { # WORDS: status, import, look-up and the node's own log say them, and what to do
    expect 0 --home "$new" status
    out_has "ALARM: $1"
    out_has "ask the authority"
    expect 2 --home "$new" import "$work/a.hl7"
    err_has "import: $1.*ask the authority"
    expect 2 --home "$new" lookup --patient "RI:$(card 0)" --item LAB.K
    err_has "lookup: $1.*ask the authority"
    : >"$work/serve.log" # It still has the "ready" of the last start.
    "$HUREN" --home "$new" serve 2>"$work/serve.log" &
    started+=($!)
    wait_ready "$work/serve.log"
    kill "${started[-1]}" && wait "${started[-1]}" || true
    grep -q "$1" "$work/serve.log" || { fail "serve does not say: $1"; cat "$work/serve.log"; }
}

expect 0 --home "$new" init --institution h9 --name "Hospital 9" --network "$NET"
told "there is no charter yet"
expect 0 --home "$new" charter adopt "$c/root.charter" "$c/members.charter"
told "h9 is not listed in version 1 of members"

# -- the authority enters it, and forgets its rounds ----------------------------------------------
expect 2 --home "$work/none" charter build members "$c/members.yaml" -o "$c/x.charter"
err_has "name it with --home"
cp "$new/join" "$c/h9.join"
cp "$auth/join" "$c/authority.join"
sed -i 's/^version: 1/version: 2\nprevious: members.charter/' "$c/members.yaml"
echo '  - {join: h9.join, level: secondary, grade: A, ownership: public, roles: [hospital]}
  - {join: authority.join, level: none, ownership: public, roles: [authority]}' >>"$c/members.yaml"
expect 0 --home "$auth" charter build members "$c/members.yaml" -o "$c/members-2.charter"
out_has "NO QUALITY ASSESSMENT of h9 in quality 1"
expect 0 --home "$auth" charter sign "$c/members-2.charter" --key "$c/li.key"
expect 0 --home "$auth" charter show "$c/members-2.charter"
out_has "NO QUALITY ASSESSMENT of h9 in quality 1"
for home in "$auth" "$new"; do expect 0 --home "$home" charter adopt "$c/members-2.charter"; done
expect 0 --home "$new" charter adopt "$c/quality.charter" "$c/policy.charter"
expect 0 --home "$new" --json status
json "its own assessment alone" "len(o['networks'][0]['alarms']) == 1 and 'of h9 (1 in all)' in o['networks'][0]['alarms'][0]['text']" <"$work/out"
sed -i 's/^version: 1/version: 2\nprevious: quality.charter/' "$c/quality.yaml"
printf 'h2,LAB.K,national,2026-01-01,yes\nh9,,half_year,2026H1,yes\n' >>"$c/quality.csv"
expect 0 --home "$auth" --json status
json "the authority's list" "'of h2, h9 (2 in all)' in ' '.join(a['text'] for a in o['networks'][0]['alarms'])" <"$work/out"
expect 0 --home "$auth" charter build quality "$c/quality.yaml" -o "$c/quality-2.charter"
expect 0 --home "$auth" charter sign "$c/quality-2.charter" --key "$c/li.key"
for home in "$auth" "$new"; do
    expect 0 --home "$home" charter adopt "$c/quality-2.charter"
    expect 0 --home "$home" --json status
    json "nothing is missing" "o['networks'][0]['alarms'] == []" <"$work/out"
done

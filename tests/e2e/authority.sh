#!/usr/bin/env bash
# Tier: change
# Goal: what an honest official does by mistake is refused before it harms, or can be undone.
# Method: a small network without daemons, with three keys of which two must sign, as an official founds it.
. tests/e2e/lib/common.sh
. "$lib/clock.sh"
cd "$work"
hu() { expect "$1" --home "$2" "${@:3}"; }
sign() { # FILE KEY...
    for key in "${@:2}"; do hu 0 a charter sign "$1" --key "$key.key"; done
}
root() { # VERSION NAME PREVIOUS KEY...
    {
        printf 'network: n.cn\nversion: %s\nvalid_days: 365\n' "$1"
        [ -z "$3" ] || echo "previous: $3.charter"
        echo "thresholds: {root: 2, members: 2, quality: 2, policy: 2}"
        echo "keys:"
        for key in "${@:4}"; do echo "  - {file: $key.key.pub, roles: [root, members, quality, policy]}"; done
    } >"$2.yaml"
    hu 0 a charter build root "$2.yaml" -o "$2.charter"
}
policy() { # VERSION PACK IN_FORCE_FROM [ISSUED_AT]
    {
        printf 'network: n.cn\nversion: %s\nvalid_days: 365\n' "$1"
        [ -z "${4:-}" ] || echo "issued_at: $4"
        echo "packs: [{id: $2, hash: embedded, in_force_from: $3}]"
    } >"p$1.yaml"
    hu 0 a charter build policy "p$1.yaml" -o "p$1.charter" --removes "${removes:-0}"
}
today=$(day)

for h in a h1 h2; do
    hu 0 $h init --institution $h --name "$h" --network n.cn --listen tcp://127.0.0.1:1
done
for key in x y z w; do expect 0 charter keygen $key -o $key.key; done
root 1 root-1 "" x y z
sign root-1.charter x y
printf 'join,roles\nh1/join,hospital;witness\nh2/join,hospital;witness\n' >members.csv
hu 0 a charter build members members.csv -o m1.charter --network n.cn --version 1 --valid-days 365
sign m1.charter x z
policy 1 hubei-2023 2024-01-01
sign p1.charter x y
for h in a h1 h2; do hu 0 $h charter adopt root-1.charter m1.charter p1.charter; done

# ---- new rules are announced 48 hours ahead, whatever version and issued_at say
hu 1 a charter build policy <(sed 's/version: 1/version: 2/; s/hubei/shanxi/; s/2023,/2021,/' p1.yaml) -o p2.charter
err_has "1 facts of policy 1 are missing.*--removes 1"
[ ! -e p2.charter ] || fail "a document without the rules in force was written"
removes=1
policy 2 taiyuan-2024 "$today" "$(day -5)T08:00:00+08:00"
hu 0 a charter sign p2.charter --key x.key
err_has "nobody can adopt this: .*rules of taiyuan-2024 are new or changed"
sign p2.charter y
hu 1 h1 charter adopt p2.charter
err_has "rules of taiyuan-2024 are new or changed"
policy 3 taiyuan-2024 "$today"
sign p3.charter x y
hu 1 h1 charter adopt p3.charter
err_has "rules of taiyuan-2024 are new or changed"
# A hospital that was away for long gets from a stick what all others have.
hu 0 h2 charter adopt p3.charter --announced
# Rules that were dropped by mistake return at once.
policy 4 shanxi-2021 2099-01-01
hu 0 a charter sign p4.charter --key x.key --key y.key
out_has "! h1 (h1): NOTHING of it will be recognized any longer by duty. " # until 2099
out_has "! pack hubei-2023 ends as soon as this version is adopted"
hu 0 h1 charter adopt p4.charter
removes=0
policy 5 hubei-2023 2024-01-01
sign p5.charter x y
hu 0 h1 charter adopt p5.charter

# ---- two signed drafts of one root
hash_of() { "$HUREN" --json charter show "$1" --home a | python3 -c 'import json, sys; print(json.loads(sys.stdin.readline())["hash"])'; }
root 2 r2a root-1 x y z
sign r2a.charter x y
root 2 r2b root-1 x y w
hu 1 a charter sign r2b.charter --key x.key
err_has "x.key signed another text of root 2 of n.cn before .*--again"
hu 0 a charter sign r2b.charter --key x.key --key y.key --again
hu 1 a charter sign r2a.charter --key x.key # it did already, and this is no news
err_has "has signed|signed already|already"
hu 0 h1 charter adopt r2a.charter
hu 0 h2 charter adopt r2b.charter
root 3 r3 r2a x y z
sign r3.charter x y
hu 0 h1 charter adopt r3.charter
hu 1 h2 charter adopt r2a.charter r3.charter
# h2 comes over by the hash that the authority reads out, and keeps its keys.
cp h2/join before.join
hu 2 h2 charter adopt r2a.charter r3.charter --root "$(hash_of r2b.charter)"
hu 0 h2 charter adopt r2a.charter r3.charter --root "$(hash_of r3.charter | sed 's/......../& /g')"
hu 0 h2 --json charter show root
json "h2 has the root of h1" "o['version'] == 3 and o['hash'] == '$(hash_of r3.charter)'" <"$work/out"
cmp h2/join before.join || fail "h2 has other keys"
root 4 r4 r3 x y z
sign r4.charter x y
hu 0 h2 charter adopt r4.charter
hu 0 h2 --json charter show members
json "h2 has its members" "o['version'] == 1" <"$work/out"
hu 0 h2 status

# ---- alarms end
alarm() { # HOME TEXT WANTED: how many alarms have these words
    hu 0 "$1" status
    [ "$(grep -c "ALARM: .*$2" "$work/out" || true)" = "$3" ] || { fail "$1: not $3 alarms with: $2"; cat "$work/out"; }
}
alarm h2 "contradict" 0 # it refused r2a and r3 before it came over
alarm h1 "contradict" 0
printf 'institution,item,organiser,date,passed\nh1,LAB.K,national,2026-01-20,yes\nh1,,inspection,2025,no\nh1,,half_year,2025H1,yes\n' >q.csv
hu 0 a charter build quality q.csv -o q1.charter --network n.cn --version 1 --valid-days 190
hu 0 a charter build quality q.csv -o q1b.charter --network n.cn --version 1 --valid-days 191
sign q1.charter x y
hu 0 a charter sign q1b.charter --key x.key --key y.key --again
hu 0 h1 charter adopt q1.charter
grep -v inspection q.csv >q2.csv # a failure does not vanish unsaid
hu 1 h1 charter build quality q2.csv -o q2.charter --network n.cn --version 2 --valid-days 190
err_has "1 facts of quality 1 are missing.*failed inspection of 2025.*--removes 1"
hu 1 h1 charter adopt q1b.charter
alarm h1 "contradict" 1
hu 0 h1 --json charter refused
number=$(python3 -c 'import json, sys; print([o["number"] for o in map(json.loads, sys.stdin) if o["kind"] == "quality"][0])' <"$work/out")
hu 2 h1 charter refused --close "$number"
hu 0 h1 charter refused --close "$number" --reason "a draft of Li, told by telephone"
alarm h1 "contradict" 0
hu 0 h1 charter refused
out_has "closed: a draft of Li, told by telephone"
# After a new root the documents to sign again are listed, with the people.
root 4 r4h r3 w x z
hu 0 none charter sign r4h.charter --key x.key --key z.key --again
hu 0 h1 charter adopt r4h.charter
alarm h1 "quality 1 has the signatures of root .*2 of these renew it.*: w, x, z" 1

# ---- documents run out with notice, and are renewed
at() { # DAYS HOME ARGS...: so many days from now
    in_days "$1" "$HUREN" --home "${@:2}" >"$work/out" 2>"$work/err" || fail "in $1 days: $(cat "$work/err")"
}
hu 0 h2 status
grep -q "runs out" "$work/out" && fail "a year ahead is no alarm"
at 336 h2 status
out_has "members 1 runs out on "
out_has "(days left: 29); the authority renews it with \`huren --home h2 network renew members\`, and 2 of these must sign: x, y, z"
has "^SOON .*members 1 runs out on " <"$work/out" || fail "the warning lacks its level"
at 364 h2 status
out_has "(days left: 1)"
hu 0 h2 charter calendar
out_has "root 4 runs out on"
hu 2 h2 charter renew members -o m2.charter # only who has the network keys can renew them
hu 0 h2 charter renew members -o m2.charter --network-keys a/network-keys-n.cn
sign m2.charter y z
hu 0 h2 charter renew root -o r5.charter
sign r5.charter x z
hu 0 h2 charter adopt r5.charter m2.charter

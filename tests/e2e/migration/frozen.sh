#!/usr/bin/env bash
# Tier: change
# Goal: what every release stored opens whole: results, corrections, decisions, backups, evidence and charter.
# Method: their frozen data directories in tests/compat, run with the new program, and each value is compared.
# It opens those of the first format and of the last release, or all with HR_ALL_SETS=1.
# Their ports are fixed (27481 to 27484), so each runs in a network namespace or, where none can be made, under a lock.
. tests/e2e/lib/common.sh
. tests/e2e/lib/released.sh
frozen=$source_tree/tests/compat
apart=()
[ -n "${HR_OWN_NETWORK:-}" ] || apart=(flock "$frozen/check.sh")
opened=0
for folder in "$frozen"/*/; do
    [ -f "$folder/homes.tar.xz" ] || continue
    release=$(basename "$folder")
    [[ -n ${HR_ALL_SETS:-} || $release = 84ed75c || $release = "$(release_commit "$LAST_RELEASE")" ]] || continue
    # The last line is "N of N" checks.
    if "${apart[@]}" bash "$frozen/check.sh" "$HUREN" "$folder" >"$work/said" 2>&1 && tail -1 "$work/said" | has -xE '([1-9][0-9]*) of \1'; then
        echo "$release: $(tail -1 "$work/said")"
        opened=$((opened + 1))
    else
        fail "what $release stored does not open whole"
        grep -v '^ok ' "$work/said" || true
    fi
done
[ "$opened" -ge 2 ] || fail "only $opened releases were opened from $frozen"

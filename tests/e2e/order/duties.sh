#!/usr/bin/env bash
# Tier: change
# Goal: a physician can do what each of the five regulations requires of a recognition and of a repeat, and what is missing is counted.
# Method: one network for each regulation; lib/duties.py goes from the order to the monthly form, and cites each clause.
. tests/e2e/lib/common.sh
export HR_BEGUN HR_SEED HR_HTTP=yes HR_MLLP=no HR_QUALITY=$work/quality.csv
year=$(date +%Y)
{
    echo "institution,item,organiser,date,passed"
    for h in h1 h2; do
        printf "$h,,%s,yes\n" "inspection,$((year - 1))" "half_year,$((year - 1))"H{1,2} "half_year,${year}H1"
        for ago in 1 180 360 540; do printf "$h,%s,provincial,$(day -$ago),yes\n" LAB.K LAB.NA CT PATH.HE; done
    done
} >"$HR_QUALITY"

annex() { # PACK ITEM: the item lists of Hunan and Taiyuan are not published, so these are made up
    printf 'code,limit_days,citation\n%s,30,made-up list\n' "$2" >"$work/annex.csv"
    expect 0 --json policy build --annex "$work/annex.csv" --pack "$1" --version 1 -o "$work/annex.hrpack"
    packs=$1=$(grep -oP '"address":"\K[0-9a-f]{64}' "$work/out")
}

for region in ${HR_REGIONS:-hubei shanxi chuanyu hunan taiyuan}; do
    case $region in
        hubei) packs=hubei-2023 territory=420581 ;;
        shanxi) packs=shanxi-2021 territory=140105 ;;
        chuanyu) packs=chuanyu-2022 territory=510105 ;;
        hunan) annex hunan-2025 LAB.K && territory=430102 ;;
        taiyuan) annex taiyuan-2024 CT.CHEST.PLAIN && packs+=" shanxi-2021" territory=140105 ;;
    esac
    # In Taiyuan the city's rules lead, because the province's do not bind hospitals of two levels and alliances.
    level=tertiary allied=
    [ "$region" != taiyuan ] || level=secondary allied=1
    HR_PACK=$packs HR_TERRITORY=$territory HR_LEVEL=$level HR_ALLIANCE=$allied up 2
    if [[ $packs = *=* ]]; then
        expect 0 --home "$A/authority" policy adopt "$work/annex.hrpack"
        for h in h1 h2; do wait_status "$A/$h" 60 "[p['state'] for p in n['packs'] if p['annex']] == ['held']"; done
    fi
    python3 -B "$lib/duties.py" "$A" publish || fail "the import"
    settle
    python3 -B "$lib/duties.py" "$A" "$region" || fail "$region"
    if [ "$region" = shanxi ]; then
        settle
        scripts/alliance.sh stop "$A/h2"
        expect 0 --home "$A/h2" backup "$work/backup" --unencrypted
        rm -rf "$A/h2"
        expect 0 --home "$A/h2" restore "$work/backup"
        scripts/alliance.sh start "$A/h2"
        settle
        python3 -B "$lib/duties.py" "$A" restored || fail "signatures after a restore"
    fi
    scripts/alliance.sh down "$A"
    rm -rf "$A"
done

expect 0 policy list
[ "$(grep -c 'internal quality control, or print the mark on films' "$work/out")" = 5 ] || fail "what is not supported"

#!/usr/bin/env bash
# Tier: change
# Goal: at a terminal, join sets up encrypted backups, and the runbook's restore command works as printed in both languages.
# Method: only the path of the backup disk is filled in.  guides.sh also types the runbook's commands for dpkg and systemd.
. tests/e2e/lib/common.sh
lib=$PWD/$lib
cd "$work"
guide() { python3 -S "$lib/guide.py" "$@"; }
mkdir bin && ln -s "$HUREN" bin/huren
printf '%s\n' 机构代码,机构名称,等级,性质 zh,第一医院,二级甲等,公立 en,第二医院,二级甲等,公立 >hospitals.csv
(umask 077 && echo "a passphrase" >given.pass)
create=(--home authority network create --name 卫健局 --region 420581 --hospitals hospitals.csv --listen "tcp://127.0.0.1:$(free_port)"
    --no-service --no-passphrase --backup "$work/bin")
expect 2 "${create[@]}"
err_has "give --backup-passphrase-file FILE, or else --unencrypted"
[ ! -e authority ] || fail "the refusal left a data directory"
expect 0 "${create[@]}" --backup-passphrase-file given.pass
expect 0 --home authority backup by-hand
expect 1 --home nothing restore by-hand
expect 0 verify by-hand --passphrase-file given.pass

echo "== a schedule without a passphrase goes on, and is urgent until the operator chooses"
sed -i '/^  passphrase_file:/d' authority/config.yaml
expect 0 --home authority backup --scheduled
rm authority/backup.pass
expect 2 --home authority doctor --setup --backup "$work/bin/" --backup-passphrase-file given.pass
err_has "back up to a new folder, and then delete this one"
expect 2 --home authority doctor --setup --backup-passphrase-file given.pass
[ ! -e authority/backup.pass ] || fail "the refusal saved the passphrase"
expect 1 --home authority --json todo
out_has '"level":"now","kind":"backup_unencrypted"'
expect 0 --home authority doctor --setup --unencrypted
try --home authority --json todo
! grep -q backup_unencrypted "$work/out" || fail "the task outlasts the choice"
expect 2 --home authority backup refused
err_has "give --passphrase-file FILE, or else --unencrypted"
[ ! -e refused ] || fail "the refusal left a folder"
guide type "$HUREN" --home authority backup typed >out || { fail "a backup at a terminal"; cat out; }
expect 1 --home nothing restore typed
"$HUREN" --home authority serve >authority.log 2>&1 &
started+=($!)
wait_ready authority.log
for language in zh en; do
    disk=$work/disk-$language
    mkdir "$disk"
    [ "$(id -u)" != 0 ] || chown 12345 "$disk" 2>/dev/null || true # On another user's disk, join makes a subfolder.
    BACKUP=$disk guide type "$HUREN" --lang $language --home $language join invitations/$language.invitation --no-service \
        --listen "tcp://127.0.0.1:$(free_port)" >out || { fail "join"; cat out; }
    grep -qE '([0-9a-f]{4}-){4}' out && [ "$(cut -d' ' -f2 $language/tokens)" = operator,bound ] || fail "join invites no named operator"
    expect 0 --home $language backup --scheduled
    ! grep -rqF -e "$(cat $language/backup.pass)" -e "institution:" "$disk" || fail "the backup has clear text"
    command=$(guide runbook $language | grep '^huren restore')
    PATH=$work/bin:$PATH HUREN_HOME=$work/new-$language guide type env "LC_ALL=${language/zh/zh_CN}.UTF-8" sh -c "${command//\/mnt\/backup/$disk}" >out ||
        { fail "$command"; cat out; }
    for file in seed backup.pass; do cmp $language/$file new-$language/$file || fail "$file did not come back"; done
    python3 "$source_tree/scripts/check_data_directory.py" $language new-$language || fail "the table of the data directory"
done
expect 0 --home en backup clear --unencrypted
[ ! -e clear/backup.pass ] || fail "an unencrypted backup holds the passphrase"
expect 2 --home en backup clear
err_has "back up to a new folder, and then delete this one"

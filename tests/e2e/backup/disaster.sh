#!/usr/bin/env bash
# Tier: full
# Goal: the runbook works as printed: the packaged service backs up by itself, its machine dies, and after three commands
# doctors work again with their old tokens and certificate; the node says what the laboratory must resend.
# Before that, the node comes back on its own machine, after its data directory was renamed, and root tries sources.
# Method: systemd in a container.  The other members run outside it, on its loopback.
grep -qs SQLite3 /etc/odbcinst.ini || { echo "SKIPPED: no ODBC drivers (scripts/setup.sh tools)"; exit 77; }
. tests/e2e/lib/system.sh
cp "$work"/made/*.deb "$system/made/"
boot
beside() { nsenter -t "$first" -n "$@"; }
HR_HTTP=no beside scripts/alliance.sh up "$A" 2 2>"$work/up.log" || { cat "$work/up.log"; exit 1; }
scripts/alliance.sh stop "$A/h1"
cp -a "$A/h1" "$system/made/h1"
messages 0 2 >"$system/made/before.hl7"
messages 2 3 --tag L >"$system/made/after.hl7"
messages 9 1 --tag X >"$work/other.hl7"
expect 0 --home "$A/h2" import "$work/other.hl7"
waits() { wait_until "$1" inside sh -c "$2"; }

# The old machine.
must sh -ec 'dpkg --no-triggers --force-unsafe-io -i /made/huren_*.deb
    cp -r /made/h1/. /var/lib/huren
    cd /etc/huren
    echo LANG=C.UTF-8 >huren.env
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 400 -subj /CN=h1 \
        -addext subjectAltName=IP:127.0.0.1 -keyout console.key -out console.pem
    (umask 077 && echo "a passphrase of the official" >backup.pass)
    cp console.pem /made/trusted.pem
    mkdir -p /mnt/backup && mount -t tmpfs none /mnt/backup
    chown -R huren: /var/lib/huren console.* backup.pass /mnt/backup
    printf "%s\n" "http: 127.0.0.1:8443" "http_certificate: /etc/huren/console.pem" "http_key: /etc/huren/console.key" \
        >>/var/lib/huren/config.yaml
    systemctl enable --now huren'
waits "the node signs" "huren status | grep -q 'pub signing now'"
must huren import /made/before.hl7
token=$(inside huren token new --role integration 2>/dev/null)
inside sh -c 'echo "backup: {target: /mnt/backup, passphrase_file: /etc/huren/backup.pass}" >>/var/lib/huren/config.yaml'
waits "the service has made a backup" "huren doctor | grep -q 'last backup: 2'"
! inside huren --json todo | has '"kind":"backup"' || fail "todo finds fault with a good backup"
must huren backup --scheduled
[ -z "$(inside find /mnt/backup ! -user huren)" ] || fail "root left files that the service cannot prune"

# First only its store is lost.  The runbook says to rename the data directory, and to continue with the restore.
must sh -ec 'systemctl stop huren; mv /var/lib/huren /var/lib/huren.damaged
    huren restore /mnt/backup --passphrase-file /etc/huren/backup.pass; systemctl enable --now huren'
waits "the node signs after the renaming" "huren status | grep -q 'pub signing now'"

# Root tries a source among the service's own mounts: a data disk works, but the service has a /tmp of its own.
must sh -ec 'install -d -o huren /data /data/lis
    python3 -c "import sqlite3; sqlite3.connect(\"/data/lis.db\").execute(\"CREATE TABLE r(report_id, value, changed)\")"
    cp /data/lis.db /tmp'
must huren source add lis /made/before.hl7 --folder /data/lis
! has "the service cannot" <"$work/out" || fail "the service cannot use a data disk: $(cat "$work/out")"
must huren source add lis --database 'Driver=SQLite3;Database=/data/lis.db' --query 'SELECT * FROM r' --changed changed
! has "the service cannot" <"$work/out" || fail "the service cannot read a data disk: $(cat "$work/out")"
must huren source add lis --database 'Driver=SQLite3;Database=/tmp/lis.db' --query 'SELECT * FROM r' --changed changed
out_has "the service cannot do this"

must huren import /made/after.hl7
wait_index "$A/h2" h1 5 2

# It dies, and only the backup disk is left.
inside systemctl kill -s KILL huren
must sh -ec 'dpkg --no-triggers --purge huren; rm -rf /var/lib/huren /etc/huren'

python3 -S "$lib/guide.py" type nsenter -t "$first" -a env -i PATH=/usr/sbin:/usr/bin LANG=C.UTF-8 \
    bash -ec "cd /made; $(python3 -S "$lib/guide.py" runbook en)" >"$work/out" || { fail "the runbook"; cat "$work/out"; }
out_has "must resend every message that it sent since"
waits "a doctor gets a result of another hospital" "curl -fsS --cacert /made/trusted.pem -H 'Authorization: Bearer $token' \
    -d '{\"patient\":\"RI:$(card 9)\",\"items\":[\"LAB.K\"]}' https://127.0.0.1:8443/api/v1/lookup 2>&1 | grep -q '\"value\":\"[0-9]'"
waits "todo names what to resend" "huren --lang en todo | grep -q 'their reports (3). The laboratory must resend every message that it sent from 2'"
must huren import /made/after.hl7
! inside huren --json todo | has '"kind":"reports"' || fail "todo still asks for reports"
expect 0 --home "$A/h2" lookup --patient "RI:$(card 3)" --item LAB.K
waits "the new machine backs up" "huren doctor | grep -q 'last backup: 2'"

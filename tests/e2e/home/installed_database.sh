#!/usr/bin/env bash
# Tier: full
# Goal: the installed service, with its own loader and its sandbox, polls PostgreSQL and MariaDB by the system's drivers.
# Method: as installed.sh; one hospital of an alliance becomes the service.
grep -qs "MariaDB Unicode" /etc/odbcinst.ini || { echo "SKIPPED: no ODBC drivers (scripts/setup.sh tools)"; exit 77; }
. tests/e2e/lib/system.sh
cp "$work"/made/*.deb "$system/made/one.deb"
cp -r --parents scripts policy "$lib" "$system/made"
boot
must dpkg --no-triggers --force-unsafe-io -i /made/one.deb
in_tree=(env -C /made HUREN=/usr/bin/huren HR_HTTP=no HR_MLLP=no HUREN_LOOKUP_TIMEOUT_MS=4000)
must "${in_tree[@]}" scripts/alliance.sh up /srv/a 2
must "${in_tree[@]}" scripts/alliance.sh stop /srv/a/h1
must sh -c 'cp -a /srv/a/h1/. /var/lib/huren && chown -R huren: /var/lib/huren && systemctl start huren'
must "${in_tree[@]}" python3 -B "$lib/database.py" /var/lib/huren /srv/a/h2 PostgreSQL MariaDB

# On a system whose C library is older than ours, the drivers run with ours.
must sed -i 's/GLIBC_2\.36/GLIBC_9.99/' /usr/bin/huren
must "${in_tree[@]}" HR_FIRST=100 python3 -B "$lib/database.py" /var/lib/huren /srv/a/h2 PostgreSQL MariaDB

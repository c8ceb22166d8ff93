#!/bin/sh
# Prepare this machine to run Huren as a service, as the .deb and the .rpm do.
# It creates the user huren, /var/lib/huren and /etc/huren/huren.env unless they exist, and restarts the nodes that are running.
# In an unpacked archive it also links the program into /usr/bin and installs the systemd units.
set -eu
PATH=$PATH:/usr/sbin:/sbin
here=$(cd "$(dirname "$0")" && pwd -P)
files=$here
[ "$(id -u)" = 0 ] || { echo "请以 root 身份运行。Run this as root." >&2; exit 2; }
if [ -x "$here/bin/huren" ]; then
    case $here/ in
        /root/* | /home/* | /tmp/* | /var/tmp/*)
            echo "服务无法读取 $here，请解压到 /opt。The service cannot read this directory; unpack the archive in /opt." >&2
            exit 2 ;;
    esac
    if [ -e /usr/bin/huren ] && [ ! -L /usr/bin/huren ]; then
        echo "请先卸载已安装的 huren 软件包。Remove the installed huren package first." >&2
        exit 2
    fi
    files=$here/share/doc/huren
    ln -sfn "$here/bin/huren" /usr/bin/huren
    for unit in huren.service huren@.service; do install -Dm644 "$files/$unit" "/etc/systemd/system/$unit"; done
fi
getent passwd huren >/dev/null ||
    useradd --system --user-group --home-dir /var/lib/huren --no-create-home --shell /usr/sbin/nologin huren
[ -e /var/lib/huren ] || install -d -o huren -g huren -m 750 /var/lib/huren
[ -e /etc/huren/huren.env ] || install -Dm644 "$files/huren.env" /etc/huren/huren.env
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload
    systemctl try-restart huren.service 'huren@*.service'
fi
echo "安装完成，下一步见 huren help hospital。Huren is installed; huren help hospital shows the next step."

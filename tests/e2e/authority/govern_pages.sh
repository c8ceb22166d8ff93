#!/usr/bin/env bash
# Tier: full
# npm: clients
# Goal: officials do a year's work in a browser, by keyboard and with two of three signatures; every
# page passes axe-core; the members get the result; and the node keeps neither key nor passphrase.
# Method: official.py drives Chromium against a real authority.  Afterwards its files, its log
# and the memory of its HTTP process are searched for the secrets.
. tests/e2e/lib/common.sh
. tests/e2e/lib/clock.sh
command -v chromium >/dev/null || { echo "SKIPPED: no chromium: NO PAGE WAS OPENED"; exit 77; }
if programs_of_others; then
    export AXE=$work/npm/node_modules/axe-core/axe.min.js
else
    echo "SKIPPED: no npm, or no packages: AXE-CORE LOOKED AT NO PAGE"
fi
cd "$work"
lib=$source_tree/$lib
read -r port http PORT_h1 PORT_h2 PORT_h3 PORT_h4 < <(python3 -c '
import socket
print(*(s.getsockname()[1] for s in [socket.create_server(("127.0.0.1", 0)) for _ in range(6)]))')
export PORT_h1 PORT_h2 PORT_h3 PORT_h4

for official in li wang chen xu; do (umask 077 && echo "密码 of $official, & 100% secret" >$official.pass); done
printf '%s\n' 机构代码,机构名称,等级,性质,电话 h1,松岚县人民医院,二级甲等,公立,0700-5550101 >hospitals.csv
printf '%s\n' 湖南省互认项目清单 项目名称,互认时限,类别 钾,3天,检验 钠,7天,检验 低密度脂蛋白胆固纯,7天,检验 氯,6小时,检验 青澜因子,1天,检验 >items.csv
python3 - "$(day -9)" <<'END'
import sys, openpyxl
book = openpyxl.Workbook()
book.active.append(["医院", "项目", "组织者", "日期", "结果"])
for hospital, item, result in ("松岚县人民医院", "钾", "合格"), ("松岚县人民医院", "钠", "不合格"), ("二院", "钾", "合格"):
    book.active.append([hospital, item, "provincial", sys.argv[1], result])
book.save("round.xlsx")
END
expect 0 --home authority --json network create --name 青澜市卫生健康委员会 --region 430102 --hospitals hospitals.csv --no-service \
    --listen "tcp://127.0.0.1:$port" --http "127.0.0.1:$http" --official li --official wang --official chen --threshold 2 \
    --passphrase-file li.pass --passphrase-file wang.pass --passphrase-file chen.pass
token=$(grep -oP '"official":"\K[^"]+' out)
expect 0 charter keygen stranger
mkdir temporary
TMPDIR=$work/temporary "$HUREN" --home authority serve >authority.log 2>&1 &
daemon=$!
started+=("$daemon")
wait_status authority 60 "s['listen']['http']"

python3 "$beside/official.py" "http://127.0.0.1:$http" "$token"

"$HUREN" --home h1 serve >h1.log 2>&1 &
started+=($!)
wait_status h1 60 "n['network_keys'] == 3"

python3 - "$daemon" <<'END' || fail "the node kept a secret"
import pathlib, sys
secrets = [pathlib.Path(f"{official}.pass").read_bytes().strip() for official in ("li", "wang", "chen", "xu")]
secrets += [line.split()[1] for key in map(pathlib.Path, ("li.key", "gone.key", "chen.key")) for line in key.read_bytes().splitlines() if line.startswith(b"sealed")]
assert len(secrets) == 7


def contents():
    for path in [*pathlib.Path("authority").rglob("*"), *pathlib.Path("temporary").rglob("*"), pathlib.Path("authority.log")]:
        if path.is_file():
            yield path, path.open("rb").read(64 << 20)
    children = pathlib.Path(f"/proc/{sys.argv[1]}/task/{sys.argv[1]}/children").read_text().split()
    console, = (pid for pid in children if b"console" in pathlib.Path(f"/proc/{pid}/cmdline").read_bytes())
    try:
        memory = open(f"/proc/{console}/mem", "rb", 0)
    except PermissionError:
        print("SKIPPED: the memory of the HTTP process cannot be read here")
        return
    for span, mode, *_ in map(str.split, open(f"/proc/{console}/maps")):
        start, end = (int(address, 16) for address in span.split("-"))
        if mode == "rw-p" and end - start <= 256 << 20:
            memory.seek(start)
            yield f"memory {span}", memory.read(end - start)


found = [where for where, content in contents() if any(secret in content for secret in secrets)]
sys.exit(f"found in {found}" if found else 0)
END

kill "$daemon" && wait "$daemon"
in_days 8 "$HUREN" --home authority status >/dev/null
"$HUREN" --home authority --json charter show policy | json "the item list takes effect under the new officials" "o['version'] == 5"

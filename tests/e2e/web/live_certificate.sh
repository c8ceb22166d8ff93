#!/usr/bin/env bash
# Tier: change
# Goal: a client that trusts only the root works for three years without a command; the root vouches for no other host; no
# renewal ends a session or an order; and only the operator's word replaces a certificate.
# Method: one node on a moving clock.  curl, openssl and GnuTLS's certtool judge the certificates.
. tests/e2e/lib/common.sh
. "$lib/clock.sh"
command -v certtool >/dev/null || { echo "SKIPPED: no certtool"; exit 77; }
moving_clock
HR_HTTP=yes up 1
cd "$work"
home=$A/h1 port=$(free_port)
url=https://127.0.0.1:$port
pc() { PROGRAM=curl "$HUREN" -fsSL --noproxy '*' --cacert trusted.pem -b jar -c jar "$url$1" "${@:2}"; }
connects() { pc / >/dev/null 2>&1; }
served() { openssl s_client -connect "127.0.0.1:$port" </dev/null 2>/dev/null | openssl x509 2>/dev/null; }
serves() { served | cmp -s - "$1"; }
offers() { pc /huren.crt 2>/dev/null | cmp -s - "$1"; }
verifies() { # ROOT HOST: OpenSSL and GnuTLS accept the served certificate.
    served >served.pem
    openssl verify -CAfile "$1" -verify_ip "$2" served.pem && certtool --verify --verify-hostname "$2" --load-ca-certificate "$1" --infile served.pem
} &>/dev/null
issue() { # PATH ALTERNATIVE_NAME [OPTION...]
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout "$1.key" -out "$1.pem" -days 60 \
        -subj "/CN=Huren 127.0.0.1" -addext "subjectAltName=$2" "${@:3}" 2>/dev/null
}
vouches() { issue leaf "$1" -CA "$home/pages.pem" -CAkey "$home/pages.key" && openssl verify -CAfile "$home/pages.pem" leaf.pem &>/dev/null; }
vouches_only_for() {
    vouches "$1" || fail "the root does not vouch for $1"
    for other in DNS:his.example IP:127.0.0.2 IP:::2; do
        ! vouches $other || fail "the root of $1 vouches for $other"
    done
}

issue "$home/pages" IP:127.0.0.1
cp "$home/pages.pem" trusted.pem
sed -i "s|^http: .*|http: 127.0.0.1:$port\nhttp_certificate: pages.pem\nhttp_key: pages.key|" "$home/config.yaml"
wait_until "an earlier certificate is served unchanged" serves trusted.pem
his="Authorization: Bearer $("$HUREN" --home "$home" token new --role integration 2>/dev/null)"
pc /login -d "token=$("$HUREN" --home "$home" token new --role doctor --name D1024 --bound 2>/dev/null)" >/dev/null
launched=$(pc /api/v1/launch -H "$his" -d "{\"patient\":\"RI:$(card 1)\",\"items\":[\"LAB.K\"],\"encounter\":\"outpatient\"}")
page=$(grep -oP '"page":"\K\w+' <<<"$launched")
pc "$(grep -oP '/open/\w+' <<<"$launched")" >/dev/null
goes_on() {
    pc / | has D1024 || fail "$1 ended the session"
    pc /api/v1/orders -H "$his" -d "{\"page\":\"$page\"}" >/dev/null || fail "$1 ended the order"
}
expect 0 --home "$home" doctor --setup --backup none
expect 2 --home "$home" doctor --root switch
expect 0 --home "$home" doctor --root new
wait_until "the next root is offered" offers "$home/pages-next.pem"
cmp trusted.pem "$home/pages.pem" || fail "the certificate was replaced unasked"

issue "$home/own" IP:127.0.0.1
sed -i 's/^http_certificate: .*/http_certificate: own.pem/' "$home/config.yaml"
wait_until "a wrong key is an alarm" prints "cannot be used with the key" --home "$home" todo
goes_on "half a renewal"
sed -i 's/^http_key: .*/http_key: own.key/' "$home/config.yaml"
cp "$home/own.pem" trusted.pem
wait_until "the hospital's own is served" serves trusted.pem
goes_on "the hospital's renewal"

cp "$home/pages-next.pem" trusted.pem
expect 0 --home "$home" doctor --root switch
wait_until "the root is in use" connects
goes_on "the switch"
vouches_only_for IP:127.0.0.1
verifies trusted.pem 127.0.0.1 || fail "the certificate for an address is refused"
served | openssl x509 -noout -subject | has 'CN *= *127.0.0.1$' || fail "older Windows finds no address in the common name"
try --home "$home" doctor
for hash in -sha256 -sha1; do
    out_has "$(openssl x509 -in trusted.pem -noout -fingerprint $hash | cut -d= -f2)"
done
out_has "confinement: "
rm jar
pc / | has /huren.crt || fail "the sign-in page does not offer the root"
is_renewed() { ! serves before.pem; }
for days in 300 600 1100 0; do
    served >before.pem
    clock "$(day $days) 12:00"
    wait_until "the renewal of day $days" is_renewed
    connects || fail "the client is refused on day $days"
done

# A root of 0.7.0 permits no DNS name that the address could be.
openssl req -x509 -key "$home/pages.key" -out earlier.pem -days 60 -subj "/OU=Huren pages root 1/CN=Huren 127.0.0.1" -addext subjectAltName=IP:127.0.0.1 \
    -addext "nameConstraints=critical,permitted;DNS:invalid,permitted;IP:127.0.0.1/255.255.255.255"
cp earlier.pem trusted.pem
cp earlier.pem "$home/pages.pem"
wait_until "an earlier root's certificate is accepted" verifies trusted.pem 127.0.0.1

expect 0 --home "$home" doctor --setup --http "localhost:$port"
err_has "must trust"
vouches_only_for DNS:localhost
expect 0 --home "$home" doctor --setup --http "127.0.0.1:$port"
cmp trusted.pem "$home/pages.pem" || fail "a mistyped address lost the root"
expect 0 --home "$home" doctor --setup --http "[::1]:$port"
vouches_only_for IP:::1

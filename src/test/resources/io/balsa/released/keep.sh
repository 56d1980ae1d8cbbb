#!/usr/bin/env bash
# Keeps what a release stores, for ReleasedFormatsTest: a data directory (of a member that was killed, not stopped) and a
# backup, in one archive of some KB. Run it once for each release, and name the archive VERSION.zip.
#   keep.sh BALSA.JAR ARCHIVE.zip      Needs curl and the JDK.
set -euo pipefail
jar=$(readlink -f "$1"); archive=$(readlink -f "$2")
work=$(mktemp -d); port=$((30000 + RANDOM % 1380 * 2)); url=http://127.0.0.1:$port
trap 'kill -9 $server 2>/dev/null || true; rm -rf "$work"' EXIT
# The smallest quota makes the shortest segments.
java -Xmx256m -jar "$jar" server --name n1 --data-dir "$work/data" --quota-backend-bytes 16777216 --snapshot-count 100 \
  --listen-client-urls "$url" --listen-peer-urls http://127.0.0.1:$((port + 1)) >"$work/log" 2>&1 & server=$!
until curl -sfo /dev/null "$url/readyz"; do kill -0 $server || { cat "$work/log"; exit 1; }; sleep 0.2; done
post() { curl -sSf -o /dev/null ${token:+-H "Authorization: $token"} -d "$2" "$url$1"; }
put() { curl -sSf -o /dev/null -X PUT -d "$2" "$url/v1/kv/$1"; }

post /v3/lease/grant '{"ID":"4660","TTL":"8000000000"}' # 1234 in hexadecimal.
for i in $(seq 1 60); do put "key/$((i % 20))" "value $i"; done                              # Revisions 2 to 61.
post /v1/compact '{"revision":40}'
curl -sSf -o /dev/null -X DELETE "$url/v1/kv/key/7"                                          # 62
put "leased?lease=1234" "as long as the lease"                                               # 63
post /v3/kv/put '{"key":"AP+A","value":"AAH/"}'                                              # 64: no text.
answer=$(curl -sSf -X PUT -H 'Idempotency-Key: "1234-1"' -d once "$url/v1/kv/once")          # 65
[ "$answer" = '{"revision":65,"version":1}' ] || { echo "unexpected answer: $answer"; exit 1; }
for i in $(seq 61 120); do put "key/$((i % 20))" "value $i"; done                            # 66 to 125
post /v3/auth/role/add '{"name":"reader"}'
post /v3/auth/role/grant '{"name":"reader","perm":{"permType":"READ","key":"a2V5Lw==","range_end":"a2V5MA=="}}' # key/
post /v3/auth/user/add '{"name":"root","password":"rootpw"}'
post /v3/auth/user/grant '{"user":"root","role":"root"}'
post /v3/auth/user/add '{"name":"ann","password":"annpw"}'
post /v3/auth/user/grant '{"user":"ann","role":"reader"}'
post /v3/auth/enable '{}'
token=$(curl -sSf -d '{"name":"root","password":"rootpw"}' "$url/v3/auth/authenticate" | sed -E 's/.*"token":"([^"]+)".*/\1/')
post /v3/kv/put '{"key":"bGFzdA==","value":"d29yZA=="}'                                      # 126: last, word.
BALSA_USER=root:rootpw java -jar "$jar" snapshot save "$work/backup.snap" --endpoints "$url" --user root:rootpw
kill -9 $server; wait $server || true
ls "$work"/data/member/snap | grep -q . || { echo "no snapshot was taken"; exit 1; }
rm -f "$archive" "$work"/data/member/wal/spare.tmp "$work"/data/member/wal/*.spare
jar --create --no-manifest --file "$archive" -C "$work" data -C "$work" backup.snap
ls -l "$archive"

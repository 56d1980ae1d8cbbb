#!/usr/bin/env bash
# Records the data directories of three members that were killed, for the test class RecordedCluster. Run it once for each
# cluster version, from the root of the checkout, after mvn test-compile.
#   keep-cluster.sh BALSA.JAR VERSION-KIND.zip KIND      Needs curl and the JDK.
# KIND is manual, hazelcast, managed (with a secret and backups), or stuck (the last command of the machine never returns).
set -euo pipefail
jar=$(readlink -f "$1"); archive=$(readlink -f "$2"); kind=$3
work=$(mktemp -d); mkdir "$work/kept"; servers=(); token=
trap 'kill -9 "${servers[@]}" 2>/dev/null || true; rm -rf "$work"' EXIT
# The members dial these peer ports again when a test opens the archive, so they are below the ports of tests.
url=http://127.0.0.1:11371; peers=127.0.0.1:11381,127.0.0.1:11382,127.0.0.1:11383
options=(--quota-backend-bytes 16777216 --snapshot-count 100)
case $kind in
  managed) options+=(--membership managed --found always --seeds $peers --cluster-secret the-secret-of-the-recorded-clusters
    --backup-dir "$work/kept/backups" --backup-interval 2s --backup-keep 2); mkdir "$work/kept/backups" ;;
  hazelcast) options+=(--discovery hazelcast --founders n1,n2,n3 --initial-cluster-token recorded --hazelcast-interface 127.0.0.1
    --hazelcast-members 127.0.0.1:11391,127.0.0.1:11392,127.0.0.1:11393) ;;
  *) options+=(--initial-cluster n1=http://127.0.0.1:11381,n2=http://127.0.0.1:11382,n3=http://127.0.0.1:11383) ;;
esac
has_machines=$(jar --list --file "$jar" io/balsa/machine/Machine.class)
[ -z "$has_machines" ] || options+=(--machines io.balsa.cluster.upgrade.Meter --machine-class-path "$PWD/target/test-classes")
for i in 1 2 3; do
  own=(--name n$i --data-dir "$work/kept/n$i" --listen-client-urls http://127.0.0.1:1137$i --listen-peer-urls http://127.0.0.1:1138$i)
  [ "$kind" != hazelcast ] || own+=(--hazelcast-port 1139$i)
  java -Xmx256m -XX:TieredStopAtLevel=1 -jar "$jar" server "${own[@]}" "${options[@]}" >"$work/n$i.log" 2>&1 & servers+=($!)
done
await() { for _ in $(seq 600); do "$@" && return; sleep 0.2; done; tail "$work"/*.log; exit 1; }
post() { curl -sSf ${token:+-H "Authorization: $token"} -d "$2" "$url$1" "${@:3}"; }
put() { curl -sSf -o /dev/null -X PUT ${token:+-H "Authorization: $token"} -d "$2" "$url/v1/kv/$1"; }
meter() { post /v1/machines/meter/commands "$@" >/dev/null; }
has_sum() { [ "$(post /v1/machines/meter/queries '{"Add":{"amount":0}}')" = "$1" ]; }
has_backup() { compgen -G "$work/kept/backups/*-r$1.db" >/dev/null; }
for i in 1 2 3; do await curl -sfo /dev/null http://127.0.0.1:1137$i/readyz; done
await post /v1/leader '{"member":"n1"}' -o /dev/null

post /v3/lease/grant '{"ID":"4660","TTL":"8000000000"}' >/dev/null # 1234 in hexadecimal.
put "leased?lease=1234" "as long as the lease"
[ -z "$has_machines" ] || await meter '{"Add":{"amount":1}}'
for i in $(seq 1 110); do put "key/$((i % 20))" "value $i"; done
post /v3/auth/user/add '{"name":"root","password":"rootpw"}' >/dev/null
post /v3/auth/user/grant '{"user":"root","role":"root"}' >/dev/null
post /v3/auth/enable '{}' >/dev/null
token=$(post /v3/auth/authenticate '{"name":"root","password":"rootpw"}' | sed -E 's/.*"token":"([^"]+)".*/\1/')
[ "$kind" = stuck ] || kill -9 "${servers[2]}" # n3 misses the rest.
put last word
if [ -n "$has_machines" ]; then
  meter '{"Add":{"amount":10}}' -H 'Idempotency-Key: "1234-1"'
  meter '{"AddLater":{"amount":100,"delaySeconds":0}}'
  meter '{"AddLater":{"amount":1000,"delaySeconds":3000000000}}'
  await has_sum 111
fi
status=$(curl -sSf -H "Authorization: $token" $url/v1/status)
version=$(grep -oE '"clusterVersion":[0-9]+' <<<"$status" | cut -d: -f2)
if [ "$version" -ge 8 ]; then # Adds to an expiring key, which keeps its lease.
  lease=$(post /v1/leases '{"ttlSeconds":8000000000,"emptySeconds":600}' | sed -E 's/.*"id":"([^"]+)".*/\1/')
  put "calls?lease=$lease" 1
  post /v1/add '{"key":"calls","delta":1}' >/dev/null
fi
if [ "$version" -ge 7 ]; then # Raises the revision, as import does.
  revision=$(post /v3/kv/put '{"key":"YmVmb3Jl"}' | sed -E 's/.*"revision":"([0-9]+)".*/\1/')
  post /v3/kv/compaction "{\"revision\":\"$((revision + 2000000000))\"}" -H 'Grpc-Metadata-balsa-raise-revision: true' >/dev/null
  put raised "above the raised revision"
fi
post /v3/kv/range '{"key":"AA==","range_end":"AA=="}' >"$work/kept/keys.json"
[ "$kind" != managed ] || await has_backup "$(sed -E 's/.*"revision":"([0-9]+)".*/\1/' "$work/kept/keys.json")"
[ "$kind" != stuck ] || meter '{"Add":{"amount":-1}}' || true
kill -9 "${servers[@]}" 2>/dev/null || true; wait || true
rm -f "$archive" "$work"/kept/n?/member/wal/spare.tmp "$work"/kept/n?/member/wal/*.spare
jar --create --no-manifest --file "$archive" -C "$work/kept" .
ls -l "$archive"

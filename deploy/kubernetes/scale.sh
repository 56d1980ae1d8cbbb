#!/usr/bin/env bash
# Changes the number of members: scale.sh REPLICAS
# One member at a time. Up: starts a pod and waits until its member is ready. Down: removes the
# member with the highest ordinal from the cluster, then stops its pod and deletes its volume. After an
# error or Ctrl-C run it again: it resumes where it stopped.
#
# NAMESPACE     namespace of the StatefulSet; default: that of the current context
# BALSA_SCHEME  https if the client port has TLS
# CURL_OPTIONS  for curl, such as "--cacert ca.pem" or "--header @token.txt"
set -euo pipefail

readonly name=balsa
readonly wait_seconds=${WAIT_SECONDS:-600}

fail() {
  echo "scale.sh: $*" >&2
  exit 1
}

if [[ $# -ne 1 || ! $1 =~ ^[1-9][0-9]?$ ]]; then
  echo "usage: scale.sh REPLICAS (1 to 99), found: $*" >&2
  exit 2
fi
readonly wanted=$1

k() {
  kubectl ${NAMESPACE:+--namespace="$NAMESPACE"} "$@"
}

# The first member stays in any case, so it is asked about the others. Pipes and $(...) would forget the
# process: call this before them.
forward=
log=$(mktemp)
trap '[[ -z $forward ]] || kill "$forward" 2> /dev/null; rm -f "$log"' EXIT
connect() {
  if [[ -n $forward ]] && kill -0 "$forward" 2> /dev/null; then
    return
  fi
  : > "$log"
  # Not by k: then the process would be a shell, and kubectl would outlive it.
  kubectl ${NAMESPACE:+--namespace="$NAMESPACE"} port-forward "pod/$name-0" :2379 > "$log" 2>&1 &
  forward=$!
  for _ in {1..100}; do
    port=$(sed -n 's/^Forwarding from 127.0.0.1:\([0-9]*\) .*/\1/p' "$log")
    [[ -z $port ]] || return 0
    kill -0 "$forward" 2> /dev/null || break
    sleep 0.1
  done
  fail "cannot reach pod $name-0: $(cat "$log")"
}

# METHOD PATH: prints the response and then, on a line of its own, the status.
ask() {
  # shellcheck disable=SC2086 # Several options.
  curl --silent --show-error --max-time 15 ${CURL_OPTIONS:-} --request "$1" \
    --write-out '\n%{http_code}\n' "${BALSA_SCHEME:-http}://127.0.0.1:$port$2"
}

replicas() {
  k get statefulset "$name" --output=jsonpath='{.spec.replicas}'
}

is_member() {
  connect
  [[ $(ask GET /v1/members) == *"\"name\":\"$name-$1\""* ]]
}

# A member is ready once it votes or, with --max-voters, once it has caught up.
await_member() {
  local end=$((SECONDS + wait_seconds))
  until is_member "$1"; do
    ((SECONDS < end)) || fail "$name-$1 has not joined after $wait_seconds s: see its log"
    sleep 1
  done
  k wait --for=condition=Ready "pod/$name-$1" --timeout="${wait_seconds}s"
}

remove_member() {
  local answer status
  connect
  answer=$(ask DELETE "/v1/members/$name-$1") || fail "$name-0 does not respond"
  status=${answer##*$'\n'}
  # 404: an earlier run has removed it.
  [[ $status == 200 || $status == 404 ]] || fail "$name-$1 was not removed: $answer"
}

# The highest ordinal of any pod or volume.
highest() {
  {
    echo $(($(replicas) - 1))
    k get persistentvolumeclaims --output=name | sed -n "s|^persistentvolumeclaim/data-$name-\([0-9]*\)\$|\1|p"
  } | sort -n | tail -1
}

# The existing members must be healthy before any is added or removed.
for ((i = 0; i < $(replicas) && i < wanted; i++)); do
  await_member "$i"
done
for ((i = $(highest); i >= wanted; i--)); do
  echo "removing $name-$i"
  remove_member "$i"
  if (($(replicas) > i)); then
    k scale statefulset "$name" --replicas="$i"
  fi
  k wait --for=delete "pod/$name-$i" --timeout="${wait_seconds}s"
  k delete persistentvolumeclaim "data-$name-$i" --ignore-not-found
done
for ((i = $(replicas); i < wanted; i++)); do
  echo "adding $name-$i"
  k scale statefulset "$name" --replicas=$((i + 1))
  await_member "$i"
done
echo "$name has $wanted members: set replicas: $wanted in your manifests too"

#!/usr/bin/env bash
# Rolling update: replaces the StatefulSet's outdated pods, and waits until all are ready.
# A ready pod is stopped only while all others are ready. After an error or Ctrl-C run it again.
#
# STATEFULSET     its name, which is also its pods' label app.kubernetes.io/name; default: balsa
# NAMESPACE       namespace of the StatefulSet; default: that of the current context
# WAIT_SECONDS    how long a pod may be down; default: 600
# SETTLE_SECONDS  how long the others must have been ready, so that clients reconnect; default: 10
set -euo pipefail

readonly name=${STATEFULSET:-balsa}
readonly wait_seconds=${WAIT_SECONDS:-600}
readonly settle_seconds=${SETTLE_SECONDS:-10}

fail() {
  echo "rollout.sh: $*" >&2
  exit 1
}

if [[ $# -ne 0 ]]; then
  echo "usage: rollout.sh, after kubectl apply; found: $*" >&2
  exit 2
fi

k() {
  kubectl ${NAMESPACE:+--namespace="$NAMESPACE"} "$@"
}

# Sets next to the pods to replace, if any, and awaited to what must be ready before that.
look() {
  local set pods generation observed revision line hash ready deleted i outdated_down=() down=()
  set=$(k get statefulset "$name" \
    --output=jsonpath='{.spec.replicas},{.metadata.generation},{.status.observedGeneration},{.status.updateRevision}')
  IFS=, read -r replicas generation observed revision <<< "$set"
  pods=$(k get pods --selector="app.kubernetes.io/name=$name" \
    --output=jsonpath='{range .items[*]}{.metadata.name},{.metadata.labels.controller-revision-hash},{.status.conditions[?(@.type=="Ready")].status},{.metadata.deletionTimestamp}{"\n"}{end}')
  next=()
  for ((i = 0; i < replicas; i++)); do
    line=$(grep "^$name-$i," <<< "$pods" || true)
    IFS=, read -r _ hash ready deleted <<< "$line"
    if [[ -z $line || -n $deleted ]]; then
      down+=("$name-$i")
    elif [[ $ready == True ]]; then
      [[ $hash == "$revision" ]] || next=("$name-$i")
    elif [[ $hash != "$revision" ]]; then
      outdated_down+=("$name-$i")
    else
      down+=("$name-$i")
    fi
  done
  awaited=${down[*]:-}
  # The change may fix them, and without a quorum none of them would become ready alone.
  if ((${#outdated_down[@]} > 0)); then
    next=("${outdated_down[@]}")
    awaited=
  fi
  if [[ $generation != "$observed" ]]; then
    awaited="statefulset/$name" # Its revision is still that of an earlier change.
  fi
}

# A member without a pod counts toward the quorum, and is down.
refuse_members_without_pods() {
  local claims i
  claims=$(k get persistentvolumeclaims --output=name)
  while read -r i; do
    ((i < replicas)) || fail "$name-$i has a volume but no pod: run scale.sh $replicas first"
  done < <(sed -n "s|^persistentvolumeclaim/data-$name-\([0-9]*\)\$|\1|p" <<< "$claims")
}

await_others() {
  local end=$((SECONDS + wait_seconds)) ready_since=
  while :; do
    look
    if [[ -z $awaited ]]; then
      ready_since=${ready_since:-$SECONDS}
      ((SECONDS - ready_since < settle_seconds)) || return 0
    else
      ready_since=
      ((SECONDS < end)) || fail "not ready after $wait_seconds s, so no further pod is stopped: $awaited"
    fi
    sleep 1
  done
}

await_others
while ((${#next[@]} > 0)); do
  refuse_members_without_pods
  echo "replacing ${next[*]}"
  k delete pod --timeout="${wait_seconds}s" "${next[@]}"
  await_others
done
echo "all $replicas pods of $name are up to date and ready"

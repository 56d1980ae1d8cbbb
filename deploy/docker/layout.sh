#!/usr/bin/env bash
# Arranges the files of the image in a directory: layout.sh BUILD_DIRECTORY DIRECTORY
set -euo pipefail

if [[ $# -ne 2 ]]; then
  echo "usage: layout.sh BUILD_DIRECTORY DIRECTORY" >&2
  exit 2
fi
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
build=$1
root=$2

mkdir -p "$root/opt/balsa" "$root/var/lib/balsa"
install -m 0755 "$build/balsa" "$root/opt/balsa/balsa"
install -m 0644 "$build/balsa.jar" "$root/opt/balsa/balsa.jar"
install -m 0755 "$here/probe.sh" "$root/opt/balsa/probe.sh"

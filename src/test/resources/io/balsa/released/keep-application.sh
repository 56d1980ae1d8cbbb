#!/usr/bin/env bash
# Records the data that a release stores for an application, such as job records and backups, for ReleasedApplicationDataTest.
# Run it once for each release, from the root of the checkout, after mvn test-compile.
#   keep-application.sh BALSA.JAR VERSION-application.zip
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
shedlock=$(tr : '\n' < target/test-classes.classpath | grep /shedlock-core-)
java -cp "$1:$shedlock:target/test-classes" io.balsa.cluster.upgrade.ApplicationDataRecorder "$work"
rm -f "$2" "$work"/data/member/wal/spare.tmp "$work"/data/member/wal/*.spare
jar --create --no-manifest --file "$2" -C "$work" data -C "$work" backups
ls -l "$2"

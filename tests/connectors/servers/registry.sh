#!/usr/bin/env bash
# usage: registry.sh PORT
# Becomes a schema registry on loopback that keeps its schemas in memory: Apicurio's, which Maven fetches once (100 MB).
set -euo pipefail
version=2.3.1.Final
folder=${XDG_CACHE_HOME:-$HOME/.cache}/weir/apicurio-$version
mkdir -p "${folder%/*}"
exec 9>"$folder.lock"
flock 9 # tests run in parallel
if [[ ! -d $folder ]]; then
  rm -rf "$folder.part"
  mkdir -p "$folder.part"
  cd "$folder.part"
  mvn --quiet --batch-mode dependency:copy -Dartifact=io.apicurio:apicurio-registry-app:$version:tar.gz:all -DoutputDirectory=. </dev/null
  tar xzf ./*.tar.gz
  rm ./*.tar.gz
  mv "$folder.part" "$folder"
fi
exec 9>&-
exec setpriv --pdeathsig KILL java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions \
  -XX:-BytecodeVerificationRemote -Dquarkus.http.host=127.0.0.1 -Dquarkus.http.port="$1" -jar "$folder"/*-runner.jar

#!/usr/bin/env bash
# usage: server.sh FOLDER PORT [PRODUCT [NAME=VALUE...]]
# Runs one search server on loopback, without TLS or passwords, and keeps its data in FOLDER. PRODUCT is opensearch (the default, from
# conda-forge) or elasticsearch-VERSION (Elastic's minimal distribution, from Maven Central). Exits with 3 if the download tool is missing.
set -euo pipefail
folder=$1 port=$2 product=${3:-opensearch}
settings=("${@:4}")
opensearch_version=3.5.0
[[ $product != opensearch ]] || product=opensearch-$opensearch_version
cache=${XDG_CACHE_HOME:-$HOME/.cache}/weir/$product

need() { command -v "$1" >/dev/null || { echo "there is no $1, which downloads $product"; exit 3; }; }

mkdir -p "$(dirname "$cache")"
(
  flock 9  # tests run side by side
  [[ ! -e $cache/complete ]] || exit 0
  rm -rf "$cache"
  if [[ $product == opensearch-* ]]; then
    need micromamba
    micromamba create --yes --quiet --prefix "$cache" --override-channels --channel conda-forge "opensearch=$opensearch_version"
  else
    need mvn
    mvn --quiet --batch-mode dependency:copy -DoutputDirectory="$cache" \
      -Dartifact="org.elasticsearch.distribution.integ-test-zip:elasticsearch:${product#*-}:zip"
    python3 -m zipfile --extract "$cache/$product.zip" "$cache"
  fi
  touch "$cache/complete"
) 9>"$cache.lock"

# The server refuses to run as root, and the user nobody cannot read root's cache.
user=()
if [[ $(id -u) == 0 ]]; then
  user=(setpriv --reuid=nobody --regid=nogroup --clear-groups --pdeathsig keep)
  chmod a+x "$folder"
  [[ -d $folder/$product ]] || cp -a --link "$cache" "$folder" 2>/dev/null || cp -a "$cache" "$folder"
  cache=$folder/$product
fi

name=${product%%-*}
if [[ $name == opensearch ]]; then
  home=$cache/libexec/opensearch prefix=opensearch main=org.opensearch.bootstrap.OpenSearch
  java=("$cache/lib/jvm/bin/java" "-javaagent:$home/agent/opensearch-agent.jar")
else
  home=$cache/$product prefix=es main=org.elasticsearch.bootstrap.Elasticsearch
  java=(java -Djava.security.manager=allow -Des.distribution.flavor=oss -Des.distribution.type=zip --add-opens=java.base/java.io=ALL-UNNAMED)
fi
mkdir -p "$folder"/{config,tmp,data,logs} "$home/plugins"
cp "$home/config/log4j2.properties" "$folder/config"
printf '%s\n' discovery.type=single-node network.host=127.0.0.1 "http.port=$port" transport.port=0 "path.data=$folder/data" \
  "path.logs=$folder/logs" cluster.routing.allocation.disk.threshold_enabled=false "${settings[@]}" | sed 's/=/: /' >"$folder/config/$name.yml"

[[ ${#user[@]} == 0 ]] || chown -R nobody "$folder"/{config,tmp,data,logs}
cd "$folder"
export LIBFFI_TMPDIR=$folder/tmp
exec "${user[@]}" "${java[@]}" -Xmx768m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dlog4j2.disable.jmx=true "-Djava.io.tmpdir=$folder/tmp" \
  "-D$prefix.path.home=$home" "-D$prefix.path.conf=$folder/config" -cp "$home/lib/*" "$main"

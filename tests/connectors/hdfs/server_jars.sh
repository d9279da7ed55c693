#!/usr/bin/env bash
# Prints the folder that has the jars of a NameNode and a DataNode, which Maven fetches once (104 MB).
set -euo pipefail
version=3.5.0
folder=${XDG_CACHE_HOME:-$HOME/.cache}/weir/hdfs-$version

mkdir -p "$(dirname "$folder")"
exec 9>"$folder.lock"
flock 9  # tests run side by side
if [[ ! -d $folder ]]; then
  mkdir -p "$folder.part"
  dependency() { echo "<dependency><groupId>$1</groupId><artifactId>$2</artifactId><version>$3</version></dependency>"; }
  cat >"$folder.part/pom.xml" <<END
<project>
  <modelVersion>4.0.0</modelVersion><groupId>weir</groupId><artifactId>test-hdfs</artifactId><version>1</version>
  <dependencies>
    $(dependency org.apache.hadoop hadoop-client-minicluster $version)
    $(dependency org.slf4j slf4j-simple 1.7.36)
  </dependencies>
</project>
END
  said=$(mvn --quiet --batch-mode --file "$folder.part/pom.xml" dependency:copy-dependencies -DincludeScope=runtime \
    -DoutputDirectory="$folder.part" 2>&1) || { echo "$said"; exit 1; }
  mv "$folder.part" "$folder"
fi
echo "$folder"

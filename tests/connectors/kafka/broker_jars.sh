#!/usr/bin/env bash
# Prints the folder that has the jars of a Kafka broker, which Maven fetches once (43 MB). Ends with 3 if Java or Maven is missing.
set -euo pipefail
version=4.4.0
folder=${XDG_CACHE_HOME:-$HOME/.cache}/weir/kafka-$version

command -v java >/dev/null || { echo "there is no Java, which a Kafka broker runs on; install default-jre-headless"; exit 3; }
mkdir -p "$(dirname "$folder")"
exec 9>"$folder.lock"
flock 9  # tests run side by side
if [[ ! -d $folder ]]; then
  command -v mvn >/dev/null || { echo "there is no Maven, which fetches the Kafka broker; install maven"; exit 3; }
  scratch=$(mktemp -d)
  trap 'rm -rf "$scratch"' EXIT
  cat >"$scratch/pom.xml" <<END
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>weir</groupId>
  <artifactId>test-broker</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>$version</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>1.7.36</version></dependency>
  </dependencies>
</project>
END
  mvn --quiet --batch-mode --file "$scratch/pom.xml" dependency:copy-dependencies -DincludeScope=runtime \
    -DoutputDirectory="$folder.part" >"$scratch/log" 2>&1 </dev/null || { echo "Maven cannot fetch the Kafka broker: $(grep -m1 ERROR "$scratch/log")"; exit 1; }
  mv "$folder.part" "$folder"
fi
echo "$folder"

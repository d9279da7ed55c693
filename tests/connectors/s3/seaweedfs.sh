#!/usr/bin/env bash
# Prints the program of SeaweedFS, a server that speaks S3, which micromamba fetches from conda-forge once (77 MB): Debian has no such
# server that is small. Prints nothing where there is no micromamba.
set -euo pipefail
version=4.18
folder=${XDG_CACHE_HOME:-$HOME/.cache}/weir/seaweedfs-$version

mkdir -p "$(dirname "$folder")"
exec 9>"$folder.lock"
flock 9  # tests run side by side
if [[ ! -e $folder/complete ]]; then
  command -v micromamba >/dev/null || exit 0
  rm -rf "$folder"
  said=$(micromamba create --yes --quiet --prefix "$folder" --override-channels --channel conda-forge "seaweedfs=$version" 2>&1) ||
    { echo "$said"; exit 1; }
  touch "$folder/complete"
fi
echo "$folder/bin/weed"

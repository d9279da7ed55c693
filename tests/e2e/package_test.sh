#!/usr/bin/env bash
# The Debian packages of a build: what `cmake --install` installs is in them, at places that the service names, and so are settings that
# an upgrade leaves alone. usage: package_test.sh BUILD_DIRECTORY
set -euo pipefail
build=$1
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

fail() {
  echo "error: $*"
  exit 1
}

cd "$scratch"
# Most of the time goes to compression and to finding each module's libraries, so the fast set skips both.
shortcuts=()
if [[ -z ${WEIR_TEST_LONG:-} ]]; then
  shortcuts=(-D CPACK_DEBIAN_COMPRESSION_TYPE=none)
  for setting in $(grep -oE 'CPACK_DEBIAN_SQL_\w+_SHLIBDEPS' "$build/CPackConfig.cmake"); do shortcuts+=(-D "$setting=OFF"); done
fi
cpack --config "$build/CPackConfig.cmake" "${shortcuts[@]}" -B packages >cpack.log 2>&1 || { cat cpack.log; exit 1; }
for package in packages/*.deb; do dpkg-deb --extract "$package" root; done
modules=$(find "$build/lib" -path '*/lib/weir/*.so' ! -name instantiations.so ! -name socket_guard.so -printf 'weir-sql-%f\n' | sed 's/\.so$//; s/sql-weir_//' | sort | xargs)
[[ ! -f $build/lib/weir/java/weir-host.jar ]] || modules="weir-java${modules:+ $modules}"
[[ $(ls packages/*.deb | sed 's,.*/,,; s,_.*,,' | sort | xargs) == "libweir-dev weir${modules:+ $modules}" ]] || fail "these are not the packages: $(ls packages)"

cmake --install "$build" --prefix "$scratch/prefix" >install.log || { cat install.log; exit 1; }
left_out=$(comm -23 <(cd prefix && find . -type f | sort) <(cd root/usr && find . -type f | sort))
[[ -z $left_out ]] || fail "the packages lack $left_out"

for path in $(sed -nE 's/^(Exec[A-Za-z]*=|.*--config )(\/[^ ]+).*/\2/p' root/usr/lib/systemd/system/weir.service); do
  [[ -f root$path ]] || fail "the service names $path, which is in no package"
done
for file in alerts.yml grafana.json; do [[ -f root/usr/share/weir/monitoring/$file ]] || fail "the packages lack $file"; done
[[ ! -d $build/share/weir/manual || -f root/usr/share/weir/manual/search/lunr.js ]] || fail "the packages lack the manual"
weir=(packages/weir_*.deb)
[[ $(dpkg-deb --info "${weir[0]}" conffiles) == /etc/weir/weir.toml ]] || fail "an upgrade would replace the settings"
dpkg-deb --field "${weir[0]}" Depends | grep -q 'libcaf-core' || fail "the package does not depend on the libraries of the binary"
root/usr/bin/weir node --config root/etc/weir/weir.toml --check-config || fail "the settings are refused"

#!/usr/bin/env bash
# Cross-compiles Shoal for arm64 in build/arm64, and runs the journal's unit tests and the demo under
# qemu-user. Needs root on a Debian 12 on which `./dev test` has run, and Linux 6.7 or later.
set -euo pipefail
cd -P "$(dirname "${BASH_SOURCE[0]}")/../.."
work=$PWD/build/arm64
root=$work/root
tests=(unit_journal unit_journal_kafka unit_state_store)

# The libraries of ./dev, unpacked. No maintainer script runs.
make_root() {
  local mirror libraries
  apt-get -qq install --no-install-recommends mmdebstrap qemu-user-static iproute2
  mirror=$(PYTHONPATH=tests/package:tests/kafka python3 -Bc 'import bare_debian; print(bare_debian.mirror())')
  libraries=$(sed -n '/^packages_build=/,/^packages_test=/p' dev | grep -oE '[a-z0-9-]+-dev\b')
  rm -rf "$root.incomplete"
  mmdebstrap --variant=extract --architectures=arm64 --include="libstdc++-12-dev ${libraries//$'\n'/ }" \
    bookworm "$root.incomplete" "$mirror"
  # Absolute links would lead the linker out of the root.
  find "$root.incomplete" -lname '/*' -name '*.so' -printf '%H%l\0%p\0' | xargs -0 -n2 ln -sfr
  cp /etc/hosts "$root.incomplete/etc"
  mv "$root.incomplete" "$root"
}

build() {
  # Wrappers, because librdkafka's build takes the compilers from CMake, but not their options.
  for compiler in clang clang++; do
    printf '#!/bin/sh\nexec %s --target=aarch64-linux-gnu --sysroot="%s" %s "$@"\n' \
      $compiler "$root" "--ld-path=$(command -v mold) -Qunused-arguments" >"$work/$compiler"
    chmod +x "$work/$compiler"
  done
  export PKG_CONFIG_SYSROOT_DIR=$root
  export PKG_CONFIG_LIBDIR=$root/usr/lib/aarch64-linux-gnu/pkgconfig:$root/usr/share/pkgconfig
  cmake --preset dev -B "$work/dev" -Wno-dev --log-level=WARNING -DSHOAL_TESTS=ON \
    -DCMAKE_SYSTEM_NAME=Linux -DCMAKE_SYSTEM_PROCESSOR=aarch64 -DCMAKE_SYSROOT="$root" \
    -DCMAKE_LIBRARY_ARCHITECTURE=aarch64-linux-gnu -DCMAKE_FIND_ROOT_PATH_MODE_PROGRAM=NEVER \
    -DCMAKE_C_COMPILER="$work/clang" -DCMAKE_CXX_COMPILER="$work/clang++" \
    -DSHOAL_RDKAFKA_DIR="$work/librdkafka"
  ninja -C "$work/dev" -j "$(nproc)" shoal aircraft aircraft-1.1 airport "${tests[@]}"
}

# Runs a command in the root. Shoal starts copies of itself, so the kernel must know the emulator. Its
# registration, the mounts, the ports and the processes are private to the command.
emulate() {
  mkdir -p "$root"/{proc,dev,tmp} "$root$PWD"
  unshare --map-root-user --mount --net --pid --fork --kill-child bash -es "$root" "$@" <<'SCRIPT'
ip link set lo up
mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
cat /usr/lib/binfmt.d/qemu-aarch64.conf >/proc/sys/fs/binfmt_misc/register
mount --bind "$PWD" "$1$PWD"
mount --rbind /dev "$1/dev"
mount -t proc proc "$1/proc"
QEMU_CPU=neoverse-n1 chroot "$@" </dev/null | cat
exit "${PIPESTATUS[0]}"
SCRIPT
}

mkdir -p "$work"
[ -e "$root" ] || make_root
build
for test in "${tests[@]}"; do emulate "$work/dev/$test" --gtest_brief=1; done
emulate "$work/dev/shoal" demo --records 2000 --rate 100 --any-user

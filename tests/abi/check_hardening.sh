#!/usr/bin/env bash
# Goal: the given programs and modules were built with stack protector, _FORTIFY_SOURCE and BIND_NOW. Method:
# readelf. Each file must call a function that has a fortified variant, such as fprintf.
set -euo pipefail

failed=0
for file in "$@"; do
  described=$(readelf -W --program-headers --dynamic --dyn-syms "$file")
  for wanted in ' __stack_chk_fail' ' __[a-z]+_chk(@|$)' 'BIND_NOW' 'GNU_RELRO'; do
    if ! grep -qE "$wanted" <<<"$described"; then
      echo "$file lacks '$wanted'" >&2
      failed=1
    fi
  done
done
exit "$failed"

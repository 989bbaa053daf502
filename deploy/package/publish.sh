#!/usr/bin/env bash
# Signs and publishes the files of `./dev release`: the image as PREFIX/shoal, the chart as
# PREFIX/charts/shoal, and the wheel to the index that twine's variables name, by default PyPI.
# It needs skopeo, helm, cosign and twine, and their logins.
set -euo pipefail
if (($# < 2)); then
  echo "usage: $0 FOLDER REGISTRY/PREFIX [OPTIONS OF COSIGN…]" >&2
  exit 2
fi
prefix=${2,,} signing=(--yes "${@:3}")
cd "$1"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

sha256sum --check --strict --quiet ./*.sha256
version=$(basename shoal-*[0-9].tgz .tgz)
version=${version#shoal-}
for sums in *.sha256; do cosign sign-blob "${signing[@]}" --bundle "$sums.sigstore.json" "$sums"; done

skopeo --insecure-policy copy --digestfile "$work/digest" oci-archive:"$(echo ./*.oci.tar)" \
  "docker://$prefix/shoal:$version"
cosign sign "${signing[@]}" "$prefix/shoal@$(<"$work/digest")"

# The published chart runs the published image by default.
tar -xf "shoal-$version.tgz" -C "$work"
sed -i "s|repository: localhost/shoal|repository: $prefix/shoal|" "$work/shoal/values.yaml"
helm package "$work/shoal" --destination "$work"
helm push "$work/shoal-$version.tgz" "oci://$prefix/charts" 2>&1 | tee "$work/pushed"
cosign sign "${signing[@]}" "$prefix/charts/shoal@$(grep -o 'sha256:[0-9a-f]*' "$work/pushed")"

# This comes last, because an index never lets a file be replaced.
twine upload --non-interactive ./*.whl

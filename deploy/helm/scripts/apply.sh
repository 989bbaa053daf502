#!/bin/sh
# Applies the release's application once its hosts are up to date. The arguments are options of `shoal apply`.
set -eu
chart=/run/chart
. $chart/api.sh
unreachable=69  # the exit code

# A module may need the new image, so all pods must have been replaced.
has_rolled_out() {
  if ! request GET apis/apps/v1 "statefulsets/$STATEFUL_SET"; then
    echo "Cannot read the StatefulSet $STATEFUL_SET: $(outcome)" >&2
    return 1
  fi
  if [ "$(field shoal/apply-job)" != "$JOB" ]; then
    echo "Nothing was applied, because a later change of the release has replaced this one." >&2
    exit 1
  fi
  [ "$(field observedGeneration)" = "$(field generation)" ] &&
    [ "$(field currentRevision)" = "$(field updateRevision)" ]
}

# The command refuses modules in a directory to which all users can write, as they can to a volume.
mkdir -m 700 /run/application/files
cd /run/application/files
for file in /run/modules/* /run/file/app.toml; do
  if [ -e "$file" ]; then ln -s "$file" .; fi
done

echo "Waiting until the pods of $STATEFUL_SET are up to date, and one is ready."
while true; do
  if has_rolled_out; then
    shoal apply app.toml --yes "$@" && exit
    status=$?
    if [ $status = 1 ]; then echo "If the plan needs consents, list them in the value application.allow." >&2; fi
    if [ $status != $unreachable ]; then exit $status; fi
  fi
  sleep 2
done

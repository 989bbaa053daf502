#!/bin/sh
# Exports the journal to /exports/TIME, and then deletes all but the newest KEEP exports.
set -eu
cd /exports

# Kubernetes keeps only the scheduled runs apart, and not one that is started by hand.
exec 9>.lock
if ! flock --nonblock 9; then
  echo "Nothing was exported, because another export is still running." >&2
  exit 1
fi

rm -rf .partial .deleted
shoal journal export --config /etc/shoal/shoal.toml --to .partial
mv -T .partial "$(date -u +%Y-%m-%dT%H%M%SZ)"
sync .

printf '%s\n' ????-??-??T??????Z | head -n "-$KEEP" | while read -r old; do
  mv -T "$old" .deleted
  rm -rf .deleted
  echo "deleted $old"
done

#!/bin/sh
# Generates what the release's Secrets lack, and never replaces a key or a token. KEYS, TOKENS and TLS name
# the Secrets, and are empty for those that the user provides.
set -eu
umask 077
chart=/run/chart
. $chart/api.sh
mkdir -p /tmp/new
cd /tmp/new

fail() {
  echo "$*" >&2
  exit 1
}

# Reads a Secret, which need not exist. The files in this folder are its new keys; an empty one removes a key.
load() {
  secret=$1
  rm -f ./*
  request GET api/v1 "secrets/$secret" || has_status 404 || fail "Cannot read the Secret $secret: $(outcome)"
}

lacks() { [ -z "$(field "$1")" ]; }

# Takes the Secret's type and annotations. Of two concurrent Jobs, one gets a conflict, and starts again.
store() {
  data='' version=$(field resourceVersion)
  for file in *; do
    [ -e "$file" ] || return 0
    if [ -s "$file" ]; then value=\"$(base64 --wrap 0 "$file")\"; else value=null; fi
    data="$data${data:+,}\"$file\":$value"
  done
  metadata="\"name\":\"$secret\",\"labels\":$LABELS,\"annotations\":{${2-}}"
  rest="\"type\":\"$1\",\"data\":{$data}"
  if [ -n "$version" ]; then
    request PATCH api/v1 "secrets/$secret" "{\"metadata\":{$metadata,\"resourceVersion\":\"$version\"},$rest}"
  else
    request POST api/v1 secrets "{\"metadata\":{$metadata},$rest}"
  fi || fail "Cannot write the Secret $secret: $(outcome)"
  echo "Changed in the Secret $secret:" *
}

random() { openssl rand -hex 32 | tr -d '\n'; }

# `journal sign` changes nothing here: it succeeds with an unknown key only if there is no revision to sign.
check_that_the_journal_is_new() {
  shoal journal sign --config $chart/shoal.toml --set "node.module_key_file=$PWD/module.key" ||
    fail "The Secret $secret has no module.key, and none was generated, because the journal is signed with" \
      "another key or cannot be read. Restore the Secret, or replace the lost key as the manual describes."
}

if [ -n "$TOKENS" ]; then
  load "$TOKENS"
  # A revoked token must not come back with its name.
  grep -oP '"\K[\w.-]+\.token(?=":)' /tmp/response | xargs -r touch
  while read -r name _; do
    if lacks "$name.token"; then printf shoal_%s "$(random)" >"$name.token"; else rm "$name.token"; fi
  done <$chart/rights
  store Opaque
fi

if [ -n "$TLS" ]; then
  load "$TLS"
  if lacks tls.key || ! grep -qF "\"shoal/names\":\"$NAMES\"" /tmp/response; then
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 -subj "/CN=${NAMES%%,*}" \
      -addext "subjectAltName=IP:127.0.0.1$(echo ",$NAMES" | sed 's/,/,DNS:/g')" -out tls.crt -keyout tls.key
    cp tls.crt ca.crt
  fi
  store kubernetes.io/tls "\"shoal/names\":\"$NAMES\""
fi

if [ -n "$KEYS" ]; then
  load "$KEYS"
  if lacks cluster.secret; then random >cluster.secret; fi
  if lacks module.key; then
    random >module.key
    if [ -n "$CHECKS_JOURNAL" ]; then check_that_the_journal_is_new; fi
  fi
  store Opaque
fi

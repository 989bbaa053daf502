#!/bin/sh
# The pods' init container. It writes the files that Helm cannot make into /etc/shoal: Helm has neither
# X25519 nor BLAKE2b, and does not know where a pod will run. It uses only programs of the stock image.
set -eu
umask 077
chart=/run/chart secrets=/run/secrets/shoal
. $chart/api.sh
cd /etc/shoal

# Takes KIND/KEY.
require() {
  if [ -e "$secrets/$1" ]; then return; fi
  echo "The Secret with the ${1%/*} has no ${1#*/}: restore it, or read the log of the release's Job" \
    "that generates the Secrets." >&2
  exit 1
}

# Takes a secret key in hex, and prints its key file.
key_pair() {
  pkcs8_header=302e020100300506032b656e04220420  # of an X25519 key (RFC 8410)
  public=$(printf %s "$pkcs8_header$1" | tr a-f A-F | basenc --decode --base16 |
    openssl pkey -inform DER -pubout -outform DER | tail -c 32 | basenc --base16 | tr A-F a-f)
  printf 'public %s\nsecret %s\n' "$public" "$1"
}

# The Secret has a key per line. The host uses the first, and admits all.
write_cluster_keys() {
  require keys/cluster.secret
  rm -f allowed-keys
  grep . $secrets/keys/cluster.secret | tac | while read -r secret; do
    key_pair "$secret" >cluster.key
    shoal key allow allowed-keys "$STATEFUL_SET-*" cluster.key >/dev/null
  done
}

write_tokens() {
  while read -r name rights; do
    require "tokens/$name.token"
    token=$(cat "$secrets/tokens/$name.token")
    echo "$name $(printf %s "$token" | b2sum --length 256 | cut -d ' ' -f 1) $rights"
  done <$chart/rights >tokens
}

# Prints the endpoints on this node, as "nodeName":"NODE" or "nodeName":"NODE","zone":"ZONE".
endpoints_here() {
  service=kubernetes.io/service-name=$STATEFUL_SET-members
  request GET apis/discovery.k8s.io/v1 "endpointslices?labelSelector=$service" || return
  grep -oP "\"nodeName\":\"\\Q$NODE\\E\"(,\"zone\":\"[^\"]*\")?" /tmp/response
}

# The headless Service lists this pod, with its node's zone, soon after the pod has got its address.
look_up_zone() {
  deadline=$(($(date +%s) + 20))
  until endpoints=$(endpoints_here); do
    if [ "$(date +%s)" -ge $deadline ]; then
      echo "The host starts without a zone, because the Kubernetes API has listed no endpoint on $NODE." \
        "The last attempt ended with: $(outcome)" >&2
      return
    fi
    sleep 0.5
  done
  echo "$endpoints" | head -n 1 | cut -d '"' -f 8
}

if grep -q "$secrets/keys/module.key" $chart/shoal.toml; then require keys/module.key; fi
if grep -q /etc/shoal/cluster.key $chart/shoal.toml; then write_cluster_keys; fi
if [ -e $chart/rights ]; then write_tokens; fi

cat $chart/shoal.toml >shoal.toml
if ! grep -q '^node\.zone =' shoal.toml; then
  if [ -z "$ZONE" ] && [ -d $api ]; then ZONE=$(look_up_zone); fi
  if [ -n "$ZONE" ]; then echo "node.zone = \"$ZONE\"" >>shoal.toml; fi
fi

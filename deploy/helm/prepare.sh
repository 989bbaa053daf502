#!/bin/sh
# The pods' init container. It writes the files that Helm cannot make into /etc/shoal: Helm has neither
# X25519 nor BLAKE2b, and does not know where a pod will run. It uses only programs of the stock image.
set -eu
umask 077
chart=/run/chart secrets=/run/secrets/shoal api=/run/secrets/api
cd /etc/shoal

write_cluster_key() {
  pkcs8_header=302e020100300506032b656e04220420  # of an X25519 key (RFC 8410)
  secret=$(cat $secrets/keys/cluster.secret)
  public=$(printf %s "$pkcs8_header$secret" | tr a-f A-F | basenc --decode --base16 |
    openssl pkey -inform DER -pubout -outform DER | tail -c 32 | basenc --base16 | tr A-F a-f)
  printf 'public %s\nsecret %s\n' "$public" "$secret" >cluster.key
  rm -f allowed-keys
  shoal key allow allowed-keys "$STATEFUL_SET-*" cluster.key >/dev/null
}

write_tokens() {
  while read -r name rights; do
    token=$(cat "$secrets/tokens/$name.token")
    echo "$name $(printf %s "$token" | b2sum --length 256 | cut -d ' ' -f 1) $rights"
  done <$chart/rights >tokens
}

# Prints the endpoints on this node, as "nodeName":"NODE" or "nodeName":"NODE","zone":"ZONE".
# The image has no HTTP client. HTTP/1.0 keeps the response in one piece.
endpoints_here() {
  server=$KUBERNETES_SERVICE_HOST
  case $server in *:*) server=[$server] ;; esac
  path=/apis/discovery.k8s.io/v1/namespaces/$(cat $api/namespace)/endpointslices
  printf 'GET %s HTTP/1.0\r\nAuthorization: Bearer %s\r\n\r\n' \
    "$path?labelSelector=kubernetes.io/service-name=$STATEFUL_SET-members" "$(cat $api/token)" |
    timeout 5 openssl s_client -quiet -verify_quiet -verify_return_error -CAfile $api/ca.crt \
      -verify_ip "$KUBERNETES_SERVICE_HOST" -connect "$server:$KUBERNETES_SERVICE_PORT" >/tmp/response 2>&1
  grep -oP "\"nodeName\":\"\\Q$NODE\\E\"(,\"zone\":\"[^\"]*\")?" /tmp/response
}

# The headless Service lists this pod, with its node's zone, soon after the pod has got its address.
look_up_zone() {
  deadline=$(($(date +%s) + 20))
  until endpoints=$(endpoints_here); do
    if [ "$(date +%s)" -ge $deadline ]; then
      echo "The host starts without a zone, because the Kubernetes API has listed no endpoint on $NODE." \
        "The last attempt ended with: $(grep -m 1 ^HTTP/ /tmp/response || cat /tmp/response)" >&2
      return
    fi
    sleep 0.5
  done
  echo "$endpoints" | head -n 1 | cut -d '"' -f 8
}

if [ -e $secrets/keys/cluster.secret ] && [ ! -e $secrets/keys/cluster.key ]; then write_cluster_key; fi
if [ -e $chart/rights ]; then write_tokens; fi

cat $chart/shoal.toml >shoal.toml
if ! grep -q '^node\.zone =' shoal.toml; then
  if [ -z "$ZONE" ] && [ -d $api ]; then ZONE=$(look_up_zone); fi
  if [ -n "$ZONE" ]; then echo "node.zone = \"$ZONE\"" >>shoal.toml; fi
fi

# shellcheck shell=sh
# A client of the Kubernetes API for the other scripts. The stock image has neither an HTTP client nor jq.
api=/run/secrets/api

# Takes METHOD GROUP PATH [BODY], where PATH is relative to the pod's namespace. Writes the response to
# /tmp/response, and fails unless its status is 2xx. HTTP/1.0 keeps the response in one piece.
request() {
  server=$KUBERNETES_SERVICE_HOST body=${4-} type=json
  case $server in *:*) server=[$server] ;; esac
  if [ "$1" = PATCH ]; then type=merge-patch+json; fi
  printf '%s\r\n' "$1 /$2/namespaces/$(cat $api/namespace)/$3 HTTP/1.0" \
    "Authorization: Bearer $(cat $api/token)" "Content-Type: application/$type" \
    "Content-Length: ${#body}" '' "$body" |
    timeout 5 openssl s_client -quiet -verify_quiet -verify_return_error -CAfile $api/ca.crt \
      -verify_ip "$KUBERNETES_SERVICE_HOST" -connect "$server:$KUBERNETES_SERVICE_PORT" \
      >/tmp/response 2>&1 || true
  has_status 2
}

has_status() { grep -q "^HTTP/1\.. $1" /tmp/response; }

# Prints the status line of the last request, or why it has none.
outcome() { grep -m 1 ^HTTP/ /tmp/response || cat /tmp/response; }

# Prints the last string or number with this key in the response, or nothing.
field() { grep -oP "\"\\Q$1\\E\":\"?\\K[^\",}]*" /tmp/response | tail -n 1; }

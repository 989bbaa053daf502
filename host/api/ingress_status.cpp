#include "host/api/ingress_status.hpp"

namespace shoal::management {

void describe(Fields& fields, IngressCalls& calls) {
  fields.name("IngressCalls", "The responses of the ingress.");
  fields.add("type", calls.type, "The entity type in the path. Empty if there is none, or if it is unknown.")
      .label("type");
  fields.add("token", calls.token, "The name of the token. Empty without a valid token.").label("token");
  fields.add("status", calls.status, "The HTTP status.").label("status");
  fields
      .add("total", calls.total,
           "Requests that the ingress has answered. `type` is empty unless the path names a known entity "
           "type, and `token` is the token's name.")
      .counter("shoal_ingress_calls_total");
}

void describe(Fields& fields, IngressStatus& ingress) {
  fields.name("Ingress", "The HTTP port for callers on other machines.");
  fields.add("address", ingress.address, "The bound address, as HOST:PORT.");
  fields.add("connections", ingress.connections, "Open connections.").gauge("shoal_ingress_connections");
  fields.add("connections_max", ingress.connections_max, "The limit on connections that is in effect.")
      .gauge("shoal_ingress_connections_max");
  fields.add("followers", ingress.followers, "Streams and long polls that follow an entity.")
      .optional()
      .gauge("shoal_ingress_followers");
  fields
      .add("evictions_total", ingress.evictions_total,
           "Idle or unauthenticated connections that were closed to admit a new one.")
      .counter("shoal_ingress_evictions_total");
  fields
      .add("handshake_failures_total", ingress.handshake_failures_total,
           "Failed TLS handshakes, for example of clients that send plain HTTP or distrust the certificate.")
      .counter("shoal_ingress_handshake_failures_total");
  fields
      .add("certificate_expiry_seconds", ingress.certificate_expiry_seconds,
           "When the certificate in use expires, in Unix time. Absent from the metrics without TLS.")
      .gauge("shoal_ingress_certificate_expiry_seconds");
  fields.add("calls", ingress.calls, "The responses, by entity type, token and status.");
}

}  // namespace shoal::management

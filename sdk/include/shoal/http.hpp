#pragma once
// The message and the reply of the bundled module `http`, through which entities call HTTP services. Both are
// encoded as JSON. docs/guide/calling-services.md describes the module.
//
//   ctx.ask<shoal::Http, &Order::charged>(ctx.id(), shoal::HttpRequest{"payments", "POST", "/charges", body},
//                                         {.timeout = 10s, .retry_for = 24h});
//   …
//   void charged(shoal::Context&, const shoal::Answer<shoal::HttpResponse>& response);

#include <cstdint>
#include <map>
#include <string>

#include "shoal/fields.hpp"
#include "shoal/json.hpp"
#include "shoal/protocol.hpp"

namespace shoal {

struct HttpRequest {
  std::string endpoint;        // a name under `config.endpoints` of the module
  std::string method = "GET";  // GET, HEAD, POST, PUT, PATCH or DELETE
  // Is appended to the endpoint's URL, and must not leave it. It is empty or begins with `/` or `?`, may have
  // a query, and is percent-encoded.
  std::string path{};
  std::string body{};  // UTF-8; its Content-Type is application/json unless `headers` has another
  std::map<std::string, std::string> headers{};
  SHOAL_FIELDS(HttpRequest, endpoint, method, path, body, headers)
  SHOAL_DEFAULTED(HttpRequest, method, path, body, headers)
};

// Any response that is not retried, also one with a status such as 302 or 404. Bytes that are not UTF-8 are
// replaced by U+FFFD.
struct HttpResponse {
  std::uint32_t status = 0;
  std::string body{};
  // The names are in lower case. The values of a repeated header are joined by ", ".
  std::map<std::string, std::string> headers{};
  SHOAL_FIELDS(HttpResponse, status, body, headers)
};

struct Http {
  static constexpr auto protocol = shoal::protocol("http").on<HttpRequest, HttpResponse>("request", json);
};

}  // namespace shoal

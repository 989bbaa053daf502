#pragma once
// Calls to a running host. [main]

#include <functional>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "host/command/request.hpp"
#include "shoal/base/result.hpp"

namespace shoal::command {

struct Call {
  std::string_view method;  // "GET", "POST", "PUT", "DELETE"
  std::string target;
  std::string body;
  std::string idempotency_key = {};  // empty: none
  // Advice for a change whose outcome is unknown. With it, losing a connected host is `failed`.
  std::string in_doubt_advice = {};
};

// The body of the host's answer. Errors name the host: unreachable when it could not be reached or did not
// answer in time, failed with the host's own words when it answered with a problem.
Result<std::string> call_host(const Client& client, const Call& call);

// The same for answers that are JSON, with the members in the host's order.
Result<nlohmann::ordered_json> call_host_for_json(const Client& client, const Call& call);

// Whether the host has answered with a problem of that HTTP status.
bool has_status(const Result<nlohmann::ordered_json>& answer, unsigned status);

// A document as the body of a call. What is not UTF-8 becomes U+FFFD.
std::string body_of(const nlohmann::ordered_json& document);

// Prints the answer in the client's format, or reports its error. Gives the exit code.
int print_answer(const Client& client, const Result<nlohmann::ordered_json>& answer,
                 const std::function<std::string(const nlohmann::ordered_json&)>& text_of);

}  // namespace shoal::command

#include "host/command/client.hpp"

#include <algorithm>

#include "host/command/output/json_line.hpp"
#include "host/management/api/json_codec.hpp"
#include "host/management/api/problem_document.hpp"
#include "host/management/http/http_client.hpp"

namespace shoal::command {
namespace {

// The host times out first and reports why. The client gives up only on a host that does not reply at all.
constexpr std::chrono::seconds answer_margin{2};

std::string address_of(const Client& client) {
  if (client.host.find(':') == std::string::npos) return fmt::format("{}:{}", client.host, client.port);
  return fmt::format("[{}]:{}", client.host, client.port);
}

// The error page of another server is not a problem document.
std::string refusal_text(const management::HttpReply& response) {
  const auto problem = management::read_reply<management::Problem>(response.body);
  const std::string text = !problem                         ? ""
                           : problem.value().detail.empty() ? problem.value().title
                                                            : problem.value().detail;
  if (!text.empty()) return fmt::format("{} (HTTP {})", text, response.status);
  return fmt::format("HTTP {} without a reason: is this the management port of a shoal host?",
                     response.status);
}

bool expects_body(const management::Operation& operation, unsigned status) {
  return std::ranges::none_of(operation.responses, [status](const management::ResponseSpec& response) {
    return response.status == status && response.body == management::ResponseSpec::Body::none;
  });
}

}  // namespace

CallResult<std::string> Client::exchange(const management::Operation& operation, management::Value request,
                                         management::Value reply) const {
  const management::EncodedRequest encoded = management::encode_request(operation, request);
  bool has_connected = false;
  const management::ClientOptions options{host, port, timeout + answer_margin, idempotency_key,
                                          [&has_connected] { has_connected = true; }};
  const auto sent = management::http_call(options, encoded.method, encoded.target, encoded.body);
  if (!sent && has_connected && !in_doubt_advice.empty() && operation.access == management::Access::change)
    return CallError{error(ErrorCode::failed, "{}\n{}", sent.error().message, in_doubt_advice)};
  if (!sent) {
    const bool is_silent = sent.error().code == ErrorCode::deadline;
    return CallError{error(is_silent ? ErrorCode::unreachable : sent.error().code, sent.error().message)};
  }
  const management::HttpReply& response = sent.value();
  if (response.status < 200 || response.status > 299) {
    return CallError{error(ErrorCode::failed, "host {}: {}", address_of(*this), refusal_text(response)),
                     response.status};
  }
  if (reply.kind() == management::Value::Kind::object && expects_body(operation, response.status)) {
    if (const Result<void> read = management::read_reply(response.body, reply); !read) {
      return CallError{error(ErrorCode::failed,
                             "host {} sent an unexpected reply ({}): is this the management port of a "
                             "compatible shoal host?",
                             address_of(*this), read.error().message)};
    }
  }
  return operation.content_type == "application/json" ? on_one_line(response.body) : response.body;
}

Frame Client::in_format(Frame text, const std::string& json) const {
  return format == Format::json ? Frame{json + "\n", text.exit_code} : std::move(text);
}

}  // namespace shoal::command

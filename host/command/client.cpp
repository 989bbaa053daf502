#include "host/command/client.hpp"

#include <algorithm>

#include "host/api/json_codec.hpp"
#include "host/api/problem_document.hpp"
#include "host/command/output/json_line.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/terminal_text.hpp"
#include "host/http/http_client.hpp"
#include "host/http/local_token.hpp"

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

std::string_view token_advice(const Client& client, const management::HttpReply& response) {
  if (response.status != 401 || !response.local_token_file.empty()) return "";
  return client.token.empty()
             ? "\nno token was sent: set SHOAL_TOKEN to one from 'shoal token add'"
             : "\nthe host does not know the token: check SHOAL_TOKEN, and 'shoal token list'";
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
  const management::ClientOptions options{.host = host,
                                          .port = port,
                                          .timeout = timeout + answer_margin,
                                          .idempotency_key = idempotency_key,
                                          .on_connected = [&has_connected] { has_connected = true; },
                                          .uses_tls = uses_tls,
                                          .ca_file = ca_file,
                                          .token = token,
                                          .host_user = host_user,
                                          .on_exposed_token = [this] { warn_of_clear_text(); },
                                          .body_type = operation.body_type,
                                          .kept_connection = keeps_connection ? &connection_ : nullptr,
                                          .reply_bytes_max = std::uint64_t{1} << 30};
  const auto sent = send(options, encoded);
  if (!sent && has_connected && !in_doubt_advice.empty() && operation.access == management::Access::change)
    return CallError{error(ErrorCode::failed, "{}\n{}", sent.error().message, in_doubt_advice)};
  if (!sent) {
    const bool is_silent = sent.error().code == ErrorCode::deadline;
    return CallError{error(is_silent ? ErrorCode::unreachable : sent.error().code, sent.error().message)};
  }
  const management::HttpReply& response = sent.value();
  if (response.status < 200 || response.status > 299) {
    return CallError{error(ErrorCode::failed, "host {}: {}{}", address_of(*this), refusal_text(response),
                           token_advice(*this, response)),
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
  return operation.content_type == "application/json" ? on_one_line(response.body)
                                                      : escaped_lines(response.body);
}

// A host that does not recognize this user names its local token. A refused request has not run, and so can
// be repeated.
Result<management::HttpReply> Client::send(const management::ClientOptions& options,
                                           const management::EncodedRequest& request) const {
  const auto attempt = [&] {
    management::ClientOptions used = options;
    if (local_token_) {
      // The token is worthless anywhere but at its own address, so its recipient needs no check.
      if (!uses_tls) used.host = local_token_->host;
      used.token.clear();
      used.headers.emplace_back("Authorization", "Bearer " + local_token_->token);
    }
    return management::http_call(used, request.method, request.target, request.body);
  };
  Result<management::HttpReply> reply = attempt();
  if (!reply || reply.value().status != 401) return reply;
  auto stored = management::read_local_token(reply.value().local_token_file, port);
  if (!stored || (host != "localhost" && address_of(*this) != fmt::format("{}:{}", stored->host, port)))
    return reply;
  local_token_ = std::make_shared<const management::StoredToken>(std::move(*stored));
  connection_.reset();  // it may lead to a process that had the port before the host
  return attempt();
}

void Client::warn_of_clear_text() const {
  if (std::exchange(has_warned_of_clear_text_, true)) return;
  report(fmt::format("warning: the token is sent to {} in clear text: use an https URL", address_of(*this)));
}

Frame Client::in_format(Frame text, const std::string& json) const {
  if (format == Format::json) return {escaped_lines(json) + "\n", text.exit_code};
  text.page = escaped_lines(text.page);
  return text;
}

}  // namespace shoal::command

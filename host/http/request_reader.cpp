#include "host/http/request_reader.hpp"

#include <cstdint>
#include <utility>

#include <boost/beast/core/string.hpp>
#include <boost/beast/http/basic_parser.hpp>

#include "host/api/body_codec.hpp"
#include "host/http/idempotency_key.hpp"
#include "host/http/problem.hpp"

namespace shoal::management {

// Stores only the header fields that the router needs, which is much cheaper than Beast's own container.
class RequestReader::Parser final : public boost::beast::http::basic_parser<true> {
 public:
  using Field = boost::beast::http::field;
  using Failure = boost::beast::http::error;
  using Code = boost::system::error_code;
  using Text = boost::beast::string_view;

  Parser() {
    header_limit(header_bytes_max);
    body_limit(body_bytes_max);
  }

  Response refusal(Code failure) const {
    if (failure == Failure::header_limit) {
      return problem(431, "header_too_large",
                     fmt::format("the request header is larger than {} bytes", header_bytes_max),
                     request.target);
    }
    if (failure == Failure::body_limit) {
      return problem(413, "body_too_large",
                     fmt::format("the request body is larger than {} bytes", body_bytes_max), request.target);
    }
    return problem(400, "malformed_request",
                   fmt::format("the request is not valid HTTP/1.1: {}", failure.message()), request.target);
  }

  Request request;
  std::size_t header_bytes = 0;
  bool is_http_1_1 = false;
  bool expects_continue = false;

 private:
  // A field that may appear only once counts as absent if it is repeated.
  struct SingleField {
    void add(Text text) { value = ++count == 1 ? std::optional(std::string(text)) : std::nullopt; }
    std::optional<std::string> value;
    int count = 0;
  };

  void on_request_impl(boost::beast::http::verb, Text method, Text target, int version, Code&) override {
    request.method.assign(method.data(), method.size());
    request.target.assign(target.data(), target.size());
    is_http_1_1 = version == 11;
  }

  void on_field_impl(Field field, Text name, Text value, Code& failure) override {
    using boost::beast::iequals;
    if (is_header_done()) return;  // a trailer
    if (field == Field::host) {
      host_.add(value);
    } else if (field == Field::content_type) {
      content_type_.add(value);
    } else if (field == Field::authorization) {
      authorization_.add(value);
    } else if (field == Field::origin) {
      request.origin = std::string(value);
    } else if (field == Field::if_match || field == Field::if_none_match) {
      request.is_conditional = true;
    } else if (field == Field::expect) {
      expects_continue = iequals(value, "100-continue");
    } else if (field == Field::transfer_encoding) {
      // A proxy could find the end of the body elsewhere than we do (request smuggling).
      if (!iequals(value, "chunked")) failure = Failure::bad_transfer_encoding;
    } else if (iequals(name, "traceparent")) {
      traceparent_.add(value);
    } else if (iequals(name, idempotency_key_header)) {
      request.idempotency_keys.emplace_back(value);
    }
  }

  void on_header_impl(Code&) override {
    request.host = std::move(host_.value);
    request.content_type = std::move(content_type_.value);
    request.traceparent = std::move(traceparent_.value);
    request.authorization = std::move(authorization_.value).value_or("");
  }

  std::size_t on_body_impl(Text body, Code&) override {
    request.body.append(body.data(), body.size());
    return body.size();
  }

  std::size_t on_chunk_body_impl(std::uint64_t, Text body, Code& failure) override {
    return on_body_impl(body, failure);
  }

  void on_response_impl(int, Text, int, Code&) override {}
  void on_body_init_impl(const boost::optional<std::uint64_t>&, Code&) override {}
  void on_chunk_header_impl(std::uint64_t, Text, Code&) override {}
  void on_finish_impl(Code&) override {}

  SingleField host_;
  SingleField content_type_;
  SingleField authorization_;
  SingleField traceparent_;
};

RequestReader::RequestReader() = default;
RequestReader::~RequestReader() = default;

// The next parser is made on demand, so that idle connections and streams have none.
void RequestReader::reset() { parser_.reset(); }

std::optional<Response> RequestReader::read(std::string& input) {
  if (!parser_) parser_ = std::make_unique<Parser>();
  const bool had_header = has_header();
  Parser::Code failure;
  std::size_t used = 0;
  while (!failure && used < input.size() && !is_complete() && has_header() == had_header)
    used += parser_->put(boost::asio::buffer(input.data() + used, input.size() - used), failure);
  input.erase(0, used);
  // Beast limits neither a header that arrives line by line, nor the header of a chunk or a trailer.
  const bool needs_more = failure == Parser::Failure::need_more;
  if (!had_header) parser_->header_bytes += used;
  if ((had_header ? 0 : parser_->header_bytes) + (needs_more ? input.size() : 0) > header_bytes_max)
    return parser_->refusal(Parser::Failure::header_limit);
  if (failure && !needs_more) return parser_->refusal(failure);
  return std::nullopt;
}

bool RequestReader::has_header() const { return parser_ && parser_->is_header_done(); }
bool RequestReader::is_complete() const { return parser_ && parser_->is_done(); }
bool RequestReader::keeps_alive() const { return parser_->is_http_1_1 && parser_->keep_alive(); }
bool RequestReader::expects_continue() const { return parser_->expects_continue; }

Request& RequestReader::request() {
  if (!parser_) parser_ = std::make_unique<Parser>();
  return parser_->request;
}

std::size_t RequestReader::body_bytes_expected() const {
  return parser_->chunked() ? body_bytes_max : parser_->content_length().value_or(0);
}

}  // namespace shoal::management

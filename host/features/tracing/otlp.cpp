#include "host/features/tracing/otlp.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>

#include <nlohmann/json.hpp>
#include <protozero/pbf_reader.hpp>
#include <protozero/pbf_writer.hpp>

#include "host/api/percent.hpp"
#include "host/process/version.hpp"

namespace shoal::tracing {
namespace {

using engine::Span;
using Writer = protozero::pbf_writer;

// The field numbers of opentelemetry-proto, named MESSAGE_FIELD.
enum Tag : protozero::pbf_tag_type {
  request_resource_spans = 1,
  resource_spans_resource = 1,
  resource_spans_scope_spans = 2,
  resource_attributes = 1,
  scope_spans_scope = 1,
  scope_spans_spans = 2,
  scope_name = 1,
  scope_version = 2,
  span_trace_id = 1,
  span_span_id = 2,
  span_parent_span_id = 4,
  span_name = 5,
  span_kind = 6,
  span_start_time = 7,
  span_end_time = 8,
  span_attributes = 9,
  span_status = 15,
  span_flags = 16,
  status_message = 2,
  status_code = 3,
  attribute_key = 1,
  attribute_value = 2,
  value_string = 1,
  value_int = 3,
  response_partial_success = 1,
  partial_success_rejected_spans = 1,
};
constexpr std::int32_t kind_internal = 1;
constexpr std::int32_t kind_server = 2;
constexpr std::int32_t kind_consumer = 5;
constexpr std::int32_t status_code_error = 2;

std::string name_of(shoal_status status) {
  static constexpr std::array names = {
      "ok",        "failed",         "unsupported",   "invalid_argument", "wrong_phase",
      "too_large", "not_found",      "undecodable",   "dead_letter",      "overloaded",
      "deadline",  "not_active",     "out_of_memory", "in_doubt",         "unavailable",
      "no_reply",  "reply_not_kept", "in_progress",   "key_reused",       "retry"};
  static_assert(names.size() == SHOAL_STATUS_RETRY + 1);
  return status < names.size() ? names[status] : "_OTHER";
}

// One string with invalid UTF-8 would make a receiver reject the whole request.
void add_text(Writer& message, Tag tag, std::string_view text) {
  using nlohmann::json;
  if (std::ranges::all_of(text, [](unsigned char byte) { return byte < 0x80; }))
    return message.add_string(tag, text.data(), text.size());
  const std::string quoted = json(text).dump(-1, ' ', false, json::error_handler_t::replace);
  message.add_string(tag, json::parse(quoted).get<std::string>());
}

void add_id(Writer& message, Tag tag, std::initializer_list<std::uint64_t> words) {
  std::string bytes;
  for (const std::uint64_t word : words) {
    for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(word >> shift);
  }
  message.add_bytes(tag, bytes);
}

struct Attributes {
  void add(const char* key, std::string_view text) const {
    if (text.empty()) return;
    Writer attribute(message, tag);
    attribute.add_string(attribute_key, key);
    Writer value(attribute, attribute_value);
    add_text(value, value_string, text);
  }
  void add(const char* key, std::int64_t number) const {
    Writer attribute(message, tag);
    attribute.add_string(attribute_key, key);
    Writer(attribute, attribute_value).add_int64(value_int, number);
  }

  Writer& message;
  Tag tag;
};

void add_cause(Writer& message, const Span& span, const std::string& name) {
  const Attributes attributes{message, span_attributes};
  const auto add_consumer = [&](std::string_view system, std::string_view destination) {
    message.add_enum(span_kind, kind_consumer);
    attributes.add("messaging.system", system);
    attributes.add("messaging.operation.name", "process");
    attributes.add("messaging.operation.type", "process");
    attributes.add("messaging.destination.name", destination);
  };
  switch (span.cause) {
    case Span::Cause::record:
      add_consumer("kafka", span.topic);
      attributes.add("messaging.destination.partition.id", std::to_string(span.partition));
      attributes.add("messaging.kafka.offset", span.offset);
      attributes.add("messaging.consumer.group.name", span.group);
      break;
    case Span::Cause::tell:
      add_consumer("shoal", span.type);
      break;
    case Span::Cause::ask:
      message.add_enum(span_kind, kind_server);
      attributes.add("rpc.system.name", "shoal");
      attributes.add("rpc.method", name);
      break;
    case Span::Cause::reply:
      message.add_enum(span_kind, kind_internal);
      attributes.add("shoal.reply.status", name_of(span.reply_status));
      break;
  }
}

}  // namespace

void encode_span(const Span& span, std::string& batch) {
  Writer scope_spans(batch);
  Writer message(scope_spans, scope_spans_spans);
  const std::string name = span.type + "/" + span.message;
  add_id(message, span_trace_id, {span.parent.trace_id_high, span.parent.trace_id_low});
  add_id(message, span_span_id, {span.id});
  add_id(message, span_parent_span_id, {span.parent.span_id});
  add_text(message, span_name, name);
  message.add_fixed32(span_flags, span.parent.flags);
  message.add_fixed64(span_start_time, static_cast<std::uint64_t>(span.start_ns));
  message.add_fixed64(span_end_time, static_cast<std::uint64_t>(span.start_ns + span.duration_ns));
  add_cause(message, span, name);
  const Attributes attributes{message, span_attributes};
  attributes.add("shoal.entity.type", span.type);
  attributes.add("shoal.entity.id", management::percent_encode(span.entity));
  attributes.add("shoal.message", span.message);
  attributes.add("shoal.shard", span.shard);
  attributes.add("shoal.module.build", span.build);
  if (span.status == SHOAL_STATUS_OK) return;
  attributes.add("error.type", name_of(span.status));
  Writer status(message, span_status);
  add_text(status, status_message, span.error);
  status.add_enum(status_code, status_code_error);
}

std::string encode_request(const Resource& resource, std::string batch) {
  // A nested message is complete once its writer is destroyed.
  {
    Writer scope_spans(batch);
    Writer scope(scope_spans, scope_spans_scope);
    add_text(scope, scope_name, "shoal");
    add_text(scope, scope_version, process::version);
  }
  std::string bytes;
  {
    Writer request(bytes);
    Writer resource_spans(request, request_resource_spans);
    {
      Writer message(resource_spans, resource_spans_resource);
      const Attributes attributes{message, resource_attributes};
      attributes.add("service.name", resource.service);
      attributes.add("service.instance.id", resource.instance);
    }
    resource_spans.add_message(resource_spans_scope_spans, batch);
  }
  return bytes;
}

std::uint64_t rejected_spans(std::string_view response) {
  using protozero::pbf_wire_type;
  try {
    protozero::pbf_reader message(response.data(), response.size());
    if (!message.next(response_partial_success, pbf_wire_type::length_delimited)) return 0;
    protozero::pbf_reader partial = message.get_message();
    return partial.next(partial_success_rejected_spans, pbf_wire_type::varint) ? partial.get_uint64() : 0;
  } catch (const protozero::exception&) {
    return 0;
  }
}

}  // namespace shoal::tracing

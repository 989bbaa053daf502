#pragma once
// This file encodes spans in the protobuf form of OTLP (https://opentelemetry.io/docs/specs/otlp/), with the
// attributes of OpenTelemetry's semantic conventions. It does no I/O.

#include <cstdint>
#include <string>
#include <string_view>

#include "host/engine/counters/span_queue.hpp"

namespace shoal::tracing {

// The origin of the spans.
struct Resource {
  std::string service;
  std::string instance;
};

// Appends the span to `batch`.
void encode_span(const engine::Span& span, std::string& batch);

// Returns an ExportTraceServiceRequest with the spans of `batch`.
std::string encode_request(const Resource& resource, std::string batch);

// Returns the number of spans that an ExportTraceServiceResponse reports as rejected. Returns 0 for any other
// bytes, since some receivers answer in JSON or plain text.
std::uint64_t rejected_spans(std::string_view response);

}  // namespace shoal::tracing

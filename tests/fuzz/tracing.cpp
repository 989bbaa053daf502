// A traceparent header, and a collector's response.
#include "host/api/trace_context.hpp"
#include "host/features/tracing/otlp.hpp"
#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  using management::TraceContext;
  const TraceContext context = TraceContext::parse(input);
  TraceContext::Text buffer;
  require(TraceContext::parse(context.format(buffer)) == context, "a context is passed on unchanged");
  tracing::rejected_spans(input);
}

}  // namespace shoal::fuzz

#pragma once
// A format converts between the bytes of a Kafka record and the codec of a message. A source or a sink
// selects it with format = "NAME":
//
//   SHOAL_MODULE("csv", "1.0.0", shoal::format<Csv>("csv"))
//
// Each thread gets its own objects of the class, so they need no locks. They are constructed as T(Shared&) if
// the module has a shoal::shared<Shared>() and T accepts it, and otherwise as T(). The class has `decode`,
// `encode` or both. They append their result to `out`. Neither they nor the constructor may block.
//
//   void decode(const shoal::FormatInput& input, shoal::Buffer& out);
//     Converts a record's key or value to `input.codec`. It may instead return a std::string_view with the
//     name of the record's type, which must be valid until the object's next call. If it throws shoal::Retry,
//     the partition waits, and the call is repeated. Any other exception makes the record a dead letter.
//
//   void describe(const shoal::FormatInput& input, shoal::Buffer& out);
//     Optional. Like `decode`, but writes the JSON Schema of the decoded value, and may block.
//
//   void encode(const shoal::FormatInput& input, shoal::Buffer& out);
//   void encode(const Writer& writer, const shoal::FormatInput& input, shoal::Buffer& out);
//     Converts an emitted key or value from `input.codec`. An exception fails the emit. The second form is
//     for a class with a member type `Writer`, which all threads share. It is constructed for each sink, as
//     Writer(Shared&, const shoal::FormatSink&) or Writer(const shoal::FormatSink&). That constructor may
//     block. It throws shoal::Retry if a later attempt may succeed, and anything else to refuse the sink.

#include "shoal/buffer.hpp"
#include "shoal/detail/format_functions.hpp"
#include "shoal/errors.hpp"
#include "shoal/format_input.hpp"
#include "shoal/module.hpp"

namespace shoal {

// Declares a format in SHOAL_MODULE. The name must match `[a-z][a-z0-9_-]{0,63}`.
template <class T>
consteval FormatType<T> format(const char* name) {
  static_assert(detail::DecodesRecords<T> || detail::EncodesRecords<T>,
                "a format needs a public decode(const shoal::FormatInput&, shoal::Buffer&), or encode");
  detail::check_type_name(name);
  return {name};
}

}  // namespace shoal

#pragma once
// EmitConverter converts emits to the formats of their sinks. Each Turn has its own, so it needs no lock. It
// must be replaced when the sinks change, because it refers to their writers.

#include <list>
#include <string_view>

#include "host/engine/turns/sink_format.hpp"
#include "host/modules/format.hpp"
#include "shoal/buffer.hpp"

namespace shoal::engine {

class EmitConverter {
 public:
  // Replaces the record's key and value, unless they are null, with bytes that are valid until the next call.
  // `codec` is that of the value.
  // Fails with unavailable if a later attempt may succeed, and otherwise with invalid_argument.
  Result<void> convert(const SinkFormat& format, shoal_codec codec, OutboxRecord& record);

 private:
  // A converter's result lasts only until its next call, so keys and values do not share one.
  struct Part {
    explicit Part(const modules::FormatWriter& of) : writer(&of), converter(of.format()) {}

    const modules::FormatWriter* writer;
    modules::FormatConverter converter;
    bool takes_numbers = false;  // the writer has refused a key as a string, and accepted it as a number
  };

  Part& part_of(const modules::FormatWriter& writer);
  modules::Conversion encode_key(Part& part, std::string_view key);

  std::list<Part> parts_;
  Buffer quoted_key_;
  kafka::KeyBuffer built_in_key_{};
};

}  // namespace shoal::engine

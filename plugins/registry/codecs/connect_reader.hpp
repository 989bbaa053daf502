#pragma once
// Converts JSON to a codec in a single pass, and applies the logical types of its Kafka Connect schema. Other
// values are copied unchecked, because the message's decoder checks those that it uses.

#include "avro_types.hpp"
#include "shoal/detail/json_decoder.hpp"

namespace shoal::registry::codecs {

// Converts the parser's next value. `type` is null if the value has no schema. The limits are those of
// Schema. Throws DecodeError.
void read_json_value(detail::JsonParser& in, const AvroType* type, shoal_codec codec, Workspace& workspace,
                     Buffer& out);

}  // namespace shoal::registry::codecs

#pragma once
// The codec of a behaviour without data members, if its messages do not determine one. It reads and writes
// the empty JSON object, so that such a module need not link the JSON codec.

#include <string_view>

#include "shoal/codec.hpp"

namespace shoal::detail {

inline constexpr Codec empty_state_codec{
    SHOAL_CODEC_JSON, "json", [](const ValueView&, Buffer& out) { out.append("{}"); },
    [](std::string_view bytes, const ValueSlot&, const ReadOptions&) {
      if (bytes != "{}") throw DecodeError("the state has fields: add .state(shoal::json) to preserve them");
    }};

}  // namespace shoal::detail

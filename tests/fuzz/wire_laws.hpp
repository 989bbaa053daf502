#pragma once
// What holds for every message of a wire format and every input: what is taken has one form, and it is the
// one that came; what is refused is refused with a reason.

#include <string>
#include <string_view>

#include "target.hpp"

namespace shoal::fuzz {

// `decoded` is what the input gave, a Result; `encode(message, bytes)` appends. True where it was taken.
template <class Decoded, class Encode>
bool check_one_form(std::string_view input, const Decoded& decoded, Encode encode) {
  if (!decoded) {
    require(!decoded.error().message.empty(), "what is refused is refused with a reason");
    return false;
  }
  std::string bytes;
  encode(decoded.value(), bytes);
  require(bytes == input, "what decodes encodes to the same bytes");
  return true;
}

// The laws for a control message with optional fields. One element of a list may lack them while another has
// fields of a later version, so the input's size does not tell its form. Returns what the input decodes to.
template <class Decode, class Encode>
auto check_round_trip(std::string_view input, Decode decode, Encode encode) {
  auto decoded = decode(input);
  require(decoded || !decoded.error().message.empty(), "what is refused is refused with a reason");
  if (!decoded) return decoded;
  const std::string bytes = encode(decoded.value());
  const auto again = decode(bytes);
  require(again && encode(again.value()) == bytes, "what was read reads back");
  return decoded;
}

// Any other control message has one form, except for fields of a later version, which are dropped.
template <class Decode, class Encode>
auto check_reads_back(std::string_view input, Decode decode, Encode encode) {
  auto decoded = check_round_trip(input, decode, encode);
  if (!decoded) return decoded;
  const std::string bytes = encode(decoded.value());
  require(bytes.size() < input.size() || bytes == input, "a message without later fields has one form");
  return decoded;
}

}  // namespace shoal::fuzz

#pragma once
// What holds for the SDK's short cuts: each gives the value, the bytes and the error of the general codec.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "shoal/fields.hpp"
#include "shoal/json.hpp"
#include "shoal/msgpack.hpp"

namespace shoal::fuzz {

struct FlatSample {
  std::int64_t count = 0;
  std::optional<std::uint64_t> natural;
  std::optional<std::int8_t> small;
  std::optional<double> real;
  std::optional<bool> flag;
  std::optional<std::string> text;
  SHOAL_FIELDS(FlatSample, count, natural, small, real, flag, text)
};
static_assert(detail::Flat<FlatSample>);

// Whether the flat writer declines the value, or writes what the codec does.
template <const Codec& codec>
bool is_written_alike(const FlatSample& value) {
  Buffer flat;
  if (!detail::write_flat<codec.id>(value, flat)) return flat.size() == 0;
  Buffer general;
  codec.encode(detail::ValueView::of(value), general);
  return flat.view() == general.view();
}

// Decodes messages with keys of its own. Without `learns`, it never knows a key, and throws every error.
class FlatDecoder {
 public:
  explicit FlatDecoder(bool learns) : learns_(learns) {
    target_.known_keys = &keys_;
    for (detail::KnownKeys::Link unreachable; !learns && !keys_.is_full();) keys_.add(unreachable, "", 0);
  }

  // Returns the error, or else the value as MessagePack.
  std::string outcome(std::string_view text, FlatSample& value) const {
    std::string first;
    try {
      json.decode(text, {&value, &target_}, {.first_error = learns_ ? &first : nullptr});
      return first.empty() ? encode(msgpack, value) : first;
    } catch (const DecodeError& error) {
      return first.empty() ? error.what() : first;
    }
  }
  bool knows_keys() { return keys_.first().get() != nullptr; }

 private:
  bool learns_;
  detail::KnownKeys keys_;
  detail::Target target_ = detail::make_target<FlatSample>();
};

}  // namespace shoal::fuzz

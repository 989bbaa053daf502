#include "host/features/rehearsal/sample.hpp"

#include <type_traits>

#include "cluster/codec.hpp"

namespace shoal::rehearsal {

namespace {

using cluster::Codec;

template <class T>
void sample_fields(Codec& codec, T& value) {
  if constexpr (std::is_integral_v<T> || std::is_same_v<T, std::string>) {
    Codec::scalar(codec, value);
  } else if constexpr (requires { value.fields(); }) {
    std::apply([&](auto&... field) { (sample_fields(codec, field), ...); }, value.fields());
  } else if constexpr (requires { value.first; }) {
    sample_fields(codec, value.first);
    sample_fields(codec, value.second);
  } else {
    codec.list("a list", value, Codec::any_size, sample_fields);
  }
}

}  // namespace

std::string encode(const Sample& sample) { return Codec::encode(sample, sample_fields); }

Sample decode_sample(std::string_view bytes) {
  Result<Sample> sample = Codec::decode<Sample>("sample", bytes, sample_fields);
  SHOAL_ASSERT(sample.has_value());
  return std::move(sample).value();
}

}  // namespace shoal::rehearsal

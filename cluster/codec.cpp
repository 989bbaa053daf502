#include "cluster/codec.hpp"

#include <algorithm>

namespace shoal::cluster {
namespace {

constexpr std::size_t long_length_mark = UINT16_MAX;  // a u32 follows

}  // namespace

void Codec::require(bool condition, const char* field, const char* problem) {
  if (condition || !is_reading() || !ok()) return;
  error_ = std::string(field) + " " + problem;
  rest_ = {};
}

void Codec::constant(const char* field, std::uint8_t value) {
  std::uint8_t found = value;
  number(field, found);
  require(found == value, field, "is unknown to this release of Shoal");
}

void Codec::text(const char* field, std::string& value, std::size_t bytes_max) {
  const std::size_t bytes = length(field, value.size());
  require(bytes <= bytes_max, field, "is too long");
  size_ += bytes;
  if (mode_ == Mode::write) written_ += value;
  if (is_reading()) value = take_bytes(field, bytes);
}

void Codec::note(const char* field, std::string& value, std::size_t bytes_max) {
  std::string truncated = value.substr(0, bytes_max);
  text(field, is_reading() ? value : truncated, bytes_max);
}

void Codec::set(const char* field, std::set<std::string>& texts) {
  std::vector<std::string> listed(texts.begin(), texts.end());
  list(field, listed);
  if (is_reading()) texts.insert(listed.begin(), listed.end());
}

std::string_view Codec::take_bytes(const char* field, std::size_t bytes) {
  require(bytes <= rest_.size(), field, "is truncated");
  const std::string_view taken = rest_.substr(0, bytes);
  rest_.remove_prefix(taken.size());
  return taken;
}

std::uint64_t Codec::take(const char* field, std::size_t bytes) {
  const std::string_view taken = take_bytes(field, bytes);
  std::uint64_t value = 0;
  for (std::size_t index = 0; index < taken.size(); ++index)
    value |= std::uint64_t{static_cast<unsigned char>(taken[index])} << 8 * index;
  return value;
}

std::size_t Codec::length(const char* field, std::size_t value) {
  SHOAL_ASSERT(value <= any_size);
  auto short_form = static_cast<std::uint16_t>(std::min(value, long_length_mark));
  number(field, short_form);
  if (short_form < long_length_mark) return short_form;
  auto long_form = static_cast<std::uint32_t>(value);
  number(field, long_form);
  require(long_form >= long_length_mark, field, "has an invalid length");
  return long_form;
}

Codec::Part Codec::begin_part(const char* field) {
  if (!is_reading()) return {size_, {}};
  const std::string_view content = take_bytes(field, length(field, 0));
  return {0, std::exchange(rest_, content)};
}

// The writer appends the length, and then moves it in front of the part.
void Codec::end_part(const Part& part) {
  if (is_reading()) {
    if (ok()) rest_ = part.after;
    return;
  }
  const std::size_t end = size_;
  length("", end - part.begin);
  if (mode_ != Mode::write) return;
  written_.insert(part.begin, written_.substr(end));
  written_.resize(size_);
}

Error Codec::failure(const char* what) const {
  return error(ErrorCode::invalid_argument, "an invalid {}: {}", what, error_);
}

}  // namespace shoal::cluster

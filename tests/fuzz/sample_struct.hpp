#pragma once
// A struct with a field of every kind that codecs know, for the codecs' targets.

#include <array>
#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

#include "shoal/fields.hpp"

namespace shoal::fuzz {

struct Leg {
  std::string to;
  std::optional<std::int32_t> delay;
  SHOAL_FIELDS(Leg, to, delay)
};

// Only `must` has to be there, so that short inputs get far.
struct Sample {
  bool must = false;
  std::int8_t i8 = 0;
  std::int16_t i16 = 0;
  std::int32_t i32 = 0;
  std::int64_t i64 = 0;
  std::uint8_t u8 = 0;
  std::uint16_t u16 = 0;
  std::uint32_t u32 = 0;
  std::uint64_t u64 = 0;
  float real = 0;
  double wide = 0;
  std::string text;
  std::optional<std::string> maybe;
  std::optional<Leg> leg;
  std::vector<std::int64_t> numbers;
  std::vector<Leg> legs;
  std::map<std::string, std::vector<std::optional<double>>> table;
  std::vector<Sample> inner;
  std::set<std::string> tags;
  std::unordered_map<std::int16_t, bool> hashed;
  std::deque<std::pair<std::string, std::array<int, 2>>> pairs;
  std::variant<int, std::string, Leg> either;
  std::chrono::sys_time<std::chrono::nanoseconds> at;
  std::chrono::sys_days day;
  std::chrono::milliseconds wait{};
  std::vector<std::uint8_t> bytes;
  SHOAL_FIELDS(Sample, must, i8, i16, i32, i64, u8, u16, u32, u64, real, wide, text, maybe, leg, numbers,
               legs, table, inner, tags, hashed, pairs, either, at, day, wait, bytes)
  SHOAL_DEFAULTED(Sample, i8, i16, i32, i64, u8, u16, u32, u64, real, wide, text, numbers, legs, table, inner,
                  tags, hashed, pairs, either, at, day, wait, bytes)
};

}  // namespace shoal::fuzz

#include "host/kafka/partitioner.hpp"

#include <librdkafka/rdkafka.h>

#include <algorithm>

#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"
#include "shoal/detail/partitioners.hpp"

namespace shoal::kafka {

namespace {

using Function = decltype(rd_kafka_msg_partitioner_murmur2);

// librdkafka's partitioner functions do not use the topic handle or the opaque pointers.
template <Function* function>
std::uint32_t call(shoal_bytes key, std::uint32_t partition_count) {
  SHOAL_ASSERT(key.data != nullptr && partition_count > 0);
  return static_cast<std::uint32_t>(
      function(nullptr, key.data, key.size, static_cast<std::int32_t>(partition_count), nullptr, nullptr));
}

template <auto hash, class Integer>
std::uint32_t integer_partition_of(shoal_bytes id, std::uint32_t partition_count) {
  std::array<char, sizeof(Integer)> bytes{};
  const auto key = detail::integer_key<Integer>(to_view(id), bytes);
  return hash(key ? to_bytes(*key) : id, partition_count);
}

std::uint32_t number_partition_of(shoal_bytes key, std::uint32_t partition_count) {
  return detail::decimal_remainder(to_view(key), partition_count).value_or(0);
}

constexpr std::array<Partitioner, 2> numeric_partitioners{
    {{detail::number_partitioner, number_partition_of}, {detail::worker_partitioner, number_partition_of}}};

constexpr std::array<Partitioner, 6> integer_partitioners{
    {{"murmur2-int", integer_partition_of<partition_of, std::int32_t>},
     {"crc32-int", integer_partition_of<crc32_partition_of, std::int32_t>},
     {"fnv1a-int", integer_partition_of<fnv1a_partition_of, std::int32_t>},
     {"murmur2-long", integer_partition_of<partition_of, std::int64_t>},
     {"crc32-long", integer_partition_of<crc32_partition_of, std::int64_t>},
     {"fnv1a-long", integer_partition_of<fnv1a_partition_of, std::int64_t>}}};

}  // namespace

std::uint32_t partition_of(shoal_bytes key, std::uint32_t partition_count) {
  return call<rd_kafka_msg_partitioner_murmur2>(key, partition_count);
}

std::uint32_t crc32_partition_of(shoal_bytes key, std::uint32_t partition_count) {
  return call<rd_kafka_msg_partitioner_consistent>(key, partition_count);
}

std::uint32_t fnv1a_partition_of(shoal_bytes key, std::uint32_t partition_count) {
  return call<rd_kafka_msg_partitioner_fnv1a>(key, partition_count);
}

const Partitioner* find_partitioner(std::string_view name) {
  for (const Partitioner& numeric : numeric_partitioners) {
    if (numeric.name == name) return &numeric;
  }
  for (const Partitioner& integer : integer_partitioners) {
    if (integer.name == name) return &integer;
  }
  const auto found = std::ranges::find(partitioners, name, &Partitioner::name);
  return found == partitioners.end() ? nullptr : &*found;
}

const Partitioner& partitioner_of(std::string_view name) {
  const Partitioner* found = find_partitioner(name);
  SHOAL_ASSERT(found != nullptr);
  return *found;
}

std::string partitioners_with(shoal_bytes key, std::uint32_t partition, std::uint32_t partition_count) {
  std::string names;
  for (const Partitioner& one : partitioners) {
    if (one.partition_of(key, partition_count) != partition) continue;
    names.append(names.empty() ? "" : " or ").append(one.name);
  }
  std::array<char, sizeof(std::int64_t)> bytes{};
  for (const Partitioner& one : integer_partitioners) {
    if (!detail::integer_key<std::int64_t>(to_view(key), bytes)) break;
    if (one.partition_of(key, partition_count) == partition)
      names.append(names.empty() ? "" : " or ").append(one.name);
  }
  return names;
}

}  // namespace shoal::kafka

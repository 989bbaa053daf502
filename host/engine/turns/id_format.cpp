#include "host/engine/turns/id_format.hpp"

#include <fmt/core.h>

namespace shoal::engine {

IdFormat::IdFormat(const detail::ShardFunction& function) : separator_(function.separator) {
  if (function.partitioner == detail::number_partitioner) kind_ = Kind::number;
  if (function.partitioner == detail::worker_partitioner) kind_ = Kind::worker;
}

bool IdFormat::has_number(std::string_view id, std::uint32_t shard_count) const {
  if (kind_ == Kind::worker) return detail::worker_number(id, shard_count).has_value();
  return detail::decimal_remainder(key_of(id), shard_count).has_value();
}

Error IdFormat::refusal(std::string_view type, std::uint32_t shard_count) const {
  if (kind_ == Kind::worker) {
    return error(ErrorCode::not_found, "type {} has no worker with this id: use {}", type,
                 shard_count == 1 ? "the id 0" : fmt::format("an id from 0 to {}", shard_count - 1));
  }
  return error(
      ErrorCode::invalid_argument,
      "type {} has the partitioner \"number\": use an id that is a decimal number{}", type,
      separator_.empty() ? "" : fmt::format(", or that has one before the first \"{}\"", separator_));
}

}  // namespace shoal::engine

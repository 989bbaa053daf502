#pragma once
// The log's records of one entity, read by the owner of its shard.
//
// [any-thread]. What is asked of a lane is answered on it, once; a lane that never comes to it never answers.

#include <string>

#include "host/config/config.hpp"
#include "host/lanes/group/lane_group.hpp"
#include "host/lanes/group/type_directory.hpp"
#include "host/management/api/host_api.hpp"

namespace shoal::control {

// Records of at most so many bytes in one answer, but for a single one that is longer.
inline constexpr std::size_t history_bytes_max = 1024 * 1024;

// not_found: the log says nothing of the entity, of which all was asked for. refused: the type is not
// durable. unavailable: the shard's log is not here. overloaded: too many are being read.
void read_history(const config::Config& config, lanes::LaneGroup& lanes, const lanes::OpenType& type,
                  ShardId shard, std::string id, const management::HistoryQuery& query,
                  const management::Callback<management::EntityHistory>& done);

}  // namespace shoal::control

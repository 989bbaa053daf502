#pragma once
// read_history reads one entity's records from its shard's log, on the host that runs the shard.
//
// Any thread may call the function. The callback runs once on the shard's lane (worker thread), or never if
// that lane is stuck.

#include <string>

#include "host/config/config.hpp"
#include "host/lanes/group/lane_group.hpp"
#include "host/lanes/group/type_directory.hpp"
#include "host/management/api/host_api.hpp"

namespace shoal::control {

// The size limit of one reply. A single larger log record is still returned.
inline constexpr std::size_t history_bytes_max = 1024 * 1024;

// Fails with `not_found` if the log has no record of the entity, with `refused` if the type is not durable,
// with `unavailable` if the shard's log is not open on this host, and with `overloaded` if too many histories
// are being read.
void read_history(const config::Config& config, lanes::LaneGroup& lanes, const lanes::OpenType& type,
                  ShardId shard, std::string id, const management::HistoryQuery& query,
                  const management::Callback<management::EntityHistory>& done);

}  // namespace shoal::control

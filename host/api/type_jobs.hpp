#pragma once
// This file declares the HTTP endpoints that start and follow work on all entities of a shard: publishing
// their states, and purging the erased ones from the log.

#include <cstdint>
#include <optional>
#include <string>

#include "host/api/shards.hpp"

namespace shoal::management {

struct ShardJob : ShardPath {
  std::optional<std::uint64_t> began{};
};

inline void describe(Fields& fields, ShardJob& request) {
  fields.name("ShardJob", "Starts a job, or asks for its progress.");
  describe(fields, static_cast<ShardPath&>(request));
  fields.add("began", request.began, "Omit it to start the job. To follow the job, pass the reply's value.")
      .optional();
}

struct ShardJobProgress {
  std::uint32_t shard_count = 0;
  std::uint64_t began = 0;
  bool is_done = false;
  std::string obstacle{};
};

inline void describe(Fields& fields, ShardJobProgress& reply) {
  fields.name("ShardJobProgress", "The committed progress of a job.");
  fields.add("shard_count", reply.shard_count, "How many shards the type has.");
  fields.add("began", reply.began, "The position in the shard's log at which the job began.");
  fields.add("done", reply.is_done, "Whether the job has finished.");
  fields.add("obstacle", reply.obstacle, "What an operator has to solve first.").null_if_empty();
}

namespace endpoints {

inline constexpr Endpoint<ShardJob, ShardJobProgress> publish_shard{{
    .method = Method::post,
    .path = "/v1/shards/{type}/{shard}/publish",
    .id = "publishShard",
    .summary = "Publish the current state of each of a shard's entities",
    .access = Access::change,
    .right = Right::operate,
    .served_by = ServedBy::home,
    .errors = {422, 500},
}};

inline constexpr Endpoint<ShardJob, ShardJobProgress> purge_shard{{
    .method = Method::post,
    .path = "/v1/shards/{type}/{shard}/purge",
    .id = "purgeShard",
    .summary = "Remove the records of erased entities from a shard's log",
    .access = Access::change,
    .right = Right::operate,
    .served_by = ServedBy::home,
    .errors = {422, 500},
}};

}  // namespace endpoints
}  // namespace shoal::management

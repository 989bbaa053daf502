#pragma once
// NextLayouts finds the shard count and partitioner with which a non-durable type that sources feed is
// reopened. That takes requests to Kafka, which are made while the type still runs, so that they do not
// lengthen its pause. The cluster's table is ignored, because it describes the type's former definition.

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "host/sources/fed_types.hpp"
#include "host/sources/topic_finder.hpp"

namespace shoal::sources {

struct LayoutQuestion {
  bool operator==(const LayoutQuestion&) const = default;

  std::uint64_t definition = 0;
  // The open type, if its partitioner still applies. Its layout is kept unless the shard count differs.
  std::shared_ptr<const engine::OpenType> like{};
};

class NextLayouts {
 public:
  using Answer = std::optional<Result<engine::TypeLayout>>;

  NextLayouts(const Sources& sources, FedTypes& types, const ShardCounts& shards, TopicFinder& finder,
              base::Alarm& alarm)
      : sources_(sources), types_(types), shards_(shards), finder_(finder), alarm_(alarm) {}

  // Returns nullopt until the first attempt has ended. A failed attempt is repeated until `forget`. [control]
  Answer find(const std::string& type, const LayoutQuestion& question);
  void forget(const std::string& type);  // [control]
  // Makes an attempt for each open question. [sources]
  void poll();

 private:
  struct Search {
    LayoutQuestion question;
    Answer answer{};
  };

  Result<std::uint32_t> partitions_min(Source& source);
  Answer search(const std::string& type, const LayoutQuestion& question);

  const Sources& sources_;
  FedTypes& types_;
  const ShardCounts& shards_;
  TopicFinder& finder_;
  base::Alarm& alarm_;
  std::mutex mutex_;  // guards `searches_`
  std::map<std::string, Search> searches_;
};

}  // namespace shoal::sources

#pragma once
// FeedLoader fills the ChangeFeed of a replicated shard with the states that its recovery has read, and
// describes them again when the module has been replaced. The shard owns the object, and opens only when the
// feed is complete. [lane]

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/entities/memory/inactive_states.hpp"
#include "host/engine/entities/shard_context.hpp"

namespace shoal::engine {

class FeedLoader {
 public:
  using Describe = std::function<Result<std::string>(const journal::ReadState&)>;
  // Returns nullopt if the feed should stay as it is.
  using DescribeId = std::function<std::optional<Result<std::string>>(std::string_view)>;

  FeedLoader(const ShardContext& context, const InactiveStates& states)
      : context_(context), states_(states) {}

  // Describes a bounded number of states. Returns true when none is left.
  // Requires: the shard is replicated, and has replayed its whole log.
  bool load_some(const Describe& describe);
  // After a module replacement, describes a bounded number of entities. Returns false if there was nothing to
  // do. Requires: the shard is replicated and open.
  bool refresh_some(const DescribeId& describe);
  // Called when the shard has lost its log.
  void clear() { ids_.reset(); }

 private:
  // Returns the cost, in bytes.
  std::size_t apply(std::string_view id, const Result<std::string>& json) const;

  const ShardContext& context_;
  const InactiveStates& states_;
  std::optional<std::vector<std::string>> ids_;  // the states that are left; empty before the first call
  std::uint32_t attempt_ = 0;             // the `Generations::attempt` for which the entities are described
  std::optional<std::string> refreshed_;  // during a refresh, the last id that has been described
};

}  // namespace shoal::engine

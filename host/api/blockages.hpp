#pragma once
// The values and endpoints for blockages: work that keeps failing and holds up other work, until an operator
// skips it.

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "host/api/endpoint.hpp"
#include "host/api/entities.hpp"

namespace shoal::management {

inline constexpr std::size_t skipped_names_max = 256;

struct Skip {
  bool is_dry_run() const { return !applies; }

  std::string type;
  std::vector<std::string> names{};  // percent-encoded
  bool applies = false;
};

struct Blockage {
  std::string id{};
  std::string name{};  // percent-encoded
  std::string host{};
  std::string effect{};
  std::string cause{};
  std::uint64_t skipped = 0;
  std::optional<std::uint64_t> remaining{};
  std::string obstacle{};
};

struct BlockageList {
  std::string type;
  std::vector<Blockage> blockages{};
  bool is_truncated = false;
  Unanswered unanswered{};
};

void describe(Fields& fields, Skip& skip);
void describe(Fields& fields, Blockage& blockage);
void describe(Fields& fields, BlockageList& list);

namespace endpoints {

inline constexpr Endpoint<ListQuery, BlockageList> list_blockages{{
    .method = Method::get,
    .path = "/v1/types/{type}/blockages",
    .id = "listBlockages",
    .summary = "List the rejected outputs, retried input and other work of a type that can be skipped",
    .access = Access::read,
    .right = Right::monitor,
    .served_by = ServedBy::all_members,
    .merged_list = "blockages",
}};

inline constexpr Endpoint<Skip, BlockageList> skip_blockages{{
    .method = Method::post,
    .path = "/v1/types/{type}/skip",
    .id = "skipBlockages",
    .summary = "Turn blocked work into dead letters, or show what that would do",
    .access = Access::change,
    .right = Right::operate,
    .served_by = ServedBy::all_members,
    .responses = {{{200,
                    "The named blockages whose shards are open. Repeat the request until all are listed, and "
                    "nothing of them remains."}}},
}};

}  // namespace endpoints
}  // namespace shoal::management

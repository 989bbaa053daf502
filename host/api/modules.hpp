#pragma once
// This file declares the HTTP endpoints that load, replace and roll back modules. A generation is one loaded
// version of a module. During a replacement there are two generations, and the share is the percentage of the
// entities that run the new generation.

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "host/api/endpoint.hpp"
#include "host/api/promotion.hpp"
#include "shoal/base/result.hpp"

namespace shoal::management {

// The kinds of loss that a replacement may cause, if the operator allows them.
// - one_way: the new version cannot write the old state format, so a rollback would get stuck.
// - dead_letters: only one of the versions knows some message, which may thus become a dead letter.
// - reset: an entity that cannot switch versions restarts empty or, if durable, rejects messages.
// - drop_type: the new version lacks an entity type, whose shards are therefore closed.
// - failures: the new version is meant to fail more turns, so they neither run again nor cause a rollback.
// - end_trial: the running version is on trial and has evidence against it, and loses that protection.
enum class Loss : std::uint8_t { one_way, dead_letters, reset, drop_type, failures, stored_data, end_trial };
inline constexpr std::array<std::string_view, 7> loss_names{
    "one-way", "dead-letters", "reset", "drop-type", "failures", "stored-data", "end-trial"};

void add_allowed(Fields& fields, std::vector<std::string>& allowed);
void add_promotion(Fields& fields, Promotion& promotion);
// Fails with invalid_argument unless the steps ascend, or if the request also has a canary's share.
Result<void> check_promotion(const Promotion& promotion, std::uint32_t share);

struct ModulePath {
  std::string id;
};

void describe(Fields& fields, ModulePath& path);

struct LoadModule {
  std::string sha256;
  std::string path{};
  std::uint32_t share = 100;
  std::vector<std::string> allowed{};
  std::string author{};
  Promotion promotion{};
};

void describe(Fields& fields, LoadModule& request);

struct ShareModule : ModulePath {
  std::uint32_t share = 100;
  std::vector<std::string> allowed{};
  std::string author{};
};

void describe(Fields& fields, ShareModule& request);

struct RollBackModule : ModulePath {
  std::vector<std::string> allowed{};
  std::string author{};
};

void describe(Fields& fields, RollBackModule& request);

struct UnloadModule : ModulePath {
  std::string author{};
};

void describe(Fields& fields, UnloadModule& request);

struct ModuleInfo {
  std::string id;
  std::string version;
  std::string built_with;
  std::string sha256;
  std::string path;
  std::uint64_t generation = 0;
  std::vector<std::string> types;
  std::vector<std::string> strategies{};
  std::vector<std::string> formats{};
};

void describe(Fields& fields, ModuleInfo& module);

struct ModuleList {
  std::vector<ModuleInfo> modules;
};

void describe(Fields& fields, ModuleList& list);

struct ModuleOverview {
  static constexpr std::size_t stuck_listed_max = 20;

  // While `switching`, entities move between the generations. In `canary`, both generations run at a share
  // from 1 to 99. `stuck` means that some entities cannot switch, `missing` that no member can load the
  // deployed file, and `steady` that one generation runs.
  enum class Phase : std::uint8_t { loading, switching, canary, stuck, missing, steady };
  static constexpr std::array<std::string_view, 6> phase_names{"loading", "switching", "canary",
                                                               "stuck",   "missing",   "steady"};
  struct Generation {
    bool operator==(const Generation&) const = default;

    std::string version;
    std::string sha256;
    std::uint64_t entities = 0;
    std::uint64_t turns = 0;
    std::uint64_t failed_turns = 0;
  };
  struct Stuck {
    bool operator==(const Stuck&) const = default;

    std::string type;
    std::string id;
    std::string reason;
  };
  struct Member {
    std::string name;
    std::vector<std::string> sha256;
    std::string error;
    std::uint64_t replaced_mapped = 0;
  };

  std::string id;
  Phase phase = Phase::steady;
  std::uint32_t share = 100;
  std::string note{};
  std::vector<Generation> generations{};
  std::uint64_t stuck_count = 0;
  std::vector<Stuck> stuck{};
  std::vector<Member> members{};
  std::vector<std::string> unanswered{};
  Promotion promotion{};  // has steps only while one of them is still to come
};

void describe(Fields& fields, ModuleOverview::Generation& generation);

void describe(Fields& fields, ModuleOverview::Stuck& stuck);

void describe(Fields& fields, ModuleOverview::Member& member);

void describe(Fields& fields, ModuleOverview& module);

struct ModuleAnswer {
  // `accepted` means that the change is committed and may still be in progress.
  enum class Outcome : std::uint8_t { unchanged, created, accepted };

  unsigned http_status() const {
    return outcome == Outcome::unchanged ? 200 : outcome == Outcome::created ? 201 : 202;
  }

  Outcome outcome = Outcome::unchanged;
  ModuleOverview overview;
  std::string warning{};
};

void describe(Fields& fields, ModuleAnswer& answer);

namespace endpoints {

// The timeout is doubled, because the members may need one full timeout just to load a file.
inline constexpr unsigned module_timeout_factor = 2;
inline constexpr ResponseSpec module_change_accepted{202,
                                                     "The change is committed and may still be in progress."};

inline constexpr Endpoint<Nothing, ModuleList> list_modules{{
    .method = Method::get,
    .path = "/v1/modules",
    .id = "modules",
    .summary = "List the host's loaded modules",
    .access = Access::read,
    .right = Right::monitor,
}};

inline constexpr Endpoint<LoadModule, ModuleAnswer> load_module{{
    .method = Method::post,
    .path = "/v1/modules",
    .id = "loadModule",
    .summary = "Load an uploaded module, or a new version of one, on all members",
    .access = Access::change,
    .right = Right::admin,
    .responses = {{{200, "That file is already running."},
                   {201, "A new module is running."},
                   {202, "All members have loaded the file, and the replacement has started."}}},
    .errors = {404, 409, 422, 500, 503, 504},
    .timeout_factor = module_timeout_factor,
}};

inline constexpr Endpoint<ModulePath, ModuleAnswer> show_module{{
    .method = Method::get,
    .path = "/v1/modules/{id}",
    .id = "showModule",
    .summary = "Show a module's deployment across all members",
    .access = Access::read,
    .right = Right::monitor,
    .errors = {503, 504},
    .timeout_factor = module_timeout_factor,
}};

inline constexpr Endpoint<ShareModule, ModuleAnswer> share_module{{
    .method = Method::post,
    .path = "/v1/modules/{id}/share",
    .id = "shareModule",
    .summary = "Change the new generation's share of the entities",
    .access = Access::change,
    .right = Right::admin,
    .responses = {module_change_accepted},
    .errors = {409, 422, 500, 503, 504},
    .timeout_factor = module_timeout_factor,
}};

inline constexpr Endpoint<RollBackModule, ModuleAnswer> roll_back_module{{
    .method = Method::post,
    .path = "/v1/modules/{id}/rollback",
    .id = "rollBackModule",
    .summary = "Roll back to the previous file, allowing every loss except reset and stored-data",
    .access = Access::change,
    .right = Right::admin,
    .responses = {module_change_accepted},
    .errors = {409, 422, 500, 503, 504},
    .timeout_factor = module_timeout_factor,
}};

inline constexpr Endpoint<UnloadModule, ModuleAnswer> unload_module{{
    .method = Method::post,
    .path = "/v1/modules/{id}/unload",
    .id = "unloadModule",
    .summary = "Close the module's types and unload it",
    .access = Access::change,
    .right = Right::admin,
    .responses = {module_change_accepted},
    .errors = {409, 422, 500, 503, 504},
    .timeout_factor = module_timeout_factor,
}};

}  // namespace endpoints
}  // namespace shoal::management

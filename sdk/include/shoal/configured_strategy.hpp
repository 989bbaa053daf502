#pragma once
// ConfiguredStrategy calls a module's strategy, with given settings, through the ABI. Both the testkit and a
// host's strategy process use it. It depends only on the standard library.
//
// The strategy receives a copy of the view, and only homes and reasons are read back, so writes to other
// fields are harmless. This class does not protect against a strategy that crashes or hangs. [strategy]

#include <cstddef>
#include <cstdint>
#include <new>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shoal/abi/allocation.h"
#include "shoal/allocation_view.hpp"
#include "shoal/detail/abi_bytes.hpp"
#include "shoal/detail/partitioners.hpp"
#include "shoal/detail/printable.hpp"

namespace shoal {

class ConfiguredStrategy {
 public:
  // `instance` is the result of the module's `init`.
  // Requires: the module outlives this object, and `table.plan` is not null.
  ConfiguredStrategy(const shoal_strategy& table, void* instance, const shoal_config& settings)
      : table_(table) {
    if (table.configure == nullptr) {
      if (detail::to_view(settings.json).find(':') == std::string_view::npos) return;
      refusal_ = AllocationAnswer::dropped(AllocationFault::settings, "it has no settings");
      return;
    }
    ErrorText error;
    const shoal_status status = table.configure(instance, &settings, &error.writer, &strategy_);
    if (status == SHOAL_STATUS_OK) return;
    refusal_ = error.dropped(status, AllocationFault::settings, "it rejected its settings");
  }
  ConfiguredStrategy(const ConfiguredStrategy&) = delete;
  ConfiguredStrategy& operator=(const ConfiguredStrategy&) = delete;
  ~ConfiguredStrategy() {
    if (refusal_.ok() && table_.configure != nullptr && table_.release != nullptr) table_.release(strategy_);
  }

  // Not `ok()` if the strategy rejected its settings. Every `ask` then returns this answer.
  const AllocationAnswer& refusal() const { return refusal_; }

  // Calls the strategy once and returns its unvalidated answer; see `checked` and `settled`.
  // Requires: the view is valid according to abi/allocation.h.
  AllocationAnswer ask(const AllocationView& view) const {
    if (!refusal_.ok()) return refusal_;
    MemberTable members(view);
    std::vector<shoal_shard> shards;
    shards.reserve(view.shards.size());
    const std::vector<AllocationView::Shard> copies = view.shards;
    for (const AllocationView::Shard& shard : copies) {
      shards.push_back({sizeof(shoal_shard), shard.is_fixed ? std::uint32_t{SHOAL_SHARD_FIXED} : 0U,
                        shard.home, shard.work_us, shard.memory_bytes, shard.log_bytes, shard.warm.data(),
                        static_cast<std::uint32_t>(shard.warm.size()), 0});
    }
    std::string type = view.type;
    Callbacks callbacks{.shard_count = static_cast<std::uint32_t>(shards.size()),
                        .partitioner = view.partitioner};
    shoal_allocation allocation{sizeof(shoal_allocation),
                                static_cast<std::uint32_t>(members.rows.size()),
                                members.rows.data(),
                                shards.data(),
                                static_cast<std::uint32_t>(shards.size()),
                                0,
                                detail::to_abi(type),
                                &callbacks,
                                &Callbacks::explain,
                                &Callbacks::shard_of};
    ErrorText error;
    shoal_status status = table_.plan(strategy_, &allocation, &error.writer);
    if (callbacks.lacks_memory) status = SHOAL_STATUS_OUT_OF_MEMORY;
    if (status != SHOAL_STATUS_OK) return error.dropped(status, AllocationFault::failed, "it has failed");

    AllocationAnswer answer{.reasons = std::move(callbacks.reasons)};
    answer.homes.reserve(shards.size());
    for (const shoal_shard& shard : shards) answer.homes.push_back(shard.home);
    return answer;
  }

 private:
  // Captures the beginning of a module's error message without allocating, since the error may be that memory
  // ran out. Must not be copied.
  struct ErrorText {
    static shoal_status write(void* state, shoal_bytes chunk) noexcept {
      ErrorText& error = *static_cast<ErrorText*>(state);
      const std::size_t taken =
          detail::to_view(chunk).copy(error.text + error.size, sizeof(text) - error.size);
      error.size += taken;
      return taken == chunk.size ? SHOAL_STATUS_OK : SHOAL_STATUS_TOO_LARGE;
    }

    AllocationAnswer dropped(shoal_status status, AllocationFault fault, const std::string& what) const {
      if (status == SHOAL_STATUS_OUT_OF_MEMORY) {
        return AllocationAnswer::dropped(AllocationFault::memory, "it ran out of memory");
      }
      const std::string why = detail::printable({text, size}, size);
      return AllocationAnswer::dropped(
          fault, why.empty() ? what + " with status " + std::to_string(status) : what + ": " + why);
    }

    char text[1'024] = {};
    std::size_t size = 0;
    shoal_writer writer{sizeof(shoal_writer), 0, this, &write};
  };

  struct Callbacks {
    static shoal_status shard_of(void* state, shoal_bytes entity_id, std::uint32_t* shard) noexcept {
      const Callbacks& callbacks = *static_cast<const Callbacks*>(state);
      const auto found =
          detail::shard_of(detail::to_view(entity_id), callbacks.shard_count, callbacks.partitioner);
      if (!found) return SHOAL_STATUS_UNSUPPORTED;
      *shard = *found;
      return SHOAL_STATUS_OK;
    }
    static void explain(void* state, std::uint32_t shard, shoal_bytes reason) noexcept {
      Callbacks& callbacks = *static_cast<Callbacks*>(state);
      if (shard >= callbacks.shard_count) return;
      try {
        callbacks.reasons[shard] = detail::printable(detail::to_view(reason), allocation_reason_bytes_max);
      } catch (const std::bad_alloc&) {
        callbacks.lacks_memory = true;
      }
    }

    std::uint32_t shard_count = 0;
    std::string_view partitioner;
    decltype(AllocationAnswer::reasons) reasons{};
    bool lacks_memory = false;
  };

  // `rows` points into the other two members, so this must not be copied.
  struct MemberTable {
    explicit MemberTable(const AllocationView& view) : members(view.members), roles(members.size()) {
      for (const AllocationView::Member& member : members) {
        std::vector<shoal_bytes>& its_roles = roles[rows.size()];
        for (const std::string& role : member.roles) its_roles.push_back(detail::to_abi(role));
        rows.push_back({sizeof(shoal_member), member.lanes, detail::to_abi(member.name), its_roles.data(),
                        static_cast<std::uint32_t>(its_roles.size()), member.other_shards,
                        member.other_work_us, member.other_memory_bytes, member.memory_bytes_max,
                        detail::to_abi(member.zone)});
      }
    }

    std::vector<AllocationView::Member> members;
    std::vector<std::vector<shoal_bytes>> roles;
    std::vector<shoal_member> rows;
  };

  shoal_strategy table_;
  void* strategy_ = nullptr;
  AllocationAnswer refusal_;
};

}  // namespace shoal

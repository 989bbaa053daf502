#include "host/features/repair/shard_reset.hpp"

#include <poll.h>

#include <string>
#include <vector>

#include "host/engine/inputs/inspection.hpp"
#include "host/engine/lane.hpp"
#include "host/features/repair/lane/edit_run.hpp"
#include "host/features/repair/lane/source_commands.hpp"

namespace shoal::control {

namespace {

constexpr std::size_t erased_at_once = 256;  // each erasure may wait for reads of the state store
constexpr std::uint64_t tag_end = std::uint64_t{1} << 32;

class ShardReset {
 public:
  ShardReset(engine::LaneGroup& group, const engine::OpenType& type, ShardId shard,
             const std::atomic<bool>& is_stopping)
      : group_(group), type_(type), shard_(shard), is_stopping_(is_stopping) {}

  // Memory is listed before the store, because a state stays in the store while its entity is active. The
  // entities with rows are erased first, so that their scan does not have to skip erased rows.
  Result<void> run(journal::StateStore* store) {
    SHOAL_TRY(in_memory, begin());
    if (type_.durability == engine::Durability::none) return success();
    for (std::uint64_t tag = 0; tag < tag_end;) {
      SHOAL_TRY(page, list_with_rows(tag));
      for (std::string& id : page.ids) SHOAL_TRYV(add(std::move(id)));
      tag = page.end;
    }
    for (std::string& id : in_memory) SHOAL_TRYV(add(std::move(id)));
    for (const auto walk = store != nullptr ? store->walk({type_.number, shard_}) : nullptr; walk;) {
      SHOAL_TRY(state, walk->next());
      if (!state) break;
      SHOAL_TRYV(add(std::move(state->entity)));
    }
    SHOAL_TRYV(erase_added());
    return on_lane<void>([](engine::Shard&) { return success(); });
  }

 private:
  struct Page {
    std::vector<std::string> ids;
    std::uint64_t end = 0;  // the tag at which the next page begins
  };

  Result<std::vector<std::string>> begin() {
    return await_lanes<std::vector<std::string>>(is_stopping_, [&](const auto& done) {
      group_.lane(type_, shard_)
          .put([type = type_.number, number = shard_, ownership = ownership_, done](engine::Lane& lane) {
            if (const engine::Shard* shard = lane.find_shard(type, number); shard && shard->is_durable())
              *ownership = shard->journal()->ownership();
            done(lane.part<engine::SourceCommands>().begin_reset(type, number));
          });
    });
  }

  // Fails if the shard's store has been dropped since `begin`, because a scan then ends early.
  template <class T>
  Result<T> on_lane(const std::function<Result<T>(engine::Shard&)>& read) const {
    return await_lanes<T>(is_stopping_, [&](const auto& done) {
      group_.lane(type_, shard_)
          .put([type = type_.number, number = shard_, ownership = *ownership_, read,
                done](engine::Lane& lane) {
            engine::Shard* shard = lane.find_shard(type, number);
            if (shard == nullptr || !shard->is_durable() || !shard->is_open() ||
                shard->journal()->ownership() != ownership)
              return done(error(ErrorCode::unavailable, "it has been closed meanwhile: try again"));
            Result<T> result = read(*shard);
            if (const auto checked = engine::check_store(*shard); !checked) return done(checked.error());
            done(std::move(result));
          });
    });
  }

  Result<Page> list_with_rows(std::uint64_t tag) const {
    return on_lane<Page>([tag](engine::Shard& shard) {
      Page page;
      page.end = engine::for_each_id_with_rows(
          shard, {tag, tag_end}, [&page](std::uint64_t, std::string_view id) { page.ids.emplace_back(id); });
      return page;
    });
  }

  Result<void> add(std::string id) {
    ids_.push_back(std::move(id));
    return ids_.size() < erased_at_once ? success() : erase_added();
  }

  // The erasures may outpace the state store, whose backlog then makes the lane refuse some of them.
  Result<void> erase_added() {
    const auto until = std::chrono::steady_clock::now() + seek_step_timeout;
    while (!ids_.empty()) {
      Result<void> erased = try_erasing();
      if (erased) break;
      if (erased.error().code != ErrorCode::overloaded || std::chrono::steady_clock::now() >= until)
        return erased;
      ::poll(nullptr, 0, static_cast<int>(seek_poll_interval.count()));
    }
    ids_.clear();
    return success();
  }

  // All callbacks run on the shard's lane.
  Result<void> try_erasing() const {
    struct Progress {
      std::size_t outstanding = 0;
      Result<void> result = success();
    };
    return await_lanes<void>(is_stopping_, [&](const auto& done) {
      group_.on_shard(type_, shard_, done, [ids = ids_, done](engine::Lane& lane, engine::Shard* open) {
        const auto progress = std::make_shared<Progress>();
        progress->outstanding = ids.size();
        for (const std::string& id : ids) {
          engine::erase_entity(lane.core().ctx, lane.core().outflow, open, id,
                               [progress, done](const Result<void>& erased) {
                                 if (!erased && erased.error().code != ErrorCode::not_found)
                                   progress->result = erased;
                                 if (--progress->outstanding == 0) done(progress->result);
                               });
        }
      });
    });
  }

  engine::LaneGroup& group_;
  const engine::OpenType& type_;
  const ShardId shard_;
  const std::atomic<bool>& is_stopping_;
  // See LogOwnership::number. The lane writes it, possibly after a timeout.
  const std::shared_ptr<std::uint64_t> ownership_ = std::make_shared<std::uint64_t>();
  std::vector<std::string> ids_;
};

}  // namespace

Result<void> reset_shard(engine::LaneGroup& group, journal::StateStore* store, const engine::OpenType& type,
                         ShardId shard, const std::atomic<bool>& is_stopping) {
  return ShardReset(group, type, shard, is_stopping).run(store);
}

}  // namespace shoal::control

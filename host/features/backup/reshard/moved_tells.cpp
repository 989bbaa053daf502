#include "host/features/backup/reshard/moved_tells.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "host/engine/messages/stored_message.hpp"
#include "host/engine/turns/forwarded_record.hpp"

namespace shoal::backup {
namespace {

using Window = engine::TellWindows::Window;

constexpr std::size_t block_bytes = 256 * 1024;  // unless one tell is larger

class TellMover {
 public:
  TellMover(const Layouts& layouts, const AllLedgers& ledgers, Additions& additions)
      : layouts_(layouts), ledgers_(ledgers), additions_(additions) {}

  Result<MovedTells> run(const Manifest& manifest) {
    std::map<std::uint32_t, std::string> types{{engine::number_of_sink(engine::shared_forward_type), ""}};
    for (const journal::JournalType& type : manifest.types)
      types.emplace(engine::number_of_sink(type.name), type.name);
    began_ms_ = manifest.created_ms;
    for (const auto& [shard, sender] : ledgers_) open_windows(*sender, types);
    for (const auto& [shard, sender] : ledgers_) {
      for (const auto& [target, window] : sender->tells.all()) SHOAL_TRYV(move(*sender, window));
    }
    for (auto& [route, block] : blocks_) flush(route, block);
    return std::move(moved_);
  }

 private:
  struct Route {
    journal::LogShard sender;
    std::string type;
    ShardId shard;

    friend auto operator<=>(const Route&, const Route&) = default;
  };
  struct Block {
    std::int64_t began_ms = 0;
    std::uint64_t first = 0;
    std::uint32_t count = 0;
    std::string tells{};
  };

  // A window without tells is known only by its position. Each of the shard's partitions may have some.
  void open_windows(ShardLedgers& sender, std::map<std::uint32_t, std::string> types) {
    for (const engine::SourcePositions::Position& position : sender.positions.logged().all()) {
      const std::string type = engine::forward_type_of(position.source, position.partition);
      types.emplace(engine::number_of_sink(type), type);
    }
    for (const engine::SourcePositions::Position& position : sender.positions.logged().all()) {
      const auto type = types.find(position.source);
      if (type != types.end() && position.partition.value >= 0 && position.partition.value <= UINT16_MAX)
        sender.tells.window_of(type->second, ShardId{static_cast<std::uint32_t>(position.partition.value)},
                               0);
    }
    for (const auto& [target, window] : sender.tells.all()) {
      moved_.sources.insert({target.sink, window.source});
      for (const auto& former : window.former) moved_.sources.insert(former.source);
      began_ms_ = std::max(began_ms_, window.began_ms + 1);
    }
  }

  Result<void> move(const ShardLedgers& sender, const Window& window) {
    const journal::LogShard from = sender.file.log_shard();
    const TypeNumber type = window.forwards() ? from.type : journal::type_number(window.type);
    const Layout* senders = layout_of(layouts_, from.type);
    const Layout* receivers = layout_of(layouts_, type);
    if ((senders == nullptr && receivers == nullptr) || window.queue.empty()) return success();
    if (senders == nullptr) acknowledge(from, window);
    const auto receiver = ledgers_.find({type, window.shard});
    const Partition partition{static_cast<std::int32_t>(from.shard.value)};
    for (std::size_t index = 0; index < window.queue.size(); ++index) {
      const std::uint64_t number = window.first + index;
      const auto* applied = receiver == ledgers_.end() ? nullptr
                                                       : receiver->second->positions.logged().find(
                                                             window.source_at(number).source, partition);
      if (applied != nullptr && applied->holds(Offset{static_cast<std::int64_t>(number)})) continue;
      const journal::StoredTell tell = window.queue.at(index);
      if (window.forwards()) {
        SHOAL_TRYV(take_back(type, tell));
        continue;
      }
      if (receivers != nullptr) SHOAL_TRYV(check_id(*receivers, tell.id));
      add({{from.type, senders == nullptr ? from.shard : senders->home(tell.sender_id)},
           window.type,
           receivers == nullptr ? window.shard : receivers->home(tell.id)},
          tell);
    }
    return success();
  }

  void acknowledge(journal::LogShard sender, const Window& window) {
    const auto next = static_cast<std::int64_t>(window.next());
    const journal::SourceProgress progress{
        {engine::number_of_sink(window.type), static_cast<std::int32_t>(window.shard.value), next - 1, next,
         window.began_ms},
        {}};
    additions_.add(sender, journal::CheckpointPart{{&progress, 1}, {}, {}});
  }

  // As a tell, the record could be overtaken by later ones of its partition that are no longer forwarded.
  Result<void> take_back(TypeNumber type, const journal::StoredTell& tell) {
    const Layout& layout = layouts_.at(type);
    if (!layout.sources.contains(std::string(tell.sender_id))) {
      return error(ErrorCode::refused,
                   "type {} has yet to run records that its former source '{}' has forwarded: run the hosts "
                   "until they "
                   "have, and export again",
                   layout.type, tell.sender_id);
    }
    const engine::ForwardedRecord forwarded(tell.body.value_or(""));
    MovedTells::Unfinished& unfinished =
        moved_.unfinished[{type, forwarded.source_number(), Partition{forwarded.record().partition}}];
    unfinished.offsets.insert(Offset{forwarded.record().offset});
    unfinished.watermark_ms = std::min(unfinished.watermark_ms, forwarded.watermark_ms());
    return success();
  }

  // A sender that keeps its log continues its numbering. The others begin one that no receiver knows.
  void add(const Route& route, const journal::StoredTell& tell) {
    const auto [found, is_new] = blocks_.try_emplace(route, Block{began_ms_});
    Block& block = found->second;
    if (is_new && !layouts_.contains(route.sender.type)) {
      const auto& windows = ledgers_.at(route.sender)->tells.all();
      if (const auto known = windows.find({engine::number_of_sink(route.type), route.shard});
          known != windows.end())
        block = {known->second.began_ms, known->second.next()};
    }
    journal::FieldSize size;
    journal::put_tell(size, tell);
    if (block.tells.size() + size.bytes() > block_bytes) flush(route, block);
    engine::FieldAppender fields(block.tells);
    journal::put_tell(fields, tell);
    ++block.count;
  }

  void flush(const Route& route, Block& block) {
    if (block.count == 0) return;
    const journal::TellBlock tells{route.type,  route.shard, block.began_ms,
                                   block.first, block.count, block.tells};
    journal::CheckpointPart part;
    part.tells = {&tells, 1};
    additions_.add(route.sender, part);
    block = {block.began_ms, block.first + block.count};
  }

  const Layouts& layouts_;
  const AllLedgers& ledgers_;
  Additions& additions_;
  std::int64_t began_ms_ = 0;  // later than that of any exported window
  std::map<Route, Block> blocks_;
  MovedTells moved_;
};

}  // namespace

Result<MovedTells> move_tells(const Manifest& manifest, const Layouts& layouts, const AllLedgers& ledgers,
                              Additions& additions) {
  return TellMover(layouts, ledgers, additions).run(manifest);
}

}  // namespace shoal::backup

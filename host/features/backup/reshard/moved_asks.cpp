#include "host/features/backup/reshard/moved_asks.hpp"

#include <fmt/core.h>

#include <optional>
#include <vector>

#include "host/engine/messages/stored_message.hpp"
#include "host/engine/shard_log/logged_ask.hpp"

namespace shoal::backup {
namespace {

void add_ask(Additions& additions, journal::LogShard shard, const journal::OpenAsk& ask) {
  additions.add(shard, journal::CheckpointPart{{}, {}, {}, {}, {&ask, 1}});
}

// Returns the content of an open ask with another slot and message. Requires: it has both.
std::string readdressed(std::string_view content, std::uint32_t slot, const engine::EnvelopeParts& message) {
  journal::FieldReader old(content);
  old.text();
  old.number();
  old.text();
  old.signed_number();
  std::string bytes(content.substr(0, content.size() - old.rest().size()));
  old.number();
  engine::take_stored_ask(old);
  engine::FieldAppender fields(bytes);
  fields.put(slot);
  engine::put_stored_ask(fields, message);
  return bytes.append(old.rest());
}

}  // namespace

// The asks of a log come in the order of their numbers, which is also that of an entity's ordered asks.
Result<void> MovedAsks::move(const ShardLedgers& asker, std::string_view seed, Additions& additions) {
  const journal::LogShard from = asker.file.log_shard();
  const Layout* askers = layout_of(layouts_, from.type);
  std::string_view identity;
  for (journal::OpenAsk open : asker.asks.all()) {
    if (open.number == 0) {
      identity = open.content;
      continue;
    }
    engine::OpenAsks::Recovered ask = engine::read_open_ask(open.content);
    const Layout* receivers = ask.message ? layout_of(layouts_, ask.message->type) : nullptr;
    const bool moves = askers != nullptr || receivers != nullptr;
    if (moves && ask.retry.is_set()) {
      return error(
          ErrorCode::refused,
          "entity '{}' of type {} is retrying an ask, whose request id would change: run the hosts until the "
          "ask has ended, and export again",
          ask.asker_id, asker.file.type);
    }
    const journal::LogShard to{from.type, askers == nullptr ? from.shard : askers->home(ask.asker_id)};
    const auto [found, is_new] = askers_.try_emplace(to, Asker{std::string(identity)});
    Asker& next = found->second;
    if (is_new && askers != nullptr) {
      next.identity = fmt::format("{}/{}/{}", seed, to.type.value, to.shard.value);
      add_ask(additions, to, {0, 0, next.identity});
    }
    const std::uint64_t number =
        std::exchange(open.number, askers == nullptr ? open.number : ++next.last_number);
    std::string content(open.content);
    if (ask.message) {
      engine::EnvelopeParts& message = *ask.message;
      const Id former{engine::ask_session(identity, message.type, message.shard), ask.id.slot, number};
      if (receivers != nullptr) SHOAL_TRYV(check_id(*receivers, message.id));
      if (receivers != nullptr) message.shard = receivers->home(message.id);
      const std::uint32_t slot = moves ? next.slots[{message.type, message.shard}]++ : ask.id.slot;
      ids_[former] = {engine::ask_session(next.identity, message.type, message.shard), open.number, slot};
      content = readdressed(open.content, slot, message);
    }
    if (moves) add_ask(additions, to, {open.number, open.timeout_ms, content});
  }
  return success();
}

MovedAsks::Answer MovedAsks::translate(const journal::AskAnswer& answer) const {
  Answer moved{answer, std::string(answer.request), std::string(answer.body)};
  if (moved.key.size() != sizeof(engine::RequestKey)) return moved;
  char* const high = moved.key.data();
  char* const low = high + sizeof(std::uint64_t);
  const engine::RequestKey key{journal::load<std::uint64_t>(high), journal::load<std::uint64_t>(low)};
  if (engine::is_ask_key(key)) {
    const auto id = ids_.find({key.high, engine::slot_in(key), answer.check});
    moved.is_needed = id != ids_.end();
    if (!moved.is_needed) return moved;
    const engine::RequestKey next = engine::ask_key(id->second, engine::hops_in(key));
    journal::store(high, next.high);
    journal::store(low, next.low);
    moved.fields.check = id->second.number;
  }
  if (answer.state != static_cast<std::uint32_t>(engine::RequestState::forwarded)) return moved;
  journal::FieldReader old(answer.body);
  const std::uint64_t flags = old.number();
  std::optional<engine::EnvelopeParts> forward = engine::take_stored_ask(old);
  const Layout* receivers = forward ? layout_of(layouts_, forward->type) : nullptr;
  if (receivers == nullptr) return moved;
  forward->shard = receivers->home(forward->id);
  moved.body.clear();
  engine::FieldAppender fields(moved.body);
  fields.put(flags);
  engine::put_stored_ask(fields, *forward);
  if (moved.body.size() > journal::answer_bytes_max) moved.body.clear();
  return moved;
}

}  // namespace shoal::backup

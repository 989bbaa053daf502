// Data that every host can write. A host's view of a key is its replica of the key's entity, plus its own
// updates that the replica does not include yet. The local worker keeps those updates, and sends them.

#include "shoal/distributed_data.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "contents.hpp"
#include "key.hpp"
#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
#include "subscriptions.hpp"
#include "unacknowledged.hpp"
#include "view.hpp"

namespace shoal::distributed_data {
namespace {

constexpr std::size_t key_bytes_max = 255;  // a key is also the name of a timer
// A value and a delta must each fit into a message.
constexpr std::size_t value_bytes_max = 896 * 1024;
constexpr std::size_t delta_bytes_max = 960 * 1024;
constexpr std::size_t backlogs_max = 10'000;
constexpr std::size_t drains_max = 16;
constexpr std::size_t turn_reply_bytes_max = std::size_t{4} << 20;  // a turn can send 16 MiB
constexpr std::size_t reply_overhead_bytes = 2'048;                 // with the key
constexpr char other_kind[] = "another host has given it another kind";
constexpr Milliseconds resend_pause{1'000};
constexpr std::size_t entries_per_linger_ms = 50;  // a merge takes about a fifth of that time

// Running sums for one key, which spare an update a visit of all entries.
struct Sums {
  std::optional<std::uint64_t>
      replica{};  // the serial of the replica that they hold for, or 0 for no replica
  Sizes view{};
  std::size_t next_bytes = 0;  // of Backlog::next
};

// Whether Backlog::next is waiting for further updates, although it could be sent.
enum class Linger : std::uint8_t { not_begun, running, over };

// The updates of one key that this host's replica may not include yet.
struct Backlog {
  Delta sent{};                    // is repeated unchanged until the replica includes it
  Delta next{};                    // collects the updates meanwhile
  std::uint64_t synchronized = 0;  // the replica includes the key's updates up to this sequence number
  Sums sums{};
  Linger linger = Linger::not_begun;
  SHOAL_FIELDS(Backlog, sent, next, synchronized)
  SHOAL_TRANSIENT(Backlog, sums, linger)
  SHOAL_DEFAULTED(Backlog, synchronized)
};

// The message with which a host that stops waits for the updates so far.
struct Drain {};

// Whether a value can still be decoded inside a delta or a state: codecs accept 32 levels of nesting.
bool is_shallow(const Any& value) {
  try {
    decode<Any>(json, "[[[[[[[[" + encode(json, value) + "]]]]]]]]");
    return true;
  } catch (const DecodeError&) {
    return false;
  }
}

// An edit without any effect is not sent, and has no size.
std::size_t edit_bytes(const std::string& name, const Edit& edit) {
  if (!edit.version && edit.seen.empty()) return 0;
  return json_bytes(name) + version_overhead_bytes * (1 + edit.seen.size()) +
         (edit.version ? json_bytes(*edit.version) : 0);
}

// `base` is the writer's view without the delta that gets the edit. A counter has no edits.
Edit edit_of(const Update& update, const View& base, std::uint64_t sequence, std::int64_t time_us) {
  Edit edit;
  if (update.operation == Operation::increment) return edit;
  for (const auto& [writer, version] : base.find(update.name)) edit.seen[writer] = version.sequence;
  if (update.operation != Operation::remove && update.operation != Operation::erase)
    edit.version = Version{sequence, time_us, update.operation == Operation::add ? Any{} : update.value};
  return edit;
}

// No input may fail a turn, because the worker would restart without its backlogs.
struct Worker {
  WriterId writer = 0;
  std::uint64_t sequence = 0;
  std::map<std::string, Backlog> backlogs;
  Subscriptions subscriptions;
  std::vector<std::pair<std::uint64_t, ReplyToken>> drains;  // with the sequence numbers that they wait for
  bool is_draining = false;
  OpenAsks asks;
  StashedTells tells;
  Sums idle_sums;  // of the key that was last updated without a backlog
  SHOAL_FIELDS(Worker, writer, sequence, backlogs, subscriptions, drains, is_draining, asks, tells)
  SHOAL_DEFAULTED(Worker, drains, is_draining, asks, tells)
  SHOAL_TRANSIENT(Worker, idle_sums)

  static Settings configure(const Config& config) {
    Settings settings = config.as<Settings>(json);
    if (settings.key_kib_max < 1 || settings.key_kib_max > 6'144)
      throw std::invalid_argument("key_kib_max must be from 1 to 6144");
    return settings;
  }

  void on(Context& ctx, const Update& update) {
    if (auto tell = tells.take_redelivered(ctx, update)) {
      if (tell->sequence > committed(tell->key)) tells.stash(ctx, std::move(*tell));
      return;
    }
    if (!check_key(ctx, update.key)) return;
    if (const auto refusal = try_update(ctx, update))
      return ctx.dead_letter("the key " + update.key + " was not updated: " + *refusal);
    const bool waits = update.consistency == Consistency::committed;
    if (waits && ctx.expects_reply()) {
      asks.add(update.key, {sequence, kind_of(update.operation), update.omit_value, ctx.reply_token()});
    } else if (waits && ctx.origin() != 0) {
      tells.stash(ctx, {update.key, sequence, StashedTells::hash_of(ctx, update)});
    }
    advance(ctx, update.key);
    if (!waits && ctx.expects_reply())
      reply(ctx, update.omit_value ? summary_of(ctx, update.key) : value_of(ctx, update.key));
  }

  void on(Context& ctx, const Get& get) const {
    if (check_key(ctx, get.key)) reply(ctx, value_of(ctx, get.key));
  }

  void on(Context& ctx, const Subscribe& request) {
    if (!check_key(ctx, request.key)) return;
    const Value current = value_of(ctx, request.key);
    if (const auto refusal = subscriptions.add(ctx, request, current))
      return ctx.dead_letter("the key " + request.key + " was not subscribed: " + *refusal);
    reply(ctx, current);
  }

  void on(Context&, const Unsubscribe& request) { subscriptions.remove(request); }

  void on(Context& ctx, const Change& change) {
    tells.end_redelivery();
    advance(ctx, change.id);
  }

  void on(Context& ctx, const Drain&) {
    if (!ctx.expects_reply()) return;
    is_draining = true;
    for (auto& [key, backlog] : backlogs) {
      if (backlog.sent.empty()) send_next(ctx, key, backlog);
    }
    if (drains.size() == drains_max) drains.erase(drains.begin());
    drains.emplace_back(sequence, ctx.reply_token());
    answer_drains(ctx);
  }

  // Only the replica confirms a delta. If a reply did, the view would go back until the replica caught up.
  void on_reply(Context& ctx, const Reply& reply) const {
    const std::string key = reply.continuation().as<Get>().key;
    const auto found = backlogs.find(key);
    if (found != backlogs.end() && !found->second.sent.empty()) ctx.set_timer(key, resend_pause);
  }

  void on_timer(Context& ctx, const Timer& timer) {
    const std::string key(timer.name());
    const auto found = backlogs.find(key);
    if (found != backlogs.end() && is_pending(replica_of(ctx, key), found->second.sent)) {
      send(ctx, key, found->second.sent);
      return answer_asks(ctx, key);
    }
    if (found != backlogs.end()) found->second.linger = Linger::over;
    advance(ctx, key);
  }

  void on_stop(Context& ctx, StopReason) const {
    if (backlogs.empty()) return;
    ctx.host().log(LogLevel::warning, "this host's last updates of " + std::to_string(backlogs.size()) +
                                          " keys were not synchronized, and may be lost");
  }

 private:
  static bool check_key(Context& ctx, const std::string& key) {
    if (!key.empty() && key.size() <= key_bytes_max) return true;
    ctx.dead_letter("a key must have 1 to 255 bytes");
    return false;
  }

  // Concurrent updates may have grown a value beyond the size of a message.
  static std::string too_large(const std::string& key) {
    return "the value of the key " + key + " is too large to show: remove some of it";
  }

  static void reply(Context& ctx, const Value& value) {
    try {
      ctx.reply(value);
    } catch (const EffectError&) {
      ctx.reply_error(too_large(value.key), Status::too_large);
    }
  }

  static void reply_to(Context& ctx, const OpenAsks::Ask& ask, const Value& value) {
    if (value.kind != ask.kind && value.kind != Kind::none) {
      return ctx.reply_error_to(ask.token, "the key " + value.key + " was not updated: " + other_kind,
                                Status::dead_letter);
    }
    try {
      ctx.reply_to(ask.token, value);
    } catch (const EffectError&) {
      ctx.reply_error_to(ask.token, too_large(value.key), Status::too_large);
    }
  }

  static bool is_pending(const Key* replica, const Delta& sent) {
    return !sent.empty() && (replica == nullptr || !replica->includes(sent));
  }

  static void send(Context& ctx, const std::string& key, const Delta& delta) {
    try {
      ctx.ask({Key::type, key}, "merge", delta, {}, then(0, Get{key}));
    } catch (const EffectError&) {  // the type is not open, or the host is overloaded
      ctx.set_timer(key, resend_pause);
    }
  }

  static const Key* replica_of(Context& ctx, const std::string& key) { return ctx.read<Key>(Key::type, key); }

  // The view without `Backlog::next`. Either argument may be null.
  static View base_of(const Key* replica, const Backlog* backlog) {
    static const Contents none;
    View view(replica != nullptr ? replica->contents : none);
    if (backlog != nullptr && is_pending(replica, backlog->sent)) view.merge(backlog->sent);
    return view;
  }

  View view_of(Context& ctx, const std::string& key) const {
    const auto found = backlogs.find(key);
    const Backlog* const backlog = found == backlogs.end() ? nullptr : &found->second;
    View view = base_of(replica_of(ctx, key), backlog);
    if (backlog != nullptr) view.merge(backlog->next);
    return view;
  }

  Value value_of(Context& ctx, const std::string& key) const {
    const View view = view_of(ctx, key);
    return {key, view.kind(), view.value(), !backlogs.contains(key)};
  }

  Value summary_of(Context& ctx, const std::string& key) const {
    return {key, view_of(ctx, key).kind(), {}, !backlogs.contains(key)};
  }

  // This host's updates of the key are in the journal up to this sequence number.
  std::uint64_t committed(const std::string& key) const {
    const auto found = backlogs.find(key);
    return found == backlogs.end() ? sequence : found->second.synchronized;
  }

  // Computes the sums again if the replica has changed. Either pointer may be null.
  Sums current_sums(const View& view, const Key* replica, Backlog* backlog) {
    Sums& sums = backlog != nullptr ? backlog->sums : idle_sums;
    const std::uint64_t serial = replica != nullptr ? replica->serial : 0;
    if (sums.replica == serial) return sums;
    sums = {serial, view.sizes()};
    if (backlog == nullptr) return sums;
    for (const auto& [name, edit] : backlog->next.edits) sums.next_bytes += edit_bytes(name, edit);
    return sums;
  }

  // Returns the reason if the update is refused.
  std::optional<std::string> try_update(Context& ctx, const Update& update) {
    const auto found = backlogs.find(update.key);
    if (found == backlogs.end() && backlogs.size() >= backlogs_max)
      return "10000 keys are waiting to be synchronized; run `shoal why`";
    if (asks.is_full() && update.consistency == Consistency::committed && ctx.expects_reply())
      return "50000 asks are waiting for their commits; run `shoal why`";
    const Kind kind = kind_of(update.operation);
    if (update.name.empty() == (kind == Kind::set || kind == Kind::map))
      return update.name.empty() ? "the operation needs a `name`" : "the operation takes no `name`";
    if (!update.value.is_null() && update.operation != Operation::assign &&
        update.operation != Operation::put)
      return "the operation takes no `value`";
    if (!is_shallow(update.value)) return "the value has more than 24 levels of nesting";
    if (writer == 0) writer = ctx.random()() ^ static_cast<WriterId>(ctx.now().time_since_epoch().count());

    const Key* const replica = replica_of(ctx, update.key);
    Backlog* backlog = found == backlogs.end() ? nullptr : &found->second;
    const View base = base_of(replica, backlog);
    View view = base;
    if (backlog != nullptr) view.merge(backlog->next);
    const auto now = std::chrono::floor<std::chrono::microseconds>(ctx.now()).time_since_epoch();
    Edit edit = edit_of(update, base, ++sequence, now.count());
    const std::size_t bytes = edit_bytes(update.name, edit);
    Delta alone{writer, sequence, kind, kind == Kind::counter ? update.amount : 0};
    // In the view, the edit also replaces this writer's version in `next`.
    if (kind != Kind::counter) (alone.edits[update.name] = edit).seen[writer] = sequence;
    Sums sums = current_sums(view, replica, backlog);
    const Sizes limits{ctx.settings<Settings>().key_kib_max * 1024, value_bytes_max};
    if (auto refusal = view.refusal_of(alone, limits, sums.view)) return refusal;
    if (backlog != nullptr && sums.next_bytes + bytes > delta_bytes_max)
      return "too many of its updates are waiting to be synchronized; try again, or run `shoal why`";
    if (std::int64_t sum = 0; __builtin_add_overflow(view.count(), alone.amount, &sum))
      return "the counter would overflow";

    if (backlog == nullptr) backlog = &(backlogs[update.key] = {.synchronized = sequence - 1});
    Delta& next = backlog->next;
    if (next.kind != alone.kind) {
      if (!next.empty()) warn_of_loss(ctx, update.key, other_kind);
      next = {.writer = writer, .kind = alone.kind};
      sums.next_bytes = 0;
    }
    next.sequence = sequence;
    next.amount = wrapping_sum(next.amount, alone.amount);
    if (kind != Kind::counter) {
      const auto place = next.edits.try_emplace(update.name).first;
      sums.next_bytes += bytes - edit_bytes(update.name, std::exchange(place->second, std::move(edit)));
      if (bytes == 0) next.edits.erase(place);
    }
    backlog->sums = sums;
    return std::nullopt;
  }

  // The key's timer continues with the replies that do not fit into this turn.
  void answer_asks(Context& ctx, const std::string& key) {
    std::optional<Value> whole;
    std::size_t whole_bytes = 0;
    for (std::size_t bytes = 0; bytes < turn_reply_bytes_max;) {
      const std::optional<OpenAsks::Ask> ask = asks.take(key, committed(key));
      if (!ask) return;
      if (!ask->omits_value && !whole) {
        whole = value_of(ctx, key);
        whole_bytes = encode(json, whole->value).size();
      }
      ask->omits_value ? reply_to(ctx, *ask, summary_of(ctx, key)) : reply_to(ctx, *ask, *whole);
      bytes += reply_overhead_bytes + (ask->omits_value ? 0 : whole_bytes);
    }
    ctx.set_timer(key, Milliseconds{1});
  }

  void answer_drains(Context& ctx) {
    std::erase_if(drains, [&](const auto& drain) {
      const auto is_done = [&](const auto& backlog) { return backlog.second.synchronized >= drain.first; };
      if (!std::ranges::all_of(backlogs, is_done)) return false;
      ctx.reply_to(drain.second, Drain{});
      return true;
    });
  }

  // A merge costs as much as the key is large, so a small delta of a large key first waits for further
  // updates, unless an ask is waiting for it. Timers stop when the host begins to shut down, so nothing waits
  // after a drain. Requires: the replica includes Backlog::sent.
  bool lingers(Context& ctx, const std::string& key, Backlog& backlog) const {
    const Key* const replica = replica_of(ctx, key);
    const std::size_t entries = replica != nullptr ? replica->contents.entries.size() : 0;
    const bool is_small =
        backlog.next.edits.size() < entries / 16 && backlog.sums.next_bytes < delta_bytes_max / 4;
    if (entries < entries_per_linger_ms || !is_small || is_draining || asks.has(key) ||
        backlog.linger == Linger::over)
      return false;
    if (std::exchange(backlog.linger, Linger::running) == Linger::running) return true;
    backlog.sent = {};
    backlog.sums.replica.reset();
    ctx.set_timer(key, Milliseconds{entries / entries_per_linger_ms});
    return true;
  }

  static void send_next(Context& ctx, const std::string& key, Backlog& backlog) {
    if (std::exchange(backlog.linger, Linger::not_begun) == Linger::running) ctx.cancel_timer(key);
    backlog.sent = std::exchange(backlog.next, {});
    backlog.sums = {};
    send(ctx, key, backlog.sent);
  }

  // Sends the next delta once the replica includes the previous one, acknowledges the updates that it
  // includes, and tells the subscribers of any change.
  void advance(Context& ctx, const std::string& key) {
    const auto found = backlogs.find(key);
    if (found != backlogs.end() && !is_pending(replica_of(ctx, key), found->second.sent)) {
      Backlog& backlog = found->second;
      backlog.synchronized = std::max(backlog.synchronized, backlog.sent.sequence);
      if (backlog.next.empty()) {
        backlogs.erase(found);
      } else if (!lingers(ctx, key, backlog)) {
        send_next(ctx, key, backlog);
      }
      tells.release(ctx, [this](const std::string& told) { return committed(told); });
      answer_drains(ctx);
    }
    answer_asks(ctx, key);
    if (subscriptions.has(key)) subscriptions.notify(ctx, value_of(ctx, key));
  }
};

}  // namespace
}  // namespace shoal::distributed_data

namespace data = shoal::distributed_data;

SHOAL_MODULE("distributed-data", "1.0.0",
             shoal::entity<data::Worker>(data::Replicator::protocol)
                 .on<data::Drain, data::Drain>("shoal.drain", shoal::json)
                 .on<shoal::Change, void>("changed", shoal::json),
             shoal::entity<data::Key>(data::Key::type).on<data::Delta, void>("merge", shoal::json))

#pragma once
// Subscriptions holds the entities that one host's worker tells when the value of a key changes.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "settings.hpp"
#include "shoal/distributed_data.hpp"
#include "shoal/shoal.hpp"

namespace shoal::distributed_data {

class Subscriptions {
 public:
  bool has(const std::string& key) const { return keys_.contains(key); }

  // Tells the subscriber the current value. Returns the reason if the subscription is refused.
  std::optional<std::string> add(Context& ctx, const Subscribe& request, const Value& current) {
    const Subscriber subscriber{request.type, request.id, request.message};
    if (!has(request.key) && keys_.size() >= keys_max) return "10000 keys have subscribers on this host";
    if (has(request.key)) {
      const std::set<Subscriber>& others = keys_[request.key].subscribers;
      if (others.size() >= subscribers_max && !others.contains(subscriber))
        return "it has 32 subscribers on this host; let one of them publish to a topic";
    }
    notify(ctx, current);  // the others may not have been told yet
    if (auto error = tell(ctx, subscriber, current)) return error;
    keys_[request.key].subscribers.insert(subscriber);
    keys_[request.key].told_hash = hash_of(current);
    return std::nullopt;
  }

  void remove(const Unsubscribe& request) {
    std::set<Subscriber>& subscribers = keys_[request.key].subscribers;
    subscribers.erase({request.type, request.id, request.message});
    if (subscribers.empty()) keys_.erase(request.key);
  }

  // Does nothing if the subscribers already have this value.
  void notify(Context& ctx, const Value& current) {
    const auto found = keys_.find(current.key);
    if (found == keys_.end()) return;
    const std::uint64_t hash = hash_of(current);
    if (std::exchange(found->second.told_hash, hash) == hash) return;
    for (const Subscriber& subscriber : found->second.subscribers) {
      if (const auto error = tell(ctx, subscriber, current))
        ctx.host().log(LogLevel::warning, "a subscriber missed a change of " + current.key + ": " + *error);
    }
  }

 private:
  static constexpr std::size_t keys_max = 10'000;
  static constexpr std::size_t subscribers_max = 32;  // of a key, whose copies must fit into one turn

  using Subscriber = std::tuple<std::string, std::string, std::string>;  // type, id and message
  struct Audience {
    std::set<Subscriber> subscribers;
    std::uint64_t told_hash = 0;
    SHOAL_FIELDS(Audience, subscribers, told_hash)
  };

  static std::uint64_t hash_of(const Value& current) {
    return std::hash<std::string>{}(encode(json, std::pair{current.kind, current.value}));
  }

  static std::optional<std::string> tell(Context& ctx, const Subscriber& to, const Value& current) {
    const auto& [type, id, message] = to;
    if (!ctx.settings<Settings>().allow.contains(type + "/" + message))
      return "add \"" + type + "/" + message + "\" to types.distributed-data.config.allow";
    try {
      ctx.tell({type, id}, message, current);
      return std::nullopt;
    } catch (const EffectError& error) {
      return error.what();
    }
  }

  std::map<std::string, Audience> keys_;

 public:
  SHOAL_FIELDS(Subscriptions, (keys_, "keys"))
};

}  // namespace shoal::distributed_data

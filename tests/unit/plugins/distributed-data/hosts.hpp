#pragma once
// The two entity types of `distributed-data` in testkits. The test carries deltas and replicas between them.

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "shoal/distributed_data.hpp"
#include "shoal/shoal.hpp"
#include "shoal/testkit.hpp"

namespace shoal::distributed_data::test {

inline constexpr char key_type[] = "distributed-data-key";

// One incarnation of a host's worker.
class TestHost {
 public:
  explicit TestHost(std::uint64_t seed, std::chrono::hours clock_error = {})
      : kit("distributed-data", {.config = {{"allow", testkit::Json{R"(["screen/show"])"}}},
                                 .now = testkit::KitOptions{}.now + clock_error,
                                 .seed = seed,
                                 .workers = 1,
                                 .time = testkit::TimeFrom::timestamp}) {
    kit.replicas()[key_type] = {};
  }

  template <class Message>
  testkit::Turn ask(const char* name, const Message& message) {
    return note(kit.ask("0", name, encode(json, message)));
  }
  testkit::Turn update(Update update) {
    update.consistency = Consistency::local;
    return ask("update", update);
  }
  // A timed record has an origin, as a reliable tell has.
  testkit::Turn tell_reliably(const Update& update) {
    return note(kit.record("update", {.key = "0", .value = encode(json, update)}));
  }
  Value get(const std::string& key) { return ask("get", Get{key}).reply.value().as<Value>(json); }
  std::string text(const std::string& key) { return encode(json, get(key).value); }

  testkit::Turn receive_replica(const std::string& key, const std::string& state) {
    kit.replicas()[key_type][key] = state;
    return ask("changed", Change{key_type, key});
  }
  void pass(Milliseconds time) {
    for (const testkit::Turn& turn : kit.advance(time)) note(turn);
  }

  // Delivers this host's deltas of the key, and brings back its replica.
  testkit::Turn commit(testkit::Kit& keys, const std::string& key) {
    for (const testkit::Ask& delta : std::exchange(outbox, {})) keys.ask(delta.id, "merge", delta.body);
    return receive_replica(key, keys.describe(key));
  }
  void synchronize(testkit::Kit& keys, const std::string& key) {
    do commit(keys, key);
    while (!outbox.empty());
  }

  testkit::Kit kit;
  std::vector<testkit::Ask> outbox;
  std::vector<std::string> told;  // "ID VALUE" for each message to a subscriber

 private:
  testkit::Turn note(testkit::Turn turn) {
    outbox.insert(outbox.end(), turn.asks.begin(), turn.asks.end());
    for (const testkit::Message& tell : turn.tells)
      told.push_back(tell.id + " " + encode(json, decode<Value>(json, tell.body.value()).value));
    return turn;
  }
};

}  // namespace shoal::distributed_data::test

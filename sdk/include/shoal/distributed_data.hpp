#pragma once
// The messages and the reply of the bundled module `distributed-data`, whose counters, sets, registers and
// maps can be updated on every host. All are encoded as JSON, and `shoal_closed` makes an unknown field in a
// message an error. docs/guide/distributed-data.md describes the module.
//
//   namespace data = shoal::distributed_data;
//   ctx.ask<data::Replicator, &Page::counted>(data::worker.id, data::Update::increment("visits"));
//   …
//   void counted(shoal::Context&, const shoal::Answer<data::Value>& visits);

#include <cstdint>
#include <string>

#include "shoal/any.hpp"
#include "shoal/fields.hpp"
#include "shoal/json.hpp"
#include "shoal/messages.hpp"
#include "shoal/protocol.hpp"

namespace shoal::distributed_data {

// The worker on the sender's host, which receives all these messages.
inline constexpr Address worker{"distributed-data", "0"};

// A key has no kind until its first update.
enum class Kind { none, counter, set, register_, map };
SHOAL_ENUM(Kind, none, counter, set, (register_, "register"), map)

enum class Operation { increment, add, remove, assign, put, erase };
SHOAL_ENUM(Operation, increment, add, remove, assign, put, erase)

// When an update is acknowledged.
enum class Consistency {
  committed,  // once it is in the journal
  local,      // at once, so it is lost if its host crashes before it has synchronized
};
SHOAL_ENUM(Consistency, committed, local)

// The message `update`. Its reply is a Value.
struct Update {
  std::string key;  // 1 to 255 bytes
  Operation operation = Operation::increment;
  std::int64_t amount = 1;
  std::string name{};  // of a set's element or a map's entry
  Any value{};
  bool omit_value = false;  // of the reply, which then does not grow with a set or a map
  Consistency consistency = Consistency::committed;
  SHOAL_FIELDS(Update, key, operation, amount, name, value, omit_value, consistency)
  SHOAL_DEFAULTED(Update, amount, name, value, omit_value, consistency)
  using shoal_closed = void;

  // Updates a counter. The amount may be negative.
  static Update increment(const std::string& key, std::int64_t amount = 1) {
    return {.key = key, .operation = Operation::increment, .amount = amount};
  }
  // These update a set.
  static Update add(const std::string& key, const std::string& element) {
    return {.key = key, .operation = Operation::add, .name = element};
  }
  static Update remove(const std::string& key, const std::string& element) {
    return {.key = key, .operation = Operation::remove, .name = element};
  }
  // Updates a register.
  template <class T>
  static Update assign(const std::string& key, const T& value) {
    return {.key = key, .operation = Operation::assign, .value = Any::of(value)};
  }
  // These update a map.
  template <class T>
  static Update put(const std::string& key, const std::string& name, const T& value) {
    return {.key = key, .operation = Operation::put, .name = name, .value = Any::of(value)};
  }
  static Update erase(const std::string& key, const std::string& name) {
    return {.key = key, .operation = Operation::erase, .name = name};
  }
};

// The message `get`. Its reply is a Value.
struct Get {
  std::string key;
  SHOAL_FIELDS(Get, key)
  using shoal_closed = void;
};

// The message `subscribe`. The entity `type` and `id` gets each new Value of the key as its `message`.
struct Subscribe {
  std::string key, type, id, message;
  SHOAL_FIELDS(Subscribe, key, type, id, message)
  using shoal_closed = void;
};

// The message `unsubscribe`.
struct Unsubscribe {
  std::string key, type, id, message;
  SHOAL_FIELDS(Unsubscribe, key, type, id, message)
  using shoal_closed = void;
};

// A key as one host sees it.
struct Value {
  std::string key;
  Kind kind = Kind::none;
  // An integer, a sorted array of strings, the register's value, or an object. Null if the kind is `none`,
  // or if the update had `omit_value`.
  Any value{};
  bool synchronized = true;  // false while this host has updates of the key that may not be in the journal
  SHOAL_FIELDS(Value, key, kind, value, synchronized)
};

struct Replicator {
  static constexpr auto protocol = shoal::protocol("distributed-data")
                                       .on<Update, Value>("update", json)
                                       .on<Get, Value>("get", json)
                                       .on<Subscribe, Value>("subscribe", json)
                                       .on<Unsubscribe>("unsubscribe", json);
};

}  // namespace shoal::distributed_data

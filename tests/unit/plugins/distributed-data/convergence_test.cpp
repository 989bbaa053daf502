// Goal: all hosts converge on the value that the updates specify, in whatever order and however often their
// deltas are merged. Method: three workers with skewed clocks update a key at random, while deltas are lost,
// delayed and repeated, replicas lag, and workers are replaced and restarted. Each view is compared with a
// model that keeps every update. The deltas are then merged again in other orders.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <set>

#include "hosts.hpp"

namespace shoal::distributed_data::test {
namespace {

using Known = std::set<std::size_t>;  // the indexes of updates

// The specification: a write counts unless an update of its name has seen it, and the latest of those wins.
class Model {
 public:
  std::size_t add(const Update& update, Timestamp time, const Known& seen) {
    updates_.push_back({update, time, seen});
    return updates_.size() - 1;
  }

  std::string text(Kind kind, const Known& known) const {
    std::int64_t count = 0;
    std::map<std::string, Timestamp> times;
    std::map<std::string, Any> values;
    std::set<std::string> elements;
    for (const std::size_t index : known) {
      const auto& [update, time, seen] = updates_[index];
      count += update.amount;
      if (update.operation == Operation::remove || update.operation == Operation::erase) continue;
      if (is_replaced(index, known) || time < times[update.name]) continue;
      times[update.name] = time;
      values[update.name] = update.value;
      elements.insert(update.name);
    }
    if (kind == Kind::counter) return encode(json, count);
    if (kind == Kind::set) return encode(json, elements);
    return kind == Kind::map ? encode(json, values) : encode(json, values[""]);
  }

 private:
  struct Entry {
    Update update;
    Timestamp time;
    Known seen;
  };

  bool is_replaced(std::size_t index, const Known& known) const {
    return std::ranges::any_of(known, [&](std::size_t other) {
      return updates_[other].update.name == updates_[index].update.name &&
             updates_[other].seen.contains(index);
    });
  }

  std::vector<Entry> updates_;
};

class History {
 public:
  History(Kind kind, std::uint64_t seed) : kind_(kind), random_(seed) {
    for (std::size_t index = 0; index < nodes_.size(); ++index) start(index);
    update(nodes_[0], random_update(0));  // gives the key its kind
    settle();
  }

  void step() {
    const std::size_t index = below(nodes_.size());
    Node& node = nodes_[index];
    const std::size_t choice = below(20);
    if (choice < 8) update(node, random_update(below(3)));
    if (choice >= 8 && choice < 12)
      deliver(deltas_.size() - 1 - below(std::min<std::size_t>(deltas_.size(), 5)));
    if (choice == 12) deliver(below(deltas_.size()));
    if (choice >= 13 && choice < 17) show(node, node.revision + below(states_.size() - node.revision));
    if (choice == 17) node.host->pass(std::chrono::seconds{7});
    if (choice == 18) {
      ASSERT_EQ(node.host->kit.reload("0"), Status::ok);
    }
    if (choice == 19) restart(index);
    collect(node);
    ASSERT_EQ(node.host->text("k"), model_.text(kind_, node.known));
  }

  void expect_convergence() {
    settle();
    for (Node& node : nodes_) {
      EXPECT_EQ(node.host->text("k"), model_.text(kind_, states_.back().known));
      EXPECT_TRUE(node.host->get("k").synchronized);
    }
  }

  // The only constraint on the order is causality: a delta cannot arrive before it has been sent.
  void expect_same_value_in_another_order() {
    testkit::Kit keys(key_type);
    std::set<std::size_t> merged;
    while (merged.size() < deltas_.size()) {
      const std::size_t index = below(deltas_.size());
      if (!std::ranges::includes(merged, states_[deltas_[index].revision].merged)) continue;
      ASSERT_TRUE(keys.tell("k", "merge", deltas_[index].body).ok());
      merged.insert(index);
    }
    TestHost reader(1);
    reader.receive_replica("k", keys.describe("k"));
    EXPECT_EQ(reader.text("k"), nodes_[0].host->text("k"));
  }

 private:
  struct Node {
    std::unique_ptr<TestHost> host;
    Known known;
    std::size_t revision = 0;  // of its replica, as an index of `states_`
  };
  struct Sent {
    std::string body;
    Known known;           // to its writer
    std::size_t revision;  // of its writer's replica
  };
  struct State {
    std::string replica;
    Known known;
    std::set<std::size_t> merged;  // indexes of `deltas_`
  };

  std::size_t below(std::size_t bound) { return random_() % bound; }

  Update random_update(std::size_t variant) {
    const std::string name(1, static_cast<char>('a' + below(3)));
    const auto number = static_cast<std::int64_t>(1 + below(1'000));
    if (kind_ == Kind::counter) return Update::increment("k", variant == 2 ? -number : number);
    if (kind_ == Kind::set) return variant == 2 ? Update::remove("k", name) : Update::add("k", name);
    if (kind_ == Kind::map) return variant == 2 ? Update::erase("k", name) : Update::put("k", name, number);
    return Update::assign("k", number);
  }

  void start(std::size_t index) {
    const std::chrono::hours clock_error{static_cast<int>(below(48)) - 24};
    nodes_[index] = {std::make_unique<TestHost>(random_(), clock_error), {}, 0};
  }

  // Loses the updates that have not been sent. A delta that is on its way may still arrive.
  void restart(std::size_t index) {
    start(index);
    show(nodes_[index], states_.size() - 1);
  }

  void update(Node& node, const Update& update) {
    do node.host->pass(Milliseconds{1});
    while (!times_.insert(node.host->kit.now()).second);  // the model does not break ties
    collect(node);
    ASSERT_TRUE(node.host->update(update).ok());
    node.known.insert(model_.add(update, node.host->kit.now(), node.known));
    collect(node);
  }

  void collect(Node& node) {
    for (const testkit::Ask& ask : std::exchange(node.host->outbox, {})) {
      if (std::ranges::find(deltas_, ask.body.value(), &Sent::body) == deltas_.end())
        deltas_.push_back({*ask.body, node.known, node.revision});
    }
  }

  void deliver(std::size_t index) {
    ASSERT_TRUE(keys_.tell("k", "merge", deltas_[index].body).ok());
    State state = states_.back();
    state.replica = keys_.describe("k");
    state.known.insert(deltas_[index].known.begin(), deltas_[index].known.end());
    state.merged.insert(index);
    states_.push_back(std::move(state));
  }

  void show(Node& node, std::size_t revision) {
    node.revision = revision;
    node.known.insert(states_[revision].known.begin(), states_[revision].known.end());
    node.host->receive_replica("k", states_[revision].replica);
    collect(node);
  }

  void settle() {
    do {
      for (std::size_t index = 0; index < deltas_.size(); ++index) {
        if (!states_.back().merged.contains(index)) deliver(index);
      }
      for (Node& node : nodes_) show(node, states_.size() - 1);
    } while (states_.back().merged.size() < deltas_.size());
  }

  Kind kind_;
  std::mt19937_64 random_;
  Model model_;
  testkit::Kit keys_{key_type};
  std::array<Node, 3> nodes_;
  std::vector<Sent> deltas_;
  std::vector<State> states_{1};
  std::set<Timestamp> times_;
};

class Convergence : public testing::TestWithParam<Kind> {};

TEST_P(Convergence, DeltasMergeInAnyOrderAndWithDuplicates) {
  const std::uint64_t seeds = std::getenv("SHOAL_TEST_LONG") != nullptr ? 100 : 10;
  for (std::uint64_t seed = 1; seed <= seeds && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    History history(GetParam(), seed);
    for (int step = 0; step < 120 && !HasFailure(); ++step) history.step();
    history.expect_convergence();
    for (int order = 0; order < 3; ++order) history.expect_same_value_in_another_order();
  }
}

INSTANTIATE_TEST_SUITE_P(DistributedData, Convergence,
                         testing::Values(Kind::counter, Kind::set, Kind::register_, Kind::map));

}  // namespace
}  // namespace shoal::distributed_data::test

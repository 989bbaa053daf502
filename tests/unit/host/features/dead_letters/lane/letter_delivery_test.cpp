// Dead letters reach their receivers on running lanes: across hosts, in a pool, and through a stash.
#include "host/features/dead_letters/lane/letter_delivery.hpp"

#include "tests/unit/host/engine/script_lanes.hpp"
#include "tests/unit/host/engine/three_hosts.hpp"

namespace shoal::engine::letter_delivery_test {
namespace {

using testing::AnyOf;
using testing::Each;
using Put = std::function<bool(const Placement&, Message&)>;

constexpr const char* parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

Letter record_letter(const std::string& id, const std::string& script) {
  return read_letter({id,
                      script,
                      {{"traceparent", parent},
                       {"shoal-reason", "turn_failed"},
                       {"shoal-source-offset", "1"},
                       {"shoal-message", "do"},
                       {"shoal-entity-type", "any"},
                       {"shoal-letter-order", "0-0"},
                       {"shoal-letter-id", text_of(derive_letter_id(id + script))}}})
      .value();
}

// Repeats the replay until every outcome is known.
std::vector<LetterOutcome> replay(const Catalogue::Entry& type, const Put& put,
                                  const std::vector<Letter>& letters) {
  std::vector<LetterOutcome> outcomes;
  EXPECT_TRUE(comes_true([&] {
    const auto results = std::make_shared<std::promise<std::vector<LetterResult>>>();
    auto future = results->get_future();
    deliver_letters({LetterAction::replay, std::make_shared<const std::vector<Letter>>(letters),
                     Clock::now() + std::chrono::seconds(60),
                     [&](const std::string&) -> Result<Catalogue::Entry> { return type; }, put,
                     [results](std::vector<LetterResult> all) { results->set_value(std::move(all)); }});
    outcomes.clear();
    for (const LetterResult& result : future.get()) outcomes.push_back(result.outcome);
    return std::ranges::count(outcomes, LetterOutcome::retry) == 0;
  }));
  return outcomes;
}

auto are_replayed() { return Each(AnyOf(LetterOutcome::done, LetterOutcome::settled)); }

using LettersInACluster = ThreeHosts;

TEST_F(LettersInACluster, LargeLettersReachOtherHostsInOrder) {
  std::vector<Letter> letters;
  for (const char* script : {"note a", "note b", "trace"}) {
    for (const char* id : {"x0", "x1", "x2"}) {
      letters.push_back(record_letter(id, script));
      letters.back().record.headers.emplace_back("large", std::string(body_bytes_max, 'x'));
    }
  }
  EXPECT_THAT(
      replay(hosts_[0].type->known(), std::bind_front(&LaneGroup::put, hosts_[0].lanes.get()), letters),
      are_replayed());
  for (const char* id : {"x0", "x1", "x2"}) EXPECT_EQ(ask(0, id, "read").get(), std::string("a,b,") + parent);
}

class LettersOnLanes : public ScriptLanes {
 protected:
  std::vector<LetterOutcome> replay_at(const std::string& type, const std::vector<Letter>& letters) {
    return replay(
        {registry_.find_type(type), placements_.at(journal::type_number(type))},
        [this](const Placement&, const Message& message) { return put(message); }, letters);
  }
};

TEST_F(LettersOnLanes, ALaterLetterUnstashesAnEarlierOne) {
  for (const std::string type : {"script", "blocking"}) {
    const Letter stashed = record_letter("a0", "gate " + type);
    EXPECT_THAT(replay_at(type, {record_letter("a0", "close"), stashed, stashed,
                                 record_letter("a0", "note first;open")}),
                are_replayed());
    EXPECT_EQ(answer(type + "/a0", "read"), "first," + type);
  }
}

TEST_F(LettersOnLanes, SeveralRequestsKeepTheOrder) {
  std::vector<Letter> letters;
  std::string expected;
  for (int i = 0; i < 1'500; ++i) {
    letters.push_back(record_letter("a0", "note " + std::to_string(i)));
    expected += (i == 0 ? "" : ",") + std::to_string(i);
  }
  EXPECT_THAT(replay_at("blocking", letters), are_replayed());
  EXPECT_EQ(answer("blocking/a0", "read"), expected);
}

TEST_F(LettersOnLanes, WithoutATopicAFailedLetterIsNotSettled) {
  const Letter failing = record_letter("a0", "fail again");
  EXPECT_THAT(replay_at("script", {failing, failing}), Each(LetterOutcome::refused));
}

}  // namespace
}  // namespace shoal::engine::letter_delivery_test

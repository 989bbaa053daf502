// Goal: a dead letter says where its record was and what was wrong, also where that was a dead letter
// itself, and does not grow from one to the next. Method: records with headers, made into letters.

#include "host/engine/turns/dead_letter_record.hpp"

#include <gmock/gmock.h>

#include "host/engine/partitions/source_reader.hpp"
#include "host/modules/registry.hpp"
#include "shoal/base/bytes.hpp"
#include "tests/unit/host/engine/durable_host.hpp"

namespace shoal::engine {
namespace {

using testing::ElementsAre;

using Headers = std::vector<std::pair<std::string, std::string>>;

// A record that has headers.
struct Source {
  explicit Source(Headers all) : headers(std::move(all)) {
    record.size = sizeof(record);
    record.topic = to_bytes(std::string_view("flights"));
    record.partition = 3;
    record.offset = 17;
    record.timestamp_ms = 1'234;
    record.header = [](const shoal_record* of, std::uint32_t index, shoal_header* header) -> shoal_status {
      const Headers& from = reinterpret_cast<const Source*>(of)->headers;
      if (index >= from.size()) return SHOAL_STATUS_NOT_FOUND;
      *header = {to_bytes(std::string_view(from[index].first)),
                 to_bytes(std::string_view(from[index].second))};
      return SHOAL_STATUS_OK;
    };
  }

  shoal_record record{};  // first: what `header` is called with
  Headers headers;
};

class DeadLetterRecordTest : public testing::Test {
 protected:
  DeadLetterRecordTest() { EXPECT_TRUE(registry_.load(tests::test_module("durable"), {}, {})); }

  Headers letter_of(const Headers& headers, DeadLetterReason reason) {
    const Source source(headers);
    const auto type = registry_.find_type("register");
    DeadLetterRecord letter({"", RecordView{&source.record}}, {*type, reason, "why", {{0xab, 1}, {2, 3}}});
    const OutboxRecord sent = letter.to(1, 0);
    EXPECT_EQ(sent.timestamp_ms, -1) << "the present";
    Headers all;
    for (const shoal_header& header : sent.headers)
      all.emplace_back(to_view(header.name), to_view(header.value));
    return all;
  }

  tests::TestDirectory directory_;
  tests::LogLines log_;
  modules::Registry registry_{modules::Registry::Options{directory_ / "copies", log_.function(), "0.1.0"}};
};

TEST_F(DeadLetterRecordTest, HasItsRecordsHeadersAndItsOwn) {
  EXPECT_THAT(
      letter_of({{"trace", "1"}, {"trace", "2"}}, DeadLetterReason::undecodable),
      ElementsAre(std::pair("trace", "1"), std::pair("trace", "2"), std::pair("shoal-reason", "undecodable"),
                  std::pair("shoal-error", "why"), std::pair("shoal-source-topic", "flights"),
                  std::pair("shoal-source-partition", "3"), std::pair("shoal-source-offset", "17"),
                  std::pair("shoal-source-timestamp", "1234"), std::pair("shoal-entity-type", "register"),
                  std::pair("shoal-module", "durable 1.0.0"),
                  std::pair("shoal-letter-id", "00000000000000ab-1"),
                  std::pair("shoal-letter-order", "2-3")));
}

TEST_F(DeadLetterRecordTest, ReplacesTheHeadersOfADeadLetter) {
  const Headers once = letter_of({{"trace", "1"}}, DeadLetterReason::undecodable);
  const Headers twice = letter_of(once, DeadLetterReason::turn_failed);
  EXPECT_EQ(twice.size(), once.size());
  EXPECT_EQ(twice[0], once[0]);
  EXPECT_EQ(twice[1], std::pair(std::string("shoal-reason"), std::string("turn_failed")));
}

TEST_F(DeadLetterRecordTest, AReplayHasTheOriginalHeadersAndPosition) {
  const Headers original = {{"trace", "1"}, {"shoal-sink", "not the host's"}, {"shoal-emit-id", "upstream"}};
  const Headers written = letter_of(original, DeadLetterReason::undecodable);
  const ReplayedLetter replayed(read_letter({"id", {}, {written.begin(), written.end()}}).value(), {});
  const shoal_record& record = *replayed.record();
  EXPECT_EQ(std::tuple(to_view(record.topic), record.partition, record.offset, record.timestamp_ms),
            std::tuple("flights", 3, 17, 1'234));
  EXPECT_TRUE(is_null(record.value));
  Headers found;
  shoal_header header{};
  for (std::uint32_t i = 0; record.header(&record, i, &header) == SHOAL_STATUS_OK; ++i)
    found.emplace_back(to_view(header.name), to_view(header.value));
  EXPECT_EQ(found, original);
  EXPECT_FALSE(read_letter({"id", {}, {original.begin(), original.end()}}));
}

TEST_F(DeadLetterRecordTest, IsListedUnderItsEntitysIdWhereThatIsNotItsKey) {
  Source source(Headers{{"shoal-message", "an original header"}});
  source.record.key = to_bytes(std::string_view("key"));
  source.record.entity_id = to_bytes(std::string_view("id"));
  const auto type = registry_.find_type("register");
  DeadLetterRecord letter({"id", RecordView{&source.record}},
                          {*type, DeadLetterReason::turn_failed, "why", {{0xab, 1}, {2, 3}}});
  const DeadLetterEntry entry = entry_of(letter.copy());
  EXPECT_EQ(entry.id, "id");
  EXPECT_EQ(entry.message, "");
  EXPECT_EQ(entry.kind, DeadLetterKind::record);
  EXPECT_EQ(entry.reason, DeadLetterReason::turn_failed);
}

TEST_F(DeadLetterRecordTest, OfOneThatAPatternHasFoundThereIsNone) {
  const Headers headers = {{"trace", "1"}};
  const Source first(headers);
  const Source letter({{"trace", "1"}, {"shoal-reason", "undecodable"}});
  PartitionPlan plan{"flights", Partition{0}, Offset{0}, OutputIndex{2}, nullptr};
  EXPECT_EQ(output_of_letter(plan, letter.record), OutputIndex{2});
  plan.is_named = false;
  EXPECT_EQ(output_of_letter(plan, first.record), OutputIndex{2});
  EXPECT_EQ(output_of_letter(plan, letter.record), std::nullopt);
  plan.dead_letters.reset();
  EXPECT_EQ(output_of_letter(plan, first.record), std::nullopt);
}

}  // namespace
}  // namespace shoal::engine

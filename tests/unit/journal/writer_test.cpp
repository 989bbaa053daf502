// Goal: a journal tells another service from a second host of the same one. Method: hosts with the same
// topics, with some in common and with none, and the file log's note on a disk in memory.
#include "journal/writer.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "journal/file/claim_files.hpp"
#include "journal/file/writer_file.hpp"
#include "tests/sim/journal/memory_disk.hpp"

namespace shoal::journal {
namespace {

using testing::AllOf;
using testing::HasSubstr;

const Writer orders{"a", {"orders", "returns"}};
const Writer payments{"b", {"payments"}};

std::string refusal(const Writer& earlier, const Writer& own) {
  const auto checked =
      check_writer("tally", earlier, own, OtherTopics::refuse, "topic t", "journal.kafka_topic_prefix");
  return checked ? "" : checked.error().message;
}

TEST(WriterTest, GoesThereAndBack) {
  for (const Writer& writer : {orders, payments, Writer{"c", {}}, Writer{"d", {"t"}, "workers"}, Writer{}}) {
    const Writer found = writer_in(text_of(writer));
    EXPECT_EQ(found.host, writer.host);
    EXPECT_EQ(found.topics, writer.topics);
    EXPECT_EQ(found.shard_function, writer.shard_function);
  }
}

TEST(WriterTest, OfVeryManyTopicsTheFirstOnesAreNamed) {
  const Writer many{"a", std::vector<std::string>(1'000, std::string(200, 'x'))};
  EXPECT_LE(text_of(many).size(), writer_text_bytes_max);
  EXPECT_EQ(writer_in(text_of(many)).topics.size(), 20U);
}

TEST(WriterTest, OnlyAHostThatIsFedFromOtherTopicsAloneIsRefused) {
  EXPECT_EQ(refusal(orders, orders), "");
  EXPECT_EQ(refusal(orders, {"c", {"returns", "refunds"}}), "");
  EXPECT_EQ(refusal(orders, {"c", {}}), "") << "nothing tells them apart";
  EXPECT_EQ(refusal({}, payments), "");
  EXPECT_THAT(refusal(orders, payments),
              AllOf(HasSubstr("topic t, belongs to host a, which feeds the type from topics orders, returns"),
                    HasSubstr("host b feeds it from topic payments"), HasSubstr("journal.kafka_topic_prefix"),
                    HasSubstr("types.tally.renamed_topics")));
}

TEST(WriterTest, AnotherShardFunctionIsRefusedEvenIfOtherTopicsAreAccepted) {
  const Writer workers{"a", {}, "workers"};
  EXPECT_EQ(refusal({}, workers), "");
  EXPECT_EQ(refusal(workers, workers), "");
  EXPECT_THAT(refusal(workers, orders),
              HasSubstr("was written with workers, but the type now has the default"));
  EXPECT_FALSE(check_writer("tally", orders, workers, OtherTopics::accept, "topic t", "key"));
}

TEST(WriterTest, TheFileLogKeepsWhoOpenedTheTypeLast) {
  sim::MemoryDisk disk;
  const auto storage = disk.process(1);
  ASSERT_TRUE(storage->make_directory(shards_directory));
  ASSERT_TRUE(storage->make_directory(std::string(shards_directory) + "/tally"));
  auto keep = [&, number = std::uint64_t{0}](const Writer& writer, OtherTopics answer) mutable {
    return register_writer(*storage, "tally", writer, answer, [&number] { return ++number; }).has_value();
  };
  EXPECT_EQ(read_writer(*storage, "tally").host, "");
  EXPECT_TRUE(keep(orders, OtherTopics::refuse));
  EXPECT_FALSE(keep(payments, OtherTopics::refuse));
  EXPECT_EQ(read_writer(*storage, "tally").host, "a");
  EXPECT_TRUE(keep(payments, OtherTopics::accept));
  EXPECT_EQ(read_writer(*storage, "tally").host, "b");
  EXPECT_FALSE(keep(orders, OtherTopics::refuse));
}

}  // namespace
}  // namespace shoal::journal

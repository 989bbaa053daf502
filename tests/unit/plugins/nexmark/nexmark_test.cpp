// Goal: the queries with state handle ties, window boundaries and disorder. Method: a few events go through
// the testkit's pipeline. tests/kafka/test_nexmark.py compares all queries with SQLite.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/testkit.hpp"

namespace {

using shoal::testkit::TimeFrom;

// The fields of all three events.
struct NexmarkEvent {
  int id = 0, seller = 0, category = 0, bidder = 0, date_time = 0, auction = 0, price = 0;
  std::string name = "kate", city = "bend", state = "or";
  SHOAL_FIELDS(NexmarkEvent, id, seller, category, bidder, date_time, auction, price, name, city, state)
};

class Nexmark : public testing::Test {
 protected:
  using Lines = std::vector<std::string>;

  static Lines output_of(const shoal::testkit::Trace& trace) {
    EXPECT_TRUE(trace.ok());
    Lines lines;
    lines.reserve(trace.emits.size());
    for (const auto& emit : trace.emits) lines.push_back(emit.value.value_or(""));
    return lines;
  }
  Lines send(const std::string& type, const std::string& id, const std::string& message,
             const NexmarkEvent& event) {
    return output_of(
        pipeline_.record(type, message, {.key = id, .value = shoal::encode(shoal::json, event)}));
  }
  Lines advance(int time_ms) {
    return output_of(pipeline_.advance_watermark(shoal::Timestamp{shoal::Milliseconds{time_ms}}));
  }

 private:
  shoal::testkit::Pipeline pipeline_{{.time = {{"q5", TimeFrom::message},
                                               {"q7", TimeFrom::message},
                                               {"q8", TimeFrom::message},
                                               {"q11", TimeFrom::message}},
                                      .upstream = {{"q5-group", {"q5"}},
                                                   {"q5-winner", {"q5-group"}},
                                                   {"q7-winner", {"q7"}},
                                                   {"q11-bidder", {"q11"}}}}};
};

TEST_F(Nexmark, AnAuctionWaitsForItsSeller) {
  EXPECT_EQ(send("q3", "1", "auction", {.id = 7, .seller = 1, .category = 10}), Lines{});
  EXPECT_EQ(send("q3", "1", "auction", {.id = 8, .seller = 1, .category = 11}), Lines{});
  EXPECT_EQ(send("q3", "1", "person", {.id = 1}),
            Lines{R"({"name":"kate","city":"bend","state":"or","auction":7})"});
}

TEST_F(Nexmark, HotItemsAddUpPartitionsAndSlides) {
  // The winner's row is beyond those that the first alarm releases.
  for (int auction = 1; auction <= 1001; ++auction)
    send("q5", "0", "bid", {.date_time = 21999, .auction = auction});
  send("q5", "1", "bid", {.date_time = 22000, .auction = 1001});
  EXPECT_EQ(advance(24'000), (Lines{R"({"window_end_ms":22000,"auction":1,"score":1})",
                                    R"({"window_end_ms":24000,"auction":1001,"score":2})"}));
  EXPECT_EQ(advance(60'000).size(), 4U);
}

TEST_F(Nexmark, TheLowestAuctionWinsATieOfHighestBids) {
  send("q7", "0", "bid", {.date_time = 10000, .auction = 1, .price = 99});
  send("q7", "0", "bid", {.date_time = 0, .auction = 3, .price = 50});
  send("q7", "1", "bid", {.date_time = 9999, .auction = 2, .price = 50});
  EXPECT_EQ(advance(9'999), Lines{});
  EXPECT_EQ(advance(10'000), Lines{R"({"window_end_ms":10000,"auction":2,"score":50})"});
}

TEST_F(Nexmark, ANewSellerNeedsAnAuctionInTheSameWindow) {
  send("q8", "1", "auction", {.seller = 1, .date_time = 9999});
  send("q8", "2", "auction", {.seller = 2, .date_time = 10000});
  send("q8", "1", "person", {.id = 1, .date_time = 9000});
  send("q8", "2", "person", {.id = 2, .date_time = 9000});
  EXPECT_EQ(advance(20'000), Lines{R"({"id":1,"name":"kate","city":"bend","state":"or","date_time":9000})"});
}

TEST_F(Nexmark, ABidBetweenTwoSessionsMergesThem) {
  for (const int time_ms : {1'000, 12'000, 9'000, 22'000})
    send("q11", "0", "bid", {.bidder = 5, .date_time = time_ms});
  EXPECT_EQ(advance(32'000), (Lines{R"({"bidder":5,"bids":3,"first_ms":1000,"last_ms":12000})",
                                    R"({"bidder":5,"bids":1,"first_ms":22000,"last_ms":22000})"}));
}

}  // namespace

// Goal: a batch handler gets decoded inputs with their own contexts, and the testkit treats its failures as a
// host does. Method: a module runs in the testkit.
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
#include "shoal/testkit.hpp"

namespace {

using shoal::Status;
using shoal::testkit::Kit;
using shoal::testkit::Misuse;
using Sizes = std::vector<std::size_t>;

Sizes batch_sizes;
bool is_down = false;

struct Number {
  std::int64_t n = 0;
  SHOAL_FIELDS(Number, n)
};
struct Row {
  std::string text;
  SHOAL_FIELDS(Row, text)
};
struct Ping {};

struct Doubler {
  static void on(shoal::Batch<Number> batch) {
    batch_sizes.push_back(batch.size());
    for (auto& [ctx, number] : batch) {
      if (number.n == 7) {
        ctx.dead_letter("unlucky");
      } else {
        ctx.reply(2 * number.n);
      }
      if (number.n == 8) ctx.stash();
      if (number.n < 0) throw std::runtime_error("negative");
    }
    if (is_down) throw shoal::Retry("it is down");
  }
  static void on(shoal::Batch<std::optional<Row>> batch) {
    for (auto& [ctx, row] : batch) ctx.emit("out", ctx.id(), shoal::Raw{row ? row->text : "(deleted)"});
  }
  int on(shoal::Context&, const Ping&) const { return 1; }
};

struct Asker {
  void on(shoal::Context& ctx, const Number& number) const {
    ctx.ask<Doubler, &Asker::doubled>(ctx.id(), number, {.timeout = shoal::Milliseconds{1'000}});
  }
  void doubled(shoal::Context& ctx, const shoal::Answer<std::int64_t>& answer) const {
    ctx.emit("out", ctx.id(), answer.value());
  }
};

}  // namespace

SHOAL_MODULE("batches", "1.0.0",
             shoal::entity<Doubler>("doubler")
                 .on<Number, std::int64_t>("double", shoal::json)
                 .on<Row>("row", shoal::json)
                 .on<Ping>("ping", shoal::json)
                 .batch<Number>({.size = 3, .wait = shoal::Milliseconds{20}}),
             shoal::entity<Asker>("asker").on<Number>("go", shoal::json).on_reply<&Asker::doubled>("doubled"))

class BatchHandler : public testing::Test {
 protected:
  BatchHandler() {
    batch_sizes.clear();
    is_down = false;
  }
  std::vector<shoal::testkit::Turn> ask_all(const std::vector<std::string>& numbers) {
    return kit_.batch([&] {
      for (const std::string& n : numbers) EXPECT_TRUE(kit_.ask(n, "double", R"({"n":)" + n + "}").waits);
    });
  }

  Kit kit_{"doubler"};
};

TEST_F(BatchHandler, MakesItsTypeBlockingAndDeclaresItsLimits) {
  const shoal_entity_type& type = kit_.type();
  EXPECT_EQ(type.execution, SHOAL_EXECUTION_BLOCKING);
  EXPECT_EQ(type.batch_limits[0].size_max, 3U);
  EXPECT_EQ(type.batch_limits[0].wait_ms, 20U);
  EXPECT_EQ(type.batch_limits[1].size_max, 500U);
  EXPECT_EQ(type.batch_limits[2].size_max, 0U);
  EXPECT_EQ(kit_.ask("a", "ping").reply.value().body, "1");
  EXPECT_EQ(Kit("asker").type().receive_batch, nullptr);
}

TEST_F(BatchHandler, EachInputHasItsOwnOutcome) {
  const auto turns = ask_all({"1", "true", "7"});
  EXPECT_EQ(batch_sizes, Sizes{2});
  EXPECT_EQ(turns.at(0).reply.value().body, "2");
  EXPECT_EQ(turns.at(1).status, Status::undecodable);
  EXPECT_EQ(turns.at(2).status, Status::dead_letter);
  EXPECT_EQ(kit_.active_count(), 0U);
  EXPECT_EQ(kit_.ask("a", "double", "[").status, Status::undecodable);
  EXPECT_EQ(batch_sizes, Sizes{2});
}

TEST_F(BatchHandler, TheInputsOfAFailedBatchRunAlone) {
  const auto turns = ask_all({"1", "-1", "8"});
  EXPECT_EQ(batch_sizes, (Sizes{3, 1, 1, 1}));
  EXPECT_EQ(turns.at(0).reply.value().body, "2");
  EXPECT_EQ(turns.at(1).error, "negative");
  EXPECT_NE(turns.at(2).error.find("stash"), std::string::npos);
}

TEST_F(BatchHandler, RetryHoldsAllInputs) {
  is_down = true;
  const auto turns = ask_all({"1", "2"});
  EXPECT_EQ(turns.at(1).status, Status::retry);
  EXPECT_EQ(turns.at(1).error, "it is down");
  EXPECT_FALSE(kit_.reply_to(turns.at(1)));
  EXPECT_THROW(ask_all({"2"}), Misuse);
  is_down = false;
  EXPECT_EQ(kit_.repeat("2").reply.value().body, "4");
}

TEST_F(BatchHandler, OnlyABatchOfOptionalsTakesTombstones) {
  const auto turns = kit_.batch([&] {
    kit_.record("row", {.key = "a", .value = R"({"text":"x"})"});
    kit_.record("row", {.key = "a"});
  });
  EXPECT_EQ(turns.at(0).emits.at(0).value, "x");
  EXPECT_EQ(turns.at(1).emits.at(0).value, "(deleted)");
  EXPECT_EQ(kit_.record("double", {.key = "a"}).status, Status::dead_letter);
}

TEST_F(BatchHandler, TheKitRefusesABatchThatNoHostWouldForm) {
  EXPECT_THROW(ask_all({"1", "2", "3", "4"}), Misuse);
  EXPECT_THROW(kit_.batch([&] { kit_.ask("a", "ping"); }), Misuse);
  const auto mixed = [&] {
    kit_.tell("a", "row", "{}");
    kit_.tell("a", "double", "{}");
  };
  EXPECT_THROW(kit_.batch(mixed), Misuse);
}

TEST_F(BatchHandler, AnswersATypedAsk) {
  shoal::testkit::Pipeline pipeline;
  EXPECT_EQ(pipeline.tell("asker", "a", "go", R"({"n":21})").emits.at(0).value, "42");
}

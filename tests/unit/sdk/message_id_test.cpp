// Goal: a message's entity_id() addresses records and tells. Method: a module runs in the testkit.
#include <gtest/gtest.h>

#include <optional>
#include <stdexcept>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
#include "shoal/testkit.hpp"

namespace {

using shoal::Status;

struct ByName {
  std::optional<std::string> name;
  SHOAL_FIELDS(ByName, name)
  const std::optional<std::string>& entity_id() const {
    if (name == "throw") throw std::runtime_error("no such name");
    return name;
  }
};

struct ByNumber {
  std::int64_t number = 0;
  SHOAL_FIELDS(ByNumber, number)
  std::int64_t entity_id() const { return number; }
};

struct ByPrefix {
  std::string_view text;
  std::string_view entity_id() const { return text.substr(0, 3); }
};

struct Unaddressed {};

struct Addressee {
  void on(shoal::Context&, const ByName&) {}
  void on(shoal::Context&, const ByNumber&) {}
  void on(shoal::Context&, const ByPrefix&) {}
  void on(shoal::Context&, shoal::Tombstone) {}
  void on(shoal::Context& ctx, const Unaddressed&) { ctx.tell({"addressee"}, "number", ByNumber{17}); }
};

shoal::testkit::Turn by_message(std::string_view message, std::optional<std::string> value) {
  return shoal::testkit::Kit("addressee")
      .record(message, {.key = "ignored", .value = std::move(value), .id = shoal::testkit::IdFrom::message});
}

}  // namespace

SHOAL_MODULE("ids", "1.0.0",
             shoal::entity<Addressee>("addressee")
                 .on<Unaddressed>("none", shoal::json)
                 .on<ByName>("name", shoal::json)
                 .on<ByNumber>("number", shoal::json)
                 .on<ByPrefix>("prefix", shoal::raw)
                 .state(shoal::raw))

TEST(MessageId, AddressesARecord) {
  EXPECT_EQ(by_message("name", R"({"name":"JFK"})").entity_id, "JFK");
  EXPECT_EQ(by_message("number", R"({"number":0})").entity_id, "0");
  EXPECT_EQ(by_message("number", R"({"number":-9223372036854775808})").entity_id, "-9223372036854775808");
  EXPECT_EQ(by_message("prefix", "LGA,ORD").entity_id, "LGA");
  EXPECT_TRUE(by_message("name", R"({"name":")" + std::string(1024, 'x') + "\"}").ok());
}

TEST(MessageId, AnIntegerAddressesATell) {
  EXPECT_EQ(shoal::testkit::Kit("addressee").tell("a", "none").tells.at(0).id, "17");
}

TEST(MessageId, ARecordWithoutAValidIdIsRejected) {
  EXPECT_EQ(by_message("name", "{}").status, Status::dead_letter);
  EXPECT_EQ(by_message("name", std::nullopt).status, Status::dead_letter);
  EXPECT_EQ(by_message("name", R"({"name":")" + std::string(1025, 'x') + "\"}").status, Status::dead_letter);
  EXPECT_EQ(by_message("number", "{}").status, Status::undecodable);
  EXPECT_EQ(by_message("name", R"({"name":"throw"})").error, "no such name");
  EXPECT_THROW(by_message("none", "{}"), shoal::testkit::Misuse);
}

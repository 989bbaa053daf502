// Goal: a module never drops a field of a state or an event that it does not know: it writes the field back
// unchanged, or refuses with the field's path. Method: the testkit loads what a newer module has saved, in
// both codecs, runs turns and saves again.
#include <gmock/gmock.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/msgpack.hpp"
#include "shoal/shoal.hpp"
#include "shoal/testkit.hpp"

namespace {

using shoal::Status;
using shoal::testkit::Kit;
using testing::HasSubstr;

struct Place {
  std::string city;
  SHOAL_FIELDS(Place, city)
};
SHOAL_REMOVED(Place, county, telex)

struct Route {
  Place from;
  std::optional<Place> to;
  SHOAL_FIELDS(Route, from, to)
};

struct Count {};
struct Redirect {
  std::optional<Place> to;
  SHOAL_FIELDS(Redirect, to)
};
struct Counted {
  SHOAL_REMOVED(Counted, by)
};

struct FirstTrip {
  std::int64_t turns = 0;
  SHOAL_FIELDS(FirstTrip, turns)
  SHOAL_REMOVED(FirstTrip, note)
};

struct Trip {
  std::int64_t count = 0;
  Route route;
  std::vector<Route> legs;
  std::map<std::string, Place> hotels;
  SHOAL_FIELDS(Trip, count, route, legs, hotels)
  SHOAL_DEFAULTED(Trip, route, legs, hotels)
  SHOAL_REMOVED(Trip, note)

  void on(shoal::Context& ctx, const Count&) {
    Trip copy = *this;
    ++copy.count;
    *this = std::move(copy);
    ctx.reply(*this);
  }
  void on(shoal::Context&, const Redirect& redirect) { route.to = redirect.to; }
  void migrate(const FirstTrip& first) { count = first.turns; }
  void revert(FirstTrip& first) const { first.turns = count; }
};

// The same state in a newer module.
struct NewerPlace {
  std::string city;
  std::vector<std::optional<double>> position;
  SHOAL_FIELDS(NewerPlace, city, position)
};
struct NewerRoute {
  NewerPlace from;
  std::optional<NewerPlace> to;
  float toll = 0;
  SHOAL_FIELDS(NewerRoute, from, to, toll)
};
struct NewerTrip {
  std::map<std::string, NewerPlace> stopovers;
  std::int64_t count = 0;
  NewerRoute route;
  std::string guide;
  std::uint64_t points = 0;
  SHOAL_FIELDS(NewerTrip, stopovers, count, route, guide, points)
};

class PreservedFields : public testing::Test {
 protected:
  static constexpr std::uint32_t version = 2;

  Status load(const std::string& fields) { return kit_.load("a", version, R"({"count":1,)" + fields + "}"); }
  std::string error() const { return kit_.log().back().text; }

  Kit kit_{"trip"};
};

void expect_round_trip(const char* type, const shoal::Codec& codec) {
  NewerTrip newer{.stopovers = {{"next", {"Oslo", {}}}},
                  .count = 1,
                  .route = {{"Bonn", {50.7, std::nullopt}}, NewerPlace{"Rome", {41.9}}, 0.1F},
                  .guide = "",
                  .points = UINT64_MAX};
  Kit kit(type);
  ASSERT_EQ(kit.load("a", 2, shoal::encode(codec, newer)), Status::ok);
  EXPECT_THAT(kit.ask("a", "count").reply.value().body, testing::Not(HasSubstr("points")));
  ASSERT_EQ(kit.reload("a"), Status::ok);
  ++newer.count;
  EXPECT_EQ(shoal::encode(codec, shoal::decode<NewerTrip>(codec, kit.save("a"))),
            shoal::encode(codec, newer));
}

TEST_F(PreservedFields, SurviveTurnsInJson) { expect_round_trip("trip", shoal::json); }

TEST_F(PreservedFields, SurviveTurnsInMessagePack) { expect_round_trip("packed", shoal::msgpack); }

TEST_F(PreservedFields, AreWrittenBackByteForByte) {
  const std::string value = R"([1e999, 1.50, 123456789012345678901234567890, "\ud800", {"count": null}])";
  ASSERT_EQ(load(R"("a\"b" : )" + value + " "), Status::ok);
  EXPECT_THAT(kit_.save("a"), testing::EndsWith(R"(,"a\"b":)" + value + "}"));

  // An array of an extension, binary data, and a 1 in more bytes than it needs.
  const std::string field = "\xA1x\x93\xD4\x05\x07\xC4\x01\xFF\xCC\x01";
  Kit packed("packed");
  ASSERT_EQ(packed.load("a", version, "\x82" + field + "\xA5" + "count\x01"), Status::ok);
  EXPECT_THAT(packed.save("a"), testing::AllOf(testing::StartsWith("\x85"), testing::EndsWith(field)));
}

TEST_F(PreservedFields, ThatAreMalformedAreRefused) {
  for (const std::string& fields : {std::string(R"("x":[1,)"), std::string(R"("x":)"), std::string(R"("":1)"),
                                    R"("x":)" + std::string(32, '[') + std::string(32, ']')}) {
    EXPECT_EQ(load(fields), Status::undecodable) << fields;
  }
  Kit packed("packed");
  const std::string begin = std::string("\x82\xA5") + "count\x01";
  for (const std::string& field : {std::string("\xA1x"), std::string("\xA1x\xDD\xFF\xFF\xFF\xFF"),
                                   std::string("\xA0\x01"), "\xA1x" + std::string(32, '\x91') + "\x01"}) {
    EXPECT_EQ(packed.load("a", version, begin + field), Status::undecodable);
  }
}

TEST_F(PreservedFields, OfAnOptionalStructEndWithIt) {
  ASSERT_EQ(load(R"("route":{"from":{"city":"Bonn","zip":1},"to":{"city":"Rome","zip":2}})"), Status::ok);
  kit_.tell("a", "redirect", "{}");
  EXPECT_THAT(kit_.save("a"), HasSubstr(R"({"from":{"city":"Bonn","zip":1},"to":null})"));
  kit_.tell("a", "redirect", R"({"to":{"city":"Oslo"}})");
  EXPECT_THAT(kit_.save("a"), HasSubstr(R"({"from":{"city":"Bonn","zip":1},"to":{"city":"Oslo"}})"));
}

TEST_F(PreservedFields, InAListOrMapAreRefusedWithTheirPath) {
  EXPECT_EQ(load(R"("legs":[{"from":{"city":""}},{"from":{"city":"","zip":1}}])"), Status::undecodable);
  EXPECT_THAT(error(), testing::AllOf(HasSubstr("field 'legs[1].from.zip'"), HasSubstr("SHOAL_REMOVED")));
  EXPECT_EQ(load(R"("hotels":{"secret":{"city":"","zip":1}})"), Status::undecodable);
  EXPECT_THAT(error(), HasSubstr("field 'hotels[0].zip'"));
}

TEST_F(PreservedFields, OfAStateToMigrateAreRefused) {
  EXPECT_EQ(kit_.load("a", 1, R"({"turns":1,"points":2})"), Status::undecodable);
  EXPECT_THAT(error(), HasSubstr("field 'points'"));
  EXPECT_EQ(kit_.load("a", 1, R"({"turns":1,"note":2})"), Status::ok);
}

TEST_F(PreservedFields, AreNotLostByRevert) {
  ASSERT_EQ(load(R"("points":2)"), Status::ok);
  EXPECT_THROW(kit_.save_as("a", 1), shoal::testkit::Misuse);
  EXPECT_THAT(error(), testing::AllOf(HasSubstr("field 'points'"), HasSubstr("SHOAL_REMOVED")));
  ASSERT_EQ(load(R"("route":{"from":{"city":"Bonn"},"to":{"city":"Rome","zip":2}})"), Status::ok);
  EXPECT_THROW(kit_.save_as("a", 1), shoal::testkit::Misuse);
  EXPECT_THAT(error(), HasSubstr("field 'route.to.zip'"));
  kit_.tell("a", "redirect", "{}");
  EXPECT_EQ(kit_.save_as("a", 1), R"({"turns":1})");
}

struct Tally {
  std::int64_t count = 0;
  SHOAL_FIELDS(Tally, count)

  std::int64_t on(shoal::Context&, const Count&) const { return count; }
  void apply(const Counted&) { ++count; }
};

TEST_F(PreservedFields, OfAnEventAreRefused) {
  shoal::testkit::Kit kit("tally");
  kit.append_event("a", {"counted", 1, R"({"by":1})"});
  EXPECT_EQ(kit.ask("a", "count").reply.value().body, "1");
  kit.append_event("b", {"counted", 1, R"({"bonus":1})"});
  EXPECT_THROW(kit.ask("b", "count"), shoal::testkit::Misuse);
  EXPECT_THAT(kit.log().back().text, HasSubstr("field 'bonus'"));
}

TEST_F(PreservedFields, AreNotThoseThatWereRemovedOnPurpose) {
  ASSERT_EQ(
      load(R"("note":"x","route":{"from":{"city":"","telex":1}},"hotels":{"h":{"city":"","county":[]}})"),
      Status::ok);
  EXPECT_EQ(kit_.save("a"),
            R"({"count":1,"route":{"from":{"city":""},"to":null},"legs":[],"hotels":{"h":{"city":""}}})");
}

consteval auto trip(const char* name, const shoal::Codec& codec) {
  return shoal::entity<Trip>(name)
      .on<Count>("count", shoal::json)
      .on<Redirect>("redirect", shoal::json)
      .state<FirstTrip>(codec);
}

}  // namespace

SHOAL_MODULE(
    "trips", "1", trip("trip", shoal::json), trip("packed", shoal::msgpack),
    shoal::entity<Tally>("tally").on<Count>("count", shoal::json).event<Counted>("counted", shoal::json))

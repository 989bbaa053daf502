// Goal: rows keep their values across versions in both directions, and a module declares all that it can
// read. Method: each release of a shop is an entity type, and the testkit hands the rows from one to another.
#include <gmock/gmock.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "shoal/in_order.hpp"
#include "shoal/json.hpp"
#include "shoal/rows.hpp"
#include "shoal/sequence.hpp"
#include "shoal/shoal.hpp"
#include "shoal/testkit.hpp"
#include "shoal/windows.hpp"

namespace {

using namespace std::chrono_literals;
using shoal::testkit::Kit;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;

struct Add {
  std::string item;
  std::int64_t units = 0;
  SHOAL_FIELDS(Add, item, units)
};
struct Take {};
struct Remind {
  std::uint32_t id = 0;
  std::string payload;
  SHOAL_FIELDS(Remind, id, payload)
};

struct Units {
  std::int64_t units = 0;
  SHOAL_FIELDS(Units, units)

  void add(std::int64_t more) { units += more; }
  std::int64_t total() const { return units; }
};

struct Halves {
  std::int64_t halves = 0;
  SHOAL_FIELDS(Halves, halves)

  void add(std::int64_t more) { halves += 2 * more; }
  std::int64_t total() const { return halves / 2; }
  void migrate(const Units& older) {
    if (older.units < 0) throw std::range_error("negative stock");
    halves = 2 * older.units;
  }
};

struct Revertible : Halves {
  SHOAL_FIELDS(Revertible, halves)

  void revert(Units& older) const {
    if (total() > 1000) throw total();
    older.units = total();
  }
};

template <class Value, class... Older>
struct Shop {
  shoal::Map<std::string, Value, Older...> stock{"stock"};
  shoal::Deque<Value, Older...> recent{"recent"};
  shoal::Windows<Value, Older...> hours{"hours", shoal::tumbling(1h)};
  shoal::InOrder<Value, Older...> sorted{"sorted"};
  shoal::Sequence<Value, Older...> pairs{"pairs", "AA", 1h};
  SHOAL_FIELDS(Shop, stock, recent, hours, sorted, pairs)

  void on(shoal::Context& ctx, const Add& add) {
    const auto change = [&](Value& value) { value.add(add.units); };
    Value single;
    change(single);
    recent.push_back(ctx, single);
    stock.update(ctx, add.item, change);
    hours.add(ctx, change);
    sorted.add(ctx, single);
    pairs.add(ctx, 'A', single);
  }

  std::vector<std::int64_t> on(shoal::Context& ctx, const Take&) const {
    std::vector<std::int64_t> totals{stock.get(ctx, "nut").value().total(),
                                     recent.front(ctx).value().total()};
    stock.scan(ctx, [&](const std::string&, const Value& value) { totals.push_back(value.total()); });
    recent.scan(ctx, [&](const Value& value) { totals.push_back(value.total()); });
    return totals;
  }

  void on_alarm(shoal::Context& ctx) {
    sorted.release(ctx, [&](const Value& value) { ctx.emit("sorted", "", value.total()); });
    pairs.release(ctx, [&](const auto& pair) { ctx.emit("pairs", "", pair[0].total() * pair[1].total()); });
    hours.close(ctx, [&](shoal::Window, const Value& value) { ctx.emit("hours", "", value.total()); });
  }
};

enum Colour { red, green };

struct Ledger {
  Colour colour = red;
  shoal::Set<int> seen{"seen"};
  SHOAL_FIELDS(Ledger, colour, seen)

  void migrate(const Units&) {}
  void migrate(const Halves&) {}
  void revert(Halves&) const {}
  void apply(const Units&) {}
  void apply(const Halves&) {}

  void on(shoal::Context& ctx, const Remind& remind) const {
    if (remind.payload == "units") return ctx.set_reminder("a", {}, shoal::then(remind.id, Units{3}));
    if (remind.payload == "add") return ctx.set_reminder("a", {}, shoal::then(remind.id, Add{}));
    ctx.set_reminder("a", {}, shoal::then(remind.id));
  }
  void on_reminder(shoal::Context& ctx, const shoal::Reminder& reminder) const {
    ctx.emit("units", "", reminder.continuation().as<Units>().units);
  }
};

struct Undeclared {
  void on(shoal::Context& ctx, const Remind& remind) const { Ledger().on(ctx, remind); }
  void on_reminder(shoal::Context& ctx, const shoal::Reminder& due) const { Ledger().on_reminder(ctx, due); }
};

struct Delayed {
  void on(shoal::Context& ctx, const Remind& remind) const {
    if (remind.payload == "units") return ctx.set_timer("a", 0ms, shoal::then(remind.id, Units{3}));
    ctx.set_timer("a", 0ms, shoal::then(remind.id));
  }
  void on_timer(shoal::Context& ctx, const shoal::Timer& timer) const {
    ctx.emit("units", "", timer.continuation().as<Units>().units);
  }
  void on_reminder(shoal::Context&, const shoal::Reminder&) const {}
};

struct Release : Kit {
  explicit Release(std::string_view type) : Kit(type, {.time = shoal::testkit::TimeFrom::timestamp}) {}
  Release(std::string_view type, Kit& former) : Release(type) { rows("a") = former.rows("a"); }

  // Returns the turn's error.
  std::string add(std::int64_t units) {
    return record("add", {.key = "a", .value = shoal::encode(shoal::json, Add{"nut", units})}).error;
  }
  std::string totals() {
    const auto turn = ask("a", "take");
    return turn.error.empty() ? turn.reply.value().body : turn.error;
  }
  std::vector<std::string> results() {
    std::vector<std::string> all;
    for (const auto& turn : advance_watermark(shoal::Timestamp::max())) {
      for (const auto& emit : turn.emits) all.push_back(emit.sink + " " + emit.value.value());
    }
    return all;
  }
  std::string& nuts() { return rows("a").at(std::string("stock\0\2nut\0", 11)); }
};

TEST(RowVersions, ARowIsMigratedWhenItIsReadButNotRewritten) {
  Release first("first");
  ASSERT_EQ(first.add(3), "");
  Release second("one-way", first);
  EXPECT_EQ(second.totals(), "[3,3,3,3]");
  EXPECT_THAT(second.describe_rows("a"), testing::Each(HasSubstr(R"("value":{"halves":6}})")));
  EXPECT_EQ(second.rows("a"), first.rows("a"));

  ASSERT_EQ(second.add(4), "");
  EXPECT_EQ(second.totals(), "[7,3,7,3,4]");
  EXPECT_THAT(Release("first", second).totals(),
              AllOf(HasSubstr(R"(row "nut" of 'stock')"), HasSubstr("no `revert` to version 1")));
  EXPECT_THAT(second.results(), ElementsAre("sorted 3", "sorted 4", "pairs 12", "hours 7"));
}

TEST(RowVersions, WithRevertEitherReleaseContinuesTheRowsOfTheOther) {
  Release second("two-way");
  ASSERT_EQ(second.add(3), "");
  Release first("first", second);
  ASSERT_EQ(first.add(4), "");
  EXPECT_EQ(first.totals(), "[7,3,7,3,4]");
  EXPECT_EQ(Release("two-way", first).totals(), "[7,3,7,3,4]");
  EXPECT_THAT(first.results(), ElementsAre("sorted 3", "sorted 4", "pairs 12", "hours 7"));
}

TEST(RowVersions, AMigrateThatThrowsFailsTheTurnAndNamesTheRow) {
  Release first("first");
  ASSERT_EQ(first.add(-1), "");
  Release second("two-way", first);
  const std::string error =
      R"(row "nut" of 'stock' cannot be decoded: migrate from version 1 failed: negative)";
  EXPECT_THAT(second.add(5), HasSubstr(error));
  EXPECT_EQ(second.rows("a"), first.rows("a"));
  EXPECT_THAT(second.describe_rows("a"), testing::Each(HasSubstr("failed: negative stock")));
}

TEST(RowVersions, ARevertThatThrowsFailsTheTurnAndNamesTheRow) {
  Release second("two-way");
  ASSERT_EQ(second.add(600), "");
  const shoal::testkit::Rows before = second.rows("a");
  EXPECT_THAT(second.add(600),
              HasSubstr(R"(row "nut" of 'stock' cannot be written: revert to version 1 failed)"));
  EXPECT_EQ(second.rows("a"), before);
}

TEST(RowVersions, UnknownFieldsArePreservedInTheCurrentVersionAndRefusedInAnOlderOne) {
  Release second("two-way");
  ASSERT_EQ(second.add(1), "");
  second.nuts() = "\xc1\x81\x02\xc4\x0c\x82\xa6halves\x02\xa1x\x09";
  ASSERT_EQ(second.add(1), "");
  EXPECT_EQ(second.nuts(), "\xc1\x82\x02\xc4\x0c\x82\xa6halves\x04\xa1x\x09\x01\xc4\x08\x81\xa5units\x02");

  second.nuts() = "\x82\xa5units\x02\xa1x\x09";
  EXPECT_THAT(second.add(1), AllOf(HasSubstr("migrate from version 1 failed"), HasSubstr("'x'")));
}

TEST(RowVersions, AnEditedRowIsWrittenInAllVersions) {
  shoal_effects effects{};
  effects.row_seek = [](const shoal_turn*, shoal_bytes, shoal_seek, shoal_row*) -> shoal_status {
    return SHOAL_STATUS_NOT_FOUND;
  };
  shoal_turn turn{};
  turn.effects = &effects;
  const shoal::detail::TypeInfo type;
  const shoal::Context ctx(turn, type);
  shoal::Buffer out;
  shoal::detail::parse_value<Revertible, Units>(R"({"halves":4})", {ctx, "stock"}, out);
  EXPECT_EQ(out.view(), "\xc1\x82\x02\xc4\x09\x81\xa6halves\x04\x01\xc4\x08\x81\xa5units\x02");
}

TEST(DeclaredReminders, APayloadMustMatchItsDeclaration) {
  Kit kit("ledger");
  const auto remind = [&](std::uint32_t id, const std::string& payload) {
    return kit.tell("a", "remind", shoal::encode(shoal::json, Remind{id, payload})).error;
  };
  EXPECT_THAT(remind(7, "add"), HasSubstr("not of the type that .reminder<Payload>(7) declares"));
  EXPECT_THAT(remind(7, ""), HasSubstr("not of the type that .reminder<Payload>(7) declares"));
  EXPECT_THAT(remind(9, "units"), HasSubstr("add .reminder<Payload>(9)"));
  EXPECT_EQ(remind(9, ""), "");

  ASSERT_EQ(remind(7, "units"), "");
  EXPECT_EQ(kit.advance(1ms).at(0).emits.at(0).value, "3");
  ASSERT_EQ(remind(8, "add"), "");
  EXPECT_THAT(kit.advance(1ms).at(0).error, HasSubstr("not of the type that .reminder<Payload>(8) declares"));
}

TEST(DeclaredReminders, ATypeWithoutDeclarationsCanUseNoPayload) {
  Kit kit("undeclared");
  EXPECT_THAT(kit.tell("a", "remind", shoal::encode(shoal::json, Remind{7, "units"})).error,
              HasSubstr("add .reminder<Payload>(7)"));
  ASSERT_EQ(kit.tell("a", "remind", shoal::encode(shoal::json, Remind{7, ""})).error, "");
  EXPECT_THAT(kit.advance(1ms).at(0).error, HasSubstr("add .reminder<Payload>(7)"));
}

TEST(DeclaredTimers, APayloadNeedsADeclarationOfItsOwn) {
  Kit kit("delayed");
  const auto set = [&](std::uint32_t id, const std::string& payload) {
    return kit.tell("a", "remind", shoal::encode(shoal::json, Remind{id, payload})).error;
  };
  EXPECT_THAT(set(8, "units"), HasSubstr("add .timer<Payload>(8)"));
  EXPECT_THAT(set(7, ""), HasSubstr("not of the type that .timer<Payload>(7) declares"));
  ASSERT_EQ(set(7, "units"), "");
  EXPECT_EQ(kit.advance(1ms).at(0).emits.at(0).value, "3");
  ASSERT_EQ(set(8, ""), "");
  EXPECT_THAT(kit.advance(1ms).at(0).error, HasSubstr("add .timer<Payload>(8)"));
}

struct Document {
  struct Value {
    std::string type, role, name, codec;
    int version = 0;
    std::size_t value = 0;
    bool writes = false;
    SHOAL_FIELDS(Value, type, role, name, codec, version, value, writes)
  };
  struct Member {
    std::string name;
    std::optional<std::size_t> shape;
    std::optional<int> number;
    SHOAL_FIELDS(Member, name, shape, number)
  };
  struct Shape {
    std::vector<Member> members;
    SHOAL_FIELDS(Shape, members)
  };
  std::string language;
  std::vector<Value> values;
  std::vector<Shape> shapes;
  SHOAL_FIELDS(Document, language, values, shapes)

  static Document of_module() {
    std::string text;
    shoal_writer writer{};
    writer.state = &text;
    writer.write = [](void* state, shoal_bytes bytes) -> shoal_status {
      static_cast<std::string*>(state)->append(shoal::detail::to_view(bytes));
      return SHOAL_STATUS_OK;
    };
    const void* factory = shoal_module_entry()->get_factory(nullptr, SHOAL_STORED_SHAPES_FACTORY_ID);
    static_cast<const shoal_schema_factory*>(factory)->write(nullptr, &writer);
    return shoal::decode<Document>(shoal::json, text);
  }

  // A line for each value of the type, with the name of its first field.
  std::vector<std::string> lines_of(const std::string& type) const {
    std::vector<std::string> lines;
    for (const Value& one : values) {
      if (one.type != type || one.role == "receives" || one.role == "replies") continue;
      const std::vector<Member>& members = shapes.at(one.value).members;
      lines.push_back(one.role + " '" + one.name + "' " + std::to_string(one.version) + " " + one.codec +
                      (members.empty() ? "" : " " + members[0].name) + (one.writes ? " writes" : ""));
    }
    return lines;
  }
};

TEST(StoredValues, TheDocumentListsEveryReadableVersion) {
  const Document document = Document::of_module();
  EXPECT_EQ(document.language, "c++");
  EXPECT_THAT(document.lines_of("ledger"),
              ElementsAre("state '' 3 msgpack colour writes", "state '' 2 msgpack halves writes",
                          "state '' 1 msgpack units", "event 'sold' 2 json halves writes",
                          "event 'sold' 1 json units", "reminder '7' 1 json units writes",
                          "reminder '8' 1 json item writes", "rows 'seen' 1 msgpack writes"));
  EXPECT_THAT(document.lines_of("one-way"), testing::IsSupersetOf({"rows 'stock' 2 msgpack halves writes",
                                                                   "rows 'stock' 1 msgpack units"}));
  EXPECT_THAT(document.lines_of("two-way"), testing::Contains("rows 'hours' 1 msgpack units writes"));
}

TEST(StoredValues, AnUnscopedEnumHasItsEnumerators) {
  std::vector<std::string> named;
  for (const auto& member : shoal::detail::shape_of<Colour>().members) {
    if (!member.name.empty()) named.push_back(std::string(member.name) + "=" + std::to_string(member.number));
  }
  EXPECT_THAT(named, ElementsAre("red=0", "green=1"));
}

template <class... Versions>
consteval auto shop(const char* name) {
  return shoal::entity<Shop<Versions...>>(name)
      .template on<Add>("add", shoal::json)
      .template on<Take>("take", shoal::json);
}

}  // namespace

SHOAL_MODULE("stored-versions", "1.0.0", shop<Units>("first"), shop<Halves, Units>("one-way"),
             shop<Revertible, Units>("two-way"),
             shoal::entity<Ledger>("ledger")
                 .reminder<Units>(7)
                 .on<Remind>("remind", shoal::json)
                 .event<Halves, Units>("sold", shoal::json)
                 .state<Halves, Units>(shoal::msgpack)
                 .reminder<Add>(8),
             shoal::entity<Delayed>("delayed")
                 .on<Remind>("remind", shoal::json)
                 .timer<Units>(7)
                 .reminder<Add>(7)
                 .reminder<Units>(8),
             shoal::entity<Undeclared>("undeclared").on<Remind>("remind", shoal::json))

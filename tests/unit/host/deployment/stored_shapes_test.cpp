// Goal: a module needs a consent exactly if it would miss or misread what earlier ones have stored. Method:
// the SDK writes the documents of modules with one value each, and a catalog judges them in turn.

#include <gmock/gmock.h>

#include <functional>
#include <set>
#include <variant>

#include "host/deployment/shape_catalog.hpp"
#include "shoal/detail/stored_shape_writer.hpp"
#include "shoal/in_order.hpp"
#include "shoal/windows.hpp"

namespace shoal::deployment::stored_shapes_test {
namespace {

using namespace std::chrono_literals;
using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::HasSubstr;

struct Item {
  std::int32_t pieces = 0;
  std::vector<Item> parts;
  SHOAL_FIELDS(Item, pieces, parts)
};
struct Wider {
  std::int64_t pieces = 0;
  std::vector<Wider> parts;
  std::optional<std::string> note;
  SHOAL_FIELDS(Wider, parts, note, pieces)
};
struct Renamed {
  std::int32_t units = 0;
  std::vector<Item> parts;
  SHOAL_FIELDS(Renamed, units, parts)
  SHOAL_DEFAULTED(Renamed, units)
};
struct Replaced {
  std::int32_t units = 0;
  SHOAL_FIELDS(Replaced, units)
  SHOAL_REMOVED(Replaced, pieces, parts)
};
struct Emptied {
  std::optional<int> units;
  SHOAL_FIELDS(Emptied, units)
  SHOAL_REMOVED(Emptied, pieces, parts)
};
enum class Size { small, large };
SHOAL_ENUM(Size, small, large)
enum class Inserted { small, medium, large };
SHOAL_ENUM(Inserted, small, medium, large)

enum class Plain { open, paid };
enum class Reordered { open, cancelled, paid };
enum class Appended { opened, paid, cancelled };
enum class Named { open, paid };
SHOAL_ENUM(Named, open, paid)
enum class High { open = 100, paid };
enum class HighReordered { open = 100, cancelled, paid };
enum class Far { open = 12'345, paid };
SHOAL_ENUM_NUMBERS(Far, open, paid)
enum class FarReordered { open = 12'345, cancelled, paid };
SHOAL_ENUM_NUMBERS(FarReordered, open, paid)

struct Counted {
  std::int64_t units = 0;
  SHOAL_FIELDS(Counted, units)
  void migrate(const int& older) { units = older; }
};
struct Revertible {
  std::int64_t units = 0;
  SHOAL_FIELDS(Revertible, units)
  void migrate(const int& older) { units = older; }
  void revert(int& older) const { older = static_cast<int>(units); }
};
struct Noted {
  std::int32_t pieces = 0;
  std::vector<Item> parts;
  std::optional<std::string> note;
  SHOAL_FIELDS(Noted, pieces, parts, note)
};
struct Unnoted {
  std::int32_t pieces = 0;
  std::vector<Item> parts;
  SHOAL_FIELDS(Unnoted, pieces, parts)
  SHOAL_REMOVED(Unnoted, note)
};
struct Renoted {
  std::int32_t pieces = 0;
  std::vector<Item> parts;
  std::optional<int> note;
  SHOAL_FIELDS(Renoted, pieces, parts, note)
};

using Way = Arrival::Way;

Arrival arriving(std::string_view document) {
  Arrival arrival = arrival_of(config::Config(), Way::start, document);
  arrival.types.at(0).durability = config::Durability::events;
  return arrival;
}
Arrival written_by(const std::function<void(detail::StoredShapeSink&)>& add) {
  Buffer out;
  detail::StoredShapeWriter writer(out);
  writer.add({"shop", "", "version 1", {}, &detail::shape_of<int>()});
  add(writer);
  writer.finish();
  return arriving(out.view());
}
template <class Collection>
Arrival with_rows(const Collection& collection = Collection("a")) {
  return written_by(
      [&](detail::StoredShapeSink& sink) { detail::add_stored_shape("shop", collection, sink); });
}
// The versions are newest first.
template <class... Versions>
Arrival with(std::string_view role, std::string_view name = "", std::string_view codec = "json") {
  return written_by([&](detail::StoredShapeSink& sink) {
    sink.add_versions({"shop", role, name, codec}, {&detail::shape_of<Versions>...});
  });
}
Arrival by(Way way, Arrival arrival) {
  arrival.way = way;
  arrival.meets_former = true;
  return arrival;
}

// Accepts all arrivals but the last, whose conflicts it returns. The catalog is stored in between.
std::vector<Conflict> conflicts_of(const std::vector<Arrival>& arrivals,
                                   const std::vector<std::string>& consents = {}) {
  ShapeCatalog catalog;
  for (std::size_t index = 0; index + 1 < arrivals.size(); ++index) {
    catalog.accept(arrivals[index]);
    catalog = ShapeCatalog::decode(catalog.encode()).value();
  }
  return catalog.conflicts(arrivals.back(), consents);
}
std::string refusal(const std::vector<Arrival>& arrivals, const std::vector<std::string>& consents = {}) {
  const std::vector<Conflict> conflicts = conflicts_of(arrivals, consents);
  return conflicts.empty() ? "" : text_of(conflicts);
}

template <class Before, class After>
std::string problem(const Before& before = Before("a"), const After& after = After("a")) {
  return refusal({with_rows(before), with_rows(after)});
}
template <class Before, class... After>
std::string of_states() {
  return refusal({with<Before>("state"), with<After...>("state")});
}
template <class Before, class After>
std::string of_values() {
  return problem<shoal::Map<int, Before>, shoal::Map<int, After>>();
}
template <class Before, class After>
std::string of_keys() {
  return problem<shoal::Set<Before>, shoal::Set<After>>();
}

TEST(StoredShapes, CompatibleChangesNeedNoConsent) {
  for (const std::string& found :
       {of_values<Item, Item>(), of_values<Item, Wider>(), of_values<Item, Emptied>(),
        of_values<Size, Inserted>(), of_values<int, std::optional<double>>(),
        of_values<std::variant<int, Item>, std::variant<Item, bool, int>>(),
        of_values<std::chrono::sys_seconds, Timestamp>(), of_keys<std::int32_t, std::int64_t>(),
        of_keys<std::string, std::tuple<std::string>>()})
    EXPECT_EQ(found, "");
}

TEST(StoredShapes, AnIncompatibleValueIsNamed) {
  EXPECT_THAT((of_values<Item, Renamed>()), HasSubstr("value lacks 'pieces': if the field was renamed"));
  EXPECT_THAT((of_values<Item, Replaced>()), HasSubstr("value requires the new field 'units'"));
  EXPECT_THAT((of_values<Wider, Item>()), HasSubstr("value"));
  EXPECT_THAT((of_values<Inserted, Size>()), HasSubstr("lacks 'medium'"));
  EXPECT_THAT((of_values<std::optional<int>, int>()), HasSubstr("from optional to integer"));
  EXPECT_THAT((of_values<std::pair<int, seconds>, std::pair<int, milliseconds>>()), HasSubstr("value.1 has"));
  EXPECT_THAT((of_values<std::pair<int, int>, std::tuple<int>>()), HasSubstr("another length"));
}

TEST(StoredShapes, AKeyThatWouldMissItsRowsIsNamed) {
  for (const std::string& found :
       {of_keys<int, std::string>(), of_keys<Size, Inserted>(), of_keys<int, std::tuple<int, int>>(),
        of_keys<std::chrono::sys_seconds, Timestamp>(), of_keys<int, unsigned>()})
    EXPECT_THAT(found, HasSubstr("its key has another type"));
}

TEST(StoredShapes, AStateIsComparedLikeARow) {
  EXPECT_THAT((of_states<Item, Renamed>()), HasSubstr("state lacks 'pieces'"));
  EXPECT_THAT((of_states<Noted, Item>()), HasSubstr("if it has moved"));
  EXPECT_THAT((of_states<Item, Replaced>()), HasSubstr("SHOAL_DEFAULTED"));
  EXPECT_THAT((of_states<seconds, milliseconds>()), HasSubstr("another unit"));
  EXPECT_THAT((of_states<Plain, Reordered>()), HasSubstr("another number for 'paid'"));
  EXPECT_THAT((of_states<std::vector<Noted>, std::vector<Item>>()), HasSubstr("lacks 'note'"));
  EXPECT_THAT((of_states<Noted, Renamed, Item>()), HasSubstr("lacks 'note'"));
  EXPECT_THAT(refusal({with<Item>("state"), with<Item>("state", "", "msgpack")}), HasSubstr("codec"));
  for (const std::string& found : {of_states<Plain, Appended>(), of_states<Size, Inserted>(),
                                   of_states<Noted, Unnoted>(), of_states<Item, Renamed, Item>()})
    EXPECT_EQ(found, "");
}

TEST(StoredShapes, AListIsNotASet) {
  using Unique = std::set<int>;
  using Repeated = std::vector<int>;
  EXPECT_THAT((of_states<Repeated, Unique>()), HasSubstr("state changes from list to set"));
  EXPECT_THAT((of_values<std::array<int, 2>, Unique>()), HasSubstr("value changes from array to set"));
  const Arrival unique = with<Unique>("state");
  EXPECT_TRUE(conflicts_of({unique, by(Way::replacement, with<Repeated>("state"))}).at(0).is_one_way);
  EXPECT_EQ(refusal({unique, with<Repeated>("state")}), "");
  EXPECT_THAT(refusal({unique, with<Repeated>("state"), unique}), HasSubstr("from list to set"));
}

TEST(StoredShapes, EveryListedEnumeratorKeepsItsNumber) {
  for (const std::string& found :
       {of_states<High, HighReordered>(), of_states<Far, FarReordered>(), of_states<Reordered, Named>()})
    EXPECT_THAT(found, HasSubstr("another number for 'paid'"));
  EXPECT_EQ((of_states<Plain, Named>()), "");
  EXPECT_EQ((of_keys<Plain, Named>()), "");
  EXPECT_THAT((of_states<Appended, Named>()), HasSubstr("lacks 'cancelled'"));
  EXPECT_THAT((of_states<int, Named>()), HasSubstr("from integer to enum"));
}

struct Tagged {
  std::set<int> tags;
  High stage = High::open;
  SHOAL_FIELDS(Tagged, tags, stage)
};
struct Extended : Tagged {
  std::optional<int> note;
  SHOAL_FIELDS(Extended, tags, stage, note)
};

TEST(StoredShapes, ARebuildReadsACatalogWithoutSetsAndLargeEnumerators) {
  const auto coarse = [](Arrival arrival) {
    arrival.types.at(0).shapes.values = arrival.types.at(0).shapes.coarse_values();
    return arrival;
  };
  const Arrival rebuild = by(Way::start, with<Tagged>("state"));
  ASSERT_NE(coarse(rebuild).types.at(0).shapes, rebuild.types.at(0).shapes);
  EXPECT_EQ(refusal({coarse(rebuild), rebuild}), "");
  EXPECT_EQ(refusal({coarse(rebuild), rebuild, coarse(rebuild)}), "");
  EXPECT_EQ(refusal({coarse(rebuild), coarse(with<Extended>("state")), rebuild}), "") << "it has run before";
  const Arrival listed = with<std::vector<int>>("state");
  EXPECT_THAT(refusal({coarse(listed), listed, with<std::set<int>>("state")}), HasSubstr("from list to set"));
}

TEST(StoredShapes, AModuleMeetsTheDataOfAllEarlierOnes) {
  const Arrival third = with<Renoted>("state");
  EXPECT_EQ(refusal({with<Unnoted>("state"), third}), "");
  EXPECT_THAT(refusal({with<Noted>("state"), with<Unnoted>("state"), third}),
              HasSubstr("from string to integer"));
}

TEST(StoredShapes, AFormerModuleMayReturnAfterACompatibleChange) {
  const Arrival first = with_rows<Map<int, Item>>();
  const Arrival second = with_rows<Map<std::int64_t, Noted>>();
  const Arrival list = with<std::vector<Item>>("state");
  EXPECT_THAT(refusal({list, with<std::vector<Noted>>("state"), list}), HasSubstr("lacks 'note'"));
  EXPECT_EQ(refusal({first, second, first}), "");
  EXPECT_THAT(refusal({first, with_rows<Map<int, Emptied>>(), first}), HasSubstr("requires"));
  EXPECT_NE(refusal({second, by(Way::rollback, first)}), "");
  EXPECT_THAT(refusal({first, with_rows<Map<int, std::string>>(), first}),
              HasSubstr("from string to object"));
  EXPECT_THAT(refusal({first, with_rows<Map<int, Renamed>>(), by(Way::rollback, first)}),
              HasSubstr("lacks 'units'"));
}

TEST(StoredShapes, MigratedRowsNeedAWayBack) {
  const Arrival first = with_rows<Map<int, int>>();
  const Arrival one_way = with_rows<Map<int, Counted, int>>();
  const Arrival two_way = with_rows<Map<int, Revertible, int>>();
  EXPECT_EQ(refusal({first, one_way}), "");
  EXPECT_THAT(refusal({first, one_way, first}), HasSubstr("has stored version 2"));
  EXPECT_THAT(refusal({first, by(Way::start, one_way)}), HasSubstr("add revert"));
  EXPECT_EQ(refusal({first, by(Way::replacement, one_way)}, {"one-way"}), "");
  EXPECT_EQ(refusal({first, by(Way::start, two_way)}), "");
  EXPECT_EQ(refusal({first, two_way, first}), "");
  EXPECT_EQ(refusal({first, two_way, by(Way::start, one_way)}), "");
  EXPECT_NE(refusal({first, two_way, one_way, by(Way::rollback, first)}), "");
  EXPECT_THAT(refusal({with_rows<Map<int, std::string>>(), one_way}), HasSubstr("from string to integer"));
}

TEST(StoredShapes, AChangeThatTheFormerModuleCannotReadIsOneWay) {
  const Arrival list = with<std::vector<Item>>("state");
  const Arrival longer = with<std::vector<Noted>>("state");
  EXPECT_EQ(refusal({list, longer}), "");
  EXPECT_TRUE(conflicts_of({list, by(Way::start, longer)}).at(0).is_one_way);
  EXPECT_TRUE(
      conflicts_of({with<int>("state"), by(Way::replacement, with<double>("state"))}).at(0).is_one_way);
  EXPECT_EQ(refusal({with<Item>("state"), by(Way::start, with<Noted>("state"))}), "");
}

TEST(StoredShapes, ARebuildReadsACatalogWithoutCodecsAndWithRepeatedEnumerators) {
  const Result<ShapeCatalog> catalog = ShapeCatalog::decode(R"({"shop":{"type":"shop","readers":[7],"values":[
      {"role":0,"name":"","kind":"","key":[],"versions":[{"number":1,"codec":"","shape":0,"is_written":true}],
       "shapes":[{"kind":"integer","min":0,"max":1,"removed":[],"members":[
           {"name":"open","required":false,"number":0},{"name":"paid","required":false,"number":1},
           {"name":"paid","required":false,"number":3}]}]}]}})");
  ASSERT_TRUE(catalog.has_value()) << catalog.error().message;
  for (const char* codec : {"json", "msgpack"})
    EXPECT_TRUE(catalog.value().conflicts(with<Plain>("state", "", codec), {}).empty()) << codec;
  EXPECT_THAT(text_of(catalog.value().conflicts(with<Reordered>("state"), {})),
              HasSubstr("another number for 'paid'"));
}

TEST(StoredShapes, ARebuildWithACodecCanRunBesideAFormerReleaseWithoutOne) {
  const Arrival rebuild = with_rows<Map<int, Item>>();
  Arrival former = rebuild;
  former.types.at(0).shapes.values.at(0).versions.at(0).codec.clear();
  EXPECT_EQ(refusal({former, by(Way::start, rebuild)}), "");
}

TEST(StoredShapes, OnlyAReplacementConvertsEventsAndLaterStates) {
  const Arrival first = with<Item>("state");
  const Arrival second = with<Renamed, Item>("state");
  EXPECT_THAT(refusal({first, second, first}), HasSubstr("has stored version 2"));
  EXPECT_EQ(refusal({first, second, by(Way::rollback, first)}), "");
  EXPECT_EQ(refusal({first, second, by(Way::rollback, first), first}), "");

  const Arrival sold = with<Item>("event", "sold");
  const Arrival bought = with<Item>("event", "bought");
  EXPECT_THAT(refusal({sold, bought}), HasSubstr("lacks the event 'sold'"));
  EXPECT_THAT(refusal({sold, with<Renamed>("event", "sold")}), HasSubstr("lacks 'pieces'"));
  EXPECT_EQ(refusal({sold, with<Renamed, Item>("event", "sold")}), "");
  EXPECT_EQ(refusal({sold, by(Way::replacement, bought)}), "");
  EXPECT_EQ(refusal({sold, by(Way::replacement, bought), bought}), "");
}

TEST(StoredShapes, ARemindersPayloadOutlastsAReplacement) {
  const Arrival first = with<Item>("reminder", "7");
  EXPECT_THAT(refusal({first, by(Way::replacement, with<Renamed>("reminder", "7"))}), HasSubstr("id 7"));
  EXPECT_EQ(refusal({first, with<Renamed>("reminder", "8")}), "");
}

TEST(StoredShapes, ANamedConsentCoversOneChange) {
  const Arrival first = with_rows<Map<int, int>>();
  const Arrival second = with_rows<Map<std::string, int>>();
  const std::string consent = conflicts_of({first, second}).at(0).consent;
  EXPECT_THAT(consent, testing::MatchesRegex("stored-data=shop.a:[0-9a-f]{8}"));
  EXPECT_EQ(refusal({first, second}, {consent}), "");
  EXPECT_EQ(refusal({first, second, second}), "");
  EXPECT_NE(refusal({first, second, first}, {consent}), "");
  EXPECT_NE(refusal({first, second, with_rows<Map<std::string, Counted, int>>(), second}, {consent}), "");
  EXPECT_NE(refusal({first, second, with_rows<Map<std::string, bool>>()}, {consent}), "");
}

TEST(StoredShapes, ADamagedCatalogIsRefused) {
  ShapeCatalog catalog;
  catalog.add(with<int>("state"));
  std::string text = catalog.encode();
  EXPECT_FALSE(ShapeCatalog::decode(text.substr(1)));
  EXPECT_FALSE(ShapeCatalog::decode(text.replace(text.find("\"shape\":0"), 9, "\"shape\":1")));
}

TEST(StoredShapes, OperatorsKeepTheirKindsAndWindows) {
  const Windows<int> hours("a", tumbling(1h));
  EXPECT_EQ(problem(hours, hours), "");
  EXPECT_THAT(problem(hours, Windows<int>("a", tumbling(15min))),
              testing::ContainsRegex("changes its windows 'a' from .* to Windows.size 900000 ms"));
  EXPECT_THAT(problem(hours, Windows<std::string>("a", tumbling(15min))), HasSubstr("would misread"));
  EXPECT_THAT((problem<InOrder<int>, Deque<int>>()), HasSubstr("InOrder becomes Deque"));
  EXPECT_THAT(problem(hours, Windows<int>("b", tumbling(1h))), HasSubstr("shoal type drop-rows shop a"));
}

TEST(StoredShapes, ATypeKeepsItsShapesWhenAnotherOneChanges) {
  const auto document = [](const auto& changing) {
    Buffer out;
    detail::StoredShapeWriter writer(out);
    detail::add_stored_shape("cart", changing, writer);
    detail::add_stored_shape("shop", Deque<Item>("a"), writer);
    writer.finish();
    return std::string(out.view());
  };
  const std::string before = document(Deque<int>("a"));
  const std::string after = document(Deque<Wider>("a"));
  EXPECT_TRUE(modules::have_same_shapes("shop", before, after));
  EXPECT_FALSE(modules::have_same_shapes("cart", before, after));
  EXPECT_FALSE(modules::have_same_shapes("shop", "", ""));
}

TEST(StoredShapes, AnInvalidDocumentDeclaresNothing) {
  EXPECT_FALSE(modules::read_stored_shapes("{"));
  EXPECT_FALSE(modules::read_stored_shapes(
      R"({"collections":[{"type":"a","name":"b","kind":"c","key":[],"value":0}],"values":[],
          "shapes":[]})"));
  EXPECT_FALSE(modules::read_stored_shapes(R"({"collections":[],"shapes":[]})"));
  EXPECT_TRUE(modules::read_stored_shapes(R"({"collections":[],"values":[],"shapes":[]})"));
}

}  // namespace
}  // namespace shoal::deployment::stored_shapes_test

// Goal: a change of a collection needs a consent exactly if stored rows would be missed or misread. Method:
// the SDK writes the documents of two collections, and the host compares them.

#include "host/deployment/stored_shapes.hpp"

#include <gmock/gmock.h>

#include <variant>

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

template <class Stored = detail::StoredShape>
StoredShapes shapes_of(const Stored& stored) {
  Buffer out;
  detail::StoredShapeWriter writer(out);
  if constexpr (std::is_same_v<Stored, detail::StoredShape>) {
    writer.add(stored);
  } else {
    detail::add_stored_shape("shop", stored, writer);
  }
  writer.finish();
  return read_stored_shapes(out.view()).value();
}

template <class Before, class After>
std::string problem(const Before& before = Before("a"), const After& after = After("a")) {
  return misread_data(shapes_of(before), shapes_of(after), "shop");
}
template <class Before, class After>
std::string of_states(const std::string& version = "1") {
  return misread_data(shapes_of({"shop", "", "1", {}, &detail::shape_of<Before>()}),
                      shapes_of({"shop", "", version, {}, &detail::shape_of<After>()}), "shop");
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
  EXPECT_THAT((of_values<Item, Renamed>()), HasSubstr("value lacks 'pieces', which needs SHOAL_REMOVED"));
  EXPECT_THAT((of_values<Item, Replaced>()), HasSubstr("value requires 'units'"));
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

TEST(StoredShapes, OnlySilentChangesOfAStateNeedAConsent) {
  EXPECT_THAT((of_states<Item, Renamed>()), HasSubstr("state lacks 'pieces'"));
  EXPECT_THAT((of_states<seconds, milliseconds>()), HasSubstr("another unit"));
  EXPECT_THAT((of_states<Plain, Reordered>()), HasSubstr("another number for 'paid'"));
  for (const std::string& found :
       {of_states<Plain, Appended>(), of_states<Size, Inserted>(), of_states<Wider, Item>(),
        of_states<Item, Replaced>(), of_states<Item, Renamed>("2")})
    EXPECT_EQ(found, "");
}

TEST(StoredShapes, OperatorsKeepTheirKindsAndWindows) {
  const Windows<int> hours("a", tumbling(1h));
  EXPECT_EQ(problem(hours, hours), "");
  EXPECT_THAT(problem(hours, Windows<int>("a", tumbling(15min))),
              HasSubstr("becomes Windows(size 900000 ms"));
  EXPECT_THAT((problem<InOrder<int>, Deque<int>>()), HasSubstr("InOrder becomes Deque"));
  EXPECT_THAT(problem(hours, Windows<int>("b", tumbling(1h))), HasSubstr("shoal type drop-rows shop a"));
}

TEST(StoredShapes, AnInvalidDocumentDeclaresNothing) {
  EXPECT_FALSE(read_stored_shapes("{"));
  EXPECT_FALSE(read_stored_shapes(
      R"({"collections":[{"type":"a","name":"b","kind":"c","key":[],"value":0}],"shapes":[]})"));
}

}  // namespace
}  // namespace shoal::deployment::stored_shapes_test

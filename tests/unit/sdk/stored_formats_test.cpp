// Goal: the SDK writes the stored formats of sdk/ABI.md, and reads all that another SDK may write. Method:
// the vectors in sdk/stored_formats.json, which the Python SDK's tests use too.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/rows.hpp"
#include "shoal/shoal.hpp"
#include "shoal/testkit.hpp"
#include "shoal/windows.hpp"
#include "tests/paths.hpp"

namespace {

using namespace std::chrono_literals;
using Json = nlohmann::json;
using Pair = std::tuple<std::string, std::int64_t>;

enum class Stage { placed, in_transit };
SHOAL_ENUM(Stage, placed, (in_transit, "in-transit"))

struct Lot {
  std::int64_t id = 0;
  std::int64_t count = 7;
  std::optional<std::string> note;
  SHOAL_FIELDS(Lot, id, count, note)
  SHOAL_DEFAULTED(Lot, count)
};

struct Item {
  shoal::Timestamp time;
  std::int64_t number = 0;
  SHOAL_FIELDS(Item, time, number)

  shoal::Timestamp event_time() const { return time; }
};
struct Contents {};
struct Total {
  std::int64_t sum = 0;
  SHOAL_FIELDS(Total, sum)
};

struct Sample {
  std::int64_t count = 0;
  shoal::Map<std::int64_t, std::int64_t> map{"map"};
  shoal::Set<std::int64_t> set{"set"};
  shoal::Deque<std::int64_t> deque{"deque"};
  shoal::Windows<Total> hours{"hours", shoal::tumbling(1h)};
  shoal::Windows<Total> days{"days", shoal::tumbling(24h, -8h)};
  SHOAL_FIELDS(Sample, count, map, set, deque, hours, days)

  void on(shoal::Context& ctx, const Item& item) {
    map.put(ctx, item.number, ++count);
    set.insert(ctx, item.number);
    item.number < 0 ? deque.push_front(ctx, item.number) : deque.push_back(ctx, item.number);
    for (const auto* windows : {&hours, &days})
      windows->add(ctx, [&](Total& total) { total.sum += item.number; });
  }

  void on(shoal::Context& ctx, const Contents&) const {
    std::vector<std::pair<std::int64_t, std::int64_t>> entries;
    map.scan(ctx, [&](std::int64_t key, std::int64_t value) { entries.emplace_back(key, value); });
    std::vector<std::int64_t> elements;
    deque.scan(ctx, [&](std::int64_t element) { elements.push_back(element); });
    ctx.reply(std::pair(entries, elements));
  }

  void on_alarm(shoal::Context& ctx) {
    for (const auto* windows : {&hours, &days}) {
      windows->close(ctx, [&](shoal::Window window, const Total& total) {
        ctx.emit(windows->name(), ctx.id(), std::tuple(window.start, window.end, total.sum));
      });
    }
  }
};

template <bool reverts>
struct Second {
  std::int64_t n = 0;
  SHOAL_FIELDS(Second, n)

  void migrate(std::int64_t first) { n = first + 2; }
  void revert(std::int64_t& first) const
    requires reverts
  {
    first = n - 2;
  }
};
template <int oldest>
struct Third {
  std::int64_t m = 0;
  SHOAL_FIELDS(Third, m)

  void migrate(const Second<false>& second) { m = second.n + 3; }
  void migrate(std::int64_t first) { m = first + 5; }
  void revert(Second<false>& second) const { second.n = m - 3; }
  void revert(std::int64_t& first) const
    requires(oldest == 1)
  {
    first = m - 5;
  }
};

Json vectors(const char* section) {
  return Json::parse(std::ifstream(shoal::tests::in_sources("sdk/stored_formats.json"))).at(section);
}

std::string from_hex(std::string hex) {
  std::erase(hex, ' ');
  std::string bytes;
  for (std::size_t i = 0; i < hex.size(); i += 2)
    bytes += static_cast<char>(std::stoi(hex.substr(i, 2), nullptr, 16));
  return bytes;
}

template <class Value>
void check_value(const Json& vector) {
  const auto check = [&](const shoal::Codec& codec, const std::string& bytes) {
    Value value{};
    codec.decode(bytes, shoal::detail::ValueSlot::of(value), {.input = shoal::detail::Input::stored});
    EXPECT_EQ(shoal::encode(shoal::json, value), vector.at("json").at(0).get<std::string>());
    EXPECT_EQ(shoal::encode(shoal::msgpack, value), from_hex(vector.at("msgpack").at(0)));
  };
  for (const Json& text : vector.at("json")) check(shoal::json, text);
  for (const Json& hex : vector.at("msgpack")) check(shoal::msgpack, from_hex(hex));
}

template <class Key>
void check_key(const Json& vector) {
  const auto key = shoal::decode<Key>(shoal::json, vector.at("key").dump());
  const std::string bytes = from_hex(vector.at("bytes"));
  EXPECT_EQ(shoal::KeyBound<Key>(key).encoded(), bytes);
  EXPECT_EQ(shoal::detail::KeyParser(bytes).whole<Key>(), key);
}

void check_each(const char* section, const std::map<std::string, void (*)(const Json&)>& check_by_type) {
  for (const Json& vector : vectors(section)) {
    SCOPED_TRACE(vector.dump());
    check_by_type.at(vector.at("type"))(vector);
  }
}

TEST(StoredFormats, EveryFormOfAValueIsReadAndTheFirstIsWritten) {
  check_each("values", {{"boolean", check_value<bool>},
                        {"integer", check_value<std::int64_t>},
                        {"double", check_value<double>},
                        {"string", check_value<std::string>},
                        {"time", check_value<std::chrono::sys_time<std::chrono::microseconds>>},
                        {"enum", check_value<Stage>},
                        {"list of optional integers", check_value<std::vector<std::optional<std::int64_t>>>},
                        {"tuple of string and integer", check_value<Pair>},
                        {"dictionary by string", check_value<std::map<std::string, std::int64_t>>},
                        {"dictionary by integer", check_value<std::map<std::int64_t, std::int64_t>>},
                        {"struct", check_value<Lot>}});
}

TEST(StoredFormats, AKeyHasOneForm) {
  check_each("keys", {{"integer", check_key<std::int64_t>},
                      {"string", check_key<std::string>},
                      {"time", check_key<shoal::Timestamp>},
                      {"tuple of string and integer", check_key<Pair>}});
}

template <class Value, class... Older>
std::string written_row(const Json& value) {
  shoal::Buffer out;
  shoal::detail::RowView{}.encode<Older...>(shoal::decode<Value>(shoal::json, value.dump()), nullptr, out);
  return std::string(out.view());
}

TEST(StoredFormats, ARowHasItsVersionAndThoseThatItRevertsTo) {
  const std::map<std::pair<int, int>, std::string (*)(const Json&)> by_versions{
      {{1, 1}, written_row<std::int64_t>},
      {{2, 2}, written_row<Second<false>, std::int64_t>},
      {{2, 1}, written_row<Second<true>, std::int64_t>},
      {{3, 2}, written_row<Third<2>, Second<false>, std::int64_t>},
      {{3, 1}, written_row<Third<1>, Second<false>, std::int64_t>}};
  const Json writes = vectors("row_versions").at("writes");
  for (const Json& vector : writes) {
    const auto write = by_versions.at({vector.at("version").get<int>(), vector.at("oldest").get<int>()});
    EXPECT_EQ(write(vector.at("value")), from_hex(vector.at("bytes"))) << vector;
  }
}

// Returns null if the row cannot be read.
template <class... Versions>
Json read_row(const std::string& bytes) {
  try {
    return Json::parse(
        shoal::encode(shoal::json, shoal::detail::RowView{"a", "", bytes}.value_as<Versions...>()));
  } catch (const shoal::DecodeError&) {
    return nullptr;
  }
}

TEST(StoredFormats, AReaderTakesTheHighestVersionThatItKnows) {
  const std::vector<Json (*)(const std::string&)> readers{read_row<std::int64_t>,
                                                          read_row<Second<false>, std::int64_t>,
                                                          read_row<Third<2>, Second<false>, std::int64_t>};
  const Json reads = vectors("row_versions").at("reads");
  for (const Json& vector : reads) {
    const auto read = readers.at(vector.at("version").get<std::size_t>() - 1);
    EXPECT_EQ(read(from_hex(vector.at("bytes"))), vector.value("value", Json())) << vector;
  }
}

TEST(StoredFormats, ALongVersionOfARowHasAWiderSize) {
  for (const auto& [size, header] : std::map<std::size_t, std::string>{
           {255, "c4ff"}, {256, "c50100"}, {65'535, "c5ffff"}, {65'536, "c600010000"}}) {
    const std::string bytes(size, 'a');
    shoal::Buffer out;
    shoal::detail::RowEnvelope::begin(1, out);
    shoal::detail::RowEnvelope::append({200, bytes}, out);
    EXPECT_TRUE(out.view() == from_hex("c1 81 ccc8" + header) + bytes) << size;
    EXPECT_TRUE(shoal::detail::RowEnvelope::read(out.view(), 200).bytes == bytes) << size;
  }
}

TEST(StoredFormats, AnEntityWritesAndReadsItsStateAndRows) {
  const Json entity = vectors("entity");
  shoal::testkit::Kit kit("sample", {.time = shoal::testkit::TimeFrom::message});
  for (const Json& input : entity.at("inputs")) {
    ASSERT_EQ(kit.record("item", {.key = "a", .value = input.dump()}).error, "");
    ASSERT_EQ(kit.reload("a"), shoal::Status::ok);
  }
  shoal::testkit::Rows rows;
  for (const Json& row : entity.at("rows"))
    rows[row.at("collection").get<std::string>() + '\0' + from_hex(row.at("key"))] =
        from_hex(row.at("value"));
  EXPECT_EQ(kit.rows("a"), rows);
  EXPECT_EQ(kit.save("a"), entity.at("state").get<std::string>());

  EXPECT_EQ(Json::parse(kit.ask("a", "contents").reply.value().body), entity.at("contents"));
  Json closed;
  for (const auto& turn : kit.advance_watermark(shoal::Timestamp::max())) {
    for (const auto& emit : turn.emits) closed[emit.sink].push_back(Json::parse(emit.value.value()));
  }
  EXPECT_EQ(closed, entity.at("closed"));
}

}  // namespace

SHOAL_MODULE(
    "stored-formats", "1.0.0",
    shoal::entity<Sample>("sample").on<Item>("item", shoal::json).on<Contents>("contents", shoal::json))

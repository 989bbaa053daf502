// Goal: the host refuses malformed format tables, and tells a format's transient failures from invalid input.
// Method: formats that are compiled into the test, behind the SDK's tables.

#include "host/modules/format.hpp"

#include <gmock/gmock.h>

#include "host/modules/handshake.hpp"
#include "shoal/format.hpp"

namespace shoal::modules {
namespace {

struct ScriptedFormat {
  ScriptedFormat() {
    if (std::exchange(fails_once, false)) throw std::runtime_error("no table");
  }

  static void decode(const FormatInput& input, Buffer& out) {
    if (input.bytes == "memory") throw std::bad_alloc();
    if (input.bytes == "wordy") throw DecodeError(std::string(10'000, 'x'));
    out.append(input.codec == SHOAL_CODEC_JSON ? input.bytes : "packed");
  }

  static inline bool fails_once = false;
};

constexpr shoal_format scripted_format =
    detail::format_table<void>(shoal::format<ScriptedFormat>("scripted"));

TEST(FormatConverter, BlamesTheInputOnlyIfItIsAtFault) {
  using enum Conversion::Outcome;
  FormatConverter converter(std::make_shared<Format>(Format{"scripted", scripted_format}));
  ScriptedFormat::fails_once = true;
  EXPECT_EQ(converter.decode({"topic", "1"}).outcome, wait);
  EXPECT_EQ(converter.decode({"topic", "memory"}).outcome, wait);
  const Conversion wordy = converter.decode({"topic", "wordy"});
  EXPECT_EQ(wordy.outcome, invalid);
  EXPECT_EQ(wordy.reason, std::string(4'096, 'x'));
  EXPECT_EQ(converter.decode({"topic", std::string(format_bytes_max, '1')}).outcome, ok);
  EXPECT_EQ(converter.decode({"topic", std::string(format_bytes_max + 1, '1')}).outcome, invalid);
  EXPECT_EQ(converter.decode({"topic", "1", SHOAL_RECORD_VALUE, SHOAL_CODEC_BYTES}).bytes, "1");
  EXPECT_EQ(converter.decode({"topic", "1", SHOAL_RECORD_VALUE, SHOAL_CODEC_MSGPACK}).bytes, "packed");
}

TEST(FormatFactory, IsRefusedIfItsTablesAreMalformed) {
  using testing::HasSubstr;
  const auto problem = [](std::uint32_t count, void (*damage)(shoal_format&)) {
    std::array tables{scripted_format, scripted_format};
    damage(tables[0]);
    const shoal_format_factory factory{sizeof factory, count, tables.data()};
    const auto checked = check_format_factory(&factory);
    return checked ? "" : checked.error().message;
  };
  EXPECT_EQ(problem(1, [](shoal_format&) {}), "");
  EXPECT_THAT(problem(17, [](shoal_format&) {}), HasSubstr("1 to 16"));
  EXPECT_THAT(problem(2, [](shoal_format&) {}), HasSubstr("two formats named scripted"));
  EXPECT_THAT(problem(1, [](shoal_format& one) { one.size = 8; }), HasSubstr("size field"));
  EXPECT_THAT(problem(1, [](shoal_format& one) { one.name = nullptr; }), HasSubstr("its name"));
  EXPECT_THAT(problem(1, [](shoal_format& one) { one.decode = nullptr; }), HasSubstr("decode or encode"));
}

}  // namespace
}  // namespace shoal::modules

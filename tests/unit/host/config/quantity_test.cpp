// Goal: every duration and size is written with its unit, and has one canonical form. Method: examples,
// edges, and a pass over the schema.
#include "host/config/quantity.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::config {
namespace {

std::string canonical_quantity(const Key& key, std::string_view text) {
  const auto number = read_quantity(key, text);
  return number ? write_quantity(key, number.value()) : number.error().message;
}

TEST(Quantity, IsStoredInTheUnitOfItsKey) {
  EXPECT_EQ(read_quantity(*find_key("node", "lane_spin"), "2ms").value(), 2'000U);
  EXPECT_EQ(read_quantity(*find_key("node", "turn_timeout"), "2m").value(), 120'000U);
  EXPECT_EQ(read_quantity(*find_key("node", "memory_limit"), "8GiB").value(), 8ULL << 30);
  EXPECT_EQ(read_quantity(*find_key("journal", "checkpoint_size"), "1GiB").value(), 1'024U);
}

TEST(Quantity, NeedsAUnitUnlessItIsZero) {
  const Key& key = *find_key("node", "turn_timeout");
  EXPECT_EQ(canonical_quantity(key, "0"), "0s");
  for (const char* text : {"", "5", "s", "-5s", "1.5s", "5 s", "5us", "5MiB"})
    EXPECT_THAT(canonical_quantity(key, text), testing::EndsWith("a unit (ms, s, m, h, d)")) << text;
}

TEST(Quantity, DoesNotOverflow) {
  for (const char* text : {"1025TiB", "16777216TiB", "99999999999999999999B"}) {
    EXPECT_THAT(canonical_quantity(*find_key("node", "memory_limit"), text),
                testing::StartsWith("must be 0MiB to 1024TiB"));
  }
}

// A document omits a key whose canonical form equals the default's text.
TEST(Quantity, DefaultsAreCanonical) {
  for (const Key& key : keys()) {
    if (!is_quantity(key) || key.default_rule == Default::absent) continue;
    const std::string_view text = key.literal.substr(1, key.literal.size() - 2);
    EXPECT_EQ(canonical_quantity(key, text), text) << pattern(key);
  }
}

TEST(Quantity, NoKeyHasAUnitInItsName) {
  for (const Key& key : keys()) {
    for (const char* unit : {"_us", "_ms", "_seconds", "_bytes", "_mib"})
      EXPECT_FALSE(key.name.ends_with(unit)) << pattern(key);
  }
}

}  // namespace
}  // namespace shoal::config

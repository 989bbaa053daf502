// Goal: a valid Idempotency-Key header gives its key, and any other is refused. Method: values by hand.
#include "host/http/idempotency_key.hpp"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace shoal::management {
namespace {

using HeaderValues = std::vector<std::string>;

TEST(IdempotencyKeyTest, IsBareOrQuoted) {
  const std::string longest(255, 'k');
  const std::vector<std::pair<std::string, std::string>> keys = {
      {"a-1", "a-1"}, {"\"a-1\"", "a-1"}, {R"("a \"\\")", R"(a "\)"}, {'"' + longest + '"', longest}};
  for (const auto& [value, key] : keys) {
    EXPECT_EQ(read_idempotency_key(HeaderValues{value}).value(), key);
    EXPECT_EQ(read_idempotency_key(HeaderValues{quote_idempotency_key(key)}).value(), key);
  }
  EXPECT_EQ(read_idempotency_key({}).value(), "");
}

TEST(IdempotencyKeyTest, IsRefusedIfMalformedOrRepeated) {
  const HeaderValues malformed = {"",        "\"\"",     "\"",    "\"a",  "\"a\"b",
                                  R"("a\")", R"("a\b")", "\"a\\", "a\tb", std::string(256, 'k')};
  for (const std::string& value : malformed) EXPECT_FALSE(read_idempotency_key(HeaderValues{value})) << value;
  EXPECT_FALSE(read_idempotency_key(HeaderValues{"a", "a"}));
}

}  // namespace
}  // namespace shoal::management

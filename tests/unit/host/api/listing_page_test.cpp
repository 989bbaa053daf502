// Goal: a page has one line for an entity, and a plain listing suits the previous release. Method: examples.
#include "host/api/listing_page.hpp"

#include <gtest/gtest.h>

#include "host/api/endpoint.hpp"

namespace shoal::management {
namespace {

TEST(ListingPage, AnOrderedPageKnowsOnlyTheEntitiesThatItHas) {
  const ListingQuery query{{.type = "t", .limit = 2, .order = "delay"}};
  ListingPage page(query);
  for (const std::string line : {"a5", "a4", "b3", "c2", "a1"})
    page.add({1, 0, {0, line.substr(0, 1)}, sort_key(value_key(line.substr(1)))}, {line, 1});
  EXPECT_TRUE(page.write().starts_with("a1\nc2\n{")) << page.write();
}

TEST(ListingPage, APlainRequestHasOnlyTheParametersOfThePreviousRelease) {
  ListingRequest request{.type = "t", .limit = 5};
  EXPECT_EQ(encode_request(endpoints::scan_entities.operation, value_of(request)).target,
            "/v1/listing/t?limit=5");
}

TEST(ListingPage, ASortKeyShowsWhereItEnds) {
  const std::string too_long = '"' + std::string(300, 'x') + '"';
  for (const char* json : {"null", "false", "0", "-1.5", R"("")", R"("a\u0000b")", "[]", too_long.c_str()}) {
    const std::string key = sort_key(value_key(json));
    EXPECT_EQ(sort_key_size(key + std::string("id\0", 3)), key.size()) << json;
  }
}

}  // namespace
}  // namespace shoal::management

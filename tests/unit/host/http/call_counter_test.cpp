// Goal: the number of series stays bounded, and no response goes uncounted. Method: more tokens than fit.
#include "host/http/call_counter.hpp"

#include <gtest/gtest.h>

namespace shoal::management {
namespace {

TEST(CallCounter, CountsByStatusAloneBeyondItsLimit) {
  CallCounter counter([](std::string_view name) { return name == "account"; });
  Request request;
  request.target = "/v1/call/account/17/deposit";
  for (int round = 0; round < 2; ++round) {
    for (std::size_t number = 0; number < CallCounter::series_max + 10; ++number) {
      Caller caller;
      caller.name = std::to_string(number);
      request.caller = std::make_shared<Caller>(caller);
      counter.count(request, 200);
    }
  }
  std::map<CallCounter::Labels, std::uint64_t> totals;
  counter.add_to(totals);
  EXPECT_EQ(totals.size(), CallCounter::series_max + 1);
  EXPECT_EQ(totals.at({200, "account", "7"}), 2U);
  EXPECT_EQ(totals.at({200, "", ""}), 20U);
}

}  // namespace
}  // namespace shoal::management

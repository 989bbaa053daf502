// Goal: 503 never answers a request that may have run, and each outcome of a repeated request has its own
// status. Method: statuses and errors by hand.
#include "host/http/problem.hpp"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace shoal::management {
namespace {

std::string status_and_code(const Response& response) {
  return std::to_string(response.status) + " " + nlohmann::json::parse(response.body).value("code", "");
}

TEST(ProblemTest, NoReplyOfAnEntityInvitesARetry) {
  for (shoal_status status = SHOAL_STATUS_FAILED; status <= SHOAL_STATUS_KEY_REUSED; ++status)
    EXPECT_NE(problem(status, "", "/").status, 503U) << status;
}

TEST(ProblemTest, EachOutcomeOfARepeatHasItsStatus) {
  const auto of = [](shoal_status status) { return status_and_code(problem(status, "", "/")); };
  EXPECT_EQ(of(SHOAL_STATUS_IN_PROGRESS), "409 in_progress");
  EXPECT_EQ(of(SHOAL_STATUS_REPLY_NOT_KEPT), "410 reply_not_kept");
  EXPECT_EQ(of(SHOAL_STATUS_KEY_REUSED), "422 key_reused");
  EXPECT_EQ(of(SHOAL_STATUS_IN_DOUBT), "504 in_doubt");
}

}  // namespace
}  // namespace shoal::management

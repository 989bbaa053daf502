// Goal: a traceparent is read as W3C Trace Context specifies. Method: examples of each rule.
#include "host/api/trace_context.hpp"

#include <gtest/gtest.h>

#include <string>

namespace shoal::management {
namespace {

const std::string trace_ids = "-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-";

std::string forwarded(const std::string& header) {
  TraceContext::Text buffer;
  return std::string(TraceContext::parse(header).format(buffer));
}

TEST(TraceContext, AValidHeaderIsPassedOnInVersionZeroWithTheKnownFlags) {
  const std::string sampled = "00" + trace_ids + "01";
  for (const std::string& header : {sampled, " " + sampled + "\t", "00" + trace_ids + "f1",
                                    "cc" + trace_ids + "01", "cc" + trace_ids + "01-more"})
    EXPECT_EQ(forwarded(header), sampled) << header;
  EXPECT_TRUE(TraceContext::parse("00" + trace_ids + "03").is_sampled());
  EXPECT_FALSE(TraceContext::parse("00" + trace_ids + "02").is_sampled());
}

TEST(TraceContext, AMalformedHeaderIsIgnored) {
  const std::string good = "00" + trace_ids + "01";
  for (const std::string& header :
       {std::string("  "), good + "-more", "ff" + trace_ids + "01", "cc" + trace_ids + "01.more",
        std::string(good).replace(3, 32, 32, '0'), std::string(good).replace(36, 16, 16, '0')})
    EXPECT_EQ(TraceContext::parse(header), TraceContext{}) << header;
  for (std::size_t i = 0; i < good.size(); ++i) {
    EXPECT_EQ(forwarded(good.substr(0, i)), "") << i;
    EXPECT_EQ(forwarded(std::string(good).replace(i, 1, "A")), "") << i;
  }
}

}  // namespace
}  // namespace shoal::management

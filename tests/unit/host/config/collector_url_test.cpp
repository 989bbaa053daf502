// Goal: a collector's URL is read as OpenTelemetry's SDKs read it, and holds no secret. Method: examples.
#include "host/config/collector_url.hpp"

#include <gtest/gtest.h>

namespace shoal::config {
namespace {

TEST(CollectorUrl, ThePortAndThePathHaveDefaults) {
  const auto parts = [](const char* text) {
    const CollectorUrl url = read_collector_url(text).value();
    return url.address.host + " " + std::to_string(url.address.port) + " " + url.path;
  };
  EXPECT_EQ(parts("http://otel:4318/"), "otel 4318 /v1/traces");
  EXPECT_EQ(parts("https://otel.example/otlp"), "otel.example 443 /otlp/v1/traces");
  EXPECT_EQ(parts("http://[::1]/v1/traces"), "::1 80 /v1/traces");
}

TEST(CollectorUrl, OtherTextsAreRejected) {
  for (const char* text : {"otel:4318", "grpc://otel", "http://", "http://otel:0", "http://otel:99999",
                           "http://a:b@otel", "http://otel/?key=1", "http://otel/a b"})
    EXPECT_FALSE(read_collector_url(text)) << text;
}

}  // namespace
}  // namespace shoal::config

// Goal: the client's requests and the OpenAPI document follow from an endpoint's declaration. Method: encodes
// requests, and reads the served document. test_openapi.py checks the responses against that document.
#include "host/api/akka.hpp"
#include "host/api/shards.hpp"
#include "routes_fixture.hpp"

namespace shoal::management {
namespace {

template <class In, class Out>
std::string request_line(const Endpoint<In, Out>& endpoint, const In& request) {
  const EncodedRequest encoded = encode_request(endpoint.operation, value_of(request));
  return fmt::format("{} {} {}", encoded.method, encoded.target, encoded.body);
}

TEST(Endpoint, FieldsGoToThePathTheQueryOrTheBody) {
  EXPECT_EQ(request_line(endpoints::pin_shard, {{"t", 7}, "a"}), R"(PUT /v1/shards/t/7/pin {"host":"a"})");
  EXPECT_EQ(request_line(endpoints::show_history, {{"t", "a/b"}, 3, 5}),
            "GET /v1/entities/t/a%2Fb/history?from=3&limit=5 ");
  EXPECT_EQ(request_line(endpoints::list_dead_letters, {}), "GET /v1/dead-letters?limit=100 ");
  EXPECT_EQ(request_line(endpoints::stream_cluster_events, {{"MemberUp", "MemberLeft"}}),
            "GET /cluster/domain-events?type=MemberUp&type=MemberLeft ");
}

TEST_F(RoutesTest, OpenApiHasEveryRouteWithItsConstraints) {
  const Json document = Json::parse(get("/v1/openapi.json").body);
  EXPECT_EQ(document.at("openapi"), "3.1.0");
  std::size_t operations = 0;
  for (const Json& path : document.at("paths")) operations += path.size() - path.count("parameters");
  EXPECT_EQ(operations, host_.routes.all().size());
  const Json& parked = document.at("paths").at("/v1/parked/{type}").at("get");
  EXPECT_EQ(parked.at("x-served-by"), "all_members");
  EXPECT_EQ(parked.at("parameters").at(0).at("schema"),
            Json({{"type", "integer"}, {"minimum", 1}, {"maximum", 10'000}, {"default", 100}}));
}

}  // namespace
}  // namespace shoal::management

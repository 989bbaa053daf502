// Measures one poll of GET /v1/overview in a cluster of 100 hosts with 10,000 shards, of which ten hosts have
// an issue. The members are fakes that answer at once. Prints the processor time in ms, and the bytes.

#include <cstdio>
#include <ctime>
#include <functional>

#include "host/http/router.hpp"
#include "tests/unit/host/http/large_cluster.hpp"

int main() {
  using namespace shoal::management;
  constexpr int polls = 200;
  FakeHost host;
  make_large_cluster(host, 10);
  std::clock_t spent = 0;
  Response response;
  for (int poll = 0; poll < polls; ++poll) {
    RouteTable table(host.fake_shards);  // new routes have no result to share
    add_all_routes(table, host);
    const Router routes(table, {});
    const std::clock_t began = std::clock();
    routes.handle(Request{"GET", "/v1/overview", "localhost", {}, {}, {}, ""},
                  [&response](const std::function<Response()>& make) { response = make(); });
    spent += std::clock() - began;
  }
  std::printf("%f %zu\n", 1e3 * static_cast<double>(spent) / CLOCKS_PER_SEC / polls, response.body.size());
  return response.status == 200 ? 0 : 1;
}

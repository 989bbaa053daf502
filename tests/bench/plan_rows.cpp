// One run of `plan_ms` and `plan_built_in_ms`: 10,000 shards lie evenly on 99 members, and a 100th joins.
//
//   bench_plan SHOAL MODULE
//
// It prints three medians in ms: the module's only strategy as a host asks it, from the view to the checked
// answer; the same strategy called in this process; `least-shards`.

#include <algorithm>
#include <cstdio>
#include <functional>
#include <semaphore>
#include <vector>

#include "cluster/sharding/allocation/least_shards.hpp"
#include "host/modules/config_view.hpp"
#include "host/modules/temporary_directory.hpp"
#include "host/strategies/strategy_pool.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/configured_strategy.hpp"
#include "tests/bench/latency.hpp"

namespace shoal::bench {
namespace {

constexpr std::uint32_t plan_members = 100;
constexpr std::uint32_t plan_shards = 10'000;
constexpr std::size_t plan_count = 21;

AllocationView view_at_a_join() {
  AllocationView view{"aircraft", {}, {}};
  for (std::uint32_t member = 0; member < plan_members; ++member)
    view.members.push_back(
        {"host-" + std::to_string(member), 4, {"worker"}, 50, 200'000, 1U << 28, 1U << 31});
  for (std::uint32_t shard = 0; shard < plan_shards; ++shard)
    view.shards.push_back({shard % (plan_members - 1), false, 5'000 + shard % 1'000, 3'000'000, 40'000'000});
  return view;
}

double median_plan_ms(const std::function<AllocationAnswer()>& plan) {
  std::vector<std::int64_t> times_ns;
  while (times_ns.size() < plan_count) {
    const std::int64_t start_ns = steady_ns();
    const AllocationAnswer answer = plan();
    times_ns.push_back(steady_ns() - start_ns);
    SHOAL_ASSERT(answer.ok());
  }
  std::ranges::sort(times_ns);
  return static_cast<double>(times_ns[plan_count / 2]) / 1e6;
}

double in_a_process_ms(const char* shoal, const modules::Strategy& strategy, const AllocationView& view) {
  std::counting_semaphore<> woken(0);
  strategies::StrategyPool pool([&] { woken.release(); }, {shoal});
  pool.follow({strategy});
  return median_plan_ms([&] {
    pool.ask({sharding::AskId{1}, {strategy.name}, view}, 10'000);
    for (;; woken.acquire()) {
      if (auto answers = pool.take_answers(); !answers.empty()) return std::move(answers.front().answer);
    }
  });
}

Result<void> measure_plans(const char* shoal, const char* module) {
  SHOAL_TRY(copies, modules::TemporaryDirectory::make());
  SHOAL_TRY(file, modules::read_module_file(module));
  SHOAL_TRY(generation,
            modules::Generation::open(file, {modules::GenerationNumber{1}, copies.path(), "", {}}));
  SHOAL_TRYV(generation->init({}));
  SHOAL_TRY(tables, generation->strategies());
  SHOAL_TRY(settings, modules::ConfigView::parse({}));
  const ConfiguredStrategy here(*tables.at(0), generation->instance(), *settings->abi());
  const AllocationView view = view_at_a_join();
  const double process_ms =
      in_a_process_ms(shoal, {tables.at(0)->name, file.source, generation->copy()}, view);
  const double floor_ms =
      median_plan_ms([&] { return settled(view, [&](const auto& asked) { return here.ask(asked); }); });
  const double built_in_ms = median_plan_ms([&] { return sharding::least_shards(view); });
  std::printf("%f %f %f\n", process_ms, floor_ms, built_in_ms);
  return success();
}

}  // namespace
}  // namespace shoal::bench

int main(int argument_count, char** arguments) {
  if (argument_count != 3) return 2;
  const auto measured = shoal::bench::measure_plans(arguments[1], arguments[2]);
  if (!measured) std::fprintf(stderr, "%s\n", measured.error().message.c_str());
  return measured ? 0 : 1;
}

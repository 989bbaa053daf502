// A host whose shards close and open again all the time, two at once, so that they change their lanes. It is
// started as `shoal` is: moving_host run --config FILE. The moves end when there is a file `rest` beside
// FILE.

#include <spdlog/spdlog.h>
#include <atomic>
#include <cstdint>
#include <filesystem>
#include <random>
#include <vector>
#include "host/app.hpp"
#include "host/engine/group/lane_group.hpp"
#include "host/engine/lane.hpp"
#include "host/loading/module_trial.hpp"
#include "host/process/logging.hpp"
#include "host/strategies/serve.hpp"

namespace shoal {
namespace {

class Mover {
 public:
  explicit Mover(std::filesystem::path rest) : rest_(std::move(rest)) {}

  void poll(engine::LaneGroup& lanes, const engine::TypeDirectory& types) {
    const auto type = types.find("aircraft");
    if (type == nullptr || closing_ > 0 || is_resting_) return;
    for (const ShardId shard : std::exchange(away_, {})) {
      const LaneIndex before = type->placement->lane_of(shard);
      lanes.open_shard(*type, shard);
      if (type->placement->lane_of(shard) != before)
        spdlog::info("shard {} has changed its lane", shard.value);
    }
    is_resting_ = std::filesystem::exists(rest_);
    if (is_resting_) return spdlog::info("the shards rest");
    if (draw(3) != 0) return;  // now and then all are open, and the host is ready
    const std::uint32_t first = draw(type->shard_count);
    away_ = {ShardId{first}, ShardId{(first + 1 + draw(type->shard_count - 1)) % type->shard_count}};
    closing_ = 2;
    // Half of them get no time for the records that they have taken.
    for (const ShardId shard : away_)
      lanes.close_shard(*type, shard, std::chrono::seconds(draw(2)),
                        [this](const std::string&) { --closing_; });
  }

 private:
  std::uint32_t draw(std::uint32_t below) { return chance_() % below; }

  const std::filesystem::path rest_;
  std::random_device chance_;
  std::vector<ShardId> away_;
  std::atomic<int> closing_{0};
  bool is_resting_ = false;
};

}  // namespace
}  // namespace shoal

int main(int argument_count, char** arguments) {
  using namespace shoal;
  strategies::serve_if_asked(argument_count, arguments);
  control::try_module_if_asked(argument_count, arguments);
  config::LoadOptions options;
  options.file = arguments[argument_count - 1];
  options.working_directory = options.file->parent_path();
  const auto read = [&options] { return config::load(options); };
  auto loaded = read();
  SHOAL_ASSERT(loaded.has_value());
  process::start_logging(loaded.value().config.log);
  Mover mover(options.working_directory / "rest");
  const int exit_code = host::run(std::move(loaded).value(), read, std::bind_front(&Mover::poll, &mover));
  process::await_log();
  return exit_code;
}

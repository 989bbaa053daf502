#pragma once
// The parts of a lane that deliver records, messages and replies, with fakes behind them.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>

#include "host/engine/inputs/ready_run.hpp"
#include "host/engine/outputs/lane_checkpoints.hpp"
#include "host/engine/shards/closing_shards.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {

class DeliveryPart : public LanePartTest {
 protected:
  // Works and ticks for so long. Kafka acknowledges all.
  void run_for_ms(std::int64_t ms) {
    for (; ms >= 0; ms -= 100) {
      for (int round = 0; round < 8; ++round) work();
      if (ms > 0) pass_ms(100);
      tells_.send_again();
      messages_.replies().tick();
      ctx_.shards.expire_requests(now_ns_);
      ctx_.shards.expire_keys(now_ns_ / ns_per_ms);
      write_checkpoints(ctx_, outflow_.backlog());
      messages_.tick();
    }
  }
  void work() {
    acknowledge();
    poll_log();
    outflow_.release();
    closing_.run();
    ready_.run_timers();
    ready_.run_ready();
    messages_.run();
    messages_.replies().run_ordered();
    records_.run();
  }
  void close(std::uint32_t number) {
    closing_.close(shard(number), std::chrono::milliseconds(0),
                   [this](ClosedShard closed) { closed_ = std::move(closed); });
    while (ctx_.shards.find(type_, ShardId{number}) != nullptr) work();
  }
  void open(std::uint32_t number) {
    durable_.add(*ctx_.shards.find(type_), ShardId{number}, std::nullopt);
    poll_log();
  }
  // The shard opens from a checkpoint alone.
  void reopen_from_checkpoint(std::uint32_t number) {
    const journal::LogShard log = shard(number).journal()->log_shard();
    shard(number).journal()->checkpoint().request();
    run_for_ms(200);
    close(number);
    ASSERT_TRUE(journal_.forget_before_last_end(log));
    open(number);
  }
  std::ptrdiff_t turns_of(const std::string& turn) const { return std::ranges::count(turns_, turn); }
  static std::string on_reply(shoal_status status) { return "a0 on_reply " + std::to_string(status); }

  ReadyRun ready_{ctx_, outflow_, messages_, settler_};
  ClosingShards closing_{ctx_, outflow_, sources_, records_, messages_.replies(), durable_};
  ClosedShard closed_;
};

}  // namespace shoal::engine

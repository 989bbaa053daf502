// bench_swap MODULE DIRECTORY ROW: one run of a row in which the 100,000 entities of one lane switch to a
// second generation, in a directory that is empty. Prints the row's figure and its floor.
//   pause         the longest delay of an ask in ms, at half load; a bare loop that switches as many objects
//   durable_p99   the 99th percentile of asks in ms, with durability `state`; the same without a replacement
//   throughput    messages/s of a full lane; the same before the replacement

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdio>
#include <string>
#include <vector>

#include "journal/store/rocks_state_store.hpp"
#include "latency.hpp"
#include "local_lanes.hpp"
#include "shoal/base/bytes.hpp"
#include "tests/waiting.hpp"

namespace shoal::bench {

namespace {

constexpr std::string_view vehicle = "vehicle";
constexpr std::string_view trip =
    R"({"origin":"Amsterdam","destination":"Copenhagen","distance_km":621,"delay_minutes":12})";
constexpr std::uint32_t vehicle_count = 100'000;
constexpr std::uint32_t shard_count = 64;
constexpr std::uint32_t prime_stride = 7'919;  // entities come in no order of memory
constexpr std::uint32_t batch_messages = 1'000;
constexpr std::int64_t baseline_ns = 1'000'000'000;
// A sender that wakes late does not catch up: its burst would count as the lane's delay.
constexpr std::int64_t burst_ns_max = 2'000'000;

using Until = std::function<bool()>;

Until for_ns(std::int64_t duration_ns) {
  return [end_ns = steady_ns() + duration_ns] { return steady_ns() >= end_ns; };
}

// Sends trips to all vehicles in turn. They are active once it is constructed.
class Traffic {
 public:
  explicit Traffic(LocalLanes& lanes)
      : lanes_(&lanes), sender_(lanes), message_(lanes.make(vehicle, "", "trip", std::string(trip))) {
    for (std::uint32_t i = 0; i < vehicle_count; ++i) ids_.push_back("vehicle-" + std::to_string(i));
    tell(vehicle_count);
    drain();
  }

  // Keeps the lane's inbox full. Gives the messages a second.
  double saturate(const Until& is_over) {
    const std::uint64_t before = lanes_->messages();
    const std::int64_t began_ns = steady_ns();
    while (!is_over()) tell(batch_messages);
    const auto messages = static_cast<double>(lanes_->messages() - before);
    const double per_second = messages * 1e9 / static_cast<double>(steady_ns() - began_ns);
    drain();
    return per_second;
  }

  // About once a millisecond it sends an ask, and the tells that are due at that rate. It waits for no reply,
  // so a pause delays every ask that falls into it.
  void throttle(double per_second, Latencies& asks, const Until& is_over) {
    std::int64_t sent_ns = steady_ns();
    const bool has_ended = comes_true([&] {
      const std::int64_t now_ns = steady_ns();
      const std::int64_t elapsed_ns = std::min(now_ns - std::exchange(sent_ns, now_ns), burst_ns_max);
      ask(asks);
      tell(static_cast<std::uint32_t>(per_second * static_cast<double>(elapsed_ns) / 1e9));
      return is_over();
    });
    if (!has_ended) fail("the replacement does not end");
    drain();
  }

 private:
  void send() {
    next_ = (next_ + prime_stride) % vehicle_count;
    message_.id = ids_[next_];
    message_.shard = lanes_->shard_of(message_.id);
    sender_.send(0, message_);
    message_.on_reply = nullptr;
  }

  void tell(std::uint32_t count) {
    for (std::uint32_t i = 0; i < count; ++i) send();
    sender_.flush();
  }

  void ask(Latencies& asks) {
    ++unanswered_;
    message_.deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    message_.on_reply = [this, &asks, asked_ns = steady_ns()](const Result<engine::Reply>& reply) {
      if (!reply || reply.value().status != SHOAL_STATUS_OK) fail("an ask has failed");
      asks.add(steady_ns() - asked_ns);
      --unanswered_;
    };
    send();
    sender_.flush();
  }

  void drain() {
    lanes_->ask(lanes_->make(vehicle, ids_.front(), "trip", std::string(trip)));
    if (!comes_true([this] { return unanswered_ == 0; })) fail("asks got no answer");
  }

  LocalLanes* lanes_;
  Sender sender_;
  engine::Message message_;
  std::vector<std::string> ids_;
  std::uint32_t next_ = 0;
  std::atomic<std::uint32_t> unanswered_{0};
};

// Begins the replacement. The condition holds when it has ended.
Until replace(LocalLanes& lanes) {
  lanes.begin_replacement(vehicle);
  return [&lanes] { return lanes.try_end_replacement(vehicle); };
}

// Milliseconds to save, construct, load and destroy one object for each vehicle.
double switch_at_once_ms(const modules::Behaviour& type) {
  const std::size_t stride = (type.slot_bytes() + sizeof(std::max_align_t) - 1) / sizeof(std::max_align_t);
  std::vector<std::max_align_t> from(stride * vehicle_count);
  std::vector<std::max_align_t> to(from.size());
  shoal_turn turn{};
  turn.size = sizeof turn;
  const auto require = [](shoal_status status) {
    if (status != SHOAL_STATUS_OK) fail("the module has failed in the bare loop");
  };
  for (std::size_t at = 0; at < from.size(); at += stride) {
    require(type.construct(&from[at], &turn));
    require(type.receive(&from[at], &turn, 0, to_bytes(trip)));
  }
  std::vector<std::uint8_t> state;
  const std::int64_t began_ns = steady_ns();
  for (std::size_t at = 0; at < from.size(); at += stride) {
    state.clear();
    require(type.save_as(&from[at], type.state_version(), state));
    require(type.construct(&to[at], &turn));
    require(type.load(&to[at], type.state_version(), {state.data(), state.size()}));
    type.destroy(&from[at]);
  }
  const std::int64_t elapsed_ns = steady_ns() - began_ns;
  for (std::size_t at = 0; at < to.size(); at += stride) type.destroy(&to[at]);
  return static_cast<double>(elapsed_ns) / 1e6;
}

Figures measure_pause(const LocalLanes::Options& options) {
  LocalLanes lanes(options);
  Traffic traffic(lanes);
  const double half_rate = traffic.saturate(for_ns(baseline_ns)) / 2;
  Latencies asks;
  traffic.throttle(half_rate, asks, replace(lanes));
  return {asks.us(1) / 1e3, switch_at_once_ms(lanes.type(vehicle).behaviour)};
}

Figures measure_durable_p99(LocalLanes::Options options, const std::filesystem::path& directory) {
  const auto opened = value_of(journal::open_rocks_state_store({(directory / "store").string()}));
  options.journal = directory / "journal";
  options.store = opened.store.get();
  LocalLanes lanes(options);
  Traffic traffic(lanes);
  const double half_rate = traffic.saturate(for_ns(baseline_ns)) / 2;
  Latencies without;
  traffic.throttle(half_rate, without, for_ns(3 * baseline_ns));
  Latencies during;
  traffic.throttle(half_rate, during, replace(lanes));
  return {during.us(0.99) / 1e3, without.us(0.99) / 1e3};
}

Figures measure_throughput(const LocalLanes::Options& options) {
  LocalLanes lanes(options);
  Traffic traffic(lanes);
  const double before = traffic.saturate(for_ns(3 * baseline_ns));
  return {traffic.saturate(replace(lanes)), before};
}

Figures measure_swap_row(const std::string& row, const std::filesystem::path& module,
                         const std::filesystem::path& directory) {
  LocalLanes::Options options;
  options.module = module;
  options.shards = shard_count;
  if (row == "pause") return measure_pause(options);
  if (row == "durable_p99") return measure_durable_p99(options, directory);
  if (row == "throughput") return measure_throughput(options);
  fail("no such row: " + row);
}

}  // namespace

}  // namespace shoal::bench

int main(int argument_count, char** arguments) {
  if (argument_count != 4) shoal::bench::fail("usage: bench_swap MODULE DIRECTORY ROW");
  const auto figures = shoal::bench::measure_swap_row(arguments[3], arguments[1], arguments[2]);
  std::printf("%.3f %.3f\n", figures.value, figures.floor);
}

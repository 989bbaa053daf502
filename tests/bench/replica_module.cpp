// The module of the rows of replicas. A `model` is replicated, and the `writer` changes it. The `probe` takes
// times on a reading host, and `joined` counts records like `counted`, with a read for each.

#include <algorithm>
#include <cstdint>
#include <random>
#include <stdexcept>
#include <string>
#include <unordered_map>
#include <vector>

#include "latency.hpp"
#include "shoal/json.hpp"
#include "shoal/msgpack.hpp"
#include "shoal/shoal.hpp"

namespace {

using namespace std::chrono_literals;
using shoal::bench::steady_ns;

constexpr std::size_t padding_bytes = 100;  // with its id, an entity has about 130 bytes

struct Get {};

struct Version {
  std::uint64_t version = 0;
  SHOAL_FIELDS(Version, version)
};

struct Model {
  std::uint64_t version = 0;
  std::string padding = std::string(padding_bytes, 'x');
  SHOAL_FIELDS(Model, version, padding)

  void on(shoal::Context& ctx, const Version& next) {
    version = next.version;
    ctx.reply(next);
  }
};

// The models `first` to `first` + `count` - 1.
struct Range {
  std::uint64_t first = 0;
  std::uint64_t count = 0;
  SHOAL_FIELDS(Range, first, count)
};

// Every `interval_ms`, the next `changes` of `models` models change.
struct Churn {
  std::uint64_t models = 1;
  std::uint64_t changes = 1;
  std::int64_t interval_ms = 10;
  SHOAL_FIELDS(Churn, models, changes, interval_ms)
};

// When each version was acknowledged or read, on the machine's steady clock.
struct Times {
  std::vector<std::uint64_t> versions;
  std::vector<std::int64_t> times_ns;
  SHOAL_FIELDS(Times, versions, times_ns)

  void add(std::uint64_t version) {
    versions.push_back(version);
    times_ns.push_back(steady_ns());
  }
};

class Writer {
 public:
  void on(shoal::Context& ctx, const Range& range) {
    for (std::uint64_t id = range.first; id < range.first + range.count; ++id)
      ctx.tell({"model", std::to_string(id)}, "set", Version{});
    ctx.reply(range);
  }
  void on(shoal::Context& ctx, const Churn& churn) {
    churn_ = churn;
    const shoal::Milliseconds interval{churn.interval_ms};
    ctx.set_timer("churn", {.delay = interval, .interval = interval});
    ctx.reply(churn);
  }
  void on_timer(shoal::Context& ctx, const shoal::Timer&) {
    for (std::uint64_t change = 0; change < churn_.changes; ++change) {
      ++version_;
      ctx.ask({"model", std::to_string(version_ % churn_.models)}, "set", Version{version_});
    }
  }
  void on_reply(shoal::Context&, const shoal::Reply& reply) { replies_.add(reply.as<Version>().version); }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(replies_); }

 private:
  Churn churn_;
  std::uint64_t version_ = 0;
  Times replies_;
};

struct Costs {
  double read_ns = 0;  // of ctx.read
  double find_ns = 0;  // of std::unordered_map::find
  double fill_ns = 0;  // of filling that map
  SHOAL_FIELDS(Costs, read_ns, find_ns, fill_ns)
};

class Probe {
 public:
  void on(shoal::Context& ctx, const shoal::Change& change) {
    if (const auto* model = ctx.read<Version>(change.type, change.id)) reads_.add(model->version);
  }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(reads_); }

  // Looks up the models in random order, about two million times each way.
  void on(shoal::Context& ctx, const Range& range) const {
    std::vector<std::string> ids;
    for (std::uint64_t id = range.first; id < range.first + range.count; ++id)
      ids.push_back(std::to_string(id));
    std::unordered_map<std::string, Model> map;
    const std::int64_t began_ns = steady_ns();
    for (const std::string& id : ids) map.try_emplace(id);
    const auto fill_ns = static_cast<double>(steady_ns() - began_ns);
    std::ranges::shuffle(ids, std::mt19937(1));
    const auto read = [&](const std::string& id) { return ctx.read<Version>("model", id)->version; };
    const auto find = [&](const std::string& id) { return map.find(id)->second.version; };
    for (const std::string& id : ids) read(id);  // decodes them
    ctx.reply(Costs{mean_ns(ids, read), mean_ns(ids, find), fill_ns});
  }

 private:
  template <class LookUp>
  static double mean_ns(const std::vector<std::string>& ids, const LookUp& look_up) {
    const std::size_t rounds = 2'000'000 / ids.size();
    std::uint64_t sum = 0;
    const std::int64_t began_ns = steady_ns();
    for (std::size_t round = 0; round < rounds; ++round) {
      for (const std::string& id : ids) sum += look_up(id);
    }
    if (sum != 0) throw std::logic_error("a model has changed during the measurement");
    return static_cast<double>(steady_ns() - began_ns) / static_cast<double>(rounds * ids.size());
  }

  Times reads_;
};

struct Joined {
  std::uint64_t records = 0;
  std::uint64_t bytes = 0;
  std::uint64_t matches = 0;
  SHOAL_FIELDS(Joined, records, bytes, matches)

  void on(shoal::Context& ctx, const shoal::Raw& record) {
    ++records;
    bytes += record.data.size();
    // The number in the record's key selects the model.
    const std::string_view number = ctx.id().substr(ctx.id().find_first_of("0123456789"));
    if (ctx.read<Version>("model", number) != nullptr) ++matches;
  }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(matches); }
};

}  // namespace

SHOAL_MODULE("replica_bench", "1.0.0", shoal::entity<Model>("model").on<Version>("set", shoal::msgpack),
             shoal::entity<Writer>("writer")
                 .on<Range>("load", shoal::json)
                 .on<Churn>("churn", shoal::json)
                 .on<Get>("get", shoal::json)
                 .sends(shoal::msgpack),
             shoal::entity<Probe>("probe")
                 .on<shoal::Change>("changed", shoal::json)
                 .on<Range>("measure", shoal::json)
                 .on<Get>("get", shoal::json),
             shoal::entity<Joined>("joined")
                 .on<shoal::Raw>("record", shoal::raw)
                 .on<Get>("get", shoal::json)
                 .state(shoal::msgpack))

// The module of the Kafka rows. `counted` counts its records and bytes: it costs one call through the ABI.
// `copied` emits each record as it came. `timed` takes the time since a record was sent. `rekeyed`
// tells each record to a `counted` of another id. `enriched` asks a `table` entity, and emits in `on_reply`.
// The flow `copying` emits each record as it came, and the flow `asking` does so after an ordered ask.

#include <chrono>
#include <cstdint>
#include <string>

#include "latency.hpp"
#include "shoal/json.hpp"
#include "shoal/msgpack.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Counted {
  std::uint64_t records = 0;
  std::uint64_t bytes = 0;
  SHOAL_FIELDS(Counted, records, bytes)

  void on(shoal::Context&, const shoal::Raw& record) {
    ++records;
    bytes += record.data.size();
  }
};

struct Copied {
  void on(shoal::Context& ctx, const shoal::Raw& record) const { ctx.emit("copies", ctx.id(), record); }
};

// Like Copied, but with a state, so that it can be durable.
struct Relayed {
  std::uint64_t records = 0;
  SHOAL_FIELDS(Relayed, records)

  void on(shoal::Context& ctx, const shoal::Raw& record) {
    ++records;
    ctx.emit("copies", ctx.id(), record);
  }
};

// An id whose shard is independent of the sender's.
std::string other_id(const shoal::Context& ctx) { return std::string(ctx.id()) + '#'; }

struct Rekeyed {
  std::uint64_t records = 0;
  SHOAL_FIELDS(Rekeyed, records)

  void on(shoal::Context& ctx, const shoal::Raw& record) {
    ++records;
    ctx.tell({"counted", other_id(ctx)}, "record", record);
  }
};

struct Table {
  std::string row = std::string(90, 'v');  // as long as a record's value
  SHOAL_FIELDS(Table, row)

  void on(shoal::Context& ctx, const shoal::Raw&) const { ctx.reply(shoal::Raw{row}); }
};

struct Enriched {
  std::uint64_t records = 0;
  SHOAL_FIELDS(Enriched, records)

  void on(shoal::Context& ctx, const shoal::Raw&) {
    ++records;
    ctx.ask({"table", other_id(ctx)}, "get", shoal::Raw{""}, {.timeout = std::chrono::minutes{1}});
  }
  void on_reply(shoal::Context& ctx, const shoal::Reply& reply) const {
    if (reply.ok()) ctx.emit("copies", ctx.id(), shoal::Raw{reply.body()});
  }
};

struct Copying {
  void on(shoal::Context& ctx, const shoal::Raw& record) const {
    ctx.emit("copies", ctx.record()->key(), record);
  }
};

struct Asking {
  void on(shoal::Context& ctx, const shoal::Raw&) const {
    ctx.ask({"table", *ctx.record()->key()}, "get", shoal::Raw{""}, {.parallelism = 256});
  }
  void on_reply(shoal::Context& ctx, const shoal::Reply& reply) const {
    if (reply.ok()) ctx.emit("copies", ctx.record()->key(), shoal::Raw{reply.body()});
  }
};

// Of all entities.
struct Shared {
  explicit Shared(const shoal::Config&) {}
  shoal::bench::Latencies latencies;
};

struct Reset {};
struct Get {};
struct Summary {
  std::uint64_t records = 0;
  double p50_us = 0;
  double p99_us = 0;
  SHOAL_FIELDS(Summary, records, p50_us, p99_us)
};

struct Timed {
  void on(shoal::Context& ctx, const shoal::Raw& record) const {
    const std::int64_t sent = shoal::bench::written_ns(record.data.data());
    ctx.shared<Shared>().latencies.add(shoal::bench::steady_ns() - sent);
  }
  void on(shoal::Context& ctx, const Reset&) const { ctx.shared<Shared>().latencies.reset(); }
  void on(shoal::Context& ctx, const Get&) const {
    const shoal::bench::Latencies& latencies = ctx.shared<Shared>().latencies;
    ctx.reply(Summary{latencies.total(), latencies.us(0.5), latencies.us(0.99)});
  }
};

}  // namespace

SHOAL_MODULE("kafka_bench", "1.0.0", shoal::shared<Shared>(),
             shoal::entity<Counted>("counted").state(shoal::msgpack).on<shoal::Raw>("record", shoal::raw),
             shoal::entity<Copied>("copied").on<shoal::Raw>("record", shoal::raw),
             shoal::entity<Relayed>("relayed").state(shoal::msgpack).on<shoal::Raw>("record", shoal::raw),
             shoal::entity<Rekeyed>("rekeyed").state(shoal::msgpack).on<shoal::Raw>("record", shoal::raw),
             shoal::entity<Table>("table").state(shoal::msgpack).on<shoal::Raw>("get", shoal::raw),
             shoal::entity<Enriched>("enriched").state(shoal::msgpack).on<shoal::Raw>("record", shoal::raw),
             shoal::entity<Copying>("copying").on<shoal::Raw>("record", shoal::raw),
             shoal::entity<Asking>("asking").on<shoal::Raw>("record", shoal::raw),
             shoal::entity<Timed>("timed")
                 .on<shoal::Raw>("record", shoal::raw)
                 .on<Reset>("reset", shoal::json)
                 .on<Get>("get", shoal::json)
                 .state(shoal::raw))

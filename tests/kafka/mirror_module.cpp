// The type `mirror` emits all that it sees of each record as JSON. Requires: keys, values and headers are
// text.

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

using Text = std::optional<std::string>;

struct Seen {
  std::int64_t offset = 0;
  std::int64_t timestamp_ms = 0;
  Text key;
  Text value;
  std::vector<std::pair<std::string, Text>> headers;
  SHOAL_FIELDS(Seen, offset, timestamp_ms, key, value, headers)
};

struct Mirror {
  SHOAL_FIELDS(Mirror)

  void on(shoal::Context& ctx, const shoal::Raw&) const { show(ctx); }
  void on(shoal::Context& ctx, shoal::Tombstone) const { show(ctx); }

  static void show(shoal::Context& ctx) {
    const shoal::Record record = ctx.record().value();
    const auto time = record.timestamp();
    Seen seen{record.offset(),
              time ? time->time_since_epoch().count() : -1,
              Text(record.key()),
              Text(record.value()),
              {}};
    for (std::uint32_t index = 0; const auto header = record.header(index); ++index)
      seen.headers.emplace_back(header->name(), header->value());
    ctx.emit("out", ctx.id(), seen);
  }
};

}  // namespace

SHOAL_MODULE(
    "mirror", "1",
    shoal::entity<Mirror>("mirror").on<shoal::Raw>("record", shoal::raw).sends(shoal::json).state(shoal::raw))

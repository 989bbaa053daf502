// The examples of docs/guide/alpakka.md. Each flow reads text, and writes text to the sink `out`.

#include <chrono>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Copy {
  void on(shoal::Context& ctx, const shoal::Raw& value) const { ctx.emit("out", ctx.record()->key(), value); }
};

struct Split {
  void on(shoal::Context& ctx, const shoal::Raw& line) const {
    std::istringstream words{std::string(line.data)};
    for (std::string word; words >> word;) ctx.emit("out", word, shoal::Raw{word});
  }
};

struct See {};

struct Seen {
  bool seen = false;
  SHOAL_FIELDS(Seen, seen)

  void on(shoal::Context& ctx, const See&) { ctx.reply(std::exchange(seen, true)); }
};

struct Deduplicate {
  void on(shoal::Context& ctx, const shoal::Raw& id) const {
    ctx.ask<Seen, &Deduplicate::checked>(id.data, See{},
                                         {.timeout = std::chrono::minutes{1}, .parallelism = 64});
  }
  void checked(shoal::Context& ctx, const shoal::Answer<bool>& seen) const {
    if (!seen.value()) ctx.emit("out", ctx.record()->key(), shoal::Raw{*ctx.record()->value()});
  }
};

class Listener {
 public:
  explicit Listener(const shoal::Config& config) : host_(config.host()) {}

  void start_offsets(std::string_view, std::string_view topic,
                     std::span<shoal::PartitionOffset> partitions) const {
    log("assigned", topic, partitions);
  }
  void released(std::string_view, std::string_view topic,
                std::span<const shoal::PartitionOffset> partitions) const {
    log("revoked", topic, partitions);
  }
  void lost(std::string_view, std::string_view topic,
            std::span<const shoal::PartitionOffset> partitions) const {
    log("lost", topic, partitions);
  }

 private:
  void log(std::string_view event, std::string_view topic,
           std::span<const shoal::PartitionOffset> partitions) const {
    for (const shoal::PartitionOffset& one : partitions) {
      std::ostringstream text;
      text << "listener: " << event << ' ' << topic << '/' << one.partition();
      host_.log(shoal::LogLevel::info, text.str());
    }
  }

  shoal::Host host_;
};

}  // namespace

SHOAL_MODULE("stream-patterns", "1.0.0", shoal::shared<Listener>(),
             shoal::entity<Copy>("copy").on<shoal::Raw, void>("text", shoal::raw),
             shoal::entity<Split>("split").on<shoal::Raw, void>("text", shoal::raw),
             shoal::entity<Deduplicate>("deduplicate")
                 .on<shoal::Raw, void>("text", shoal::raw)
                 .sends(shoal::json)
                 .on_reply<&Deduplicate::checked>("checked")
                 .on_reply<&Deduplicate::checked>(0),  // for the asks that were made without a handler's name
             shoal::entity<Seen>("seen").on<See, bool>("see", shoal::json))

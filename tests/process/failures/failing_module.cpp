// The module "trouble", type "trouble": an entity that fails, whose turn does not end, or which ends the
// process by a signal, when it is told so. The module itself does not end before somebody has opened and
// closed the fifo of its setting `fifo_at_end`, nor does it begin before that of `fifo_at_begin`.
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>

#include "shoal/shoal.hpp"

namespace {

struct Fail {
  std::string_view why;
};
struct Block {
  std::string_view fifo;
};
struct BlockAtStop {
  std::string_view fifo;
};
struct Passivate {
  std::string_view nothing;
};
struct Linger {
  std::string_view nothing;
};
struct Crash {
  std::string_view how;  // anything with one of the words below in it
};
struct Ping {
  std::string_view nothing;
};

// Ends when somebody opens the other end of the fifo and closes it.
void block_on(const std::string& path) {
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(path.c_str(), "r"), &std::fclose);
  if (!file) throw std::runtime_error("no such fifo: " + path);
  while (std::fgetc(file.get()) != EOF) {
  }
}

// Needs more of the stack than there is.
std::size_t overflow(std::size_t depth) {
  if (depth == std::string_view::npos) return 0;
  volatile char page[4096];
  page[0] = static_cast<char>(depth);
  return overflow(depth + 1) + static_cast<std::size_t>(page[0]);
}

void crash(const shoal::Host& host, const Crash& message) {
  for (int line = 1; line <= 1'000; ++line) host.log(shoal::LogLevel::info, "line " + std::to_string(line));
  if (message.how.find("abort") != message.how.npos) std::abort();
  if (message.how.find("overflow") != message.how.npos) overflow(0);
}

struct Whole {
  explicit Whole(const shoal::Config& config)
      : host(config.host()), fifo_at_end(config.get<std::string>("fifo_at_end").value_or("")) {
    const std::string fifo_at_begin = config.get<std::string>("fifo_at_begin").value_or("");
    if (!fifo_at_begin.empty()) block_on(fifo_at_begin);
    config.host().counter("made_total", "Times that the module was made.").add(1);
    const auto callers = config.host().counter("calls_total", "Calls by their caller.", {"caller"});
    for (int left = config.get<int>("callers").value_or(0); left > 0; --left)
      callers.with("\"\n" + std::to_string(left)).add();
  }
  void quiesce() const {
    if (!fifo_at_end.empty()) block_on(fifo_at_end);
  }
  shoal::Host host;
  std::string fifo_at_end;
};

// Its turns may block.
struct Crashing {
  void on(shoal::Context&, const Fail& message) { throw std::runtime_error(std::string(message.why)); }
  void on(shoal::Context& ctx, const Crash& message) { crash(ctx.shared<Whole>().host, message); }
};

struct Failing {
  std::string fifo_at_stop;

  void on(shoal::Context&, const Fail& message) { throw std::runtime_error(std::string(message.why)); }
  void on(shoal::Context& ctx, const Block& message) {
    block_on(std::string(message.fifo));
    ctx.reply(shoal::Raw{"done"});
  }
  void on(shoal::Context& ctx, const BlockAtStop& message) {
    fifo_at_stop = message.fifo;
    ctx.reply(shoal::Raw{"done"});
  }
  void on(shoal::Context& ctx, const Passivate&) {
    ctx.reply(shoal::Raw{"bye"});
    ctx.passivate();
  }
  void on(shoal::Context&, const Linger&) {}
  void on(shoal::Context& ctx, const Crash& message) { crash(ctx.shared<Whole>().host, message); }
  void on(shoal::Context& ctx, const Ping&) { ctx.reply(shoal::Raw{"pong"}); }
  void on_stop(shoal::Context&, shoal::StopReason) {
    if (!fifo_at_stop.empty()) block_on(fifo_at_stop);
  }
};

}  // namespace

SHOAL_MODULE("trouble", "1.2.3", shoal::shared<Whole>(),
             shoal::entity<Failing>("trouble")
                 .on<Fail>("fail", shoal::raw)
                 .on<Block>("block", shoal::raw)
                 .on<BlockAtStop>("block_at_stop", shoal::raw)
                 .on<Passivate>("passivate", shoal::raw)
                 .on<Linger>("linger", shoal::raw)
                 .on<Crash>("crash", shoal::raw)
                 .on<Ping>("ping", shoal::raw),
             shoal::entity<Crashing>("trouble-blocking")
                 .on<Fail>("fail", shoal::raw)
                 .on<Crash>("crash", shoal::raw)
                 .blocking())

#include "host/strategies/serve.hpp"

#include <fcntl.h>
#include <fmt/core.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <string>
#include <utility>

#include "host/modules/config_view.hpp"
#include "host/modules/generation.hpp"
#include "host/process/child_process.hpp"
#include "host/process/exit_code.hpp"
#include "host/process/version.hpp"
#include "host/strategies/frame.hpp"
#include "shoal/allocation_json.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/configured_strategy.hpp"

namespace shoal::strategies {

namespace {

// The child's end of the channel. The process ends when the other end is closed.
class HostChannel {
 public:
  std::string receive() {
    const FrameHead head = head_of(read(sizeof(FrameHead)));
    exchange_ = head.exchange;
    return read(head.text_bytes);
  }

  void answer(std::string_view text) const {
    if (::getpid() != own_id_) std::_Exit(process::exit_ok);  // a fork of the strategy returned here too
    std::string bytes;
    append_frame(bytes, exchange_, text);
    if (!process::send_to_parent(bytes)) std::_Exit(process::exit_failed);
  }

 private:
  std::string read(std::size_t count) {
    while (unread_.size() < count) {
      if (!process::receive_from_parent(unread_)) std::_Exit(process::exit_failed);
    }
    std::string bytes = std::exchange(unread_, unread_.substr(count));
    bytes.resize(count);
    return bytes;
  }

  const pid_t own_id_ = ::getpid();
  std::uint64_t exchange_ = 0;
  std::string unread_;
};

void prepare_process() {
  ::prctl(PR_SET_NAME, "shoal-strategy");
  // A service manager, or `pkill shoal`, sends these signals to all processes. They are ignored, because the
  // host terminates this process when it stops.
  for (const int signal : {SIGHUP, SIGINT, SIGTERM}) ::signal(signal, SIG_IGN);
  // Core dumps are disabled, because one takes seconds and could be written for every request. A limit of 1
  // byte, unlike 0, also suppresses dumps that are piped to a handler program.
  rlimit core{};
  ::getrlimit(RLIMIT_CORE, &core);
  core.rlim_cur = std::min<rlim_t>(1, core.rlim_max);
  ::setrlimit(RLIMIT_CORE, &core);
  std::ofstream("/proc/self/oom_score_adj") << 1'000;  // the OOM killer picks this before the host
  std::setvbuf(stdout, nullptr, _IONBF, 0);
}

void print_log_line(shoal_log_level, std::string_view, std::string_view text) {
  std::fprintf(stderr, "%.*s\n", static_cast<int>(text.size()), text.data());
}

struct Served {
  std::shared_ptr<modules::Generation> generation;
  const shoal_strategy* table = nullptr;
};

Result<Served> load_strategy(HostChannel& channel, std::string_view name) {
  const std::string source = channel.receive();
  const std::filesystem::path copy = channel.receive();
  const config::ModuleTable module_config{channel.receive()};
  SHOAL_TRY(file, modules::read_module_copy(copy));
  file.source = source;
  SHOAL_TRY(generation, modules::Generation::open(file, {modules::GenerationNumber{1}, copy.parent_path(),
                                                         process::version, print_log_line, "TMPDIR"}));
  SHOAL_TRYV(generation->init(module_config));
  SHOAL_TRY(tables, generation->strategies());
  std::string names;
  for (const shoal_strategy* table : tables) {
    if (table->name == name || (name.empty() && tables.size() == 1)) return Served{generation, table};
    names += (names.empty() ? "" : ", ") + std::string(table->name);
  }
  const std::string about = modules::about_file(source);
  if (tables.empty()) return error(ErrorCode::not_found, "{}the module has no strategies", about);
  return error(ErrorCode::not_found, "{}{}: specify one of {}", about,
               name.empty() ? "it has several strategies" : fmt::format("it has no strategy {}", name),
               names);
}

AllocationAnswer answer_of(const Served& served, const std::string& settings, const AllocationView& view) {
  const auto table = modules::ConfigView::parse({settings});
  SHOAL_ASSERT(table.has_value());
  try {
    const ConfiguredStrategy strategy(*served.table, served.generation->instance(), *table.value()->abi());
    return settled(view, [&](const AllocationView& asked) { return strategy.ask(asked); });
  } catch (const std::bad_alloc&) {
    return AllocationAnswer::dropped(AllocationFault::memory, "it ran out of memory");
  } catch (const std::exception& thrown) {
    return AllocationAnswer::dropped(AllocationFault::failed,
                                     fmt::format("it threw an exception: {}", thrown.what()));
  } catch (...) {
    return AllocationAnswer::dropped(AllocationFault::failed,
                                     "it threw an exception that is not a std::exception");
  }
}

}  // namespace

void serve_if_asked(int argument_count, char** arguments) {
  if (argument_count != 3 || std::string_view(arguments[1]) != serve_word) return;
  if (::fcntl(process::channel_in_child, F_SETFD, FD_CLOEXEC) != 0) {
    std::fputs("this command is internal to the host: try 'shoal strategy plan TYPE --module FILE'\n",
               stderr);
    std::_Exit(process::exit_usage);
  }
  prepare_process();
  HostChannel channel;
  const Result<Served> served = load_strategy(channel, arguments[2]);
  if (!served) {
    channel.answer(not_initialized_mark + served.error().message);
    channel.receive();  // the host kills this process after reading the answer
    std::_Exit(process::exit_failed);
  }
  channel.answer(initialized_mark + std::string(served.value().table->name));
  for (;;) {
    const std::string settings = channel.receive();
    const AllocationView view = view_from_json(channel.receive());
    channel.answer(answer_to_json(answer_of(served.value(), settings, view)));
  }
}

}  // namespace shoal::strategies

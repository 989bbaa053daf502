#include "host/engine/turns/crash_report.hpp"

#include <dlfcn.h>
#include <execinfo.h>
#include <fcntl.h>
#include <link.h>
#include <poll.h>
#include <setjmp.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <charconv>
#include <cstdint>
#include <cstdlib>
#include <span>
#include <string_view>

#include "host/engine/turns/turn.hpp"
#include "host/engine/turns/turn_identity.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t stack_bytes = 64 * 1024;
constexpr int frames_max = 128;
constexpr int report_timeout_ms = 10'000;

constexpr std::size_t hash_digits = 64;

// A node of a list that never shrinks, because a generation stays mapped and may have left threads behind.
struct MappedGeneration {
  std::string path;
  std::string label;
  const MappedGeneration* next;
};

// What ends the process.
struct Fault {
  CrashKind kind = CrashKind::signal;
  std::string_view name;    // of the signal or the function
  bool is_foreign = false;  // a signal from another process, which may hit any turn
};

// A signal handler takes no user arguments, so its data is global.
pid_t own_pid = 0;
int crash_file = -1;
int crashed_modules_file = -1;
bool (*await_log_lines)() = nullptr;
std::uint64_t own_process = 0;
std::array<char, crash_name_bytes_max + 1> own_member{};
constinit std::atomic<int> notice_socket{-1};
sigjmp_buf after_stack_walk;
constinit std::atomic<bool> is_walking_stack{false};
constinit std::atomic<pid_t> reporting_thread{0};
constinit std::atomic<const MappedGeneration*> newest_generation{nullptr};
constinit std::atomic<std::uint64_t> hang_progress{0};
constinit std::atomic<std::int64_t> hang_since_unix_ms{0};
constinit thread_local TurnWatch* watch_of_thread = nullptr;

// A text buffer that does not allocate, and truncates what does not fit. It is as large as an atomic pipe
// write.
class Text {
 public:
  Text& operator<<(std::string_view more) {
    const std::size_t size = std::min(more.size(), text_.size() - size_);
    std::copy_n(more.data(), size, text_.data() + size_);
    size_ += size;
    return *this;
  }
  Text& operator<<(std::int64_t number) {
    std::array<char, 20> digits;
    const char* end = std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr;
    return *this << std::string_view(digits.data(), static_cast<std::size_t>(end - digits.data()));
  }
  // Adds an id, percent-encoded as in URLs.
  Text& add_id(std::string_view id) {
    constexpr std::string_view hex_digits = "0123456789ABCDEF";
    constexpr std::string_view signs = "-._~!$&'()*+,;=:@";
    for (const char byte : id) {
      const auto value = static_cast<unsigned char>(byte);
      const bool is_plain = (byte >= '0' && byte <= '9') || (byte >= 'a' && byte <= 'z') ||
                            (byte >= 'A' && byte <= 'Z') || signs.find(byte) != signs.npos;
      if (is_plain) {
        *this << std::string_view(&byte, 1);
      } else {
        *this << "%" << hex_digits.substr(value >> 4, 1) << hex_digits.substr(value & 15, 1);
      }
    }
    return *this;
  }
  void write_to(int descriptor) const {
    [[maybe_unused]] const ssize_t written = ::write(descriptor, text_.data(), size_);
  }

 private:
  std::array<char, 2'048> text_;
  std::size_t size_ = 0;
};

void note_module(std::string_view label, std::int64_t unix_ms) {
  if (label.empty()) return;
  Text line;
  line << unix_ms << " " << label << "\n";
  line.write_to(crashed_modules_file);
}

// A module's files are in or below an entry whose name begins with the module's hash.
std::string_view hash_in(std::string_view path) {
  for (int level = 0; level < 3 && !path.empty(); ++level) {
    const std::size_t slash = path.rfind('/');
    const std::string_view name = path.substr(slash + 1);
    if (std::min(name.find_first_not_of("0123456789abcdef"), name.size()) == hash_digits)
      return name.substr(0, hash_digits);
    path = path.substr(0, slash);
  }
  return {};
}

// `_dl_find_object` takes no lock.
[[gnu::noinline]] std::string_view walk_to_module() {
  std::string_view hash;
  std::array<void*, frames_max> frames{};
  const int count = ::backtrace(frames.data(), frames_max);
  for (void* const frame : std::span(frames).first(static_cast<std::size_t>(count))) {
    dl_find_object found{};
    if (::_dl_find_object(frame, &found) != 0) continue;
    const std::string_view path = found.dlfo_link_map->l_name;
    for (const MappedGeneration* known = newest_generation; known != nullptr; known = known->next) {
      if (known->path == path) return known->label;
    }
    if (const std::string_view outer = hash_in(path); !outer.empty()) hash = outer;
  }
  return hash;
}

// Returns the label of the innermost module on the stack, or an empty text. A corrupt stack faults again, and
// the handler then jumps back here.
[[gnu::noinline]] std::string_view module_on_stack() {
  if (crashed_modules_file < 0) return {};
  if (sigsetjmp(after_stack_walk, 1) != 0) return {};
  is_walking_stack = true;
  const std::string_view label = walk_to_module();
  is_walking_stack = false;
  return label;
}

void add_turn(Text& text, const TurnWatch::Snapshot& current, const Turn& turn) {
  const modules::KnownType& type = *turn.options().catalogue->at(current.type).type;
  if (const shoal_record* record = turn.abi()->record; record != nullptr && current.id_bytes == 0) {
    text << " while converting the record at offset " << record->offset << " of " << to_view(record->topic)
         << "/" << std::int64_t{record->partition} << " for type " << type.name;
    return;
  }
  if (turn.input().phase() == SHOAL_PHASE_BATCH) {
    text << " in a batch of type " << type.name;
    return;
  }
  text << " in a turn of type " << type.name << ", entity ";
  text.add_id(current.id());
  if (current.id().size() < current.id_bytes) {
    text << "... (" << static_cast<std::int64_t>(current.id_bytes) << " bytes)";
  }
  if (const modules::EntityType* runs = turn.entity().type; runs != nullptr && runs->number == type.number) {
    text << ", module " << runs->module_id << " " << runs->module_version;
  }
  if (const shoal_record* record = turn.abi()->record) {
    text << ", caused by the record at offset " << record->offset << " of " << to_view(record->topic) << "/"
         << std::int64_t{record->partition};
  } else if (const Envelope* message = turn.message()) {
    if (const modules::MessageType* known = type.find_any_message(message->message()))
      text << (message->asker().is_set() ? ", caused by the ask '" : ", caused by the tell '") << known->name
           << "'";
  }
}

void publish_crash(const CrashView& crash) {
  std::array<char, crash_bytes_max> bytes;
  journal::FieldWriter writer(bytes.data());
  put_crash(writer, crash);
  const auto size = static_cast<std::size_t>(writer.end() - bytes.data());
  [[maybe_unused]] const ssize_t written = ::write(crash_file, bytes.data(), size);
  pollfd notice{notice_socket, POLLIN, 0};
  if (::write(notice.fd, bytes.data(), size) > 0)
    ::poll(&notice, 1, static_cast<int>(crash_notice_timeout.count()));
}

// A stalled reader of stderr must not keep the process alive.
void write_line(const Text& text) {
  pollfd writable{STDERR_FILENO, POLLOUT, 0};
  if (::poll(&writable, 1, 0) == 1) text.write_to(STDERR_FILENO);
}

void print_crash(const Fault& fault) {
  constexpr std::array<std::string_view, 3> prefixes{"SIG", "a call of ", "a hang beyond "};
  Text text;
  text << "shoal: " << prefixes[static_cast<std::size_t>(fault.kind)] << fault.name << " ends this process";
  const auto current = watch_of_thread == nullptr ? std::nullopt : watch_of_thread->current();
  if (const auto* access = watch_of_thread == nullptr ? nullptr : watch_of_thread->state_access()) {
    text << " while accessing the state of an entity: type " << access->type->name << ", entity ";
    text.add_id(access->id.substr(0, TurnWatch::shown_id_bytes_max));
  } else if (current) {
    add_turn(text, *current, watch_of_thread->turn());
  } else {
    std::array<char, 16> thread{};
    ::prctl(PR_GET_NAME, thread.data());
    text << " outside of any turn, in thread " << thread.data();
  }
  text << "\n";
  await_log_lines();
  write_line(text);
}

// Uses only async-signal-safe calls, and reads only what this thread itself has written.
void report_crash(const Fault& fault) {
  timespec now{};
  ::clock_gettime(CLOCK_REALTIME, &now);
  const std::int64_t unix_ms = fault.kind == CrashKind::hang
                                   ? hang_since_unix_ms.load()
                                   : std::int64_t{now.tv_sec} * 1'000 + now.tv_nsec / 1'000'000;
  std::optional<CrashView> crash;
  if (watch_of_thread != nullptr) crash = running_code(*watch_of_thread);
  print_crash(fault);
  // During a switch, the stack shows which of the two generations has crashed.
  std::string_view file = module_on_stack();
  if (file.size() <= hash_digits && crash) file = crash->file;
  note_module(file, unix_ms);
  if (file.empty() || fault.is_foreign) return;
  if (!crash) crash.emplace();
  crash->kind = fault.kind;
  crash->process = own_process;
  crash->unix_ms = unix_ms;
  crash->member = own_member.data();
  crash->file = file;
  publish_crash(*crash);
}

// A bad module often crashes on several lanes at once. The first thread reports, and ends the process; the
// others wait for that, or the next start would not know what to roll back. Afterwards `signal` has its
// default action.
void report_once(const Fault& fault, int signal) {
  pid_t first = 0;
  if (reporting_thread.compare_exchange_strong(first, ::gettid())) {
    report_crash(fault);
  } else if (first != ::gettid()) {
    ::poll(nullptr, 0, report_timeout_ms);
  } else if (is_walking_stack.exchange(false)) {
    ::siglongjmp(after_stack_walk, 1);
  }
  struct sigaction as_before {};
  as_before.sa_handler = SIG_DFL;
  ::sigaction(signal, &as_before, nullptr);
}

void on_crash(int signal, siginfo_t* info, void*) {
  report_once({CrashKind::signal, ::sigabbrev_np(signal), info->si_code <= 0 && info->si_pid != ::getpid()},
              signal);
  // A fault recurs when this returns, but a trap or a signal that was sent does not.
  if (info->si_code <= 0 || signal == SIGTRAP) ::raise(signal);
}

[[noreturn]] void abort_after(const Fault& fault) {
  report_once(fault, SIGABRT);
  std::abort();
}

bool runs_module() {
  return (watch_of_thread != nullptr && running_code(*watch_of_thread)) || !walk_to_module().empty();
}

// This is not SIGABRT, for which the libraries of modules often install their own handler.
int hang_signal() { return SIGRTMIN + 9; }

void on_hang(int) {
  if (watch_of_thread != nullptr && watch_of_thread->progress() == hang_progress && runs_module())
    abort_after({CrashKind::hang, "node.turn_timeout"});
}

// Catches the calls that `crash_on_exit` misses: those within the C library, as in `errx`, and those on a
// thread of a system library. The host itself only exits by returning from `main`.
void on_any_exit() {
  if (::getpid() == own_pid && ::gettid() != own_pid) abort_after({CrashKind::exit, "exit"});
}

}  // namespace

void report_crashes(const CrashReporting& reporting) {
  await_log_lines = reporting.await_log;
  own_pid = ::getpid();
  own_process = reporting.process;
  reporting.member.copy(own_member.data(), crash_name_bytes_max);
  crash_file = ::open(reporting.file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  for (const int signal : {SIGSEGV, SIGABRT, SIGFPE, SIGBUS, SIGILL, SIGTRAP}) {
    struct sigaction action {};
    ::sigaction(signal, nullptr, &action);
    if ((action.sa_flags & SA_SIGINFO) != 0 || action.sa_handler != SIG_DFL) continue;
    action.sa_sigaction = on_crash;
    action.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER;
    ::sigaction(signal, &action, nullptr);
  }
  struct sigaction action {};
  action.sa_handler = on_hang;
  action.sa_flags = SA_ONSTACK | SA_RESTART;
  ::sigaction(hang_signal(), &action, nullptr);
}

void report_crashes_of(const modules::Generation& generation) {
  if (Dl_info mapped{}; ::dladdr(reinterpret_cast<const void*>(generation.module().init), &mapped) != 0)
    newest_generation = new MappedGeneration{mapped.dli_fname, generation.label(), newest_generation};
  // Exit handlers run in reverse order, so this one precedes the destructors of the generation's globals.
  [[maybe_unused]] const int failed = std::atexit(on_any_exit);
}

// A child that a module has forked may exit.
void crash_on_exit(std::string_view function) {
  if (::getpid() == own_pid && runs_module()) abort_after({CrashKind::exit, function});
}

void crash_on_hang(const TurnWatch& watch, const Hang& hang) {
  if (reporting_thread != 0) return;
  hang_progress = hang.progress;
  hang_since_unix_ms = hang.since_unix_ms;
  ::tgkill(own_pid, watch.thread_id(), hang_signal());
}

void send_crash_notice_to(int socket) { notice_socket = socket; }

void report_crashed_modules(const std::filesystem::path& file) {
  void* frame = nullptr;
  ::backtrace(&frame, 1);  // its first call loads the unwinder, which a signal handler must not do
  crashed_modules_file = ::open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
}

CrashWitness::CrashWitness(TurnWatch& watch) {
  watch.set_thread_id(::gettid());
  watch_of_thread = &watch;
  stack_t stack{};
  ::sigaltstack(nullptr, &stack);
  if ((stack.ss_flags & SS_DISABLE) == 0) return;
  stack_ = std::make_unique_for_overwrite<std::byte[]>(stack_bytes);
  stack = {stack_.get(), 0, stack_bytes};
  ::sigaltstack(&stack, nullptr);
}

CrashWitness::~CrashWitness() {
  watch_of_thread->set_thread_id(0);
  watch_of_thread = nullptr;
  if (!stack_) return;
  stack_t none{};
  none.ss_flags = SS_DISABLE;
  ::sigaltstack(&none, nullptr);
}

}  // namespace shoal::engine

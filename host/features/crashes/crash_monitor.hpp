#pragma once
// CrashMonitor owns a host's list of crashes (host/engine/crashes.md). It keeps the list in a file, exchanges
// it with every member that is new or lacks its current version, logs new crashes, and records whether they
// cause a rollback.
//
// This object must outlive the lanes and the OtherMembers that it was given. [control]

#include <atomic>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "host/api/check.hpp"
#include "host/api/health_issue.hpp"
#include "host/engine/turns/crash_board.hpp"
#include "host/loading/module_loading.hpp"
#include "host/services/other_members.hpp"

namespace shoal::control {

// The call between members whose request and response are each an encoded list of crashes.
inline constexpr MemberMethod<management::Nothing, std::string, std::string> crashes_call{"crashes"};

class CrashMonitor {
 public:
  using Clock = std::chrono::steady_clock;

  struct Options {
    std::filesystem::path file;
    std::string member;  // this host's name
    const engine::TypeDirectory* types = nullptr;
    std::function<void()> wake;  // schedules a call of `poll` [any-thread]
  };

  // Reads and compacts the file, so it must precede `engine::report_crashes`. An unreadable or damaged file
  // is only logged.
  explicit CrashMonitor(Options options);

  engine::CrashBoard& board() { return board_; }
  void attach(OtherMembers& others);
  void poll(deployment::Deployer& deployer, Clock::time_point now);
  // Whether, at the last `poll`, an exchange with each reachable member had either succeeded or failed.
  bool has_tried_all() const { return has_tried_all_; }

 private:
  struct Member {
    std::atomic<std::uint64_t> version{0};  // the version that it has acknowledged
    std::atomic<bool> is_tried{false};
    Clock::time_point retry_due{};
  };

  void save(const engine::CrashList& crashes);
  void log_new(const engine::CrashList& crashes);
  void exchange(const management::MemberName& name, std::shared_ptr<Member> member);
  void replicate(Clock::time_point now);

  const Options options_;
  engine::CrashBoard board_;
  engine::CrashList saved_;  // the file's content; guarded by the board's lock
  engine::CrashList logged_;
  OtherMembers* others_ = nullptr;
  std::map<cluster::Uid, std::shared_ptr<Member>> members_;
  bool has_tried_all_ = false;
};

// All members have the same list, and so report the same message, which `shoal why` shows once.
void add_crash_warnings(const engine::CrashList& crashes, const engine::TypeDirectory& types,
                        std::int64_t unix_ms, std::vector<management::HealthIssue>& issues);

struct HostParts;
void add_crashes(HostParts& host, CrashMonitor& crashes);

}  // namespace shoal::control

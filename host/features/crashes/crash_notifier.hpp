#pragma once
// CrashNotifier tells all members what this process was running when it crashed. A signal handler cannot use
// the transport, so it passes the crash to this object's thread, "crash-notice", and waits for the members'
// acknowledgements. At most one instance may exist. [control]

#include <array>
#include <thread>

#include "host/services/other_members.hpp"

namespace shoal::control {

class CrashNotifier {
 public:
  // `others` must outlive this object.
  explicit CrashNotifier(OtherMembers& others);
  ~CrashNotifier();
  CrashNotifier(const CrashNotifier&) = delete;
  CrashNotifier& operator=(const CrashNotifier&) = delete;

 private:
  void run(OtherMembers& others) const;

  std::array<int, 2> sockets_{};  // the signal handler's end, and the thread's
  std::thread thread_;
};

}  // namespace shoal::control

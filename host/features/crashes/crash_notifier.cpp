#include "host/features/crashes/crash_notifier.hpp"

#include <pthread.h>
#include <sys/socket.h>
#include <unistd.h>

#include <future>
#include <vector>

#include "host/engine/turns/crash_report.hpp"
#include "host/features/crashes/crash_monitor.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::control {

CrashNotifier::CrashNotifier(OtherMembers& others) {
  const int made = ::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sockets_.data());
  SHOAL_ASSERT(made == 0);
  thread_ = std::thread([this, &others] { run(others); });
  engine::send_crash_notice_to(sockets_[0]);
}

CrashNotifier::~CrashNotifier() {
  engine::send_crash_notice_to(-1);
  ::shutdown(sockets_[0], SHUT_WR);
  thread_.join();
  for (const int end : sockets_) ::close(end);
}

void CrashNotifier::run(OtherMembers& others) const {
  ::pthread_setname_np(::pthread_self(), "crash-notice");
  std::string notice(engine::crash_bytes_max, '\0');
  ssize_t size = 0;
  do {
    size = ::read(sockets_[1], notice.data(), notice.size());
  } while (size < 0 && errno == EINTR);
  if (size <= 0) return;
  notice.resize(static_cast<std::size_t>(size));
  const auto view = others.view();
  std::vector<std::future<void>> calls;
  for (const host_sharding::ShardingView::Member& member : view->members) {
    if (member.uid == view->self) continue;
    const auto ended = std::make_shared<std::promise<void>>();
    calls.push_back(ended->get_future());
    crashes_call.call(others.calls(), name_in(*view, member.uid), {}, notice, engine::crash_notice_timeout,
                      [ended](const Result<std::string>&) { ended->set_value(); });
  }
  for (const std::future<void>& call : calls) call.wait();
  ::shutdown(sockets_[1], SHUT_WR);
}

}  // namespace shoal::control

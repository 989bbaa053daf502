#pragma once
// SourceOperations implements this host's part of the commands `shoal source`.
//
// In a cluster, the coordinator's table says which sources are paused. A standalone host keeps their names in
// a file. A seek waits for Kafka and for the lanes, possibly for minutes, so each one runs on a thread of its
// own, one at a time.

#include <atomic>
#include <functional>
#include <set>
#include <string>

#include "host/base/worker.hpp"
#include "host/features/repair/source_seek.hpp"
#include "host/services/control_loop.hpp"

namespace shoal::control {

class SourceOperations final : public management::SourcesApi {
 public:
  SourceOperations(SourceSeek::Parts parts, ControlLoop& control) : parts_(parts), control_(control) {}
  // Abandons a running seek.
  ~SourceOperations() override;
  SourceOperations(const SourceOperations&) = delete;
  SourceOperations& operator=(const SourceOperations&) = delete;

  Result<std::string> type_of(const std::string& source) override;
  management::SourceNames entries_to_pause(management::SourceNames names) override;
  management::SourceNames entries_to_resume(management::SourceNames names) override;
  void pause(management::SourceNames names, management::Callback<management::SourceNames> done) override;
  void resume(management::SourceNames names, management::Callback<management::SourceNames> done) override;
  void inspect(const std::string& source, management::Callback<management::SourceOnHost> done) override;
  void seek(management::Seek seek, management::Callback<management::SourceOnHost> done) override;
  void reset(management::PipelineReset reset, management::Callback<management::PipelineOnHost> done) override;
  // Forgets the saved seeks of the sources that have been resumed. [control]
  void poll();

 private:
  std::set<std::string> paused_;  // as of the last `poll`

  template <class T>
  void run_on_seek_thread(std::function<T()> work, management::Callback<T> done);
  Result<SourceSeek::Source> find(const std::string& source) const;
  void change_paused(std::function<void(std::set<std::string>&)> change,
                     const management::Callback<management::SourceNames>& done);

  const SourceSeek::Parts parts_;
  ControlLoop& control_;
  std::atomic<bool> is_seeking_{false};
  std::atomic<bool> is_stopping_{false};
  base::Worker seeker_{{"seek"}};
};

}  // namespace shoal::control

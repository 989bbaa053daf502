#pragma once
// AutomaticRaise raises the cluster version without an operator in two cases: to finish a raise whose command
// has not, and to migrate a history that is older than this build can run. README.md describes both. The
// caller supplies the time. [control]

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "host/application/applies.hpp"

namespace shoal::application {

class AutomaticRaise {
 public:
  // The referenced objects must outlive this object, and must not invoke a callback after it is destroyed.
  struct Options {
    deployment::Peers* peers = nullptr;
    const Keeper* keeper = nullptr;
    Applies* applies = nullptr;
    std::function<void(const std::string&)> inform;
    // Returns false while another standalone host may be using the journal. May be empty.
    std::function<bool()> has_claim{};
  };

  explicit AutomaticRaise(Options options);

  // Must be called periodically.
  void poll(std::int64_t now_ms);

  // Why the last attempt has failed; empty if it has not.
  const std::string& setback() const { return setback_; }
  // Set if another member can run at a version that is too old for this build. The host must then exit.
  const std::optional<Error>& refusal() const { return refusal_; }

 private:
  void migrate(const Statuses& statuses);
  void raise_to(cluster::Version version);
  void end_attempt(std::string setback);

  const Options options_;
  std::int64_t now_ms_ = 0;
  std::optional<std::int64_t> due_ms_ = 0;  // empty while an attempt is in progress
  std::string setback_;
  std::optional<Error> refusal_;
};

}  // namespace shoal::application

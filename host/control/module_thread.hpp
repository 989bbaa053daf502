#pragma once
// ModuleThread: the thread on which modules begin, one after the other. A module whose `init` does not
// return delays the modules behind it, and nothing else.
//
// Owned by the composition root. All functions but `current` are for one thread. [control]

#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "host/config/config.hpp"
#include "host/modules/registry.hpp"

namespace shoal::control {

class ModuleThread {
 public:
  using Clock = std::chrono::steady_clock;
  using Done = std::function<void(Result<modules::Registry::Begun>)>;

  static constexpr std::size_t waiting_max = 256;

  // `wake` is called on the thread of the modules when `look` has something to do. The registry outlives
  // this, and changes only inside of a `Done`.
  ModuleThread(const modules::Registry& registry, std::function<void()> wake);
  // Waits for the module that is about to begin; the others do not.
  ~ModuleThread();
  ModuleThread(const ModuleThread&) = delete;
  ModuleThread& operator=(const ModuleThread&) = delete;

  // False where too many wait already. A file with the hash `unless_sha256` does not begin: `done` gets no
  // generation.
  bool load(config::Module module, modules::Registry::TypeConfig type_config, Done done,
            std::string unless_sha256 = {});

  // Tells who asked for it of the module that has begun, or failed to. To be called again and again.
  void look();

  struct Current {
    std::string path;
    Clock::time_point since;
  };
  // The module that is about to begin; none: there is no such. [any-thread]
  std::optional<Current> current() const;

 private:
  struct Begun {
    Done done;
    Result<modules::Registry::Begun> module;
  };
  struct Order {
    config::Module module;
    modules::Registry::TypeConfig type_config;
    Done done;
    std::string unless_sha256;
  };

  void run();
  Result<modules::Registry::Begun> begin(const Order& order) const;

  const modules::Registry& registry_;
  const std::function<void()> wake_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<Order> waiting_;
  std::optional<Current> current_;
  std::optional<Begun> begun_;  // until the registry knows it: none begins before
  bool is_ending_ = false;
  std::thread thread_;  // last: it uses the others
};

}  // namespace shoal::control

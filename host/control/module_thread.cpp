#include "host/control/module_thread.hpp"

#include <pthread.h>

#include <utility>

namespace shoal::control {

ModuleThread::ModuleThread(const modules::Registry& registry, std::function<void()> wake)
    : registry_(registry), wake_(std::move(wake)), thread_([this] { run(); }) {
  pthread_setname_np(thread_.native_handle(), "modules");
}

ModuleThread::~ModuleThread() {
  {
    const std::lock_guard lock(mutex_);
    is_ending_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

bool ModuleThread::load(config::Module module, modules::Registry::TypeConfig type_config, Done done,
                        std::string unless_sha256) {
  {
    const std::lock_guard lock(mutex_);
    if (waiting_.size() >= waiting_max) return false;
    waiting_.push_back(
        {std::move(module), std::move(type_config), std::move(done), std::move(unless_sha256)});
  }
  changed_.notify_all();
  return true;
}

void ModuleThread::look() {
  std::unique_lock lock(mutex_);
  if (!begun_) return;
  lock.unlock();  // the other thread leaves it alone
  begun_->done(std::move(begun_->module));
  lock.lock();
  begun_.reset();
  changed_.notify_all();
}

std::optional<ModuleThread::Current> ModuleThread::current() const {
  const std::lock_guard lock(mutex_);
  return current_;
}

Result<modules::Registry::Begun> ModuleThread::begin(const Order& order) const {
  if (!order.unless_sha256.empty()) {
    SHOAL_TRY(file, modules::read_module_file(order.module.path));
    if (file.sha256 == order.unless_sha256) return modules::Registry::Begun{};
  }
  return registry_.begin(order.module.path, order.module.config, order.type_config);
}

void ModuleThread::run() {
  std::unique_lock lock(mutex_);
  for (;;) {
    changed_.wait(lock, [this] { return is_ending_ || (!waiting_.empty() && !begun_); });
    if (is_ending_) return;
    Order order = std::move(waiting_.front());
    waiting_.pop_front();
    current_ = {order.module.path.string(), Clock::now()};
    lock.unlock();
    auto module = begin(order);
    lock.lock();
    current_.reset();
    if (is_ending_) return;
    begun_.emplace(Begun{std::move(order.done), std::move(module)});
    wake_();
  }
}

}  // namespace shoal::control

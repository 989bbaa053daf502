#pragma once
// A node of a test: a transport on loopback, what it received and what happened to it, with waiting for
// either.

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <iterator>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "cluster/transport/transport.hpp"

namespace shoal::transport::test {

inline constexpr std::chrono::seconds timeout{20};

// Sorted out by what they say.
struct Letter {
  std::string from;  // name of the node
  Channel channel = Channel::user;
  std::string text;
  friend bool operator==(const Letter&, const Letter&) = default;
};

class TestNode {
 public:
  explicit TestNode(Options options) {
    Hooks hooks;
    hooks.arrived = [this](Channel) { wake(); };
    hooks.changed = [this] { wake(); };
    hooks.warn = [this](const std::string& text) {
      const std::lock_guard lock(mutex_);
      warnings_.push_back(text);
      condition_.notify_all();
    };
    hooks.undelivered = [this](Undelivered undelivered) {
      const std::lock_guard lock(mutex_);
      undelivered_.push_back(std::move(undelivered));
      condition_.notify_all();
    };
    auto started = Transport::start(std::move(options), std::move(hooks));
    if (started) {
      transport_ = std::move(started).value();
    } else {
      ADD_FAILURE() << started.error().message;
    }
  }
  ~TestNode() { transport_.reset(); }
  TestNode(const TestNode&) = delete;
  TestNode& operator=(const TestNode&) = delete;

  Transport& transport() { return *transport_; }
  const std::string& address() const { return transport_->self().address; }

  Result<void> send(const std::string& address, std::string_view text, Channel channel = Channel::user) {
    return transport_->send(address, channel, text);
  }
  Result<void> send(const TestNode& to, std::string_view text, Channel channel = Channel::user) {
    return send(to.address(), text, channel);
  }

  // Waits until `condition` holds of this node, which is looked at whenever something happens here and every
  // few milliseconds: what others see of it wakes nobody.
  template <class Condition>
  bool wait(Condition condition) {
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    std::unique_lock lock(mutex_);
    for (;;) {
      take();
      if (condition()) return true;
      if (std::chrono::steady_clock::now() >= deadline) return false;
      condition_.wait_for(lock, std::chrono::milliseconds(5));
    }
  }
  bool wait_for_letters(std::size_t count) {
    return wait([&] { return letters_.size() >= count; });
  }
  bool wait_for_text(const std::string& text) {
    return wait([&] { return count(text) > 0; });
  }
  bool wait_for_change(Change::Kind kind, const std::string& address) {
    return wait([&] {
      return std::ranges::any_of(
          changes_, [&](const Change& change) { return change.kind == kind && change.address == address; });
    });
  }
  // Waits until earlier calls of `forget` and `reload_allow_list` are in force. The transport's thread obeys
  // them at the start of a round and drops a message for no address at its end. So the second of two such
  // messages is dropped in a round that began after this call. Both count as stale and as failed connections.
  bool wait_for_commands() {
    const std::string nowhere = "nowhere";
    for (int round = 0; round < 2; ++round) {
      const auto link = transport_->link(nowhere);
      if (!send(nowhere, "dropped", Channel::membership)) return false;
      if (!wait([&] { return link->waiting_bytes(Channel::membership) == 0; })) return false;
      transport_->forget(nowhere);
    }
    return true;
  }
  bool reload_allow_list() { return transport_->reload_allow_list().has_value() && wait_for_commands(); }
  bool is_warned(const std::string& part) const {
    return std::ranges::any_of(
        warnings_, [&](const std::string& warning) { return warning.find(part) != std::string::npos; });
  }
  bool wait_for_warning(const std::string& part) {
    return wait([&] { return is_warned(part); });
  }
  // Sends again and again until it is warned: a connection may end before its reason is heard.
  bool send_until_warned(TestNode& to, const std::string& text, const std::string& part) {
    return wait([&] {
      static_cast<void>(send(to, text));
      return is_warned(part);
    });
  }
  bool send_and_wait(TestNode& to, const std::string& text) {
    return send(to, text) && to.wait_for_text(text);
  }

  std::size_t count(const std::string& text) const {
    return static_cast<std::size_t>(std::ranges::count(letters_, text, &Letter::text));
  }
  std::uint64_t dropped(Drop drop) const {
    return transport_->counters().dropped[static_cast<std::size_t>(drop)];
  }

  // Of the test's thread, within and after a `wait`.
  std::vector<Letter> letters_;
  std::vector<Received> received_;  // as it came
  std::vector<Change> changes_;
  std::vector<std::string> warnings_;
  std::vector<Undelivered> undelivered_;
  bool is_taking_ = true;  // or lets what arrives wait

 private:
  void wake() {
    const std::lock_guard lock(mutex_);
    condition_.notify_all();
  }
  void take() {
    if (!is_taking_) return;
    const std::size_t known = received_.size();
    // The lowest channel is taken first and listed last: its messages never overtake earlier, higher ones.
    for (const Channel channel :
         {Channel::user, Channel::management, Channel::sharding, Channel::membership}) {
      std::vector<Received> taken;
      transport_->take(channel, taken);
      received_.insert(received_.begin() + static_cast<std::ptrdiff_t>(known),
                       std::make_move_iterator(taken.begin()), std::make_move_iterator(taken.end()));
    }
    for (std::size_t i = known; i < received_.size(); ++i) {
      for (const std::string_view message : received_[i].batch) {
        letters_.push_back({received_[i].from->name, received_[i].batch.channel(), std::string(message)});
      }
    }
    transport_->take_changes(changes_);
  }

  std::mutex mutex_;
  std::condition_variable condition_;
  std::unique_ptr<Transport> transport_;
};

// A node on loopback, at any port that is free.
inline Options node_options(const std::string& name, std::uint64_t uid) {
  Options options;
  options.bind = "tcp://127.0.0.1:0";
  options.self.name = name;
  options.self.uid = cluster::Uid{uid};
  options.cluster_name = "test";
  // A thread that stalls on a busy machine must not make a connection fail.
  options.limits.connect_ms = 5'000;
  options.limits.handshake_ms = 5'000;
  return options;
}

}  // namespace shoal::transport::test

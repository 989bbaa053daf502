#pragma once
// Way: a model of the reliable channel from one incarnation to another. Frames take time, and wait while the
// way is cut or its connection is broken. They come once and in order. tests/sim/sessions proves that of the
// production sessions.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "host/engine/remote/homes.hpp"
#include "tests/sim/hosts/hosts_bugs.hpp"
#include "tests/sim/hosts/sections.hpp"
#include "tests/sim/world.hpp"

namespace shoal::sim::hosts {

class Way final : public engine::HostLink {
 public:
  struct Options {
    World* world = nullptr;
    std::size_t from = 0;  // nodes
    std::size_t to = 0;
    std::size_t bytes_max = 0;  // one frame always fits
    std::function<std::int64_t()> delay_ms;
    HostsBug bug = HostsBug::none;
    std::function<void(const Entry&)> on_reply;         // for the bug `former_self_answered`
    std::function<void(const std::string&)> send_back;  // for the bug `acknowledged_when_sent`
  };
  explicit Way(Options options) : options_(std::move(options)) {}

  bool is_open() const override { return frames_.empty() || !is_broken(); }
  bool send(std::string_view bytes) override {
    if (!frames_.empty() && bytes_ + bytes.size() > options_.bytes_max) return false;
    if (options_.bug == HostsBug::none) {
      add(frames_.end(), std::string(bytes));
    } else {
      for (const Entry& entry : entries_of(bytes)) add_spoiled(entry);
    }
    options_.world->plan_wake(options_.to);
    return true;
  }

  // By the world's clock. Nobody says when a cut is over, so the receiver looks now and then.
  std::int64_t due_ms() const {
    if (frames_.empty()) return INT64_MAX;
    return is_cut() ? now_ms() + 20 : std::max(frames_.front().due_ms, broken_until_ms_);
  }
  std::optional<std::string> take() {
    if (due_ms() > now_ms()) return std::nullopt;
    std::string bytes = std::move(frames_.front().bytes);
    frames_.pop_front();
    bytes_ -= bytes.size();
    return bytes;
  }
  bool is_broken() const { return now_ms() < broken_until_ms_; }
  bool is_empty() const { return frames_.empty(); }

  void break_until(std::int64_t until_ms) { broken_until_ms_ = std::max(broken_until_ms_, until_ms); }
  // Its sender has died. So many frames at most had reached the wire.
  void keep_only(std::size_t frame_count) {
    if (is_cut() || is_broken()) frame_count = 0;
    frames_.resize(std::min(frames_.size(), frame_count));
  }

 private:
  struct Frame {
    std::string bytes;
    std::int64_t due_ms = 0;
  };

  void add(const std::deque<Frame>::iterator& before, std::string bytes) {
    bytes_ += bytes.size();
    frames_.insert(before, {std::move(bytes), now_ms() + options_.delay_ms()});
  }
  void add_spoiled(const Entry& entry) {
    using Kind = engine::EnvelopeKind;
    const HostsBug bug = options_.bug;
    if ((bug == HostsBug::credit_lost && entry.is_credit) ||
        (bug == HostsBug::acknowledgement_dropped && entry.is(Kind::acknowledgement)) ||
        (bug == HostsBug::waiting_forgotten && entry.is(Kind::returned) && entry.body.starts_with("gate;")))
      return;
    const bool overtakes = (bug == HostsBug::flush_overtakes && entry.is(Kind::flush)) ||
                           (bug == HostsBug::flush_ack_overtakes && entry.is(Kind::flush_ack));
    const bool gives_up = bug == HostsBug::refused_tells_given_up && entry.is_reliable;
    add(overtakes ? frames_.begin() : frames_.end(),
        gives_up ? with_earlier_tells_given_up(entry) : entry.section);
    if (bug == HostsBug::acknowledged_when_sent && entry.is_volatile)
      options_.send_back(acknowledgement_of(entry));
    if (bug == HostsBug::former_self_answered && entry.is(Kind::reply)) options_.on_reply(entry);
  }

  std::int64_t now_ms() const { return options_.world->now_ms(); }
  bool is_cut() const { return options_.world->is_cut(options_.from, options_.to); }

  Options options_;
  std::deque<Frame> frames_;
  std::size_t bytes_ = 0;
  std::int64_t broken_until_ms_ = 0;
};

}  // namespace shoal::sim::hosts

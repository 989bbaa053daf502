#pragma once
// A Gathering asks all members for their part of a document, on behalf of any number of viewers. Viewers who
// come while the members are being asked, or within a second afterwards, share the result. So the cost does
// not grow with the number of viewers, and is zero without any. [any-thread]

#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/api/endpoint.hpp"
#include "host/api/shards_api.hpp"

namespace shoal::management {

inline constexpr std::chrono::milliseconds member_reply_timeout{1'000};

struct MemberReply {
  MemberName member;
  Result<std::string> body;
};
using MemberReplies = std::vector<MemberReply>;

// Sends GET `target` to all members, and calls `done` once, on any thread. A host that is not a member has
// only its own reply, which `own` makes.
void ask_members(ShardsApi& shards, std::string_view target, const std::function<MemberReply()>& own,
                 std::function<void(MemberReplies)> done);

// Returns the parts that `decode` accepts, and adds the other members to `unanswered`.
template <class Part, class Decode>
std::vector<std::pair<MemberName, Part>> decode_replies(const MemberReplies& replies, Decode decode,
                                                        std::vector<UnansweredMember>& unanswered) {
  std::vector<std::pair<MemberName, Part>> parts;
  for (const auto& [member, body] : replies) {
    if (!body) {
      unanswered.push_back({member.name, member.address, body.error().message});
    } else if (Result<Part> part = decode(body.value())) {
      parts.emplace_back(member, std::move(part).value());
    } else {
      unanswered.push_back(
          {member.name, member.address, "its reply cannot be read: run compatible versions on all hosts"});
    }
  }
  return parts;
}

// A Gathering must be owned by a std::shared_ptr. A viewer that has gone stays queued until the members have
// replied, so the server's limit on pending requests also bounds that queue.
template <class Document>
class Gathering : public std::enable_shared_from_this<Gathering<Document>> {
 public:
  using Clock = std::chrono::steady_clock;
  using Viewer = std::function<void(std::shared_ptr<const Document>)>;
  using Finish = std::function<void(Document)>;

  static constexpr std::chrono::milliseconds max_age{1'000};

  explicit Gathering(std::function<Clock::time_point()> now = Clock::now) : now_(std::move(now)) {}

  // Calls `viewer` once, on any thread. `start` is called only if the members must be asked.
  void get(Viewer viewer, const std::function<void(Finish)>& start) {
    std::unique_lock lock(mutex_);
    if (const auto document = document_; document && now_() < expires_at_) {
      lock.unlock();
      return viewer(document);
    }
    viewers_.push_back(std::move(viewer));
    if (viewers_.size() > 1) return;
    lock.unlock();
    start([self = this->shared_from_this()](Document document) { self->finish(std::move(document)); });
  }

 private:
  void finish(Document made) {
    const auto document = std::make_shared<const Document>(std::move(made));
    std::unique_lock lock(mutex_);
    document_ = document;
    expires_at_ = now_() + max_age;
    const std::vector<Viewer> viewers = std::exchange(viewers_, {});
    lock.unlock();
    for (const Viewer& viewer : viewers) viewer(document);
  }

  const std::function<Clock::time_point()> now_;
  std::mutex mutex_;
  std::shared_ptr<const Document> document_;
  Clock::time_point expires_at_;
  std::vector<Viewer> viewers_;  // not empty while the members are being asked
};

}  // namespace shoal::management

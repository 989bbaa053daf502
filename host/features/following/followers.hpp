#pragma once
// Followers holds the clients that follow entities through this host, and reads each entity once for all of
// them. It keeps no states. The folder's README has the protocol.
//
// The public functions queue a task for the object's own thread. Each task belongs to a follower, a read or a
// lane's interest, all of which are bounded. [any-thread]

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "host/base/alarm.hpp"
#include "host/features/following/endpoints.hpp"
#include "host/services/host_parts.hpp"

namespace shoal::control {

class Followers {
 public:
  struct Update {
    std::string etag;
    std::string json;  // a FollowedEntity, on one line
  };
  struct Wait {
    std::string etag;      // of the state that the client has
    bool is_first = true;  // it may have read that state elsewhere, and must not get an older one
    std::shared_ptr<std::atomic<bool>> is_current;  // identifies the follower; true while `etag` is confirmed
    management::Callback<std::shared_ptr<const Update>> done;
  };

  explicit Followers(const HostParts& host) : host_(host), thread_([this] { run(); }) {}
  ~Followers() { stop(); }

  // Calls `done` when the entity's committed state has another etag, or has been unreadable for too long.
  // A follower has one wait at a time, and calls `leave` in the end.
  void await(const management::EntityPath& entity, Wait wait);
  void leave(const management::EntityPath& entity, const void* follower);
  // Serves the other members. Requires: `stop` is called before `others` is destroyed.
  void attach(OtherMembers& others);
  void stop();

 private:
  using Clock = base::Alarm::Clock;

  struct Follower {
    Wait wait;                     // `done` is empty between two waits
    std::uint64_t first_read = 0;  // earlier reads began before the follower came
  };
  struct Followed {
    management::EntityPath entity;
    std::map<const void*, Follower> followers{};
    std::string etag{};
    std::uint64_t home = 0;  // the uid of the member that was last asked; 0 for this host
    std::uint64_t read = 0;  // the number of the pending read, or 0
    bool is_stale = true;
    Clock::time_point read_at{};
    Clock::time_point due{};  // in `due_`, unless a read is pending
    std::optional<Clock::time_point> failing_since{};
  };
  // Each type has its own, because the entities of a blocking type can keep their reads waiting for long.
  struct Reads {
    std::map<std::uint64_t, std::string> queued;  // keys, by the number of the read
    std::size_t running = 0;
  };

  enum class Urgency : std::uint8_t { now, soon };

  void post(std::function<void()> task, Urgency urgency = Urgency::now);
  void run();
  void mark_stale(const std::string& key);
  void schedule(const std::string& key, Followed& followed, Clock::time_point due);
  void check(const std::string& key);
  void start_reads();
  void start_read(const std::string& key, const Followed& followed);
  void finish(const std::string& key, Followed& followed, const Result<std::string>& state);
  void serve_read(const std::string& key, std::uint64_t member, const MemberResponder<std::string>& respond);
  void notify_members();
  management::MemberName member_name(std::uint64_t uid) const;

  const HostParts& host_;
  std::map<std::string, Followed> followed_;  // by key: the type, a slash, and the percent-encoded id
  std::set<std::pair<Clock::time_point, std::string>> due_;
  std::map<std::pair<std::uint64_t, std::string>, Reads> homes_;  // by the home's uid, and the type
  std::uint64_t reads_ = 0;
  std::map<std::uint64_t, std::vector<std::string>> changed_;  // the keys to be sent to each member
  std::set<std::uint64_t> notifying_;  // the members that have a pending call with such keys
  std::multiset<std::string> served_;  // the types of the pending reads of other members
  std::mutex mutex_;                   // guards the next two members
  std::vector<std::function<void()>> tasks_;
  bool polls_again_ = false;  // the thread takes the tasks soon, even if it is not woken
  base::Alarm alarm_;
  std::thread thread_;  // declared last, because it uses all the other fields
};

}  // namespace shoal::control

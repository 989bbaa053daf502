#include "host/features/following/followers.hpp"

#include <pthread.h>

#include <algorithm>
#include <sstream>

#include "cluster/version.hpp"
#include "host/api/body_codec.hpp"
#include "host/api/json_codec.hpp"
#include "host/api/percent.hpp"
#include "host/engine/entities/edits/etag.hpp"
#include "host/features/following/followed_state.hpp"

namespace shoal::control {

namespace {

constexpr cluster::Version following_version = 4;  // adds these two calls
constexpr MemberMethod<std::string, std::uint64_t, std::string> follow_call{"follow"};
constexpr MemberMethod<management::Nothing, std::string, management::Nothing> changed_call{"changed"};
constexpr std::chrono::seconds follow_call_timeout{15};  // longer than a lane waits for a commit
constexpr std::size_t changed_bytes_max = 128 * 1024;

constexpr std::chrono::milliseconds follow_read_interval{25};  // between two reads of one entity
constexpr std::chrono::milliseconds follow_gather_interval{10};
constexpr std::chrono::milliseconds follow_check_interval{1'000};
// Renews the lane's lease, and makes up for a lost notification.
constexpr std::chrono::seconds follow_refresh_interval{15};
// How long reads may fail before a follower is told. A stream that has begun outlasts a failover.
constexpr std::chrono::seconds follow_first_timeout{5};
constexpr std::chrono::seconds follow_stream_timeout{60};

// These leave half of MemberCalls::served_max to other calls.
constexpr std::size_t follow_reads_per_home_max = 64;
constexpr std::size_t follow_reads_served_max = 128;
constexpr std::size_t follow_reads_served_per_type_max = 96;

std::string follow_key(const management::EntityPath& entity) {
  return management::percent_encode(entity.type) + "/" + management::percent_encode(entity.id);
}

Result<std::shared_ptr<const Followers::Update>> update_of(const management::EntityPath& entity,
                                                           const Result<std::string>& state) {
  if (!state) return state.error();
  Result<std::string> json = management::to_json(state.value(), SHOAL_CODEC_JSON);
  if (!json)
    return error(ErrorCode::refused, "the module described the entity, but {}", json.error().message);
  const management::FollowedEntity shown{entity, std::move(json).value(),
                                         state.value().empty() ? "none" : engine::etag_of(state.value())};
  Followers::Update update{shown.etag, management::write_json(management::value_of(shown))};
  std::ranges::replace_if(
      update.json, [](char symbol) { return symbol == '\n' || symbol == '\r'; }, ' ');
  return std::make_shared<const Followers::Update>(std::move(update));
}

bool is_lasting_failure(const Error& cause) {
  return cause.code == ErrorCode::not_found || cause.code == ErrorCode::invalid_argument ||
         cause.code == ErrorCode::refused;
}

}  // namespace

// After an update, each stream waits again. Waking the thread for each of them would slow the others' writes.
void Followers::await(const management::EntityPath& entity, Wait wait) {
  const Urgency urgency = wait.is_first ? Urgency::now : Urgency::soon;
  auto task = [this, entity, wait = std::move(wait)]() mutable {
    const std::string key = follow_key(entity);
    Followed& followed = followed_.try_emplace(key, Followed{entity}).first->second;
    const bool needs_read = wait.is_first || wait.etag != followed.etag;
    Follower& follower = followed.followers[wait.is_current.get()];
    if (wait.is_first) follower.first_read = reads_ + 1;
    follower.wait = std::move(wait);
    if (needs_read) mark_stale(key);
  };
  post(std::move(task), urgency);
}

void Followers::leave(const management::EntityPath& entity, const void* follower) {
  post([this, key = follow_key(entity), follower] {
    const auto found = followed_.find(key);
    if (found == followed_.end()) return;
    Followed& followed = found->second;
    followed.followers.erase(follower);
    if (!followed.followers.empty()) return;
    due_.erase({followed.due, key});
    homes_[{followed.home, followed.entity.type}].queued.erase(followed.read);
    followed_.erase(found);
  });
}

void Followers::attach(OtherMembers& others) {
  others.serve(follow_call, [this](const std::string& key, std::uint64_t member, const auto& respond) {
    post([this, key, member, respond] { serve_read(key, member, respond); });
  });
  others.serve(changed_call, [this](management::Nothing, const std::string& keys, const auto& respond) {
    post([this, keys, respond] {
      std::istringstream lines(keys);
      for (std::string key; std::getline(lines, key);) mark_stale(key);
      respond(management::Nothing{});
    });
  });
}

void Followers::stop() {
  alarm_.stop();
  if (thread_.joinable()) thread_.join();
}

void Followers::post(std::function<void()> task, Urgency urgency) {
  std::unique_lock lock(mutex_);
  tasks_.push_back(std::move(task));
  const bool wakes = urgency == Urgency::now || !polls_again_;
  lock.unlock();
  if (wakes) alarm_.ring();
}

void Followers::run() {
  ::pthread_setname_np(::pthread_self(), "followers");
  while (!alarm_.is_stopping()) {
    std::unique_lock lock(mutex_);
    const auto tasks = std::exchange(tasks_, {});
    polls_again_ = !tasks.empty();
    lock.unlock();
    for (const auto& task : tasks) task();
    const Clock::time_point now = Clock::now();
    while (!due_.empty() && due_.begin()->first <= now) check(due_.extract(due_.begin()).value().second);
    start_reads();
    notify_members();
    const Clock::time_point latest = now + (tasks.empty() ? std::chrono::hours(1) : follow_gather_interval);
    alarm_.wait_until(due_.empty() ? latest : std::min(latest, due_.begin()->first));
  }
}

void Followers::mark_stale(const std::string& key) {
  const auto found = followed_.find(key);
  if (found == followed_.end()) return;
  Followed& followed = found->second;
  followed.is_stale = true;
  if (followed.read == 0) schedule(key, followed, followed.read_at + follow_read_interval);
}

void Followers::schedule(const std::string& key, Followed& followed, Clock::time_point due) {
  due_.erase({std::exchange(followed.due, due), key});
  due_.emplace(due, key);
}

// A home that has crashed notifies nobody, so every check looks for a new one.
void Followers::check(const std::string& key) {
  Followed& followed = followed_.at(key);
  const Clock::time_point now = Clock::now();
  const auto found = host_.routes.shards().other_home(followed.entity.type, followed.entity.id);
  const std::uint64_t home = found && found.value() ? found.value()->uid : 0;
  if (found && !followed.is_stale && !followed.failing_since && home == followed.home &&
      now < followed.read_at + follow_refresh_interval)
    return schedule(key, followed, now + follow_check_interval);
  followed.home = home;
  followed.read = ++reads_;
  followed.read_at = now;
  followed.is_stale = false;
  if (!found) return finish(key, followed, found.error());
  homes_[{home, followed.entity.type}].queued.emplace(followed.read, key);
}

void Followers::start_reads() {
  for (auto& [which, home] : homes_) {
    for (; !home.queued.empty() && home.running < follow_reads_per_home_max; ++home.running) {
      const std::string key = std::move(home.queued.extract(home.queued.begin()).mapped());
      start_read(key, followed_.at(key));
    }
  }
  std::erase_if(homes_, [](const auto& home) { return home.second.running == 0; });
}

void Followers::start_read(const std::string& key, const Followed& followed) {
  const auto done = [this, key, home = std::pair(followed.home, followed.entity.type),
                     read = followed.read](Result<std::string> state) {
    post([this, key, home, read, state = std::move(state)] {
      --homes_.at(home).running;
      const auto found = followed_.find(key);
      if (found != followed_.end() && found->second.read == read) finish(key, found->second, state);
    });
  };
  if (followed.home == 0) {
    const auto notify = [this, key] { post([this, key] { mark_stale(key); }); };
    return read_followed_state(host_, followed.entity, 0, notify, done);
  }
  if (cluster::active_version() < following_version) {
    return done(error(ErrorCode::refused,
                      "following an entity on another host needs cluster version {0}: upgrade all hosts, and "
                      "run 'shoal cluster raise-version {0}'",
                      following_version));
  }
  follow_call.call(host_.routes.shards(), member_name(followed.home), key, host_.shards.view()->self.value,
                   follow_call_timeout, done);
}

void Followers::finish(const std::string& key, Followed& followed, const Result<std::string>& state) {
  const Clock::time_point now = Clock::now();
  const auto update = update_of(followed.entity, state);
  if (update) followed.etag = update.value()->etag;
  followed.failing_since =
      update ? std::nullopt : std::optional(followed.failing_since.value_or(followed.read_at));
  const Clock::duration failing = now - followed.failing_since.value_or(now);
  for (auto& [id, follower] : followed.followers) {
    Wait& wait = follower.wait;
    if (!wait.done || followed.read < follower.first_read) continue;
    *wait.is_current = update && wait.etag == followed.etag;
    const bool ends = update ? wait.etag != followed.etag
                             : is_lasting_failure(update.error()) ||
                                   failing >= (wait.is_first ? follow_first_timeout : follow_stream_timeout);
    if (ends) std::exchange(wait.done, {})(update);
  }
  followed.read = 0;
  if (update && followed.is_stale) return mark_stale(key);
  schedule(
      key, followed,
      now + (update ? follow_check_interval
                    : std::clamp<Clock::duration>(failing, follow_read_interval, follow_check_interval)));
}

void Followers::serve_read(const std::string& key, std::uint64_t member,
                           const MemberResponder<std::string>& respond) {
  const std::size_t slash = key.find('/');
  if (slash == std::string::npos || member == 0) return respond(undecodable_call());
  const std::string type = management::percent_decode_leniently(key.substr(0, slash));
  if (served_.size() >= follow_reads_served_max || served_.count(type) >= follow_reads_served_per_type_max)
    return respond(
        error(ErrorCode::overloaded, "the entity's home is reading too many entities: retry later"));
  read_followed_state(
      host_, {type, management::percent_decode_leniently(key.substr(slash + 1))}, member,
      [this, key, member] { post([this, key, member] { changed_[member].push_back(key); }); },
      [this, respond, served = served_.insert(type)](Result<std::string> state) {
        post([this, served] { served_.erase(served); }, Urgency::soon);
        respond(std::move(state));
      });
}

// Each member has one call at a time, so that a burst of changes takes few calls.
void Followers::notify_members() {
  for (auto& [member, keys] : changed_) {
    if (keys.empty() || !notifying_.insert(member).second) continue;
    std::string lines;
    for (; !keys.empty() && lines.size() < changed_bytes_max; keys.pop_back()) lines += keys.back() + "\n";
    changed_call.call(host_.routes.shards(), member_name(member), {}, std::move(lines), follow_call_timeout,
                      [this, uid = member](const Result<management::Nothing>& sent) {
                        post([this, uid, has_failed = !sent] {
                          notifying_.erase(uid);
                          if (has_failed || changed_[uid].empty()) changed_.erase(uid);
                        });
                      });
  }
}

management::MemberName Followers::member_name(std::uint64_t uid) const {
  return name_in(*host_.shards.view(), cluster::Uid{uid});
}

}  // namespace shoal::control

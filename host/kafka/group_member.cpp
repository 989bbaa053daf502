#include "host/kafka/group_member.hpp"

#include <fmt/core.h>
#include <pthread.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <atomic>
#include <future>
#include <mutex>
#include <utility>

#include "host/kafka/broker_error.hpp"
#include "host/kafka/handle_config.hpp"
#include "host/kafka/handles.hpp"
#include "host/kafka/lane_commits.hpp"

namespace shoal::kafka {

namespace {

constexpr std::chrono::milliseconds member_poll_interval{100};
// If the coordinator does not confirm the leave within this time, the member's session times out instead.
constexpr std::chrono::seconds leave_timeout{3};
// Closing a consumer can hang (librdkafka#4884, #4674). After this time the member's thread is left behind.
constexpr std::chrono::seconds close_timeout{5};

GroupAssignment::Keys keys_of(const rd_kafka_topic_partition_list_t& list) {
  GroupAssignment::Keys keys;
  for (int i = 0; i < list.cnt; ++i)
    keys.emplace_back(list.elems[i].topic, Partition{list.elems[i].partition});
  return keys;
}

std::string text_of_keys(const GroupAssignment::Keys& keys) {
  constexpr std::size_t shown_max = 16;
  std::string text;
  for (std::size_t i = 0; i < keys.size() && i < shown_max; ++i)
    text += fmt::format("{}{}/{}", i == 0 ? "" : ", ", keys[i].first, keys[i].second.value);
  if (keys.size() > shown_max) text += fmt::format(" and {} more", keys.size() - shown_max);
  return keys.empty() ? "no partitions" : text;
}

std::string why_not_joined(const config::Source& source, rd_kafka_resp_err_t code, std::string_view detail) {
  if (code == RD_KAFKA_RESP_ERR_INCONSISTENT_GROUP_PROTOCOL) {
    return fmt::format(
        "the members of group {} do not support the assignor {}: set the source's assignor to theirs, or add "
        "it to their partition.assignment.strategy",
        source.group, source.assignor);
  }
  if (code == RD_KAFKA_RESP_ERR_FENCED_INSTANCE_ID) {
    return fmt::format(
        "another member of group {} has joined with the instance_id '{}': give each host its own "
        "instance_id, and restart this host",
        source.group, source.instance_id);
  }
  return broker_error(code, fmt::format("group {} cannot be joined", source.group), detail).message;
}

}  // namespace

struct GroupMember::State {
  using Time = std::chrono::steady_clock::time_point;
  static Time now() { return std::chrono::steady_clock::now(); }

  explicit State(Options given) : options(std::move(given)) {}

  void run() {
    while (!is_leaving || !is_listener_idle()) {
      follow_subscription();
      serve();
      if (revoke_until) finish_revoke();
      send_commits();
      assignment.wait_for_work(member_poll_interval);
    }
    leave();
    ended.set_value();
  }

  bool is_listener_idle() const { return is_abandoned || options.is_listener_idle(); }

  void serve() {
    while (const MessageHandle message{rd_kafka_consumer_poll(client.get(), 0)})
      failed(message->err, rd_kafka_message_errstr(message.get()));
  }

  void follow_subscription() {
    std::unique_lock lock(mutex);
    if (subscribed == topics || is_fatal) return;
    subscribed = topics;
    why_unassigned = "";
    lock.unlock();
    const PartitionListHandle list(rd_kafka_topic_partition_list_new(static_cast<int>(subscribed.size())));
    for (const std::string& topic : subscribed)
      rd_kafka_topic_partition_list_add(list.get(), topic.c_str(), RD_KAFKA_PARTITION_UA);
    const auto code = subscribed.empty() ? rd_kafka_unsubscribe(client.get())
                                         : rd_kafka_subscribe(client.get(), list.get());
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) failed(code, "");
  }

  // A fenced member does not rejoin, because two hosts with one instance id would then keep fencing each
  // other.
  void failed(rd_kafka_resp_err_t code, std::string_view detail) {
    if (is_fatal) return;
    char text[512] = "";
    if (code == RD_KAFKA_RESP_ERR__FATAL) {
      is_fatal = true;
      code = rd_kafka_fatal_error(client.get(), text, sizeof(text));
      detail = text;
      lose_all();
    }
    const std::lock_guard lock(mutex);
    if (why_unassigned || is_fatal) why_unassigned = why_not_joined(source, code, detail);
  }

  void set_unassigned(std::optional<std::string> why) {
    const std::lock_guard lock(mutex);
    if (!is_fatal) why_unassigned = std::move(why);
  }

  void assigned(const GroupAssignment::Keys& keys) {
    if (!keys.empty() || !source.is_cooperative())
      spdlog::info("source {}: group {} has assigned {}", source.name, source.group, text_of_keys(keys));
    if (!is_closing && !is_fatal) assignment.assign(keys);
    set_unassigned(std::nullopt);
    const PartitionListHandle none(rd_kafka_topic_partition_list_new(0));
    if (source.is_cooperative()) {
      const ErrorHandle ignored(rd_kafka_incremental_assign(client.get(), none.get()));
    } else {
      static_cast<void>(rd_kafka_assign(client.get(), none.get()));
    }
  }

  void revoked(const GroupAssignment::Keys& keys) {
    set_unassigned("");
    if (is_closing || rd_kafka_assignment_lost(client.get()) != 0) {
      lose_all();
      return answer_revoke();
    }
    if (!keys.empty())
      spdlog::info("source {}: group {} revokes {}", source.name, source.group, text_of_keys(keys));
    assignment.revoke(keys);
    revoke_until = now() + options.revoke_timeout;
  }

  void lose_all() {
    const GroupAssignment::Keys keys = assignment.assigned();
    assignment.lose(keys);
    if (keys.empty()) return;
    spdlog::warn(
        "source {}: this host is no longer a member of group {}, and has lost {}; records since the last "
        "offset commit will be read again",
        source.name, source.group, text_of_keys(keys));
  }

  // A lane notifies the listener before it releases a partition.
  void finish_revoke() {
    const GroupAssignment::Keys left = assignment.revoked();
    if (left.empty() && is_listener_idle()) return answer_revoke();
    if (now() < *revoke_until) return;
    assignment.lose(left);
    spdlog::warn("source {}: the revoke has outlasted sharding.handover_timeout ({} ms), so {}", source.name,
                 options.revoke_timeout.count(),
                 left.empty() ? "the group goes on although the listener has not returned"
                              : fmt::format("the host gives up {} without a final offset commit, and some "
                                            "records will be read again",
                                            text_of_keys(left)));
    answer_revoke();
  }

  // An answer fails only after a fatal error, which `failed` reports.
  void answer_revoke() {
    revoke_until.reset();
    if (source.is_cooperative()) {
      const PartitionListHandle none(rd_kafka_topic_partition_list_new(0));
      const ErrorHandle ignored(rd_kafka_incremental_unassign(client.get(), none.get()));
    } else {
      static_cast<void>(rd_kafka_assign(client.get(), nullptr));
    }
  }

  void send_commits() {
    if (!commits.empty() || now() < commit_not_before) return;
    commits = assignment.take_commits();
    if (commits.empty()) return;
    const PartitionListHandle list(rd_kafka_topic_partition_list_new(static_cast<int>(commits.size())));
    for (const auto& commit : commits)
      add_offset(*list, commit->key.first, commit->key.second, commit->next, options.commit_note);
    const auto code = rd_kafka_commit_queue(client.get(), list.get(), queue.get(), &State::on_commit, this);
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) committed(code, nullptr);
  }

  // In a cooperative rebalance, the partitions that stay are read meanwhile, and Kafka rejects their commits
  // until the rebalance is over. If the member was evicted instead, `serve` reports the loss before the
  // retry.
  void committed(rd_kafka_resp_err_t of_all, const rd_kafka_topic_partition_list_t* offsets) {
    for (const auto& commit : std::exchange(commits, {})) {
      const auto& [topic, partition] = commit->key;
      const auto code = commit_error(of_all, offsets, topic, partition);
      const bool is_note_refused = code == RD_KAFKA_RESP_ERR_OFFSET_METADATA_TOO_LARGE;
      if (is_note_refused) options.commit_note.clear();
      if (is_note_refused || code == RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS ||
          code == RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION) {
        assignment.retry(*commit);
        commit_not_before = now() + member_poll_interval;
      } else {
        assignment.finish(*commit, code == RD_KAFKA_RESP_ERR_NO_ERROR
                                       ? ""
                                       : commit_failure(code, topic, partition, commit->next).message);
      }
    }
  }

  void leave() {
    is_closing = true;
    close_until = now() + close_timeout;
    assignment.lose(assignment.assigned());
    if (revoke_until) answer_revoke();
    const ErrorHandle refused(rd_kafka_consumer_close_queue(client.get(), queue.get()));
    const Time until = now() + leave_timeout;
    while (!refused && rd_kafka_consumer_closed(client.get()) == 0 && now() < until) {
      serve();
      assignment.wait_for_work(member_poll_interval / 10);
    }
    rd_kafka_queue_cb_event_enable(queue.get(), nullptr, nullptr);
    queue.reset();
    client.reset();
  }

  static void on_rebalance(rd_kafka_t*, rd_kafka_resp_err_t code, rd_kafka_topic_partition_list_t* partitions,
                           void* opaque) {
    State& state = *static_cast<State*>(opaque);
    if (code == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS) return state.assigned(keys_of(*partitions));
    state.revoked(keys_of(*partitions));
  }
  static void on_commit(rd_kafka_t*, rd_kafka_resp_err_t code, rd_kafka_topic_partition_list_t* offsets,
                        void* opaque) {
    static_cast<State*>(opaque)->committed(code, offsets);
  }
  // The health check "kafka" covers broken connections.
  static void on_error(rd_kafka_t*, int code, const char* reason, void* opaque) {
    if (code == RD_KAFKA_RESP_ERR__FATAL)
      static_cast<State*>(opaque)->failed(RD_KAFKA_RESP_ERR__FATAL, reason);
  }

  Options options;
  const config::Source& source = options.source;
  GroupAssignment& assignment = *options.assignment;
  // Only the [group] thread uses this group of members.
  ClientHandle client;
  QueueHandle queue;
  std::vector<std::string> subscribed;
  std::optional<Time> revoke_until;  // set while a revoke is unanswered
  GroupAssignment::Commits commits;  // those in flight
  Time commit_not_before;
  bool is_fatal = false;
  bool is_closing = false;

  std::mutex mutex;  // guards the next two members
  std::vector<std::string> topics;
  std::optional<std::string> why_unassigned = "";
  std::atomic<bool> is_leaving{false};
  std::atomic<bool> is_abandoned{false};  // the leave does not wait for the listener
  std::atomic<Time> close_until{Time::max()};
  std::promise<void> ended;
  const std::future<void> end = ended.get_future();
};

GroupMember::GroupMember(std::shared_ptr<State> state)
    : state_(std::move(state)), thread_([shared = state_] { shared->run(); }) {
  pthread_setname_np(thread_.native_handle(), "group");
}

GroupMember::~GroupMember() {
  state_->is_abandoned = true;
  begin_leave();
  const auto until = std::min(state_->close_until.load(), State::now() + close_timeout);
  state_->end.wait_until(until) == std::future_status::ready ? thread_.join() : thread_.detach();
}

Result<std::unique_ptr<GroupMember>> GroupMember::create(const config::Kafka& kafka, Options options) {
  auto state = std::make_shared<State>(std::move(options));
  const config::Source& source = state->source;
  // If the metadata request before a join fails, librdkafka joins only after its next periodic refresh.
  const Setting defaults[] = {{"client.id", state->options.client_id},
                              {"topic.metadata.refresh.interval.ms", "10000"}};
  std::vector<Setting> fixed{{"group.id", source.group},
                             {"partition.assignment.strategy", source.assignor},
                             {"enable.auto.commit", "false"},
                             {"allow.auto.create.topics", "false"}};
  if (!source.instance_id.empty()) fixed.push_back({"group.instance.id", source.instance_id});
  SHOAL_TRY(conf, make_conf(ClientKind::consumer, kafka, defaults, fixed));
  rd_kafka_conf_set_opaque(conf.get(), state.get());
  rd_kafka_conf_set_error_cb(conf.get(), &State::on_error);
  rd_kafka_conf_set_rebalance_cb(conf.get(), &State::on_rebalance);
  SHOAL_TRY(client, make_client(ClientKind::consumer, kafka, std::move(conf)));
  state->client = std::move(client);
  rd_kafka_poll_set_consumer(state->client.get());
  state->queue.reset(rd_kafka_queue_get_consumer(state->client.get()));
  rd_kafka_queue_cb_event_enable(
      state->queue.get(), [](rd_kafka_t*, void* opaque) { static_cast<GroupAssignment*>(opaque)->wake(); },
      &state->assignment);
  return std::unique_ptr<GroupMember>(new GroupMember(std::move(state)));
}

void GroupMember::subscribe(std::vector<std::string> topics) {
  {
    const std::lock_guard lock(state_->mutex);
    state_->topics = std::move(topics);
  }
  state_->assignment.wake();
}

std::optional<std::string> GroupMember::why_unassigned() const {
  const std::lock_guard lock(state_->mutex);
  return state_->why_unassigned;
}

void GroupMember::begin_leave() {
  state_->is_leaving = true;
  state_->assignment.wake();
}

bool GroupMember::has_left() const {
  return state_->end.wait_for(std::chrono::seconds(0)) == std::future_status::ready ||
         State::now() >= state_->close_until.load();
}

}  // namespace shoal::kafka

#include "host/kafka/transactional_producer.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <map>
#include <utility>

#include "host/kafka/broker_error.hpp"
#include "host/kafka/handle_config.hpp"
#include "host/kafka/log_bridge.hpp"
#include "host/kafka/producing.hpp"
#include "journal/kafka/kafka_config.hpp"
#include "journal/kafka/kafka_connections.hpp"
#include "journal/kafka/kafka_requests.hpp"

namespace shoal::kafka {

namespace {

constexpr std::chrono::milliseconds init_timeout{5'000};
constexpr std::chrono::milliseconds metadata_timeout{3'000};
// The open transaction of a dead host blocks read_committed consumers until it is fenced or times out.
constexpr std::chrono::milliseconds transaction_timeout{10'000};
constexpr int full_queue_wait_ms = 10;

using GroupMetadataHandle = std::unique_ptr<rd_kafka_consumer_group_metadata_t,
                                            HandleDeleter<rd_kafka_consumer_group_metadata_destroy>>;

bool is_refusal(rd_kafka_resp_err_t code) {
  return is_permanent(code) || code == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED ||
         error_code_of(code) == ErrorCode::not_found;
}

std::vector<Setting> transactional_defaults(const std::string& client_id) {
  std::vector<Setting> settings = shared_producer_defaults(client_id);
  settings.push_back({"transaction.timeout.ms", std::to_string(transaction_timeout.count())});
  // A transaction makes large batches, and each record repeats most of its emit id. All clients read gzip.
  settings.push_back({"compression.codec", "gzip"});
  settings.push_back({"compression.level", "1"});
  // A coordinator answers CONCURRENT_TRANSACTIONS for the few milliseconds in which it ends a transaction.
  settings.push_back({"retry.backoff.ms", "10"});
  return settings;
}

std::chrono::milliseconds duration_in(const rd_kafka_conf_t* conf, const char* key) {
  std::array<char, 32> text{};
  std::size_t size = text.size();
  static_cast<void>(rd_kafka_conf_get(conf, key, text.data(), &size));
  return std::chrono::milliseconds(static_cast<std::int64_t>(std::strtod(text.data(), nullptr)));
}

// `[kafka.client]` applies to all clients, but librdkafka refuses a transactional producer whose requests or
// batches could outlast a transaction.
Result<void> fit_to_timeout(rd_kafka_conf_t* conf, std::chrono::milliseconds timeout) {
  for (const auto& [key, limit] : {std::pair{"socket.timeout.ms", timeout}, {"linger.ms", timeout / 10}}) {
    if (duration_in(conf, key) > limit)
      SHOAL_TRYV(journal::set_kafka_key(conf, key, std::to_string(limit.count())));
  }
  return success();
}

}  // namespace

struct TransactionalProducer::State {
  Options options;
  journal::KafkaConnections connections;
  bool has_chosen_codec;
  std::chrono::milliseconds timeout = transaction_timeout;        // for all calls of one transaction
  journal::KafkaDeadline deadline{std::chrono::milliseconds{0}};  // of the open transaction
  std::atomic<bool> has_connection_failed = false;                // set by librdkafka's threads
  std::vector<std::uint64_t> refused;
  std::string refusal;                // the reason for the first of them
  std::vector<std::uint64_t> unsent;  // the records that have failed for other reasons
  const char* unsent_reason = "";
  std::map<std::pair<const rd_kafka_topic_t*, std::int32_t>, std::int64_t> written;  // the last offsets
  std::vector<Commit> committed;
  // Members that depend on the client are declared after it, so that they are destroyed first.
  ClientHandle client;
  std::vector<TopicHandle> topics;  // null until the topic is checked

  State(Options given, const config::Kafka& kafka)
      : options(std::move(given)),
        connections(kafka.bootstrap_servers),
        has_chosen_codec(chooses_codec(kafka)) {}

  static void on_report(rd_kafka_t*, const rd_kafka_message_t* message, void* opaque) {
    State& state = *static_cast<State*>(opaque);
    const auto tag = reinterpret_cast<std::uint64_t>(message->_private);
    if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR) {
      state.note_failure(tag, message->err, reason_of(message->err));
    } else if (is_presumed_written(*message)) {
      state.note_failure(tag, RD_KAFKA_RESP_ERR__FAIL, "the broker may not have written it");
    } else {
      state.written[{message->rkt, message->partition}] = message->offset;
    }
  }

  static void on_error(rd_kafka_t*, int code, const char* text, void* opaque) {
    static_cast<State*>(opaque)->connections.failed(static_cast<rd_kafka_resp_err_t>(code), text);
  }

  // librdkafka reports a broken or timed-out connection only in its log, and retries its requests.
  static void on_log(const rd_kafka_t* client, int level, const char* facility, const char* text) {
    State& state = *static_cast<State*>(rd_kafka_opaque(client));
    if (state.connections.logged(level, facility, text)) state.has_connection_failed = true;
    log_line(client, level, facility, text);
  }

  void note_failure(std::uint64_t tag, rd_kafka_resp_err_t code, const char* reason) {
    if (is_refusal(code)) {
      if (refused.empty()) refusal = reason;
      refused.push_back(tag);
    } else {
      if (unsent.empty()) unsent_reason = reason;
      unsent.push_back(tag);
    }
  }

  Error failure(std::string_view what, rd_kafka_resp_err_t code, std::string_view detail) const {
    static_cast<void>(rd_kafka_poll(client.get(), 0));
    if (journal::is_without_answer(code) && !connections.failure().empty())
      return error(ErrorCode::unreachable, "{}: {}", what, connections.failure());
    // librdkafka's detail for a missing ACL names this producer, which would make each retry a new message.
    const bool is_refused = error_code_of(code) == ErrorCode::refused;
    return broker_error(code, what, is_refused ? "" : detail, "Read");
  }

  Result<void> check(std::string_view what, rd_kafka_error_t* returned) const {
    const ErrorHandle failed(returned);
    if (!failed) return success();
    return failure(what, rd_kafka_error_code(failed.get()), rd_kafka_error_string(failed.get()));
  }

  Result<void> init();
  Error explain_unsent();
};

Result<void> TransactionalProducer::State::init() {
  constexpr std::string_view what = "initializing a transactional id";
  const journal::KafkaDeadline until(init_timeout);
  // librdkafka closes its bootstrap connection after the first response. If it has no other when it looks for
  // the coordinator, it waits half a second, which would delay every failover.
  for (int request = 0; request < 2; ++request)
    static_cast<void>(journal::fetch_metadata(client.get(), journal::MetadataScope::brokers, {}, until));
  const ErrorHandle failed(rd_kafka_init_transactions(client.get(), until.left_ms()));
  static_cast<void>(rd_kafka_poll(client.get(), 0));
  has_connection_failed = false;
  if (!failed) return success();
  const rd_kafka_resp_err_t code = rd_kafka_error_code(failed.get());
  if (code == RD_KAFKA_RESP_ERR_INVALID_TRANSACTION_TIMEOUT) {
    return error(ErrorCode::refused,
                 "{}: raise the brokers' transaction.max.timeout.ms, or lower transaction.timeout.ms in "
                 "[kafka.client]",
                 what);
  }
  if (error_code_of(code) != ErrorCode::unreachable || !connections.failure().empty())
    return failure(what, code, rd_kafka_error_string(failed.get()));
  return error(ErrorCode::unreachable,
               "{}: no transaction coordinator responded; check that at least "
               "transaction.state.log.replication.factor brokers are running, and that "
               "transaction.state.log.min.isr is not higher",
               what);
}

// Returns the cause of failed records. Requires: a transaction is open.
Error TransactionalProducer::State::explain_unsent() {
  // In a failed transaction, every call returns the error that caused the failure. This one has no effect.
  const ErrorHandle cause(rd_kafka_begin_transaction(client.get()));
  const rd_kafka_resp_err_t code = rd_kafka_error_code(cause.get());
  static_cast<void>(rd_kafka_poll(client.get(), 0));
  // The coordinator refuses a topic before any record is sent, and all queued records then fail.
  if (refused.empty() && code == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED) {
    refused = unsent;
    refusal = reason_of(code);
  }
  if (!refused.empty()) return error(ErrorCode::refused, refusal);
  if (code == RD_KAFKA_RESP_ERR__STATE)
    return error(ErrorCode::failed, "sending a record: {}", unsent_reason);
  return failure("sending a record", code, rd_kafka_error_string(cause.get()));
}

TransactionalProducer::TransactionalProducer(std::unique_ptr<State> state) : state_(std::move(state)) {}

TransactionalProducer::~TransactionalProducer() {
  static_cast<void>(rd_kafka_purge(state_->client.get(), RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT |
                                                             RD_KAFKA_PURGE_F_NON_BLOCKING));
}

Result<std::unique_ptr<TransactionalProducer>> TransactionalProducer::create(const config::Kafka& kafka,
                                                                             Options options) {
  auto state = std::make_unique<State>(std::move(options), kafka);
  const std::vector<Setting> fixed{{"transactional.id", state->options.transactional_id},
                                   {"partitioner", "murmur2_random"},
                                   {"allow.auto.create.topics", "false"},
                                   {"log.connection.close", "true"},
                                   {"log_level", kafka.client.contains("debug") ? "7" : "6"}};
  SHOAL_TRY(conf,
            make_conf(ClientKind::producer, kafka, transactional_defaults(state->options.client_id), fixed));
  // A higher timeout only concerns the brokers: the host abandons calls that take much longer than the
  // default.
  state->timeout = std::min(transaction_timeout, duration_in(conf.get(), "transaction.timeout.ms"));
  SHOAL_TRYV(fit_to_timeout(conf.get(), state->timeout));
  rd_kafka_conf_set_opaque(conf.get(), state.get());
  rd_kafka_conf_set_dr_msg_cb(conf.get(), State::on_report);
  rd_kafka_conf_set_log_cb(conf.get(), State::on_log);
  rd_kafka_conf_set_error_cb(conf.get(), State::on_error);
  SHOAL_TRY(client, make_client(ClientKind::producer, kafka, std::move(conf)));
  state->client = std::move(client);
  SHOAL_TRYV(state->init());
  return std::unique_ptr<TransactionalProducer>(new TransactionalProducer(std::move(state)));
}

// Without this request, the first record of a topic would wait up to a second for librdkafka's own.
Result<void> TransactionalProducer::check_topic(std::size_t index, const Topic& topic) {
  if (index >= state_->topics.size()) state_->topics.resize(index + 1);
  if (state_->topics[index]) return success();
  rd_kafka_t* client = state_->client.get();
  TopicConfHandle conf;
  if (topic.always_compresses && !state_->has_chosen_codec) conf = compressing(client);
  TopicHandle handle(rd_kafka_topic_new(client, topic.name.c_str(), conf.release()));
  const auto metadata = journal::fetch_metadata(client, journal::MetadataScope::one_topic, topic.name,
                                                journal::KafkaDeadline(metadata_timeout));
  if (!metadata) return state_->failure("topic " + topic.name, metadata.error().code, "");
  const auto found = journal::topics_of(*metadata.value());
  const rd_kafka_resp_err_t of_topic = found.empty() ? RD_KAFKA_RESP_ERR_NO_ERROR : found.front().err;
  if (is_refusal(of_topic)) return broker_error(of_topic, "fetching its metadata", "", "Write");
  state_->topics[index] = std::move(handle);
  return success();
}

Result<void> TransactionalProducer::begin() {
  state_->deadline = journal::KafkaDeadline(state_->timeout);
  return state_->check("beginning a transaction", rd_kafka_begin_transaction(state_->client.get()));
}

Result<void> TransactionalProducer::send(const Record& record) {
  const Outgoing outgoing{state_->topics[record.topic].get(),
                          RD_KAFKA_PARTITION_UA,
                          record.key,
                          record.value,
                          std::max<std::int64_t>(record.timestamp_ms, 0),
                          reinterpret_cast<void*>(record.tag)};
  for (;;) {
    const auto code = produce(state_->client.get(), outgoing, copy_headers(record.headers));
    if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return success();
    if (code != RD_KAFKA_RESP_ERR__QUEUE_FULL || state_->deadline.passed()) {
      state_->note_failure(record.tag, code, reason_of_unqueued(code));
      return state_->explain_unsent();
    }
    static_cast<void>(rd_kafka_poll(state_->client.get(), full_queue_wait_ms));
  }
}

Result<void> TransactionalProducer::flush() {
  const auto code = rd_kafka_flush(state_->client.get(), state_->deadline.left_ms());
  if (!state_->refused.empty() || !state_->unsent.empty()) return state_->explain_unsent();
  if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return success();
  return state_->failure("waiting for acknowledgements", code, "");
}

Result<void> TransactionalProducer::add_offsets(const std::string& group, std::span<const Commit> commits) {
  const PartitionListHandle offsets(rd_kafka_topic_partition_list_new(static_cast<int>(commits.size())));
  for (const auto& [partition, offset] : commits) {
    rd_kafka_topic_partition_list_add(offsets.get(), partition.topic.c_str(), partition.partition.value)
        ->offset = offset.value;
  }
  const GroupMetadataHandle metadata(rd_kafka_consumer_group_metadata_new(group.c_str()));
  return state_->check(fmt::format("group {}: committing offsets of topic {} in a transaction", group,
                                   commits.front().partition.topic),
                       rd_kafka_send_offsets_to_transaction(state_->client.get(), offsets.get(),
                                                            metadata.get(), state_->deadline.left_ms()));
}

Result<void> TransactionalProducer::commit() {
  SHOAL_TRYV(state_->check("committing a transaction",
                           rd_kafka_commit_transaction(state_->client.get(), state_->deadline.left_ms())));
  for (const auto& [partition, offset] : std::exchange(state_->written, {})) {
    if (offset >= 0)
      state_->committed.push_back(
          {{rd_kafka_topic_name(partition.first), Partition{partition.second}}, Offset{offset}});
  }
  if (!state_->has_connection_failed) return success();
  return error(ErrorCode::unreachable,
               "a connection to a broker has failed; check the brokers and the network");
}

std::vector<TransactionalProducer::Commit> TransactionalProducer::take_committed() {
  return std::exchange(state_->committed, {});
}

const std::vector<std::uint64_t>& TransactionalProducer::refused() const { return state_->refused; }

}  // namespace shoal::kafka

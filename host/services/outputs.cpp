#include "host/services/outputs.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/config/names.hpp"
#include "host/config/type_settings.hpp"
#include "host/engine/lane.hpp"
#include "host/process/problems.hpp"
#include "host/transactions/transaction_client.hpp"

namespace shoal::control {

Result<std::unique_ptr<Outputs>> Outputs::create(const config::Config& config, Options options) {
  std::unique_ptr<Outputs> outputs(new Outputs(std::move(options), config.node.lanes));
  if (config.kafka.bootstrap_servers.empty()) return outputs;
  const config::MemoryBudget budget(config, outputs->options_.memory_limit_bytes);
  kafka::Producer::Options of_producer;
  of_producer.lane_count = config.node.lanes;
  of_producer.client_id = "shoal-" + config.node.name;
  of_producer.memory_bytes_max = budget.producer_bytes();
  // Paced fetches and commits release outputs in bursts, which this only has to keep together.
  of_producer.linger_ms = std::max(of_producer.linger_ms, config.node.latency_ms / 5);
  of_producer.is_idle = true;
  of_producer.on_reports = [lane = outputs->options_.lane](LaneIndex index,
                                                           std::span<const kafka::DeliveryReport> reports) {
    lane(index).put(reports);
  };
  SHOAL_TRY(producer, kafka::Producer::create(config.kafka, std::move(of_producer)));
  outputs->producer_ = std::move(producer);
  if (needs_journal(config)) outputs->make_transactions(config, budget);
  return outputs;
}

void Outputs::make_transactions(const config::Config& config, const config::MemoryBudget& budget) {
  using transactions::TransactionClient;
  const auto outputs = [current = current_] {
    const auto now = current->get();
    return TransactionClient::Outputs{now->names, now->topics};
  };
  const TransactionClient::Options client{config.kafka, "shoal-" + config.node.name + "-transactions",
                                          outputs, config.journal.log == "file",
                                          config.journal.kafka_replication_factor};
  transactions::TransactionThread::Options options;
  options.is_idle = true;
  options.make_client = [client] {
    return [own = std::make_shared<TransactionClient>(client)](const auto& request) {
      return own->execute(request);
    };
  };
  transactions::TransactionProtocol::Options& protocol = options.protocol;
  protocol.prefix = config.journal.kafka_topic_prefix;
  protocol.host = fmt::format("{}-{:016x}", config.node.name, options_.host_number);
  protocol.lane_count = lane_count_;
  protocol.interval_ns =
      std::max(config.kafka.transaction_interval_ms, config.node.latency_ms) * engine::ns_per_ms;
  // A lane keeps running turns while a third of its backlog is being committed, and another is unconfirmed.
  protocol.transaction_bytes = std::min(protocol.transaction_bytes, budget.uncommitted_bytes() / 3);
  protocol.confirmations = {config.node.progress_warning_ms * engine::ns_per_ms,
                            config.kafka.bootstrap_servers};
  protocol.wake_lane = [lane = options_.lane](LaneIndex index) { lane(index).waker()(); };
  protocol.warn = [](const std::string& text) { spdlog::warn("{}", text); };
  transactions_.emplace(std::move(options));
}

void Outputs::give(engine::LaneOptions& lane) {
  if (!producer_) return;
  lane.producer = producer_.get();
  if (transactions_) lane.transactions = &*transactions_;
  lane.on_logged_topic = [this](std::string topic) {
    const std::lock_guard lock(mutex_);
    if (logged_topics_.size() < engine::output_indexes) logged_topics_.insert(std::move(topic));
  };
}

Result<sources::OutputTopics> Outputs::topics_of(const config::Config& next) const {
  if (!producer_ && !(next.sinks.empty() && next.sources.empty()))
    return error(ErrorCode::bad_config,
                 "sources and sinks need a Kafka cluster: set kafka.bootstrap_servers");
  return sources::output_topics(next, *current_->get());
}

Result<void> Outputs::check(const config::Config& next) const {
  process::Problems problems;
  problems.add(config::MemoryBudget(next, options_.memory_limit_bytes).check());
  problems.add(topics_of(next));
  return problems.result();
}

Result<void> Outputs::follow(const config::Config& next, const SinkWriters& writers) {
  SHOAL_TRY(topics, topics_of(next));
  if (!producer_) return success();
  if (!next.sources.empty() || !topics.topics.empty()) SHOAL_TRYV(producer_->connect());
  engine::SinkFormats formats;
  for (const config::Sink& sink : next.sinks) {
    engine::SinkFormat format = writers.format_of(sink);
    if (format != engine::SinkFormat{})
      formats.emplace(*topics.names.find_sink(sink.name), std::move(format));
  }
  SHOAL_TRYV(publish(std::move(topics), std::move(formats)));
  if (transactions_ && uses_transactions(next)) transactions_->activate();
  return success();
}

// The other threads get the outputs before the lanes, which may pass an index on to them at once.
Result<void> Outputs::publish(sources::OutputTopics next, engine::SinkFormats formats) {
  auto table = std::make_shared<engine::OutputTable>(engine::OutputTable{next.names, {}, next.routes});
  for (engine::OutputIndex output = 0; output < next.topics.size(); ++output) {
    const kafka::Producer::TopicOptions options{
        .always_compresses = next.dead_letters.contains(next.topics[output]),
        .is_lazy = next.lazy.contains(output)};
    SHOAL_TRY(handle, producer_->resolve(next.topics[output], options));
    table->outputs.push_back({next.topics[output], handle});
  }
  table->sinks.set_formats(formats);
  formats_ = std::move(formats);
  current_->set(std::move(next));
  for (std::uint32_t index = 0; index < lane_count_; ++index)
    options_.lane(LaneIndex{index}).put([table](engine::Lane& lane) { lane.follow_outputs(*table); });
  return success();
}

void Outputs::poll(std::chrono::steady_clock::time_point now) {
  if (transactions_) transactions_->check(now);
  add_logged_topics();
}

// The letters of a topic that is not added stay in their shard's log, and the health check reports them.
void Outputs::add_logged_topics() {
  std::unique_lock lock(mutex_);
  const std::set<std::string> topics = std::exchange(logged_topics_, {});
  lock.unlock();
  if (topics.empty()) return;
  sources::OutputTopics next = *current_->get();
  for (const std::string& topic : topics) {
    if (next.topics.size() < engine::output_indexes && config::topic_problem(topic).empty())
      add_dead_letter_topic(next, topic);
  }
  Result<void> added = producer_->connect();
  if (added) added = publish(std::move(next), formats_);
  if (!added) spdlog::warn("dead letters for a former topic cannot be sent: {}", added.error().message);
}

}  // namespace shoal::control

#pragma once
// TopicAdmin inspects and maintains the topics that Shoal has created. Its requests block, and only one
// thread may call it at a time. The errors are those of TopicClient. [any-thread]

#include <chrono>
#include <map>
#include <memory>
#include <string>

#include "host/config/config.hpp"
#include "journal/kafka/topic_replicas.hpp"
#include "shoal/base/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::kafka {

class TopicAdmin {
 public:
  // Does not wait for a broker. `timeout` applies to each request.
  static Result<std::unique_ptr<TopicAdmin>> create(const config::Kafka& kafka, const std::string& client_id,
                                                    std::chrono::milliseconds timeout);
  ~TopicAdmin();
  TopicAdmin(const TopicAdmin&) = delete;
  TopicAdmin& operator=(const TopicAdmin&) = delete;

  // It has all topics that this client may see.
  Result<journal::KafkaLayout> layout();
  // Fails with `unreachable` at once if the cluster has no controller, like the mock cluster.
  Result<journal::DescribedTopic> describe(const std::string& topic);
  // Sets `changes`, and keeps the other overrides of `described`.
  Result<void> alter(const std::string& topic, const journal::DescribedTopic& described,
                     std::map<std::string, std::string> changes);
  // Deletes each partition's records before its offset. Requires: `offsets` is not empty.
  Result<void> delete_records(const std::string& topic, const std::map<Partition, Offset>& offsets);

 private:
  struct State;
  explicit TopicAdmin(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace shoal::kafka

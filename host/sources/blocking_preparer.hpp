#pragma once
// BlockingPreparer prepares records as their source does, for a thread that may wait for a format. Only one
// thread may use it at a time.

#include <functional>
#include <memory>

#include "host/config/config.hpp"
#include "host/engine/context/lane_options.hpp"
#include "host/engine/group/lane_group.hpp"
#include "host/engine/partitions/record_preparer.hpp"

namespace shoal::sources {

class BlockingPreparer {
 public:
  // `type` is the source's, and must not be null.
  BlockingPreparer(const config::Source& source, std::shared_ptr<const modules::EntityType> type,
                   engine::LaneGroup& lanes);

  // Returns why the record is a dead letter, or `none`. A record that has crashed a host here is not
  // converted again. Fails with `unavailable` if a format still waits after five seconds, or once
  // `is_cancelled`.
  Result<engine::DeadLetterReason> prepare(shoal_record& record, const std::function<bool()>& is_cancelled);
  // Returns the message of a prepared record, or null if the type lacks it.
  const modules::MessageType* message_of(const shoal_record& record) const;

 private:
  bool has_crashed(const shoal_record& record) const;

  std::shared_ptr<const modules::EntityType> type_;
  const engine::LaneOptions& options_;
  engine::MessageNumber message_;
  engine::RecordPreparer preparer_;
};

}  // namespace shoal::sources

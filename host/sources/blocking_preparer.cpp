#include "host/sources/blocking_preparer.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "host/base/alarm.hpp"
#include "host/engine/lane.hpp"
#include "host/engine/turns/turn_identity.hpp"
#include "host/sources/source_message.hpp"

namespace shoal::sources {

namespace {

constexpr std::chrono::seconds format_timeout{5};
constexpr std::chrono::milliseconds format_retry_interval{20};

}  // namespace

BlockingPreparer::BlockingPreparer(const config::Source& source,
                                   std::shared_ptr<const modules::EntityType> type, engine::LaneGroup& lanes)
    : type_(std::move(type)),
      options_(lanes.lane(LaneIndex{0}).options()),
      message_(modules::message_number(source.message)),
      preparer_(preparation_of(source), message_, options_.formats) {}

Result<engine::DeadLetterReason> BlockingPreparer::prepare(shoal_record& record,
                                                           const std::function<bool()>& is_cancelled) {
  const auto deadline = std::chrono::steady_clock::now() + format_timeout;
  for (;;) {
    preparer_.follow_formats();
    if (has_crashed(record)) return engine::DeadLetterReason::crashed;
    const engine::Prepared prepared = preparer_.prepare(record, *type_);
    if (!prepared.must_wait) return prepared.reason;
    const auto now = std::chrono::steady_clock::now();
    if (now >= deadline || is_cancelled()) {
      return error(ErrorCode::unavailable, "the record at {}/{} offset {} cannot be converted yet: {}",
                   to_view(record.topic), record.partition, record.offset, prepared.why);
    }
    base::Alarm().wait_until(now + format_retry_interval);
  }
}

const modules::MessageType* BlockingPreparer::message_of(const shoal_record& record) const {
  return type_->find_message(engine::message_of(record, message_));
}

bool BlockingPreparer::has_crashed(const shoal_record& record) const {
  if (options_.crashes == nullptr) return false;
  const auto crashes = options_.crashes->list();
  return std::ranges::any_of(crashes->all(), [&](const engine::Crash& crash) {
    return crash.precedes_entity() && crash.turn == engine::identify(record) &&
           (preparer_.uses(crash.file) || crash.file == engine::module_file_of(*type_));
  });
}

}  // namespace shoal::sources

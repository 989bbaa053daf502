#pragma once
// EntityRecords collects the log records that concern one entity, in order and up to a limit. It does no I/O,
// and is not thread-safe.

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "journal/fragments.hpp"
#include "journal/record_sink.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

// Whether the log record changes or erases the entity, changes its reminders, or marks it as remembered.
// Checkpoint parts only repeat earlier log records, and are excluded.
bool concerns_entity(const Record& record, std::string_view entity);

class EntityRecords final : public RecordSink {
 public:
  struct Wanted {
    std::string entity;
    Sequence from;
    std::size_t records_max = 0;
    std::size_t bytes_max = 0;  // the first record is included regardless of its size
  };
  struct Found {
    std::vector<std::string> records;  // encoded as in the log
    std::optional<Sequence> next;      // the sequence number of the first record beyond the limit
  };

  explicit EntityRecords(Wanted wanted) : wanted_(std::move(wanted)) {}

  void record(LogShard shard, std::string_view bytes) override;

  // Returns the result. Call this once, at the end. Fails with `refused` if a log record cannot be decoded.
  Result<Found> take();

 private:
  Wanted wanted_;
  RecordDecoder decoder_;
  RecordJoiner joiner_;
  std::size_t bytes_ = 0;
  Found found_;
  std::optional<Error> failed_;
};

}  // namespace shoal::journal

#include "host/lanes/turns/dead_letter_record.hpp"

#include "host/lanes/turns/partition_plan.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::lanes {

namespace {

constexpr std::string_view reason_header = "shoal-reason";

// Calls `visit` for each header while it gives true.
template <class Visit>
void for_each_header(const shoal_record& record, Visit&& visit) {
  shoal_header header{};
  for (std::uint32_t i = 0; record.header(&record, i, &header) == SHOAL_STATUS_OK && visit(header);) ++i;
}

bool is_dead_letter(const shoal_record& record) {
  bool is_one = false;
  for_each_header(record, [&is_one](const shoal_header& header) {
    is_one = to_view(header.name) == reason_header;
    return !is_one;
  });
  return is_one;
}

}  // namespace

std::optional<OutputIndex> output_of_letter(const PartitionPlan& plan, const shoal_record& record) {
  if (!plan.dead_letters || (!plan.is_named && is_dead_letter(record))) return std::nullopt;
  return plan.dead_letters;
}

DeadLetterRecord::DeadLetterRecord(const shoal_record& record, const Cause& cause)
    : record_(record),
      partition_(std::to_string(record.partition)),
      offset_(std::to_string(record.offset)),
      timestamp_(std::to_string(record.timestamp_ms)),
      module_(cause.type.module_id + " " + cause.type.module_version) {
  for_each_header(record, [this](const shoal_header& header) {
    headers_.push_back(header);
    return true;
  });
  add_header(reason_header, name_of(cause.reason));
  add_header("shoal-error", cause.error);
  add_header("shoal-source-topic", cause.topic);
  add_header("shoal-source-partition", partition_);
  add_header("shoal-source-offset", offset_);
  add_header("shoal-source-timestamp", timestamp_);
  add_header("shoal-entity-type", cause.type.name);
  add_header("shoal-module", module_);
}

void DeadLetterRecord::add_header(std::string_view name, std::string_view value) {
  std::erase_if(headers_, [name](const shoal_header& header) { return to_view(header.name) == name; });
  headers_.push_back({to_bytes(name), to_bytes(value)});
}

OutboxRecord DeadLetterRecord::to(OutputIndex output, std::uint64_t tag) const {
  return {output, tag, record_.key, record_.value, headers_, -1};
}

}  // namespace shoal::lanes

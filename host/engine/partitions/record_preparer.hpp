#pragma once
// RecordPreparer derives a Kafka record's message, entity id and time from its bytes, as a source's
// Preparation says, and adds the result to the record (see turns/prepared_record.hpp). ../formats.md has the
// design. It never blocks, and only one thread may use it at a time.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "host/engine/counters/dead_letter.hpp"
#include "host/engine/partitions/preparation.hpp"
#include "host/modules/bounded_writer.hpp"
#include "host/modules/entity_type.hpp"
#include "host/modules/format_table.hpp"

namespace shoal::engine {

struct Prepared {
  bool is_ready() const { return !must_wait && reason == DeadLetterReason::none; }

  DeadLetterReason reason = DeadLetterReason::none;  // set if the record is a dead letter
  bool must_wait = false;                            // a later attempt may succeed
  std::string_view why{};
};

class RecordPreparer {
 public:
  // `message` is for the records whose type selects no other one. `formats` must outlive this object.
  RecordPreparer(Preparation settings, MessageNumber message, const modules::FormatTable* formats);

  // The result, and what is added to the record, are valid until the next call of a non-const function.
  // The module may leave the message in `decoded`, which must be empty.
  Prepared prepare(shoal_record& record, const modules::EntityType& type, shoal_decoded* decoded = nullptr);
  // Switches to the current versions of the formats, and releases the former ones.
  void follow_formats();
  // Whether a format in use is from this generation (see Generation::label).
  bool uses(std::string_view label) const;

 private:
  using Converter = std::optional<modules::FormatConverter>;  // empty if no module has the format

  void follow_format(Converter& converter, const std::string& name) const;
  void select_message(shoal_record& record, std::string_view type_name) const;
  Prepared convert_value(shoal_record& record, const modules::EntityType& type);
  Prepared convert_key(shoal_record& record);
  Prepared read_message(shoal_record& record, const modules::EntityType& type, shoal_decoded* decoded);
  Prepared rejection(DeadLetterReason reason, std::string why);
  Prepared failure(const std::string& format, const modules::Conversion& conversion);

  Preparation settings_;
  MessageNumber message_;
  const modules::FormatTable* formats_;
  std::uint64_t formats_version_ = 0;
  Converter values_;
  Converter keys_;
  // One of these three holds the last record's id.
  kafka::KeyBuffer key_id_{};
  std::string json_key_id_;
  modules::BoundedWriter message_id_{SHOAL_ENTITY_ID_BYTES_MAX};
  std::string why_;
};

}  // namespace shoal::engine

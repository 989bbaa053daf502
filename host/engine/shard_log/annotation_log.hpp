#pragma once
// AnnotationLog keeps a shard's Annotations in its log. An instance is owned by the shard's journal. [lane]

#include "host/engine/shard_log/log_appender.hpp"
#include "host/engine/shard_tables/annotations.hpp"
#include "host/engine/shard_tables/checkpoint_writer.hpp"

namespace shoal::engine {

class AnnotationLog {
 public:
  // `log` must outlive this object.
  explicit AnnotationLog(LogAppender& log) : log_(log) {}

  Annotations& annotations() { return annotations_; }
  // Requires: nothing is staged for the next log record.
  void append_changes() {
    if (annotations_.has_unlogged()) [[unlikely]]
      annotations_.take_unlogged([this](const journal::Annotation& one) { log_.append(one); });
  }

  // --- See LoggedTable
  void begin_checkpoint(const CheckpointWriter& writer) const { annotations_.for_each(writer.append); }
  static bool write_checkpoint(const CheckpointWriter&) { return true; }
  void clear() { annotations_ = {}; }

 private:
  LogAppender& log_;
  Annotations annotations_;
};

}  // namespace shoal::engine

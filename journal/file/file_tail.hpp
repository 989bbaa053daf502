#pragma once
// FileTail implements JournalTail for the file log. After the first `read`, it scans only what is new.

#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "journal/file/journal_reader.hpp"
#include "journal/journal_tail.hpp"

namespace shoal::journal {

class FileTail final : public JournalTail {
 public:
  // `storage` is the reader's, and must outlive this object.
  FileTail(Storage& storage, std::unique_ptr<JournalReader> reader)
      : storage_(storage), reader_(std::move(reader)) {}

  Result<TailEnds> find_ends() override;
  const std::vector<JournalType>& types() const override { return types_; }
  Result<void> read(TailSink& sink) override;

 private:
  using Logs = std::map<ShardName, ShardFound>;

  Result<void> find_types();
  Result<std::optional<ReadPlan>> plan(const ShardName& name, const ShardFound& found, TailSink& sink);
  Result<void> read_together(const std::vector<const Logs::value_type*>& logs, TailSink& sink);

  Storage& storage_;
  const std::unique_ptr<JournalReader> reader_;
  std::vector<JournalType> types_;
  std::optional<Logs> found_;         // the shards that have had an owner
  std::map<ShardName, Link> copied_;  // the last link of each log, as far as the sink has it
};

}  // namespace shoal::journal

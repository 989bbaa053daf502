#pragma once
// An export of the types a and b, in a temporary directory.

#include <fmt/core.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <string>

#include "host/features/backup/export_writer.hpp"
#include "host/features/backup/reshard/resharder.hpp"

namespace shoal::backup {

inline const std::array<std::string, 2> type_names{"a", "b"};

class TestExport {
 public:
  using Placements = std::map<std::string, std::shared_ptr<const engine::Placement>>;

  explicit TestExport(Placements own) : placements(std::move(own)) {
    for (const auto& [type, placement] : placements)
      manifest.types.push_back({type, placement->shard_count()});
  }
  TestExport(const TestExport&) = delete;
  TestExport& operator=(const TestExport&) = delete;
  ~TestExport() { std::filesystem::remove_all(directory); }

  journal::LogShard home(const std::string& type, std::string_view id) const {
    return {journal::type_number(type), placements.at(type)->home(to_bytes(id))};
  }
  journal::LogShard reader(std::int32_t partition) const {
    return {journal::type_number("a"), placements.at("a")->shard_of(Partition{partition})};
  }
  static const std::string& name_of(TypeNumber type) {
    return type_names.at(type == journal::type_number("a") ? 0 : 1);
  }

  void append(journal::LogShard shard, const journal::RecordBody& body,
              journal::Sequence first = journal::Sequence{1}) {
    const auto [next, is_new] = next_.try_emplace(shard, first);
    if (is_new) writer_->begin(name_of(shard.type), shard);
    std::string bytes(journal::encoded_bytes(body), '\0');
    journal::encode({shard, journal::Epoch{1}, next->second, journal::kind_of(body)}, body, bytes.data());
    ++next->second.value;
    writer_->record(shard, bytes);
  }
  // Each erasing record takes its own pass.
  void finish() { ASSERT_TRUE(writer_->finish(manifest, 1)); }

  static inline int count = 0;
  const std::filesystem::path directory =
      std::filesystem::temp_directory_path() / fmt::format("shoal-reshard-{}-{}", ::getpid(), ++count);
  const Placements placements;
  Manifest manifest{std::to_string(count), 1'000};

 private:
  std::unique_ptr<ExportWriter> writer_ = std::move(ExportWriter::create(directory)).value();
  std::map<journal::LogShard, journal::Sequence> next_;
};

}  // namespace shoal::backup

#pragma once
// Keeps the registry's responses on disk, so that a host which restarts during an outage still knows its
// schemas. It holds the 10,000 that have changed last. A failure of the disk only loses entries. [any-thread]

#include <filesystem>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::registry {

class ResponseStore {
 public:
  // With an empty path, nothing is stored.
  explicit ResponseStore(std::filesystem::path directory) : directory_(std::move(directory)) {}

  std::optional<std::string> find(std::string_view request) const;
  void put(std::string_view request, std::string_view response);

 private:
  std::filesystem::path file_of(std::string_view request) const;
  void evict() const;

  const std::filesystem::path directory_;
  std::mutex mutex_;  // serializes `put`
};

}  // namespace shoal::registry

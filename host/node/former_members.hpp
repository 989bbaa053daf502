#pragma once
// FormerMembers keeps the names and addresses of the other members in a file in the data directory. After a
// restart, the host thus knows that its cluster may still exist, and whom to ask. [control]

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "host/api/cluster_api.hpp"

namespace shoal::node {

using NamesByAddress = std::map<std::string, std::string>;

class FormerMembers {
 public:
  explicit FormerMembers(const std::filesystem::path& data_directory) : path_(data_directory / "members") {}

  // Returns nullopt if this host has not been a member of the cluster with this name. Fails as
  // `read_state_file` does.
  Result<std::optional<NamesByAddress>> read(const std::string& cluster_name) const;
  // Writes the file if the members have changed. A failure is logged once, and retried by the next call.
  void follow(const management::ClusterView& view);

 private:
  std::filesystem::path path_;
  std::string written_;
  bool has_failed_ = false;
};

}  // namespace shoal::node

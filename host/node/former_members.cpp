#include "host/node/former_members.hpp"

#include <spdlog/spdlog.h>

#include "cluster/transport/key_file.hpp"
#include "shoal/base/files.hpp"

namespace shoal::node {

// The first line is the cluster's name. Each further line has a member's address and name.
Result<std::optional<NamesByAddress>> FormerMembers::read(const std::string& cluster_name) const {
  std::optional<NamesByAddress> members;
  const auto file = transport::read_key_file(path_);
  if (!file && file.error().code == ErrorCode::not_found) return members;
  if (!file)
    return error(ErrorCode::failed, "cannot read the former members: {}: repair or delete it",
                 file.error().message);
  if (!file.value().starts_with(cluster_name + "\n")) return members;
  members.emplace();
  for (const transport::FileLine& line : transport::lines_of(file.value())) {
    if (line.number > 1) members->emplace(line.words.front(), line.words.back());
  }
  return members;
}

void FormerMembers::follow(const management::ClusterView& view) {
  if (view.members.empty()) return;
  std::string text = view.cluster + "\n";
  for (const management::ClusterMember& member : view.members) {
    if (member.address != view.self.address) text += fmt::format("{} {}\n", member.address, member.name);
  }
  if (text == written_) return;
  const Result<void> replaced = replace_file(path_, text, public_file_mode);
  if (replaced) {
    written_ = std::move(text);
  } else if (!has_failed_) {
    spdlog::warn(
        "cluster: cannot record the members ({}), so a restart may form a second cluster: check the disk",
        replaced.error().message);
  }
  has_failed_ = !replaced;
}

}  // namespace shoal::node

#include "host/node/former_members.hpp"

#include <spdlog/spdlog.h>

#include "host/config/names.hpp"
#include "host/process/state_file.hpp"
#include "shoal/base/files.hpp"

namespace shoal::node {

// The first line is the cluster's name. Each further line has a member's address and name.
Result<std::optional<NamesByAddress>> FormerMembers::read(const std::string& cluster_name) const {
  std::string cluster;
  NamesByAddress members;
  const auto take_line = [&](const std::string& line) {
    if (cluster.empty()) {
      cluster = line;
      return config::element_name_problem(cluster).empty();
    }
    const std::size_t space = line.find(' ');
    members.emplace(line.substr(0, space), line.substr(space + 1));
    return space != std::string::npos;
  };
  const auto decode = [&take_line](std::string_view text) -> Result<void> {
    if (text.empty()) return error(ErrorCode::failed, "it is empty");
    return process::decode_lines(text, take_line);
  };
  SHOAL_TRYV(process::read_state_file(
      path_, "a first seed that reaches no member forms a second cluster, so start the other members first",
      decode));
  return cluster == cluster_name ? std::optional(std::move(members)) : std::nullopt;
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

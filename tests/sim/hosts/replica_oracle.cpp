#include "tests/sim/hosts/replica_oracle.hpp"

#include "tests/sim/hosts/plan.hpp"
#include "tests/sim/hosts/worker_oracle.hpp"

namespace shoal::sim::hosts {

ReplicaOracle::View ReplicaOracle::acknowledged() {
  View view;
  for (std::uint32_t shard = 0; shard < shard_count; ++shard) {
    const std::string id = "a" + std::to_string(shard);
    if (const std::size_t count = oracle_.durable().known("board/" + id); count > 0) view[id] = count;
  }
  for (const auto& [id, life] : transients_) {
    if (life == Life::created) view[id] = 1;
    if (life == Life::erased) view[id] = std::nullopt;
  }
  return view;
}

void ReplicaOracle::host_started(Uid host) { at_start_[host] = acknowledged(); }

std::string ReplicaOracle::violation(const View& before, const std::string& id,
                                     std::optional<std::size_t> count) const {
  const auto former = before.find(id);
  if (former == before.end()) return "";
  if (!former->second) return count ? id + " is back after its erasure" : "";
  if (count) return *count < *former->second ? id + " has an older state" : "";
  const auto life = transients_.find(id);
  return life != transients_.end() && life->second >= Life::erasing ? "" : id + " is missing";
}

bool ReplicaOracle::emitted(Uid host, std::string_view key, const SunkRecord& record) {
  if (!key.starts_with("mirror ")) return false;
  const std::size_t space = record.value.find(' ');
  const std::string id = record.value.substr(0, space);
  const std::string numbers = space == std::string::npos ? "" : record.value.substr(space + 1);
  const auto count = space == std::string::npos ? std::nullopt : std::optional(numbers_of(numbers).size());
  View& view = views_[{host, std::string(key)}];
  if (const std::string found = violation(at_start_[host], id, count); !found.empty())
    oracle_.breach("complete replicas: " + found);
  if (const std::string found = violation(view, id, count); !found.empty())
    oracle_.breach("monotonic replicas: " + found);
  if (count || view.contains(id)) view[id] = count;
  // Like a reply, what a replica shows must be a prefix of every later state.
  if (count && !transients_.contains(id)) oracle_.durable().answered({"board/" + id, std::nullopt}, numbers);
  return true;
}

std::string ReplicaOracle::disorder(Uid host) {
  const View expected = acknowledged();
  for (std::uint32_t mirror = 0; mirror < worker_count; ++mirror) {
    const View& view = views_[{host, "mirror " + std::to_string(mirror)}];
    for (const auto& [id, count] : expected) {
      const auto read = view.find(id);
      if ((read == view.end() ? std::nullopt : read->second) != count)
        return "converging replicas: " + id + " differs from its home";
    }
  }
  return "";
}

}  // namespace shoal::sim::hosts

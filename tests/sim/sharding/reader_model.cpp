#include "tests/sim/sharding/reader_model.hpp"

#include <algorithm>
#include <set>

namespace shoal::sim::shards {

namespace {

constexpr double modelled_log_bytes = 200e6;

}  // namespace

std::string ReaderModel::obey(const sharding::ReaderCommand& command, const RunningShards& shards,
                              std::int64_t now_ms) {
  if (command.kind == sharding::ReaderCommand::Kind::stop)
    return readers_.erase(command.key) == 1 ? "" : "a reader is stopped that does not exist";
  if (shards.contains(command.key))
    return text_of(command.key) + " is read ahead on a host that still has it";
  return readers_.emplace(command.key, Reader{0, now_ms, now_ms}).second ? "" : "a reader is started twice";
}

sharding::ReaderProgress ReaderModel::progress_of(ShardKey key, const Reading& reading, std::int64_t now_ms) {
  Reader& reader = readers_.at(key);
  const auto elapsed_ms = static_cast<double>(now_ms - std::exchange(reader.advanced_ms, now_ms));
  if (!reading.is_blocked && !reading.hangs) {
    reader.share_read = std::min(1.0, reader.share_read + elapsed_ms / static_cast<double>(reading.log_ms));
    if (reader.share_read >= 1) reader.at_end_ms = now_ms;
  }
  const std::int64_t lag_ms = now_ms - reader.at_end_ms;
  return {reader.share_read > 0, static_cast<std::uint64_t>((1 - reader.share_read) * modelled_log_bytes),
          static_cast<std::uint64_t>(lag_ms), reading.is_blocked ? "the disk is full" : ""};
}

bool ReaderModel::is_warm(ShardKey key) const {
  return reads(key) &&
         (1 - readers_.at(key).share_read) * modelled_log_bytes < double{sharding::caught_up_bytes};
}

bool ReaderModel::take_over(ShardKey key) {
  const bool was_warm = is_warm(key);
  readers_.erase(key);
  return was_warm;
}

void ReaderOracle::received(Uid to, Uid from, const sharding::Message& message) {
  const auto* report = std::get_if<sharding::Report>(&message);
  if (report == nullptr || report->coordinator != to) return;
  sharding::Report& known = reports_[{to, from}];
  if (report->sequence > known.sequence) known = *report;
}

std::string ReaderOracle::judge(const cluster::Membership& coordinator, const sharding::HomeTable& table,
                                const sharding::Update& update) const {
  if (update.base != table.version()) return "";
  for (const auto& [key, home] : update.homes) {
    const sharding::Home* before = table.find(key);
    const bool is_lost = home.cause == sharding::Cause::gone || home.cause == sharding::Cause::unreachable;
    if (!is_lost || before == nullptr || before->owner == home.owner || table.pins().contains(key) ||
        before->has_reader(home.owner.member))
      continue;
    for (const cluster::Member& member : coordinator.table().members()) {
      const auto known = reports_.find({coordinator.self().uid, member.uid()});
      if (known == reports_.end() || !before->has_reader(member.uid()) ||
          member.state != cluster::MemberState::up || member.health.is_unreachable())
        continue;
      const sharding::Report& report = known->second;
      const sharding::LocalReader* reader = report.find_reader(key);
      if (report.epoch == update.version.epoch && report.find(key.type) != nullptr && reader != nullptr &&
          reader->state == sharding::ReaderState::caught_up)
        return text_of(key) + " goes to a cold host, although " + member.profile->name + " is warm";
    }
  }
  return "";
}

std::string disorder_of_readers(const sharding::HomeTable& table,
                                const std::map<Uid, const ReaderModel*>& models, std::size_t standbys) {
  std::size_t unlisted = 0;
  for (const auto& [member, model] : models) unlisted += model->size();
  for (const auto& [number, type] : table.types()) {
    for (std::uint32_t shard = 0; shard < type.homes.size(); ++shard) {
      const ShardKey key{number, ShardId{shard}};
      const sharding::Home& home = type.homes[shard];
      if (home.warm_up.exists()) return text_of(key) + " is warming up";
      const std::size_t others = models.size() - models.count(home.owner.member);
      if (home.standbys.size() != (type.spec.has_log() ? std::min(standbys, others) : 0))
        return text_of(key) + " has " + std::to_string(home.standbys.size()) + " standbys";
      for (const Uid member : home.standbys) {
        if (!models.contains(member) || !models.at(member)->is_warm(key))
          return text_of(key) + " has a standby that is not warm";
        --unlisted;
      }
    }
  }
  return unlisted == 0 ? "" : "a host reads ahead although the table does not say so";
}

bool are_standbys_even(const sharding::HomeTable::Type& type, std::map<Uid, std::string> zones) {
  std::map<Uid, std::map<Uid, int>> counts;  // by home and standby
  std::set<Uid> members;
  for (const sharding::Home& home : type.homes) {
    for (const Uid member : home.standbys) {
      ++counts[home.owner.member][member];
      members.insert(member);
    }
  }
  for (auto& [home, of_home] : counts) {
    for (const Uid one : members) {
      for (const Uid other : members) {
        if (other != home && zones[one] == zones[other] && of_home[one] > of_home[other] + 1) return false;
      }
    }
  }
  return true;
}

}  // namespace shoal::sim::shards

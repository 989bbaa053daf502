#include "host/transactions/output_reader.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <utility>

#include "host/engine/shard_log/pending_emits.hpp"

namespace shoal::transactions {

namespace {

using Bound = OutputReader::Bound;
using Isolation = OutputReader::Isolation;

// The copies of one stream's emits that a scan has seen.
struct Copies {
  std::vector<journal::EmitId> ids;
  OutputOffsets last;
};
using CopiesByLog = std::map<std::string_view, Copies>;

// One reading of the topics, for all searches together.
class Reading {
 public:
  Reading(OutputReader& reader, std::span<const Search> searches) : reader_(reader) {
    for (const Search& search : searches) searches_[search.log_name] = &search;
  }

  Result<std::map<journal::LogShard, Found>> run() {
    std::set<std::string> topics;
    for (const auto& [name, search] : searches_) {
      for (const auto& [topic, floors] : *search->floors) topics.insert(topic);
    }
    for (const std::string& topic : topics) {
      const Result<void> read = read_topic(topic);
      if (!read && read.error().code != ErrorCode::refused) return read.error();
      if (!read) is_complete_ = false;
    }
    for (const auto& [name, search] : searches_) conclude(*search);
    return std::move(found_);
  }

 private:
  // A partition without a floor was added after the floors were read.
  Offset floor_of(const std::string& topic, std::size_t partition) const {
    Offset floor{INT64_MAX};
    for (const auto& [name, search] : searches_) {
      const auto floors = search->floors->find(topic);
      if (floors == search->floors->end()) continue;
      floor = std::min(floor, partition < floors->second.size() ? floors->second[partition] : Offset{0});
    }
    return floor;
  }

  Result<void> read_topic(const std::string& topic) {
    SHOAL_TRY(ends, reader_.offsets(topic, Bound::end));
    std::vector<OutputReader::Range> ranges;
    for (std::size_t at = 0; at < ends.size(); ++at) {
      const Offset floor = floor_of(topic, at);
      if (floor > ends[at]) is_complete_ = false;
      if (floor < ends[at])
        ranges.push_back({Partition{static_cast<std::int32_t>(at)}, floor, Offset{ends[at].value - 1}});
    }
    SHOAL_TRYV(scan(topic, ranges, Isolation::uncommitted, written_));
    SHOAL_TRY(stable, reader_.offsets(topic, Bound::stable));
    if (check_decided(topic, stable)) SHOAL_TRYV(scan(topic, ranges, Isolation::committed, readable_));
    SHOAL_TRY(starts, reader_.offsets(topic, Bound::start));
    if (starts.empty()) is_complete_ = false;
    for (std::size_t at = 0; at < starts.size(); ++at) {
      if (starts[at] > floor_of(topic, at)) is_complete_ = false;
    }
    return success();
  }

  Result<void> scan(const std::string& topic, std::span<const OutputReader::Range> ranges,
                    Isolation isolation, CopiesByLog& copies) {
    return reader_.scan(topic, ranges, isolation, [&](Partition partition, Offset offset, auto text) {
      const std::optional<journal::EmitId> id = engine::take_emit_id(text);
      const auto search = searches_.find(text);
      if (!id || search == searches_.end()) return;
      if (id->sequence <= search->second->after || id->sequence > search->second->through) return;
      Copies& of_log = copies[search->first];
      of_log.ids.push_back(*id);
      raise(of_log.last, topic, partition, offset);
    });
  }

  // Notes the copies in open transactions. Returns whether a stream has copies in the topic, and none of
  // those.
  bool check_decided(const std::string& topic, const std::vector<Offset>& stable) {
    bool has_decided = false;
    for (const auto& [name, copies] : written_) {
      const auto last = copies.last.find(topic);
      if (last == copies.last.end()) continue;
      OutputOffsets& undecided = found_[searches_.at(name)->stream.shard].undecided;
      for (std::size_t at = 0; at < last->second.size() && at < stable.size(); ++at) {
        if (stable[at] <= last->second[at]) undecided.insert(*last);
      }
      has_decided = has_decided || undecided.empty();
    }
    return has_decided;
  }

  void conclude(const Search& search) {
    Found& found = found_[search.stream.shard];
    found.is_complete = is_complete_;
    if (!found.undecided.empty()) return;
    std::vector<journal::EmitId>& readable = readable_[search.log_name].ids;
    std::ranges::sort(readable);
    if (!readable.empty()) found.readable_max = readable.back().sequence;
    for (const journal::EmitId& id : written_[search.log_name].ids) {
      if (!std::ranges::binary_search(readable, id)) found.aborted.insert(id);
    }
  }

  OutputReader& reader_;
  std::map<std::string_view, const Search*> searches_;  // by the name of the log
  CopiesByLog written_;
  CopiesByLog readable_;
  std::map<journal::LogShard, Found> found_;
  bool is_complete_ = true;
};

}  // namespace

Result<void> read_ends(OutputReader& reader, const ReadEnds& request, Outcome& outcome) {
  const auto read = [&](const std::string& topic) -> Result<void> {
    SHOAL_TRY(stable, reader.offsets(topic, Bound::stable));
    outcome.stable[topic] = std::move(stable);
    if (!request.with_ends) return success();
    SHOAL_TRY(ends, reader.offsets(topic, Bound::end));
    outcome.ends[topic] = std::move(ends);
    return success();
  };
  Result<void> result = success();
  for (const std::string& topic : request.topics) {
    if (Result<void> one = read(topic); !one) result = std::move(one);
  }
  return result;
}

// A committed record looks aborted if retention, compaction or a change of leader hides it between the two
// scans. An emit that the mark covers therefore counts as aborted only if a second reading agrees.
Result<void> search_emits(OutputReader& reader, std::span<const Search> searches, Outcome& outcome) {
  SHOAL_TRY(first, Reading(reader, searches).run());
  outcome.found = std::move(first);
  const auto has_loss = [&outcome](const Search& search) {
    const Found& found = outcome.found[search.stream.shard];
    const journal::Sequence mark = outcome.marks[search.index];
    return !found.aborted.empty() &&
           found.aborted.begin()->sequence <= std::max({mark, search.committed, found.readable_max});
  };
  if (std::ranges::none_of(searches, has_loss)) return success();
  SHOAL_TRY(second, Reading(reader, searches).run());
  for (auto& [shard, found] : second) {
    const Found& earlier = outcome.found[shard];
    std::erase_if(found.aborted, [&earlier](const auto& id) { return !earlier.aborted.contains(id); });
    found.readable_max = std::max(found.readable_max, earlier.readable_max);
    // The first reading has not looked at a stream with open transactions, so its wait comes first.
    if (earlier.undecided.empty()) outcome.found[shard] = std::move(found);
  }
  return success();
}

std::string describe_hang(std::string_view bootstrap_servers, std::string_view topic, std::size_t partition,
                          Offset stable) {
  return fmt::format(
      "the transaction that begins at offset {0} of {1}/{2} is still open, and hides all later records; "
      "unless "
      "it is another program's that is about to end, abort it, and its outputs will be sent again: "
      "kafka-transactions.sh --bootstrap-server {3} abort --topic {1} --partition {2} --start-offset {0}",
      stable.value, topic, partition, bootstrap_servers);
}

}  // namespace shoal::transactions

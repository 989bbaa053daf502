#include "tests/sim/journal/log_reader.hpp"

#include <algorithm>

#include "journal/record_header.hpp"

namespace shoal::sim {

void LogReader::take(const journal::Followed& followed, LogOracle& oracle, LightMarks& marks) {
  std::string_view rest = followed.records;
  while (const auto bytes = journal::take_record(rest)) {
    const journal::RecordHeader header = *journal::header_of(*bytes);
    const bool may_skip = read_.next == start_.read.next && header.sequence.value > read_.next &&
                          header.kind == journal::RecordKind::checkpoint_begin;
    if (read_.next != 0 && header.sequence.value != read_.next && !may_skip)
      return oracle.breach("a reader skips records");
    if (std::ranges::count(followed.epochs, header.epoch, &journal::OwnedEpoch::epoch) == 0)
      return oracle.breach("a reader gets a record without its epoch");
    if (header.kind == journal::RecordKind::light_begin && read_.next != 0)
      marks.all.push_back({read_, followed.bookmark, read_.next});
    read_.record(header.shard, *bytes);
    const auto text = read_.texts.find(header.sequence.value);
    if (text != read_.texts.end()) oracle.believe(header.epoch.value, text->first, text->second);
  }
}

}  // namespace shoal::sim

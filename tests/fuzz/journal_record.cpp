// A record of the journal without its length and checksum: it has one form. Also two fragments.
#include "journal/fragments.hpp"
#include "journal_laws.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  check_record(input);
  journal::RecordJoiner joiner;
  const std::size_t half = input.size() / 2;
  if (half < journal::record_header_bytes) return;
  const auto add = [&joiner](std::uint64_t sequence, const journal::Fragment& fragment) {
    static_cast<void>(
        joiner.add({{{}, {}, journal::Sequence(sequence), journal::RecordKind::fragment}, fragment}));
  };
  add(1, {0, input.substr(0, half)});
  add(2, {half, input.substr(half)});
}

}  // namespace shoal::fuzz

// Goal: no bytes of another host's section get past its reader that an envelope cannot hold, and what was
// read is written so that it reads back the same. Method: read, pack, write, twice.
#include <string>

#include "host/engine/remote/section_pieces.hpp"
#include "host/engine/remote/wire.hpp"
#include "tests/fuzz/target.hpp"

namespace shoal::fuzz {
namespace {

std::string rewritten(std::string_view bytes, engine::Hosts& hosts) {
  constexpr std::int64_t now_ns = 1'000;
  auto reader = engine::SectionReader::open(bytes, hosts, now_ns);
  if (!reader) return "";
  engine::SectionWriter writer(hosts, reader.value().lane());
  writer.begin(now_ns);
  engine::EnvelopeBuffer envelopes;
  for (engine::SectionEntry entry;;) {
    const Result<bool> next = reader.value().next(entry);
    if (!next) continue;
    if (!next.value()) return std::string(writer.bytes());
    if (entry.report) {
      writer.add(*entry.report);
      continue;
    }
    if (entry.frontier) {
      writer.add(*entry.frontier);
      continue;
    }
    if (entry.is_credit) {
      writer.add(entry.lane, entry.credit);
      continue;
    }
    engine::Envelope& envelope = envelopes.add(entry.parts);
    envelope.set_route({entry.lane, engine::this_host}, entry.decision);
    writer.add(envelope);
  }
}

}  // namespace

void run(std::string_view input) {
  engine::SectionJoiner joiner;
  for (const std::string_view piece : {input.substr(0, input.size() / 2), input.substr(input.size() / 2)}) {
    if (engine::SectionJoiner::is_piece(piece)) static_cast<void>(joiner.add({}, piece));
  }
  engine::Hosts hosts(1);
  const std::string once = rewritten(input, hosts);
  require(rewritten(once, hosts) == once, "a section reads back as it was written");
}

}  // namespace shoal::fuzz

#include "tests/sim/hosts/sections.hpp"

#include <array>
#include <memory>

#include "host/engine/remote/wire.hpp"
#include "journal/fields.hpp"
#include "journal/ids.hpp"
#include "shoal/base/bytes.hpp"
#include "tests/sim/hosts/plan.hpp"

namespace shoal::sim::hosts {

namespace {

constexpr std::size_t header_bytes = 3;

// `section` has one entry, and outlives it. Valid until the next call.
const engine::SectionEntry& only_entry(std::string_view section) {
  static engine::Hosts numbers(1);
  static engine::SectionEntry entry;
  SHOAL_ASSERT(engine::SectionReader::open(section, numbers, 0).value().next(entry).value());
  return entry;
}

std::string section_of(const engine::EnvelopeParts& parts, const Entry& like, cluster::Uid host) {
  const auto numbers = std::make_unique<engine::Hosts>(host.value);
  const std::uint16_t lane = engine::SectionReader::open(like.section, *numbers, 0).value().lane();
  engine::SectionWriter writer(*numbers, lane);
  engine::EnvelopeBuffer buffer;
  engine::Envelope& envelope = buffer.add(parts);
  envelope.set_route({}, like.decision);
  writer.begin(0);
  writer.add(envelope);
  return std::string(writer.bytes());
}

}  // namespace

std::vector<Entry> entries_of(std::string_view section) {
  std::vector<Entry> entries;
  for (std::string_view rest = section.substr(header_bytes); !rest.empty();) {
    const auto size = journal::load<std::uint32_t>(rest.data());
    Entry& entry = entries.emplace_back();
    entry.section = std::string(section.substr(0, header_bytes)).append(rest.substr(0, size));
    rest.remove_prefix(size);
    const engine::SectionEntry& read = only_entry(entry.section);
    entry.is_report = read.report || read.frontier;
    entry.is_credit = read.is_credit;
    if (entry.is_report || entry.is_credit) continue;
    entry.kind = read.parts.kind;
    entry.is_awaited = read.parts.reply_to.is_set();
    entry.is_reliable = entry.is(engine::EnvelopeKind::tell) && read.parts.tell != nullptr;
    entry.is_volatile = entry.is_reliable && read.tell.is_volatile;
    if (entry.kind != engine::EnvelopeKind::forwarded) entry.body = to_view(read.parts.body);
    entry.decision = read.decision;
    const std::string id =
        read.parts.id.empty() ? std::to_string(read.parts.shard.value) : std::string(read.parts.id);
    for (const char* type : type_names) {
      if (journal::type_number(type).value == read.parts.type.value) entry.entity = type + ("/" + id);
    }
  }
  return entries;
}

std::string text_of_section(std::string_view section) {
  constexpr std::array kinds = {"tell", "ask",   "reply",  "acknowledgement", "marker",   "returned",
                                "echo", "pause", "resume", "farewell echo",   "farewell", "forwarded"};
  std::string text;
  for (const Entry& entry : entries_of(section)) {
    text += entry.is_credit
                ? " [credit]"
                : std::string(" [") + kinds[static_cast<std::size_t>(entry.kind)] + " " + entry.entity +
                      " @" + std::to_string(entry.decision) + " " + entry.body.substr(0, 40) + "]";
  }
  return text;
}

std::string readdressed(const Entry& reply, cluster::Uid to) { return with_body(reply, reply.body, to); }

std::string with_body(const Entry& reply, std::string_view body, cluster::Uid to) {
  engine::EnvelopeParts parts = only_entry(reply.section).parts;
  parts.body = to_bytes(body);
  parts.reply_to.host = engine::this_host;
  return section_of(parts, reply, to);
}

std::string with_earlier_tells_given_up(const Entry& tell) {
  engine::EnvelopeParts parts = only_entry(tell.section).parts;
  engine::TellMark mark = *parts.tell;
  mark.first_pending = mark.number;
  parts.tell = &mark;
  return section_of(parts, tell, cluster::Uid{1});
}

std::string acknowledgement_of(const Entry& tell) {
  const engine::SectionEntry& sent = only_entry(tell.section);
  const engine::TellMark mark{.source = sent.tell.source,
                              .peer_type = sent.parts.type,
                              .peer_shard = sent.parts.shard,
                              .number = sent.tell.number + 1};
  return section_of({.kind = engine::EnvelopeKind::acknowledgement,
                     .type = sent.tell.peer_type,
                     .shard = sent.tell.peer_shard,
                     .tell = &mark},
                    tell, cluster::Uid{1});
}

}  // namespace shoal::sim::hosts

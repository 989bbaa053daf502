#include "tests/sim/hosts/sections.hpp"

#include <array>
#include <memory>

#include "host/lanes/remote/wire.hpp"
#include "journal/fields.hpp"
#include "journal/ids.hpp"
#include "shoal/base/bytes.hpp"
#include "tests/sim/hosts/plan.hpp"

namespace shoal::sim::hosts {

namespace {

constexpr std::size_t header_bytes = 3;

// `section` has one entry, and outlives it.
lanes::SectionEntry only_entry(std::string_view section) {
  static lanes::Hosts numbers(1);
  lanes::SectionEntry entry;
  SHOAL_ASSERT(lanes::SectionReader::open(section, numbers, 0).value().next(entry).value());
  entry.parts.tell = nullptr;
  return entry;
}

}  // namespace

std::vector<Entry> entries_of(std::string_view section) {
  std::vector<Entry> entries;
  for (std::string_view rest = section.substr(header_bytes); !rest.empty();) {
    const auto size = journal::load<std::uint32_t>(rest.data());
    Entry& entry = entries.emplace_back();
    entry.section = std::string(section.substr(0, header_bytes)).append(rest.substr(0, size));
    rest.remove_prefix(size);
    const lanes::SectionEntry read = only_entry(entry.section);
    entry.is_credit = read.is_credit;
    entry.kind = read.parts.kind;
    entry.is_awaited = read.parts.reply_to.somebody();
    if (entry.kind != lanes::EnvelopeKind::forwarded) entry.body = to_view(read.parts.body);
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

std::string readdressed(const Entry& reply, cluster::Uid to) {
  lanes::EnvelopeParts parts = only_entry(reply.section).parts;
  parts.reply_to.host = lanes::this_host;
  const auto numbers = std::make_unique<lanes::Hosts>(to.value);
  lanes::SectionWriter writer(*numbers, 0);
  lanes::EnvelopeBuffer buffer;
  writer.begin(0);
  writer.add(buffer.add(parts));
  return std::string(writer.bytes());
}

}  // namespace shoal::sim::hosts

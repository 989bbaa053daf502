#pragma once
// Sections, taken apart for planted bugs and for traces.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/member.hpp"
#include "host/engine/messages/envelope.hpp"

namespace shoal::sim::hosts {

struct Entry {
  std::string section;  // that has only this entry
  bool is_credit = false;
  bool is_report = false;  // of watermarks
  engine::EnvelopeKind kind = engine::EnvelopeKind::tell;
  bool is_awaited = false;
  bool is_reliable = false;  // a tell
  bool is_volatile = false;  // a reliable tell whose sender has no log
  std::string entity;        // TYPE/ID; without an id TYPE/SHARD
  std::string body;
  engine::DecisionStamp decision = 0;

  bool is(engine::EnvelopeKind wanted) const { return !is_credit && !is_report && kind == wanted; }
};

// Requires: the production code has written it.
std::vector<Entry> entries_of(std::string_view section);
std::string text_of_section(std::string_view section);
// The same reply, for an ask of another host.
std::string readdressed(const Entry& reply, cluster::Uid to);
// The same reply, with another body. `to` is the host that has asked.
std::string with_body(const Entry& reply, std::string_view body, cluster::Uid to);
// Requires for both: it is a reliable tell.
std::string with_earlier_tells_given_up(const Entry& tell);
std::string acknowledgement_of(const Entry& tell);

}  // namespace shoal::sim::hosts

#pragma once
// InputHorizon finds a Unix time before which all input of some types has run, including the tells that
// it has caused (see README.md). It does no I/O, and is not thread-safe.

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "host/features/expiry/lane/input_report.hpp"

namespace shoal::control {

// host/http/WIRE.md specifies the text. Decoding ignores everything from the first malformed line on.
std::string encode_input_report(const engine::InputReport& report);
engine::InputReport decode_input_report(const std::string& text);

// The numbers of the types to which each durable type has ever sent a message, by the sender's name.
struct KnownSender {
  std::uint32_t number = 0;
  std::set<std::uint32_t> receivers{};
};
using KnownSenders = std::map<std::string, KnownSender>;

// Returns the senders whose input cannot lead to a message to `type`. A receiver that is not among `senders`
// may pass a message on to any type.
std::set<std::string> senders_apart_from(const std::string& type, const KnownSenders& senders);
// Returns the report of all other types.
engine::InputReport without_types(engine::InputReport report, const std::set<std::string>& types);

class InputHorizon {
 public:
  // The steady times between which the lanes of all hosts have reported.
  struct Period {
    std::int64_t began_ms = 0;
    std::int64_t ended_ms = 0;
  };

  // `types` are those that may have a backlog. The horizon advances only if all their shards have reported.
  void add(const engine::InputReport& report, const std::set<std::string>& types, Period period);
  // 0 until it is known.
  std::int64_t unix_ms() const { return unix_ms_; }
  // Describes what the horizon is most probably waiting for.
  const std::string& obstacle() const { return obstacle_; }

 private:
  struct Candidate {
    std::int64_t unix_ms = 0;
    std::int64_t since_ms = 0;  // the tells that were sent until this steady time are awaited
    std::uint32_t hops = 0;     // how many stages of tells have been acknowledged
  };

  std::int64_t unix_ms_ = 0;
  std::deque<Candidate> candidates_;
  std::string obstacle_;
};

}  // namespace shoal::control

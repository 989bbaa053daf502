#pragma once
// ErasureOracle checks entities that are erased and created again. As in LaneOracle, an entity answers with
// all numbers that it has noted, but an erasure empties that list. Requests overlap, and some are never
// answered, so the oracle relies only on the order in which clients send requests and get answers.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "tests/sim/lanes/lane_oracle.hpp"

namespace shoal::sim {

class ErasureOracle {
 public:
  struct Request {
    std::string entity;
    std::uint64_t sent = 0;  // on the oracle's clock, which counts requests and answers
  };

  // Violations are reported to `breaches`.
  explicit ErasureOracle(LaneOracle& breaches) : breaches_(breaches) {}

  Request reading(const std::string& entity) { return {entity, ++now_}; }
  Request noting(const std::string& entity, std::uint64_t number);
  Request erasing(const std::string& entity, std::uint32_t host);
  // `numbers` is the entity's list in an answer.
  void answered(const Request& request, const Numbers& numbers);
  // The erasure is confirmed.
  void erased(const Request& request);
  // An unconfirmed erasure may take effect for as long as its host is among these.
  void hosts_are(const std::set<std::uint32_t>& hosts);

  // The number of notes that were seen, and then erased.
  std::uint64_t erased_notes() const { return erased_notes_; }

 private:
  static constexpr std::uint64_t never = UINT64_MAX;

  struct Note {
    std::uint64_t sent = 0;
    std::uint64_t seen = never;
    std::uint64_t gone = never;
    std::optional<std::uint64_t> previous{};  // the number before it in the list, or 0
  };
  struct Erasure {
    std::uint32_t host = 0;
    std::uint64_t ended = never;
  };
  struct Entity {
    std::map<std::uint64_t, Note> notes;
    std::map<std::uint64_t, Erasure> erasures;  // by Request::sent
  };

  void check_listed(const Request& request, const Numbers& numbers);

  LaneOracle& breaches_;
  std::map<std::string, Entity> entities_;
  std::set<std::uint32_t> hosts_;
  std::uint64_t now_ = 0;
  std::uint64_t erased_notes_ = 0;
};

}  // namespace shoal::sim

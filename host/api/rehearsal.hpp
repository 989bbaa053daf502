#pragma once
// This file declares the endpoint that rehearses a new version of a module, and its report.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/api/endpoint.hpp"

namespace shoal::management {

inline constexpr std::uint32_t rehearsed_entities_max = 100'000;
inline constexpr std::uint32_t rehearsed_records_max = 1'000;
inline constexpr std::size_t rehearsal_findings_max = 200;

struct RehearseModule {
  bool operator==(const RehearseModule&) const = default;

  std::string id;
  std::string sha256;
  std::string path = "module";
  std::uint32_t entities = 1'000;
  std::uint32_t records = 20;
  std::uint32_t turn_timeout_ms = 10'000;
  std::vector<std::string> ignored{};
  std::vector<std::string> started_workers{};
};

struct RehearsedType {
  std::string name;
  std::uint64_t sampled = 0;
  std::uint64_t entities = 0;
  std::uint64_t states = 0;
  std::uint64_t records = 0;
  std::uint64_t rejected = 0;
};

struct RehearsedRecord {
  std::string topic;
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  std::string value;
};

struct RehearsalFinding {
  enum class Kind : std::uint8_t { crash, hang, load, revert, difference, unstable };
  static constexpr std::array<std::string_view, 6> kind_names{"crash",  "hang",       "load",
                                                              "revert", "difference", "unstable"};

  Kind kind = Kind::difference;
  std::string type{};
  std::string field{};
  std::uint64_t entities = 1;
  // The remaining members are the example.
  std::string entity{};
  bool is_from_empty = false;
  std::optional<RehearsedRecord> record{};
  std::string old_value{};
  std::string new_value{};
  std::string message{};
};

struct Rehearsal {
  enum class Verdict : std::uint8_t { running, same, differs, incomplete, nothing_compared };

  Verdict verdict() const;
  // Adds the report for other entities. A field that is unstable in either report is no difference.
  void merge(const Rehearsal& other);

  bool is_running = false;
  std::string module{};
  std::string old_version{};
  std::string new_version{};
  std::vector<RehearsedType> types{};
  std::vector<RehearsalFinding> findings{};
  bool is_truncated = false;
  std::vector<std::string> notes{};
  std::vector<std::string> errors{};
};

// Whether `field` is `outer` or a part of it, as "state.legs[].gate" is a part of "state.legs".
bool is_within_field(std::string_view field, std::string_view outer);

void describe(Fields& fields, RehearseModule& request);
void describe(Fields& fields, RehearsedType& type);
void describe(Fields& fields, RehearsedRecord& record);
void describe(Fields& fields, RehearsalFinding& finding);
void describe(Fields& fields, Rehearsal& report);

namespace endpoints {

inline constexpr Endpoint<RehearseModule, Rehearsal> rehearse_module{{
    .method = Method::post,
    .path = "/v1/application/rehearsals",
    .id = "rehearseModule",
    .summary = "Compare an uploaded module with its running version, on copies of states and records",
    .access = Access::read,
    .right = Right::admin,
    .served_by = ServedBy::all_members,
    .responses = {{{200,
                    "The report so far. Repeat the request until it is complete: a rehearsal is cancelled "
                    "after 30 s without a request."}}},
    .errors = {503, 504},
}};

}  // namespace endpoints
}  // namespace shoal::management

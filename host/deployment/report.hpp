#pragma once
// Report: what one member says of one module: which files it runs, and how far its shards have followed the
// deployment. Pure.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/deployment/differences.hpp"

namespace shoal::deployment {

struct TypeProgress {
  bool operator==(const TypeProgress&) const = default;

  std::string name;
  bool is_in_old = false;  // the generations that have it
  bool is_in_new = false;
  bool is_durable = false;
  std::uint32_t shard_count = 0;  // 0: the type is not open here yet
  std::uint32_t switching_shards = 0;
  // Where one generation has the type, all shards that are open here.
  std::vector<std::uint32_t> finished_shards{};
};

struct Progress {
  bool operator==(const Progress&) const = default;

  bool is_applied = false;  // the lanes follow the last plan, and the types that it drops have closed
  std::vector<management::ModuleOverview::Generation> generations{};  // that are loaded, the old one first
  std::vector<TypeProgress> types{};
  std::uint64_t stuck_count = 0;
  std::vector<management::ModuleOverview::Stuck> stuck{};
};

// A file of the deployment that a member can't run.
struct Failure {
  bool operator==(const Failure&) const = default;

  std::string sha256;
  std::string reason;
};

struct Report {
  enum class Role : std::uint8_t {
    bystander,  // it lacks the module
    own_file,   // it runs a file whatever the deployment says
    follower
  };

  bool operator==(const Report&) const = default;

  std::uint64_t number = 0;  // of the deployment that this is about
  Role role = Role::bystander;
  bool allows_loading = false;
  std::optional<File> configured{};
  std::optional<File> running{};  // of two generations, the old one
  bool is_loading = false;        // it has yet to load a file, or to fail to
  std::vector<Failure> failures{};
  std::optional<Differences> differences{};  // where it runs two generations
  Progress progress{};
};

std::string encode(const Report& report);
// invalid_argument: the bytes are no report.
Result<Report> decode_report(std::string_view bytes);

struct Answer {
  // Whether the member has done all that it can do for the deployment with that number, but to switch.
  bool has_settled(std::uint64_t number) const;
  // Null where it has not failed at that file.
  const Failure* failure_of(const std::optional<File>& file) const;

  Member member;
  std::optional<Report> report;  // none: the member has not answered
};
using Answers = std::vector<Answer>;

// A report that can't be read is no answer.
Answers decode_answers(const std::vector<MemberReport>& reports);

}  // namespace shoal::deployment

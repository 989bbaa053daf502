#pragma once
// Converts AllocationView and AllocationAnswer to and from JSON. This is the format that `shoal strategy plan
// --save` writes, that the testkit reads, and that a host exchanges with a strategy's process. It depends
// only on the standard library.
//
//   {
//     "type": "aircraft",
//     "partitioner": "crc32",
//     "members": [
//       {"number": 0, "name": "host-1", "lanes": 4, "zone": "a", "roles": ["big"], "other_shards": 12}
//     ],
//     "shards": [
//       {"number": 0, "home": 0, "fixed": true, "work_us": 1200, "memory_bytes": 4096, "log_bytes": 512},
//       {"number": 1, "home": null, "warm": [0]}
//     ]
//   }
//
//   {"homes": [0,0], "reasons": [{"shard": 1, "reason": "it had no home"}]}
//   {"fault": "failed", "failure": "it has failed: no zone is left"}
//
// A view is written with one line per member and per shard, and an answer on a single line. Missing fields
// take their default values, and unknown fields are ignored. `number` is optional and only aids reading, but
// it must match the element's index. Invalid UTF-8 is written as U+FFFD. The parsing functions throw a
// DecodeError that names the field.

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>

#include "shoal/allocation_view.hpp"
#include "shoal/buffer.hpp"
#include "shoal/detail/json_cursor.hpp"
#include "shoal/detail/json_writer.hpp"
#include "shoal/detail/printable.hpp"

namespace shoal {

// Limits on parsed input. No cluster reaches them.
inline constexpr std::size_t allocation_json_bytes_max = 16 * 1024 * 1024;
inline constexpr std::size_t allocation_shards_max = 65'536;
inline constexpr std::size_t allocation_members_max = 4'096;
inline constexpr std::size_t allocation_roles_max = 256;  // per member
inline constexpr std::size_t allocation_failure_bytes_max = 2'048;

namespace detail::allocation_json {

// Each `put` appends `before` verbatim, followed by the value.
inline void put(Buffer& out, std::string_view before, std::uint64_t number) {
  char digits[20];
  out.append(before);
  out.append(
      {digits, static_cast<std::size_t>(std::to_chars(digits, std::end(digits), number).ptr - digits)});
}
inline void put(Buffer& out, std::string_view before, std::string_view text) {
  out.append(before);
  JsonWriter(out, Unwritable::replace).text(text);
}
inline void put_unless_0(Buffer& out, std::string_view before, std::uint64_t number) {
  if (number != 0) put(out, before, number);
}
inline void put_home(Buffer& out, std::string_view before, std::uint32_t home) {
  if (home != no_member) return put(out, before, home);
  out.append(before);
  out.append("null");
}

inline void put_fields(Buffer& out, const AllocationView::Member& member) {
  put(out, R"(, "name": )", member.name);
  put(out, R"(, "lanes": )", member.lanes);
  if (!member.zone.empty()) put(out, R"(, "zone": )", member.zone);
  for (std::size_t role = 0; role < member.roles.size(); ++role) {
    put(out, role == 0 ? R"(, "roles": [)" : ", ", member.roles[role]);
  }
  if (!member.roles.empty()) out.append(']');
  put_unless_0(out, R"(, "other_shards": )", member.other_shards);
  put_unless_0(out, R"(, "other_work_us": )", member.other_work_us);
  put_unless_0(out, R"(, "other_memory_bytes": )", member.other_memory_bytes);
  put_unless_0(out, R"(, "memory_bytes_max": )", member.memory_bytes_max);
}

inline void put_fields(Buffer& out, const AllocationView::Shard& shard) {
  put_home(out, R"(, "home": )", shard.home);
  if (shard.is_fixed) out.append(R"(, "fixed": true)");
  put_unless_0(out, R"(, "work_us": )", shard.work_us);
  put_unless_0(out, R"(, "memory_bytes": )", shard.memory_bytes);
  put_unless_0(out, R"(, "log_bytes": )", shard.log_bytes);
  for (std::size_t index = 0; index < shard.warm.size(); ++index) {
    put(out, index == 0 ? R"(, "warm": [)" : ", ", shard.warm[index]);
  }
  if (!shard.warm.empty()) out.append(']');
}

template <class Rows>
void put_rows(Buffer& out, std::string_view before, const Rows& rows) {
  out.append(before);
  for (std::size_t number = 0; number < rows.size(); ++number) {
    out.append(number == 0 ? "\n" : ",\n");
    put(out, R"(    {"number": )", number);
    put_fields(out, rows[number]);
    out.append('}');
  }
  out.append("\n  ]");
}

inline JsonCursor bounded(std::string_view text) {
  JsonCursor in(text);
  if (text.size() > allocation_json_bytes_max) in.fail("the text is larger than 16 MiB");
  return in;
}

inline std::uint32_t read_home(JsonCursor& in) {
  std::uint32_t home = no_member;
  if (!in.null()) in.natural(home);
  return home;
}

inline void read_field(JsonCursor& in, std::string_view key, AllocationView::Member& member) {
  if (key == "other_shards") return in.natural(member.other_shards);
  if (key == "other_work_us") return in.natural(member.other_work_us);
  if (key == "other_memory_bytes") return in.natural(member.other_memory_bytes);
  if (key == "memory_bytes_max") return in.natural(member.memory_bytes_max);
  if (key == "lanes") return in.natural(member.lanes);
  if (key == "name") {
    member.name = in.string();
  } else if (key == "zone") {
    member.zone = in.string();
  } else if (key == "roles") {
    member.roles.clear();
    in.array(allocation_roles_max, [&](std::size_t) { member.roles.push_back(in.string()); });
  } else {
    in.skip();
  }
}

inline void read_field(JsonCursor& in, std::string_view key, AllocationView::Shard& shard) {
  if (key == "work_us") return in.natural(shard.work_us);
  if (key == "memory_bytes") return in.natural(shard.memory_bytes);
  if (key == "log_bytes") return in.natural(shard.log_bytes);
  if (key == "home") {
    shard.home = read_home(in);
  } else if (key == "fixed") {
    shard.is_fixed = in.boolean();
  } else if (key == "warm") {
    shard.warm.clear();
    in.array(allocation_members_max, [&](std::size_t) { in.natural(shard.warm.emplace_back()); });
  } else {
    in.skip();
  }
}

template <class Rows>
void read_rows(JsonCursor& in, std::size_t count_max, Rows& rows) {
  rows.clear();
  in.array(count_max, [&](std::size_t index) {
    auto& row = rows.emplace_back();
    in.object([&](std::string_view key) {
      if (key != "number") return read_field(in, key, row);
      std::size_t number = 0;
      in.natural(number);
      if (number != index) in.fail("expected " + std::to_string(index) + ": the number must equal the index");
    });
  });
}

inline void read_reason(JsonCursor& in, AllocationAnswer& answer) {
  std::uint32_t shard = no_member;
  std::string reason;
  in.object([&](std::string_view key) {
    if (key == "shard") return in.natural(shard);
    if (key != "reason") return in.skip();
    reason = printable(in.string(), allocation_reason_bytes_max);
  });
  if (shard == no_member) in.fail("the reason has no field 'shard'");
  answer.reasons.insert_or_assign(answer.reasons.end(), shard, std::move(reason));
}

inline AllocationFault read_fault(JsonCursor& in) {
  const auto* const name =
      std::find(std::begin(allocation_fault_names), std::end(allocation_fault_names), in.string());
  if (name == std::end(allocation_fault_names)) in.fail("unknown fault");
  return static_cast<AllocationFault>(name - std::begin(allocation_fault_names));
}

}  // namespace detail::allocation_json

// Checks the view against the guarantees of abi/allocation.h. Returns a description of the first violation,
// or an empty string if the view is valid.
inline std::string first_violation(const AllocationView& view) {
  if (view.members.empty()) return "field 'members': a view needs at least one member";
  if (view.shards.empty()) return "field 'shards': a view needs at least one shard";
  for (std::size_t member = 0; member < view.members.size(); ++member) {
    if (view.members[member].lanes > 0) continue;
    return "field 'members[" + std::to_string(member) + "].lanes': a member needs at least one lane";
  }
  for (std::size_t shard = 0; shard < view.shards.size(); ++shard) {
    const auto unknown = [&](const char* field, std::uint32_t member) {
      return "field 'shards[" + std::to_string(shard) + "]." + field + "': there is no member " +
             std::to_string(member) + "; the last one is " + std::to_string(view.members.size() - 1);
    };
    const std::uint32_t home = view.shards[shard].home;
    if (home != no_member && home >= view.members.size()) return unknown("home", home);
    for (const std::uint32_t warm : view.shards[shard].warm) {
      if (warm >= view.members.size()) return unknown("warm", warm);
    }
  }
  return {};
}

inline std::string view_to_json(const AllocationView& view) {
  using namespace detail::allocation_json;
  Buffer out;
  put(out, "{\n  \"type\": ", view.type);
  if (view.partitioner != AllocationView{}.partitioner) put(out, ",\n  \"partitioner\": ", view.partitioner);
  put_rows(out, ",\n  \"members\": [", view.members);
  put_rows(out, ",\n  \"shards\": [", view.shards);
  out.append("\n}\n");
  return std::string(out.view());
}

// Parses and validates a view. Throws DecodeError.
inline AllocationView view_from_json(std::string_view text) {
  using namespace detail::allocation_json;
  detail::JsonCursor in = bounded(text);
  AllocationView view;
  in.object([&](std::string_view key) {
    if (key == "members") return read_rows(in, allocation_members_max, view.members);
    if (key == "shards") return read_rows(in, allocation_shards_max, view.shards);
    if (key != "type" && key != "partitioner") return in.skip();
    (key == "type" ? view.type : view.partitioner) = in.string();
  });
  in.end();
  if (const std::string broken = first_violation(view); !broken.empty()) throw DecodeError(broken);
  return view;
}

inline std::string answer_to_json(const AllocationAnswer& answer) {
  using namespace detail::allocation_json;
  Buffer out;
  if (!answer.ok()) {
    put(out, R"({"fault": )", allocation_fault_names[static_cast<std::size_t>(answer.fault)]);
    put(out, R"(, "failure": )", answer.failure);
    out.append('}');
    return std::string(out.view());
  }
  out.append(R"({"homes": [)");
  std::string_view comma;
  for (const std::uint32_t home : answer.homes) put_home(out, std::exchange(comma, ","), home);
  out.append(R"(], "reasons": [)");
  comma = {};
  for (const auto& [shard, reason] : answer.reasons) {
    out.append(std::exchange(comma, ", "));
    put(out, R"({"shard": )", shard);
    put(out, R"(, "reason": )", reason);
    out.append('}');
  }
  out.append("]}");
  return std::string(out.view());
}

// Parses an answer, truncating its strings and removing control characters from them. Throws DecodeError. Use
// `checked` to validate the result against a view.
inline AllocationAnswer answer_from_json(std::string_view text) {
  using namespace detail::allocation_json;
  detail::JsonCursor in = bounded(text);
  AllocationAnswer answer;
  in.object([&](std::string_view key) {
    if (key == "homes") {
      answer.homes.clear();
      in.array(allocation_shards_max, [&](std::size_t) { answer.homes.push_back(read_home(in)); });
    } else if (key == "reasons") {
      answer.reasons.clear();
      in.array(allocation_shards_max, [&](std::size_t) { read_reason(in, answer); });
    } else if (key == "fault") {
      answer.fault = read_fault(in);
    } else if (key == "failure") {
      answer.failure = detail::printable(in.string(), allocation_failure_bytes_max);
    } else {
      in.skip();
    }
  });
  in.end();
  if (!answer.ok()) return AllocationAnswer::dropped(answer.fault, std::move(answer.failure));
  answer.failure.clear();
  return answer;
}

}  // namespace shoal

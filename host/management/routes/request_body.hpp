#pragma once
// Reads the bodies of POST and PUT requests. Pure.

#include <cstdint>
#include <string>
#include <string_view>

#include "host/management/api/host_api.hpp"
#include "host/management/api/json_text.hpp"

namespace shoal::management {

// `expected` says what the member has to be.
Error wrong_member(const std::string& name, const std::string& expected);
// Of a member that is a text, and not empty.
Result<std::string> read_text(const JsonMember& member);
// Of a member that is a whole number from `min` to `max`.
Result<std::uint64_t> read_count(const JsonMember& member, std::uint64_t min, std::uint64_t max);
// `known` names the members that the object takes.
Error unknown_member(const std::string& name, std::string_view known);
// Of an object with one such text.
Result<std::string> read_single(std::string_view body, const std::string& name, const std::string& next_step);

enum class MessageKind { ask, tell };

// Of …/ask and …/tell: the message, its body and `timeout_ms`, which is 0 where it was left out; of a tell
// also its receipt.
Result<EntityMessage> read_message(std::string_view body, MessageKind kind);

// Of a type to change; a limit that is null is none.
Result<TypeChange> read_type_change(std::string_view body);

// Of an operation on a member: {"operation"} or, of a form, operation=…; leave or down, in any case.
Result<MemberOperation> read_operation(std::string_view body, bool is_form);

// Of a cluster to join.
Result<std::string> read_address(std::string_view body);

// Of what takes an empty object.
Result<void> read_nothing(std::string_view body);

}  // namespace shoal::management

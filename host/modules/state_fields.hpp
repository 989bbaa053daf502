#pragma once
// These functions check the fields that a query or an index names against the state that a module declares.
// They fail with `invalid_argument`, and accept anything if the type declares no state. [any-thread]

#include <cstdint>
#include <string_view>

#include "host/api/conditions.hpp"
#include "host/modules/entity_type.hpp"

namespace shoal::modules {

enum class FieldUse : std::uint8_t { shown, compared };

// `path` consists of member names, joined by dots. Only a scalar can be compared.
Result<void> check_field(const EntityType& type, std::string_view path, FieldUse use);
// Also checks that the field can have the condition's value.
Result<void> check_condition(const EntityType& type, const management::Condition& condition);
// Returns `null` unless the type declares the field, and what its values are.
management::ValueKind declared_kind(const EntityType& type, std::string_view path);

}  // namespace shoal::modules

#pragma once
// MessageStructs generates the structs that decode records of given shapes. A value without a fixed type
// becomes an Any. A field that a struct cannot have is omitted with a comment, so decoding skips it.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "host/command/scaffold/code_names.hpp"
#include "host/command/scaffold/shape.hpp"
#include "shoal/base/result.hpp"

namespace shoal::command {

// The value of every string and integer in an example, and therefore its entity's id.
inline constexpr const char* example_id = "1";

class MessageStructs {
 public:
  struct Message {
    std::string struct_name;
    std::string example;                    // a made-up value, as JSON
    std::vector<std::string> id_fields{};   // those of the constructor that this message has
    std::vector<std::string> id_choices{};  // some fields that could be the id
  };

  // `id_fields` are dotted paths. If there are any, a message's `entity_id` returns the first that is set.
  MessageStructs(const Language& language, std::vector<std::string> id_fields)
      : language_(language), id_fields_(std::move(id_fields)), scope_(language) {}

  // Adds a message's struct, and those of its fields.
  Message add(const std::string& name, const Shape& shape);

  std::string code() const { return language_.is_python() ? python_code() : cpp_code(); }
  std::size_t omitted_count() const;

 private:
  struct Struct;
  struct Type {
    Shape::Kind kind = Shape::Kind::unknown;
    std::string name;
    std::string example;  // empty for a recursive reference
    const Struct* nested = nullptr;
    bool is_optional = false;
  };
  struct Member {
    std::string field;
    std::string name;
    Type type;
  };
  struct Struct {
    std::string title;
    std::string name{};  // chosen at its first use
    bool needs_declaration = false;
    std::vector<Member> members{};
    std::string declarations{};
    std::string example{};
    std::size_t omitted_count = 0;
    std::string id_function{};
  };
  // A string or an integer, with the expression that reads it and the conditions under which that is valid.
  struct IdAccess {
    std::string path{};
    std::string expression{};
    std::vector<std::string> conditions{};
  };
  enum class Position : std::uint8_t { by_value, in_vector };

  Type any_type() const { return {Shape::Kind::mixed, language_.any, R"({"any":[1]})"}; }
  Type type_of(const std::string& field, const Shape& shape, Position position);
  Type plain_type_of(const std::string& field, const Shape& shape, Position position);
  Type variant_type_of(const Shape& shape);
  Type container_type_of(const std::string& field, const Shape& shape);
  Type struct_type_of(const std::string& field, const Shape& shape, Position position);
  void add_members(Struct& target, const Shape& shape);
  bool leads_to_id(const std::string& field) const;
  const std::string& name_of(Struct& target);
  void find_ids(const Struct& owner, const IdAccess& prefix, std::vector<IdAccess>& found) const;
  std::string declaration_of(const Member& member) const;
  std::string cpp_code() const;
  std::string python_code() const;

  const Language& language_;
  std::vector<std::string> id_fields_;
  NameScope scope_;
  std::deque<Struct> structs_;                          // each follows those that it contains
  std::vector<std::pair<const Shape*, Struct*>> open_;  // the structs that are being generated
  std::size_t depth_ = 0;
  std::size_t object_count_ = 0;  // in the current message
};

}  // namespace shoal::command

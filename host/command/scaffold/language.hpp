#pragma once
// A Language has the words and code fragments in which the C++ and Python projects of `shoal new` differ.

#include <fmt/core.h>

#include <string>
#include <string_view>

namespace shoal::command {

struct Language {
  // A format string, which need not use all of its arguments.
  struct Fragment {
    template <class... Arguments>
    std::string operator()(const Arguments&... arguments) const {
      return fmt::format(fmt::runtime(text), arguments...);
    }

    std::string_view text;
  };

  bool is_python() const;

  // The project
  const char* counter_template;
  const char* topic_template;
  const char* first_commands;
  const char* messages_file;
  const char* node_keys;
  Fragment module_path;  // (project)
  // Keywords, macros, and the names that the SDK and the templates use. Each is between two spaces.
  std::string_view reserved_names;

  // Types
  const char* any;
  const char* integer;
  const char* unsigned_integer;
  const char* real;
  const char* real_or_non_finite;
  const char* text;
  const char* date;
  const char* time;
  Fragment optional;
  Fragment list;
  const char* list_of_booleans;
  Fragment map;
  Fragment variant;
  const char* variant_separator;
  Fragment omission;  // (field, reason)

  // The body of `entity_id`
  const char* self;
  Fragment is_set;    // (optional)
  Fragment value_of;  // (optional)
  const char* optional_access;
  Fragment is_not_empty;  // (string, the string with its access operator)
  Fragment to_text;       // (integer)
  const char* conjunction;
  Fragment return_id;     // (id)
  Fragment return_id_if;  // (id, condition)
  const char* return_unknown;

  // For each message
  Fragment state_member;  // (struct, member)
  Fragment handler;       // (struct, member, message)
  Fragment check;         // (message, id, example)
};

extern const Language cpp_language;
extern const Language python_language;

inline bool Language::is_python() const { return this == &python_language; }

}  // namespace shoal::command

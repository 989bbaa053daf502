#include "host/kafka/json_key.hpp"

#include "shoal/detail/json_grammar.hpp"

namespace shoal::kafka {

namespace {

constexpr unsigned key_levels_max = 32;

// Escapes the separator, so that different composite keys have different ids.
struct EscapedIdPart {
  void append(std::string_view text) const {
    for (const char letter : text) {
      if (letter == '/' || letter == '%') {
        id->append(letter == '/' ? "%2F" : "%25");
      } else {
        id->push_back(letter);
      }
    }
  }

  std::string* id;
};

template <class Out>
bool append_key_value(std::string_view token, Out& out) {
  if (token.starts_with('"')) return detail::append_unescaped(token.substr(1, token.size() - 2), out);
  out.append(token);
  return true;
}

}  // namespace

bool id_of_json_key(std::string_view json, std::string& id) {
  const char* const end = json.data() + json.size();
  const detail::JsonGrammar grammar(end);
  const char* const last = grammar.value(json.data(), key_levels_max).end;
  if (last == nullptr || grammar.space(last) != end) return false;
  id.clear();
  const EscapedIdPart escaped{&id};
  std::size_t names = 0;
  std::size_t values = 0;
  std::string_view value;
  for (const char* at = grammar.space(json.data()); at != end && value != "null"; at = grammar.space(at)) {
    if (*at == '[') return false;
    if (*at == '{' || *at == '}' || *at == ',') {
      ++at;
      continue;
    }
    const std::string_view token(at, grammar.scalar(at));
    at = grammar.space(at + token.size());
    if (grammar.is_at(at, ':')) {
      at = grammar.space(at + 1);
      if (names++ == 0 && token == R"("schema")" && *at == '{') at = grammar.value(at, key_levels_max).end;
      continue;
    }
    value = token;
    if (values++ > 0) id.push_back('/');
    if (!append_key_value(value, escaped)) return false;
  }
  if (values > 1 && value != "null") return true;
  id.clear();
  return value == "null" || append_key_value(value, id);
}

}  // namespace shoal::kafka

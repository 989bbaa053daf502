#include "request_rules.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <optional>

namespace shoal::http {
namespace {

using namespace std::string_view_literals;

constexpr std::size_t path_bytes_max = 8 * 1024;
constexpr std::array methods = {"GET"sv, "HEAD"sv, "POST"sv, "PUT"sv, "PATCH"sv, "DELETE"sv};
// These choose the server or the framing, or are set by the module.
constexpr std::array reserved_headers = {
    "connection"sv, "content-length"sv,    "expect"sv, "host"sv, "idempotency-key"sv,
    "te"sv,         "transfer-encoding"sv, "upgrade"sv};

bool is_control(unsigned char byte) { return byte < ' ' || byte == 0x7F; }
bool is_visible(unsigned char byte) { return byte > ' ' && byte < 0x7F; }

// RFC 9110, section 5.6.2.
bool is_token(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, is_visible) &&
         text.find_first_of("\"(),/:;<=>?@[\\]{}") == std::string_view::npos;
}

// Returns the byte that the escape at the start of `text` stands for, if there is one.
std::optional<char> escaped_byte(std::string_view text) {
  unsigned char byte = 0;
  if (text.size() < 3 || text.front() != '%') return std::nullopt;
  if (std::from_chars(text.data() + 1, text.data() + 3, byte, 16).ptr != text.data() + 3) return std::nullopt;
  return static_cast<char>(byte);
}

// Each proxy on the way may decode the path once more.
std::string fully_decoded(std::string_view path) {
  std::string decoded;
  for (const char character : path) {
    decoded += character;
    while (decoded.size() >= 3) {
      const auto byte = escaped_byte(std::string_view(decoded).substr(decoded.size() - 3));
      if (!byte) break;
      decoded.replace(decoded.size() - 3, 3, 1, *byte);
    }
  }
  return decoded;
}

// Some servers ignore a segment's parameters, as in `..;x`, or its trailing spaces.
bool has_dot_segment(std::string_view path) {
  while (!path.empty()) {
    const std::string_view segment = path.substr(0, path.find('/'));
    const std::string_view name = segment.substr(0, segment.find_first_of(";?#"));
    if (name.starts_with('.') && name.find_first_not_of(". ") == std::string_view::npos) return true;
    path.remove_prefix(std::min(segment.size() + 1, path.size()));
  }
  return false;
}

std::string_view violation_of_path(std::string_view target) {
  if (target.size() > path_bytes_max) return "the path is longer than 8 KiB";
  if (!target.empty() && target.front() != '/' && target.front() != '?')
    return "the path must begin with / or ?";
  if (!std::ranges::all_of(target, is_visible) || target.find('#') != std::string_view::npos)
    return "the path has a space, a #, a control character or a non-ASCII character: percent-encode it";
  for (std::size_t at = target.find('%'); at != std::string_view::npos; at = target.find('%', at + 1)) {
    if (!escaped_byte(target.substr(at))) return "the path has a % without two hexadecimal digits: write %25";
  }
  const std::string path = fully_decoded(target.substr(0, target.find('?')));
  // Overlong UTF-8, which some servers decode to dots and slashes, begins with one of the last four.
  const auto has = [&path](std::string_view part) { return path.find(part) != std::string::npos; };
  const bool is_ambiguous =
      std::ranges::any_of(path, is_control) ||
      std::ranges::any_of(std::array{"\\"sv, "\xC0"sv, "\xC1"sv, "\xE0\x80"sv, "\xF0\x80"sv}, has);
  if (is_ambiguous || path.starts_with("//") || has_dot_segment(path)) {
    return "the path could leave the endpoint: even when decoded, it must not begin with //, or contain a "
           "dot "
           "segment, a backslash or a control character";
  }
  return "";
}

}  // namespace

std::string violation_of(const HttpRequest& request) {
  if (std::ranges::find(methods, request.method) == methods.end())
    return "the method must be GET, HEAD, POST, PUT, PATCH or DELETE";
  if (!request.body.empty() && (request.method == "GET" || request.method == "HEAD"))
    return "a " + request.method + " request cannot have a body";
  for (const auto& [name, value] : request.headers) {
    if (!is_token(name)) return "the name of a header is empty, or has an invalid character";
    if (std::ranges::any_of(value, is_control)) return "the header " + name + " has a control character";
    if (std::ranges::find(reserved_headers, to_lower(name)) != reserved_headers.end())
      return "the header " + name + " is reserved: remove it";
  }
  return std::string(violation_of_path(request.path));
}

std::string idempotency_key_of(std::string_view request_id) {
  constexpr std::string_view hex = "0123456789ABCDEF";
  std::string key = "\"";
  for (const char character : request_id) {
    const auto byte = static_cast<unsigned char>(character);
    if (is_visible(byte) && character != '"' && character != '\\' && character != '%') {
      key += character;
    } else {
      key += {'%', hex[byte >> 4U], hex[byte & 15U]};
    }
  }
  return key + '"';
}

std::string to_lower(std::string_view text) {
  std::string lower(text);
  for (char& character : lower) {
    if (character >= 'A' && character <= 'Z') character = static_cast<char>(character - 'A' + 'a');
  }
  return lower;
}

}  // namespace shoal::http

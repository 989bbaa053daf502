#include "host/config/names.hpp"

#include <algorithm>
#include <array>

#include "host/config/cluster_values.hpp"
#include "host/config/duration.hpp"
#include "host/config/topic_pattern.hpp"
#include "shoal/detail/names.hpp"

namespace shoal::config {
namespace {

bool is_alphanumeric(char c) { return detail::is_letter(c) || detail::is_digit(c); }

// librdkafka uses port 9092 for a broker address without a port.
bool is_broker(std::string_view text) {
  const std::size_t address_end = text.rfind(']');
  const std::size_t colon = text.find(':', address_end == std::string_view::npos ? 0 : address_end);
  return read_host_port(std::string(text) + (colon == std::string_view::npos ? ":9092" : "")).has_value();
}

bool is_name_character(char c) { return is_alphanumeric(c) || c == '.' || c == '_' || c == '-'; }

}  // namespace

std::string_view empty_problem(std::string_view text) { return text.empty() ? "must not be empty" : ""; }

std::string_view node_name_problem(std::string_view text) {
  const bool printable = std::ranges::all_of(text, [](char c) { return c > ' ' && c < 0x7f; });
  return text.empty() || text.size() > 255 || !printable
             ? "must be 1 to 255 printable ASCII characters without spaces"
             : "";
}

std::string_view element_name_problem(std::string_view text) {
  const bool good = !text.empty() && text.size() <= 64 && is_alphanumeric(text.front()) &&
                    std::ranges::all_of(text, is_name_character);
  return good ? "" : "must be 1 to 64 of a-z A-Z 0-9 . _ - and begin with a letter or a digit";
}

std::string_view element_name_or_empty_problem(std::string_view text) {
  return text.empty() ? "" : element_name_problem(text);
}

std::string_view type_name_problem(std::string_view text) {
  return detail::is_type_name(text) ? "" : "must be 1 to 64 of a-z 0-9 _ - and begin with a letter";
}

std::string_view type_name_or_empty_problem(std::string_view text) {
  return text.empty() ? "" : type_name_problem(text);
}

std::string_view duration_or_never_problem(std::string_view text) {
  const auto duration = read_duration(text);
  const bool good = text == "never" || (duration && duration.value().count() > 0);
  return good ? ""
              : "must be \"never\" or a duration such as \"120s\": an integer followed by ms, s, m, h or d";
}

std::string_view field_path_problem(std::string_view text) {
  if (!text.empty() && text.size() <= 255 && text.find_first_of("=!<>,\n") == std::string_view::npos)
    return {};
  return "must name one field, such as \"status\" or \"position.delay\"";
}

std::string_view erase_after_problem(std::string_view text) {
  const auto duration = read_duration(text, erase_after_max);
  const bool good = text == "never" || (duration && duration.value() >= std::chrono::seconds(1));
  return good ? ""
              : "must be \"never\" or a duration from \"1s\" to \"36500d\": an integer followed by ms, s, m, "
                "h or d";
}

std::string_view topic_problem(std::string_view text) {
  const bool good = !text.empty() && text.size() <= 249 && text != "." && text != ".." &&
                    std::ranges::all_of(text, is_name_character);
  return good ? "" : "must be 1 to 249 of a-z A-Z 0-9 . _ - (Kafka's rule for topics)";
}

std::string_view topic_or_empty_problem(std::string_view text) {
  return text.empty() ? "" : topic_problem(text);
}

std::string_view brokers_problem(std::string_view text) {
  if (text.find("://") != std::string_view::npos) {
    return "must be HOST:PORT,HOST:PORT… without a scheme such as http:// (set the protocol with "
           "security.protocol in [kafka.client])";
  }
  while (!text.empty()) {
    const std::size_t comma = text.find(',');
    std::string_view one = text.substr(0, comma);
    one.remove_prefix(std::min(one.find_first_not_of(' '), one.size()));
    one = one.substr(0, one.find_last_not_of(' ') + 1);
    if (!is_broker(one)) return "must be HOST:PORT,HOST:PORT…";
    text.remove_prefix(comma == std::string_view::npos ? text.size() : comma + 1);
  }
  return "";
}

std::string_view topic_or_pattern_problem(std::string_view text) {
  return is_topic_pattern(text) ? topic_pattern_problem(text) : topic_problem(text);
}

std::string_view id_separator_problem(std::string_view text) {
  const bool printable = std::ranges::all_of(text, [](char c) { return c >= ' ' && c < 0x7f; });
  return text.size() > 16 || !printable ? "must be at most 16 printable ASCII characters" : "";
}

std::string_view entity_id_problem(std::string_view text) {
  return text.empty() || text.size() > 1'024 ? "must be an entity id of 1 to 1024 bytes" : "";
}

std::string_view sha256_problem(std::string_view text) {
  const bool good = text.size() == 64 && text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
  return good ? "" : "must be 64 of 0-9 a-f";
}

std::string_view consent_problem(std::string_view text) {
  constexpr std::array<std::string_view, 8> words = {"one-way",  "dead-letters", "reset",     "drop-type",
                                                     "failures", "stored-data",  "end-trial", "pause"};
  const auto names = [text](std::string_view prefix) { return text.starts_with(prefix) && text != prefix; };
  const bool good = std::ranges::count(words, text) > 0 || names("remove=") || names("stored-data=");
  return good ? ""
              : "must be one-way, dead-letters, reset, drop-type, failures, stored-data, end-trial, pause, "
                "remove=NAME or stored-data=NAME";
}

}  // namespace shoal::config

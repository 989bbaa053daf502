#include "host/config/collector_url.hpp"

#include <algorithm>

namespace shoal::config {

std::optional<CollectorUrl> read_collector_url(std::string_view text) {
  constexpr std::string_view traces_path = "/v1/traces";
  const bool uses_tls = text.starts_with("https://");
  const bool is_printable = std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
  if (!uses_tls && !text.starts_with("http://")) return std::nullopt;
  if (!is_printable || text.find_first_of("@?#") != std::string_view::npos) return std::nullopt;
  text.remove_prefix(text.find("//") + 2);
  if (text.ends_with('/')) text.remove_suffix(1);
  const std::string authority(text.substr(0, text.find('/')));
  std::optional<HostPort> address = read_host_port(authority);
  if (!address) address = read_host_port(authority + (uses_tls ? ":443" : ":80"));
  if (!address || address->port == 0) return std::nullopt;
  CollectorUrl url{uses_tls, *address, std::string(text.substr(authority.size()))};
  if (!url.path.ends_with(traces_path)) url.path += traces_path;
  return url;
}

std::string_view collector_url_problem(std::string_view text) {
  return text.empty() || read_collector_url(text)
             ? ""
             : "must be a URL such as http://localhost:4318, without a query or credentials (those belong in "
               "tracing.headers_file)";
}

}  // namespace shoal::config

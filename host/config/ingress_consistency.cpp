#include "host/config/ingress_consistency.hpp"

#include <arpa/inet.h>
#include <fmt/core.h>
#include <netinet/in.h>

#include <string>

#include "host/config/cluster_values.hpp"

namespace shoal::config {

std::string_view ingress_bind_problem(std::string_view text) {
  const auto bind = read_host_port(text);
  in6_addr parsed{};
  const bool is_valid =
      bind && (bind->host == "localhost" || ::inet_pton(AF_INET, bind->host.c_str(), &parsed) == 1 ||
               ::inet_pton(AF_INET6, bind->host.c_str(), &parsed) == 1);
  return text.empty() || is_valid ? "" : "must be IP:PORT, such as 0.0.0.0:8443 or [::]:8443";
}

std::string_view origin_problem(std::string_view text) {
  const bool is_secure = text.starts_with("https://");
  const std::string_view host = is_secure                     ? text.substr(8)
                                : text.starts_with("http://") ? text.substr(7)
                                                              : "";
  const bool is_valid =
      !host.empty() && !host.ends_with(':') && !host.ends_with(is_secure ? ":443" : ":80") &&
      host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.:[]") == std::string::npos;
  return is_valid ? ""
                  : "must be an origin such as https://fleet.example.com or http://localhost:5173: in lower "
                    "case, and without a wildcard, a path or the default port";
}

void check_ingress(const Config& config, std::vector<Problem>& problems) {
  const Ingress& ingress = config.ingress;
  const auto needs_tokens = [&](const std::string& why) {
    if (!ingress.token_file.empty()) return;
    problems.push_back({Origin{}, why +
                                      " requires tokens: create one with 'shoal token add ops --file tokens "
                                      "--allow admin', and set ingress.token_file to that file"});
  };
  if (config.node.management_auth == "token") needs_tokens("node.management_auth = \"token\"");
  if (!ingress.is_on()) return;
  if (!is_loopback(read_host_port(ingress.bind)->host)) {
    needs_tokens(fmt::format("ingress.bind {} is reachable from other machines, which", ingress.bind));
  } else if (!ingress.allowed_origins.empty()) {
    needs_tokens("ingress.allowed_origins");
  }
  if (const HostPort bind = *read_host_port(ingress.bind);
      bind.port != 0 && bind.port == config.node.management_port &&
      (bind.host == "127.0.0.1" || bind.host == "localhost" || bind.host == "0.0.0.0")) {
    problems.push_back(
        {Origin{},
         fmt::format("ingress.bind and node.management_port both use port {}: change one", bind.port)});
  }
  if (ingress.tls && (ingress.certificate_file.empty() || ingress.key_file.empty())) {
    problems.push_back({Origin{},
                        "the ingress needs a certificate: set ingress.certificate_file and ingress.key_file, "
                        "or set ingress.tls = false if a proxy or a service mesh terminates TLS"});
  }
}

}  // namespace shoal::config

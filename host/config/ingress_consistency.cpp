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
  if (!is_loopback(read_host_port(ingress.bind)->host))
    needs_tokens(fmt::format("ingress.bind {} is reachable from other machines, which", ingress.bind));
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

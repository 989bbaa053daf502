#include "cluster/transport/resolver.hpp"

#include <arpa/inet.h>
#include <fmt/core.h>
#include <netdb.h>
#include <pthread.h>

#include <algorithm>
#include <array>
#include <map>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

namespace shoal::transport {

namespace {

// Returns an empty string if the address has an IP literal, or is not of the form HOST:PORT.
std::string host_name_in(const std::string& address) {
  if (address.starts_with("ipc://") || std::ranges::count(address, ':') != 1) return "";
  std::string host = address.substr(0, address.find(':'));
  if (in_addr literal{}; ::inet_pton(AF_INET, host.c_str(), &literal) == 1) return "";
  return host;
}

}  // namespace

Result<std::vector<std::string>> look_up_host(const std::string& host) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* first = nullptr;
  if (const int code = ::getaddrinfo(host.c_str(), nullptr, &hints, &first); code != 0)
    return error(ErrorCode::unavailable, "{}", ::gai_strerror(code));
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(first, ::freeaddrinfo);
  std::map<std::string, std::string>
      sorted;  // keyed by the socket address: its family, then big-endian bytes
  for (const addrinfo* each = first; each != nullptr; each = each->ai_next) {
    std::array<char, NI_MAXHOST> text{};
    if (::getnameinfo(each->ai_addr, each->ai_addrlen, text.data(), NI_MAXHOST, nullptr, 0, NI_NUMERICHOST) !=
        0)
      continue;
    const std::string ip = text.data();
    sorted.emplace(std::string(reinterpret_cast<const char*>(each->ai_addr), each->ai_addrlen),
                   each->ai_family == AF_INET6 ? fmt::format("[{}]", ip) : ip);
  }
  std::vector<std::string> ips;
  ips.reserve(sorted.size());
  for (const auto& [bytes, ip] : sorted) ips.push_back(ip);
  return ips;
}

struct Resolver::State : std::enable_shared_from_this<State> {
  struct Name {
    std::vector<std::string> ips;
    std::string failure;  // of the last lookup
    std::optional<std::int64_t> started_ms;
    bool is_running = false;
  };

  // `find` and `start` require that the mutex is locked.
  Name& find(const std::string& host) {
    if (names.size() >= names_max && !names.contains(host)) {
      names.erase(std::ranges::min_element(names, {}, [](const auto& each) {
        return std::pair(each.second.is_running, each.second.started_ms.value_or(0));
      }));
    }
    return names[host];
  }

  void start(const std::string& host, Name& name, std::int64_t now_ms) {
    if (running_count >= lookups_max) {
      name.failure = "too many other lookups are unanswered";
      return;
    }
    name.started_ms = now_ms;
    try {
      std::thread(&State::run, shared_from_this(), host).detach();
      name.is_running = true;
      ++running_count;
    } catch (const std::system_error& failed) {
      name.failure = failed.what();
    }
  }

  void run(const std::string& host) {
    ::pthread_setname_np(::pthread_self(), "resolver");
    auto found = look_up(host);
    const std::lock_guard lock(mutex);
    Name& name = names.at(host);
    name.is_running = false;
    --running_count;
    name.failure = found ? "" : found.error().message;
    if (found) name.ips = std::move(found).value();
  }

  LookUp look_up;
  std::mutex mutex;
  std::map<std::string, Name> names;
  std::size_t running_count = 0;
};

Resolver::Resolver(LookUp look_up) : state_(std::make_shared<State>()) {
  state_->look_up = std::move(look_up);
}

Resolution Resolver::resolve(const std::string& address, std::int64_t now_ms) {
  const std::string host = host_name_in(address);
  if (host.empty()) return {.addresses = {address}};
  const std::lock_guard lock(state_->mutex);
  State::Name& name = state_->find(host);
  if (!name.is_running && (!name.started_ms || now_ms - *name.started_ms >= refresh_ms))
    state_->start(host, name, now_ms);
  const std::int64_t age_ms = now_ms - name.started_ms.value_or(now_ms);
  if (name.is_running && age_ms >= timeout_ms) name.failure = "the name server does not respond";

  Resolution resolution;
  for (const std::string& ip : name.ips) resolution.addresses.push_back(ip + address.substr(host.size()));
  resolution.is_pending =
      name.is_running && name.failure.empty() && (name.ips.empty() || age_ms < refresh_wait_ms);
  if (!name.failure.empty()) {
    resolution.issue =
        fmt::format("cannot resolve {} ({}){}: check the name and the DNS servers", host, name.failure,
                    name.ips.empty() ? "" : ", so its last known address is used");
  }
  return resolution;
}

}  // namespace shoal::transport

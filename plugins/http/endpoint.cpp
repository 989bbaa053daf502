#include "endpoint.hpp"

#include <curl/curl.h>
#include <dlfcn.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <new>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "request_rules.hpp"
#include "shoal/detail/byte_order_mark.hpp"
#include "shoal/detail/units.hpp"
#include "shoal/detail/utf8.hpp"

namespace shoal::http {
namespace {

std::string_view trimmed(std::string_view text) {
  constexpr std::string_view spaces = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(spaces), text.size()));
  return text.substr(0, text.find_last_not_of(spaces) + 1);
}

// JSON cannot hold other bytes, and a request that has taken effect must not fail because of its response.
std::string as_utf8(std::string_view bytes) {
  std::string text;
  text.reserve(bytes.size());
  while (!bytes.empty()) {
    const std::size_t size = detail::utf8_sequence_bytes(bytes);
    text += size == 0 ? "\xEF\xBF\xBD" : bytes.substr(0, size);
    bytes.remove_prefix(std::max<std::size_t>(size, 1));
  }
  return text;
}

// Returns an empty string unless the file has one token of printable ASCII.
std::string read_token(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  std::istringstream words{std::string(detail::without_byte_order_mark(text.str()))};
  std::string token;
  std::string rest;
  words >> token >> rest;
  const bool is_ascii = std::ranges::all_of(token, [](char c) { return c > ' ' && c <= '~'; });
  return is_ascii && rest.empty() ? token : "";
}

bool is_base_url(const std::string& url) {
  if (!url.starts_with("http://") && !url.starts_with("https://")) return false;
  const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> parsed(curl_url(), curl_url_cleanup);
  return url.find_first_of("?#@") == std::string::npos &&
         curl_url_set(parsed.get(), CURLUPART_URL, url.c_str(), 0) == CURLUE_OK;
}

class HeaderList {
 public:
  // With a colon alone, libcurl would omit the header.
  void add(const std::string& name, std::string_view value) {
    add_line(trimmed(value).empty() ? name + ";" : name + ": " + std::string(value));
  }
  void add_line(const std::string& line) {
    curl_slist* first = curl_slist_append(list_.get(), line.c_str());
    if (first == nullptr) throw std::bad_alloc();
    if (!list_) list_.reset(first);
  }
  curl_slist* get() const { return list_.get(); }

 private:
  std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> list_{nullptr, curl_slist_free_all};
};

// Collects a response. Its callbacks abort the transfer beyond the size limit.
struct Download {
  static std::size_t on_body(char* data, std::size_t, std::size_t size, void* self) noexcept {
    return static_cast<Download*>(self)->add(&Download::body, {data, size});
  }
  static std::size_t on_header(char* data, std::size_t, std::size_t size, void* self) noexcept {
    Download& download = *static_cast<Download*>(self);
    // An interim response, such as 103, precedes the final one.
    if (std::string_view(data, size).starts_with("HTTP/")) download.head.clear();
    return download.add(&Download::head, {data, size});
  }

  std::size_t add(std::string Download::*part, std::string_view data) noexcept {
    bytes += data.size();
    if (bytes > response_bytes_max) return 0;
    try {
      (this->*part).append(data);
    } catch (const std::bad_alloc&) {
      return 0;
    }
    return data.size();
  }

  HttpResponse to_response(std::uint32_t status) const {
    HttpResponse response{status, as_utf8(body)};
    const std::string text = as_utf8(head);
    for (std::string_view rest = text; !rest.empty();) {
      const std::string_view line = rest.substr(0, rest.find('\n'));
      rest.remove_prefix(std::min(line.size() + 1, rest.size()));
      const std::size_t colon = line.find(':');
      if (colon == std::string_view::npos || line.starts_with("HTTP/")) continue;
      std::string& value = response.headers[to_lower(line.substr(0, colon))];
      value.append(value.empty() ? "" : ", ").append(trimmed(line.substr(colon + 1)));
    }
    return response;
  }

  std::string head;
  std::string body;
  std::size_t bytes = 0;
};

// libcurl sends a request again if a reused connection closes before the response, although the service may
// have run it. This callback precedes each transmission, and refuses the second.
int allow_one_transmission(void* count, char*, char*, int, int) noexcept {
  return ++*static_cast<int*>(count) == 1 ? CURL_PREREQFUNC_OK : CURL_PREREQFUNC_ABORT;
}

enum class Repeats { harmless, forbidden };

}  // namespace

// libcurl counts its initializations, so two versions of the module can be loaded at once. It must stay
// mapped when the module is unloaded, because its resolver threads may outlive their requests.
class Endpoint::Library {
 public:
  Library() {
    if (void* library = dlopen("libcurl.so.4", RTLD_NOW | RTLD_NOLOAD | RTLD_NODELETE)) dlclose(library);
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
      throw std::runtime_error("cannot initialize libcurl");
  }
  ~Library() { curl_global_cleanup(); }
  Library(const Library&) = delete;
  Library& operator=(const Library&) = delete;
};

// A libcurl handle, which keeps its connection open between requests.
class Endpoint::Connection {
 public:
  Connection() {
    if (!handle_) throw std::bad_alloc();
  }

  // Returns the response's status, or 0 if none has arrived. `error()` is empty if the response is complete.
  std::uint32_t send(const EndpointSettings& endpoint, const HttpRequest& request, const HeaderList& headers,
                     Repeats repeats, Download& download) {
    std::array<char, CURL_ERROR_SIZE> reason{};
    int transmissions = 0;
    if (repeats == Repeats::forbidden) {
      set(CURLOPT_PREREQFUNCTION, &allow_one_transmission);
      set(CURLOPT_PREREQDATA, &transmissions);
      set(CURLOPT_MAXAGE_CONN, 1L);  // in seconds; the service may be about to close a longer idle connection
    }
    set(CURLOPT_URL, (endpoint.url + request.path).c_str());
    set(CURLOPT_PATH_AS_IS, 1L);
    set(CURLOPT_PROXY, "");  // overrides the environment
    set(CURLOPT_NOSIGNAL, 1L);
    set(CURLOPT_TIMEOUT_MS, static_cast<long>(detail::parse_timeout_ms(endpoint.timeout)));
    set(CURLOPT_USERAGENT, "shoal");
    set(CURLOPT_HTTPHEADER, headers.get());
    set(CURLOPT_ERRORBUFFER, reason.data());
    set(CURLOPT_HEADERFUNCTION, &Download::on_header);
    set(CURLOPT_HEADERDATA, &download);
    set(CURLOPT_WRITEFUNCTION, &Download::on_body);
    set(CURLOPT_WRITEDATA, &download);
    if (endpoint.ca_file) {
      set(CURLOPT_CAINFO, endpoint.ca_file->c_str());
      set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
    }
    if (request.method == "HEAD") {
      set(CURLOPT_NOBODY, 1L);
    } else if (request.method != "GET") {
      set(CURLOPT_CUSTOMREQUEST, request.method.c_str());
      set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.body.size()));
      set(CURLOPT_POSTFIELDS, request.body.data());
    }
    const CURLcode code = curl_easy_perform(handle_.get());
    long status = 0;
    curl_easy_getinfo(handle_.get(), CURLINFO_RESPONSE_CODE, &status);
    curl_easy_reset(handle_.get());
    error_ = code == CURLE_OK ? "" : reason.front() != '\0' ? reason.data() : curl_easy_strerror(code);
    if (transmissions > 1) error_ = "the connection was closed before the response; the request may have run";
    return static_cast<std::uint32_t>(status);
  }
  const std::string& error() const { return error_; }

 private:
  template <class Value>
  void set(CURLoption option, Value value) const {
    if (const CURLcode code = curl_easy_setopt(handle_.get(), option, value); code != CURLE_OK)
      throw std::runtime_error(std::string("libcurl rejects an option: ") + curl_easy_strerror(code));
  }

  const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> handle_{curl_easy_init(), curl_easy_cleanup};
  std::string error_;
};

Outcome response_too_large() {
  return {Status::too_large, "the request has run, but its response is larger than 1 MiB"};
}

Endpoint::Endpoint(const std::string& name, EndpointSettings settings)
    : library_(std::make_unique<Library>()),
      settings_(std::move(settings)),
      bulkhead_(settings_.connections_max.value_or(UINT32_MAX)) {
  const auto require = [&name](bool is_valid, const std::string& key, const std::string& rule) {
    if (!is_valid) throw ConfigError("config key 'endpoints." + name + "." + key + "' " + rule);
  };
  require(is_base_url(settings_.url), "url",
          "must be an http:// or https:// URL without a user, query or fragment");
  require(detail::parse_timeout_ms(settings_.timeout) > 0, "timeout",
          "must be a duration of 1ms to 1d, such as \"5s\"");
  require(settings_.connections_max != 0U, "connections_max", "must be positive");
  require(!settings_.bearer_file || !read_token(*settings_.bearer_file).empty(), "bearer_file",
          "must name a readable file with one token in ASCII; the path is relative to the host's working "
          "directory");
  require(!settings_.ca_file || std::ifstream(*settings_.ca_file).is_open(), "ca_file",
          "must name a readable file; the path is relative to the host's working directory");
  if (settings_.url.ends_with('/')) settings_.url.pop_back();
}

Endpoint::~Endpoint() = default;

std::unique_ptr<Endpoint::Connection> Endpoint::take_connection() {
  const std::lock_guard lock(mutex_);
  if (idle_.empty()) return std::make_unique<Connection>();
  std::unique_ptr<Connection> connection = std::move(idle_.back());
  idle_.pop_back();
  return connection;
}

// A service answers 409 while an earlier request with the same Idempotency-Key is still running.
bool Endpoint::is_retried(std::uint32_t status) const {
  if (settings_.retry_statuses) return settings_.retry_statuses->contains(status);
  return status == 408 || status == 409 || status == 429 || status >= 500;
}

Outcome Endpoint::call(const HttpRequest& request, std::optional<std::string_view> request_id,
                       std::optional<std::string_view> traceparent) {
  if (std::string violation = violation_of(request); !violation.empty())
    return {Status::invalid_argument, std::move(violation)};
  HeaderList headers;
  bool has_content_type = false;
  for (const auto& [name, value] : request.headers) {
    if (settings_.bearer_file && to_lower(name) == "authorization")
      return {Status::invalid_argument, "the header " + name + " is set from bearer_file: remove it"};
    has_content_type = has_content_type || to_lower(name) == "content-type";
    if (to_lower(name) == "traceparent") traceparent.reset();
    headers.add(name, value);
  }
  if (!has_content_type)
    headers.add_line(request.body.empty() ? "Content-Type:" : "Content-Type: application/json");
  headers.add_line("Expect:");
  if (request_id) headers.add("Idempotency-Key", idempotency_key_of(*request_id));
  if (traceparent && traceparent->find_first_not_of("0123456789abcdef-") == std::string_view::npos)
    headers.add("traceparent", std::string(*traceparent));
  if (settings_.bearer_file) {
    const std::string token = read_token(*settings_.bearer_file);  // it may have been rotated
    if (token.empty()) return {Status::unavailable, "bearer_file cannot be read, or does not have one token"};
    headers.add("Authorization", "Bearer " + token);
  }

  Download download;
  std::unique_ptr<Connection> connection = take_connection();
  const bool may_repeat = request_id || request.method == "GET" || request.method == "HEAD";
  const std::uint32_t status = connection->send(
      settings_, request, headers, may_repeat ? Repeats::harmless : Repeats::forbidden, download);
  std::string error = as_utf8(connection->error());
  {
    const std::lock_guard lock(mutex_);
    idle_.push_back(std::move(connection));
  }
  if (is_retried(status))
    return {status == 429 ? Status::overloaded : Status::unavailable,
            "HTTP status " + std::to_string(status)};
  if (download.bytes > response_bytes_max) return response_too_large();
  if (!error.empty()) return {Status::unavailable, std::move(error)};
  return {.response = download.to_response(status)};
}

}  // namespace shoal::http

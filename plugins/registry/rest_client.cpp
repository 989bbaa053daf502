#include "rest_client.hpp"

#include <curl/curl.h>
#include <dlfcn.h>

#include <array>
#include <cstdint>
#include <memory>
#include <new>

#include "shoal/detail/printable.hpp"
#include "shoal/detail/units.hpp"
#include "shoal/json.hpp"

namespace shoal::registry {
namespace {

constexpr std::size_t rest_response_bytes_max = 16 * 1024 * 1024;
constexpr std::size_t registry_reason_bytes_max = 600;

struct ErrorDocument {
  std::optional<std::int64_t> error_code;
  std::optional<std::string> message;
  SHOAL_FIELDS(ErrorDocument, error_code, message)
};

// One request to one URL.
class Transfer {
 public:
  Transfer(const Settings& settings, std::string url, std::atomic<bool>& is_cancelled)
      : url_(std::move(url)) {
    if (!handle_) throw std::bad_alloc();
    set(CURLOPT_PATH_AS_IS, 1L);
    set(CURLOPT_PROXY, settings.proxy.c_str());  // these two override the environment
    set(CURLOPT_NOPROXY, "");
    set(CURLOPT_NOSIGNAL, 1L);
    set(CURLOPT_QUICK_EXIT, 1L);  // a timeout does not wait for the resolver's thread
    set(CURLOPT_TIMEOUT_MS, static_cast<long>(detail::parse_timeout_ms(settings.timeout)));
    set(CURLOPT_USERAGENT, "shoal");
    set(CURLOPT_ACCEPT_ENCODING, "gzip");
    set(CURLOPT_ERRORBUFFER, error_.data());
    set(CURLOPT_WRITEFUNCTION, &on_data);
    set(CURLOPT_WRITEDATA, &response_);
    set(CURLOPT_NOPROGRESS, 0L);
    set(CURLOPT_XFERINFOFUNCTION, &on_progress);
    set(CURLOPT_XFERINFODATA, &is_cancelled);
    add_header("Accept: application/vnd.schemaregistry.v1+json, application/json");
    for (const auto& [name, value] : settings.headers) add_header(name + ": " + value);
    set_credentials(settings);
  }

  RestResponse perform(const std::string& path, std::string_view body) {
    set(CURLOPT_URL, (url_ + path).c_str());
    if (!body.empty()) {
      add_header("Content-Type: application/vnd.schemaregistry.v1+json");
      set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
      set(CURLOPT_POSTFIELDS, body.data());
    }
    set(CURLOPT_HTTPHEADER, headers_.get());
    const CURLcode code = curl_easy_perform(handle_.get());
    const std::string reason = error_.front() != '\0' ? error_.data() : curl_easy_strerror(code);
    if (code == CURLE_WRITE_ERROR) fail("sends a response of more than 16 MiB");
    if (code == CURLE_PEER_FAILED_VERIFICATION) fail("is not trusted (" + reason + "): check config.ca_file");
    if (code != CURLE_OK) fail("cannot be reached: " + reason);
    long status = 0;
    curl_easy_getinfo(handle_.get(), CURLINFO_RESPONSE_CODE, &status);
    return interpret(status);
  }

 private:
  static std::size_t on_data(char* data, std::size_t, std::size_t size, void* target) noexcept {
    std::string& response = *static_cast<std::string*>(target);
    if (response.size() + size > rest_response_bytes_max) return 0;
    try {
      response.append(data, size);
    } catch (const std::bad_alloc&) {
      return 0;
    }
    return size;
  }
  static int on_progress(void* is_cancelled, curl_off_t, curl_off_t, curl_off_t, curl_off_t) noexcept {
    return *static_cast<std::atomic<bool>*>(is_cancelled) ? 1 : 0;
  }

  void set_credentials(const Settings& settings) {
    if (const std::optional<std::string> secret = settings.read_secret(); settings.username) {
      set(CURLOPT_USERNAME, settings.username->c_str());
      set(CURLOPT_PASSWORD, secret->c_str());
    } else if (secret) {
      add_header("Authorization: Bearer " + *secret);
    }
    if (settings.ca_file) {
      set(CURLOPT_CAINFO, settings.ca_file->c_str());
      set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
    }
    if (settings.certificate_file) set(CURLOPT_SSLCERT, settings.certificate_file->c_str());
    if (settings.key_file) set(CURLOPT_SSLKEY, settings.key_file->c_str());
    // Without any password, OpenSSL would prompt for one on the terminal.
    set(CURLOPT_KEYPASSWD, settings.key_password.value_or("").c_str());
  }

  RestResponse interpret(long status) {
    using Kind = RestResponse::Kind;
    const std::string http_status = "HTTP status " + std::to_string(status);
    // The body is not shown, because a gateway may quote the credentials.
    if (status == 401 || status == 403)
      fail("rejects the credentials (" + http_status + "): check the password or token, and its permissions");
    ErrorDocument error;
    try {
      error = shoal::decode<ErrorDocument>(json, response_);
      if (status == 200) return {Kind::ok, std::move(response_)};
    } catch (const DecodeError&) {
      error = {};
    }
    std::string reason = detail::printable(error.message.value_or(http_status), registry_reason_bytes_max);
    if (status == 404 && error.error_code.value_or(0) / 100 == 404)
      return {Kind::not_found, std::move(reason)};
    if (status == 409 || status == 422) return {Kind::refused, std::move(reason)};
    if (status < 400 || status == 404) {
      fail("does not answer like a registry (" + http_status +
           "): check config.url; Apicurio's has a path such as /apis/ccompat/v7");
    }
    fail("answers with " + http_status + (error.error_code && error.message ? ": " + reason : ""));
  }

  void add_header(const std::string& line) {
    curl_slist* first = curl_slist_append(headers_.get(), line.c_str());
    if (first == nullptr) throw std::bad_alloc();
    if (!headers_) headers_.reset(first);
  }

  template <class Value>
  void set(CURLoption option, Value value) const {
    if (const CURLcode code = curl_easy_setopt(handle_.get(), option, value); code != CURLE_OK)
      fail(std::string("cannot be reached: libcurl rejects an option: ") + curl_easy_strerror(code));
  }

  [[noreturn]] void fail(const std::string& problem) const {
    throw Retry("the schema registry at " + url_ + " " + problem);
  }

  const std::string url_;
  std::string response_;
  std::array<char, CURL_ERROR_SIZE> error_{};
  std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> headers_{nullptr, curl_slist_free_all};
  const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> handle_{curl_easy_init(), curl_easy_cleanup};
};

}  // namespace

// libcurl must stay mapped when the module is unloaded, because its resolver threads may outlive a request.
RestClient::RestClient(const Settings& settings, const std::filesystem::path& directory)
    : settings_(settings), urls_(settings.urls()), store_(directory) {
  if (void* library = dlopen("libcurl.so.4", RTLD_NOW | RTLD_NOLOAD | RTLD_NODELETE)) dlclose(library);
  if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
    throw std::runtime_error("cannot initialize libcurl");
}

RestClient::~RestClient() { curl_global_cleanup(); }

RestResponse RestClient::send(Validator validate, const std::string& path, std::string_view body) {
  return exchange(validate, path, body, [&] { return fetch(path, body); });
}

RestResponse RestClient::search(Validator validate, const std::string& path, const std::string& query) {
  const std::string target = path + '?' + query;
  return exchange(validate, target, {}, [&] {
    const RestResponse response = fetch(target, {});
    return response.kind == RestResponse::Kind::ok ? response : fetch(path, {});
  });
}

// An id that was missing may exist by now. A schema that was missing was registered next, which is stored
// too.
RestResponse RestClient::exchange(Validator validate, const std::string& path, std::string_view body,
                                  const std::function<RestResponse()>& perform) {
  using Kind = RestResponse::Kind;
  const std::string request = settings_.url + ' ' + path + ' ' + std::string(body) + '\n';
  try {
    RestResponse response = perform();
    has_answered_ = true;
    if (response.kind == Kind::ok) {
      validate(response);
      store_.put(request, response.text);
    }
    if (response.kind == Kind::not_found && !body.empty()) store_.put(request, "");
    return response;
  } catch (const Retry&) {
    // A stored newest version lets a host start. A running one must retry, or it would miss a newer version.
    if (has_answered_ && path.ends_with("/latest")) throw;
    std::optional<std::string> stored = store_.find(request);
    if (!stored || is_cancelled_) throw;
    return {stored->empty() ? Kind::not_found : Kind::ok, std::move(*stored)};
  }
}

RestResponse RestClient::fetch(const std::string& path, std::string_view body) {
  std::optional<RestResponse> not_found;
  std::string failures;
  for (std::size_t tried = 0, first = preferred_url_; tried < urls_.size(); ++tried) {
    const std::size_t index = (first + tried) % urls_.size();
    throttle();
    try {
      RestResponse response = Transfer(settings_, urls_[index], is_cancelled_).perform(path, body);
      preferred_url_ = index;
      if (response.kind != RestResponse::Kind::not_found) return response;
      not_found = std::move(response);
    } catch (const Retry& failure) {
      failures.append(failures.empty() ? "" : "; ").append(failure.what());
    }
  }
  if (!not_found) throw Retry(failures);
  return *not_found;
}

void RestClient::cancel() {
  const std::lock_guard lock(mutex_);
  is_cancelled_ = true;
  cancelled_.notify_all();
}

void RestClient::throttle() {
  std::unique_lock lock(mutex_);
  const RateLimit::Time allowed_at = rate_limit_.reserve(std::chrono::steady_clock::now());
  if (cancelled_.wait_until(lock, allowed_at, [this] { return is_cancelled_.load(); }))
    throw Retry("the module registry is being unloaded");
}

std::string path_segment(const std::string& text) {
  const std::unique_ptr<char, decltype(&curl_free)> escaped(
      curl_easy_escape(nullptr, text.c_str(), static_cast<int>(text.size())), curl_free);
  if (!escaped) throw std::bad_alloc();
  return escaped.get();
}

}  // namespace shoal::registry

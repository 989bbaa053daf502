#pragma once
// Sends rate-limited requests to a schema registry with libcurl, and fails over between its URLs. Each
// request has its own connection, so it uses the current content of all credential files. [any-thread]

#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "rate_limit.hpp"
#include "response_store.hpp"
#include "settings.hpp"

namespace shoal::registry {

struct RestResponse {
  enum class Kind {
    ok,
    not_found,  // by the registry's own error code, which a proxy or a wrong path does not produce
    refused,    // the request is invalid, or conflicts with the registry's content
  };

  Kind kind = Kind::ok;
  std::string text;  // a JSON object if `ok`, and otherwise the registry's reason
};

class RestClient {
 public:
  // Requires: the settings are valid, and outlive this object. Responses are stored in `directory`, unless it
  // is empty.
  RestClient(const Settings& settings, const std::filesystem::path& directory);
  ~RestClient();

  // Sends GET, or POST if there is a body. Blocks for up to `timeout` per URL. If no URL gives a
  // definite answer, it returns the stored one, or throws Retry. The result is `not_found` only after all
  // URLs have been tried. `validate` throws Retry for an `ok` response that must not be stored.
  using Validator = void (*)(const RestResponse&);
  RestResponse send(Validator validate, const std::string& path, std::string_view body = {});
  // Like a GET with `send`, but repeats the request without the query if that finds nothing.
  RestResponse search(Validator validate, const std::string& path, const std::string& query);
  // Makes current and future requests fail within about a second.
  void cancel();

 private:
  RestResponse exchange(Validator validate, const std::string& path, std::string_view body,
                        const std::function<RestResponse()>& perform);
  RestResponse fetch(const std::string& path, std::string_view body);
  void throttle();

  const Settings& settings_;
  const std::vector<std::string> urls_;
  std::atomic<std::size_t> preferred_url_ = 0;
  std::atomic<bool> has_answered_ = false;  // the registry, to any request of this client
  std::atomic<bool> is_cancelled_ = false;
  std::mutex mutex_;
  std::condition_variable cancelled_;
  RateLimit rate_limit_;
  ResponseStore store_;
};

// Percent-encodes a segment of a path.
std::string path_segment(const std::string& text);

}  // namespace shoal::registry

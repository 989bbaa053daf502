#include "response_store.hpp"

#include <cstdint>
#include <fstream>
#include <iterator>
#include <map>

namespace shoal::registry {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t stored_responses_max = 10'000;
constexpr std::size_t stored_bytes_max = 256 * 1024 * 1024;

// FNV-1a, which is the same in every build.
std::string digest_of(std::string_view bytes) {
  std::uint64_t hash = 0xcbf29ce484222325;
  for (const char one : bytes) hash = (hash ^ static_cast<unsigned char>(one)) * 0x100000001b3;
  return std::to_string(hash);
}

}  // namespace

fs::path ResponseStore::file_of(std::string_view request) const { return directory_ / digest_of(request); }

// A file has the digest of its remainder on the first line, and then the request and the response.
std::optional<std::string> ResponseStore::find(std::string_view request) const {
  if (directory_.empty()) return std::nullopt;
  std::ifstream in(file_of(request), std::ios::binary);
  std::string digest;
  std::getline(in, digest);
  const std::string rest(std::istreambuf_iterator<char>(in), {});
  if (digest != digest_of(rest) || !rest.starts_with(request)) return std::nullopt;
  return rest.substr(request.size());
}

void ResponseStore::put(std::string_view request, std::string_view response) {
  const std::lock_guard lock(mutex_);
  if (directory_.empty() || find(request) == response) return;
  std::error_code ignored;
  fs::create_directories(directory_, ignored);
  const std::string rest = std::string(request).append(response);
  std::ofstream(file_of(request), std::ios::binary) << digest_of(rest) << '\n' << rest;
  evict();
}

void ResponseStore::evict() const {
  std::multimap<fs::file_time_type, fs::directory_entry> files;
  std::uintmax_t bytes = 0;
  std::error_code failure;
  for (const fs::directory_entry& file : fs::directory_iterator(directory_, failure)) {
    const std::uintmax_t size = file.file_size(failure);
    if (failure) continue;
    bytes += size;
    files.emplace(file.last_write_time(failure), file);
  }
  for (; !files.empty() && (files.size() > stored_responses_max || bytes > stored_bytes_max);
       files.erase(files.begin())) {
    bytes -= files.begin()->second.file_size(failure);
    fs::remove(files.begin()->second, failure);
  }
}

}  // namespace shoal::registry

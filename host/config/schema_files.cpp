#include "host/config/schema_files.hpp"

#include <fmt/core.h>

#include <string>
#include <utility>

#include "host/config/document.hpp"
#include "shoal/base/files.hpp"
#include "shoal/base/result.hpp"
#include "shoal/detail/utf8.hpp"

namespace shoal::config {
namespace {

Result<std::string> read_schema_file(const std::filesystem::path& path) {
  const auto refuse = [&](const char* why) {
    return error(ErrorCode::bad_config, "{} {}", path.string(), why);
  };
  std::error_code failure;
  if (std::filesystem::file_size(path, failure) > document_bytes_max && !failure)
    return refuse("is larger than an application may be: register it yourself, and remove the key");
  Result<std::string> text = read_text_file(path, document_bytes_max);
  if (!text) return refuse("cannot be read: check the path and its permissions");
  if (text.value().empty() || !detail::is_utf8(text.value()))
    return refuse("must contain a schema, as UTF-8 text");
  return text;
}

}  // namespace

void embed_schema_files(Table& sink, const std::filesystem::path& base, std::vector<Problem>& problems) {
  for (const std::string key : {"schema", "key_schema"}) {
    const auto named = sink.find(key + "_file");
    if (named == sink.end()) continue;
    const Value& file = named->second;
    const auto* path = std::get_if<std::string>(&file.data);
    if (path == nullptr || path->empty()) continue;
    Value& content =
        sink.try_emplace(key, Value{std::string(), file.origin, file.key_origin, {}}).first->second;
    auto* const text = std::get_if<std::string>(&content.data);
    if (text == nullptr || !text->empty()) continue;
    Result<std::string> read =
        base.empty()
            ? error(ErrorCode::bad_config, "set '{}' to the file's content, as `shoal apply` does", key)
            : read_schema_file(base / *path);
    if (read) {
      *text = std::move(read).value();
    } else {
      problems.push_back({file.origin, fmt::format("'{}': {}", named->first, read.error().message)});
    }
  }
}

}  // namespace shoal::config

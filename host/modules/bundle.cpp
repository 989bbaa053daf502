#include "host/modules/bundle.hpp"

#include <archive.h>
#include <archive_entry.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <memory>
#include <utility>
#include <vector>

#include "shoal/base/assert.hpp"
#include "shoal/detail/printable.hpp"

namespace shoal::modules {

namespace {

constexpr std::size_t tar_magic_offset = 257;
constexpr std::string_view tar_magic = "ustar";
constexpr std::size_t tar_trailer_bytes = 1'024;

using TarFiles = std::map<std::string, Bundle::Extent>;

std::string quoted_path(std::string_view path) {
  const auto escaped = [](std::string_view bytes) {
    return fmt::format("\\x{:02x}", static_cast<unsigned char>(bytes.back()));
  };
  return '"' + detail::replace_unprintable(path.substr(0, bundle_path_bytes_max), escaped) + '"';
}

Error bad_entry(std::string_view path, std::string_view problem) {
  return error(ErrorCode::failed, "the bundle's entry {} {}: build the bundle with shoal_add_module()",
               quoted_path(path), problem);
}

Error truncated_bundle(std::string_view path) {
  return error(ErrorCode::failed, "the bundle is truncated or damaged at {}: copy it again",
               quoted_path(path));
}

// Returns the entry's path without a leading "./".
Result<std::string> checked_path(archive_entry* entry) {
  const char* stored = ::archive_entry_pathname(entry);
  std::string path = stored == nullptr ? "" : stored;
  if (path.starts_with("./")) path.erase(0, 2);
  const auto has = [&](const char* part) { return ("/" + path + "/").find(part) != std::string::npos; };
  const auto type = ::archive_entry_filetype(entry);
  if (path.size() > bundle_path_bytes_max) return bad_entry(path, "has a path of more than 255 bytes");
  if (path.starts_with('/')) return bad_entry(path, "has an absolute path");
  if (has("/../")) return bad_entry(path, "has '..' in its path");
  if (type == AE_IFLNK || ::archive_entry_hardlink(entry) != nullptr) return bad_entry(path, "is a link");
  if (type == AE_IFDIR) return path;
  if (type != AE_IFREG) return bad_entry(path, "is not a regular file");
  if (has("//") || has("/./")) return bad_entry(path, "has an empty name or '.' in its path");
  return path;
}

Result<TarFiles> read_tar(std::span<const std::byte> file) {
  const std::unique_ptr<archive, decltype(&::archive_read_free)> reader{::archive_read_new(),
                                                                        &::archive_read_free};
  SHOAL_ASSERT(reader != nullptr && ::archive_read_support_format_tar(reader.get()) == ARCHIVE_OK);
  std::string last = "its first entry";
  if (::archive_read_open_memory(reader.get(), file.data(), file.size()) != ARCHIVE_OK)
    return truncated_bundle(last);
  TarFiles files;
  std::uint64_t total_bytes = 0;
  for (std::size_t count = 0; count <= bundle_entries_max; ++count) {
    archive_entry* entry = nullptr;
    const int status = ::archive_read_next_header(reader.get(), &entry);
    const auto offset = static_cast<std::size_t>(::archive_filter_bytes(reader.get(), 0));
    // libarchive also reports the end if the archive was cut between two entries.
    const auto header_offset = static_cast<std::size_t>(::archive_read_header_position(reader.get()));
    if (status == ARCHIVE_EOF && offset >= header_offset + tar_trailer_bytes) return files;
    // A name that the locale cannot represent gives a warning, and is used as it is.
    if (status != ARCHIVE_OK && status != ARCHIVE_WARN) return truncated_bundle(last);
    SHOAL_TRY(path, checked_path(entry));
    last = path;
    if (::archive_entry_filetype(entry) == AE_IFDIR) continue;
    const auto size = static_cast<std::size_t>(::archive_entry_size(entry));
    if (size > bundle_bytes_max - total_bytes) {
      return error(ErrorCode::failed,
                   "with its entry {}, the bundle unpacks to more than 1 GiB: leave out large files",
                   quoted_path(path));
    }
    total_bytes += size;
    if (::archive_entry_sparse_count(entry) != 0) return bad_entry(path, "is a sparse file");
    if (offset + size > file.size()) return truncated_bundle(path);
    if (!files.emplace(path, Bundle::Extent{offset, size}).second) return bad_entry(path, "occurs twice");
  }
  return error(ErrorCode::failed, "the bundle has more than {} entries: combine its data files",
               bundle_entries_max);
}

Result<void> add_object(Bundle& bundle, const std::string& path, Bundle::Extent extent,
                        std::span<const std::byte> file) {
  const std::string name = library_name(path);
  const bool is_shared = path == "shared/" + name;
  if (name == bundled_module_name ? path != name : !is_shared && path != "lib/" + name)
    return bad_entry(path, "is none of module.so, lib/NAME, shared/NAME and data/PATH");
  if (is_system_library(name)) return bad_entry(path, "is a system library, which the host provides");
  Result<ElfSummary> elf = check_elf(extent.in(file));
  if (!elf)
    return error(ErrorCode::failed, "the bundle's entry {}: {}", quoted_path(path), elf.error().message);
  if (bundle.objects.emplace(name, Bundle::Object{extent, std::move(elf).value(), is_shared}).second)
    return success();
  return bad_entry(path, "is also in lib/");
}

Result<void> check_complete(const Bundle& bundle) {
  if (!bundle.objects.contains(bundled_module_name)) return bad_entry(bundled_module_name, "is missing");
  for (const auto& [name, object] : bundle.objects) {
    for (const std::string& needed : object.elf.needed) {
      const std::string library = library_name(needed);
      if (is_system_library(needed) || (library != bundled_module_name && bundle.objects.contains(library)))
        continue;
      return bad_entry("lib/" + library, fmt::format("is missing, although {} needs it", quoted_path(name)));
    }
  }
  return success();
}

}  // namespace

std::set<std::string> Bundle::closure_of(const std::string& name) const {
  std::set<std::string> found;
  for (std::vector<std::string> waiting{name}; !waiting.empty();) {
    const auto next = objects.find(library_name(waiting.back()));
    waiting.pop_back();
    if (next == objects.end() || !found.insert(next->first).second) continue;
    waiting.insert(waiting.end(), next->second.elf.needed.begin(), next->second.elf.needed.end());
  }
  return found;
}

bool is_system_library(std::string_view name) {
  constexpr std::array prefixes{"ld-linux",     "libc.so",       "libm.so",      "libmvec.so", "libdl.so",
                                "librt.so",     "libpthread.so", "libresolv.so", "libutil.so", "libanl.so",
                                "libstdc++.so", "libgcc_s.so",   "libasan.so",   "libtsan.so", "libubsan.so"};
  return std::ranges::any_of(prefixes, [&](const char* prefix) { return name.starts_with(prefix); });
}

std::string library_name(std::string_view needed) {
  return std::string(needed.substr(needed.rfind('/') + 1));
}

bool is_bundle(std::span<const std::byte> file) {
  return file.size() >= tar_magic_offset + tar_magic.size() &&
         std::memcmp(&file[tar_magic_offset], tar_magic.data(), tar_magic.size()) == 0;
}

Result<Bundle> read_bundle(std::span<const std::byte> file) {
  constexpr std::string_view data_prefix = "data/";
  SHOAL_TRY(files, read_tar(file));
  Bundle bundle;
  for (const auto& [path, extent] : files) {
    const auto below = files.lower_bound(path + "/");
    if (below != files.end() && below->first.starts_with(path + "/"))
      return bad_entry(path, "is both a file and a directory");
    if (path.starts_with(data_prefix)) {
      bundle.data.emplace(path.substr(data_prefix.size()), extent);
    } else {
      SHOAL_TRYV(add_object(bundle, path, extent, file));
    }
  }
  SHOAL_TRYV(check_complete(bundle));
  for (const auto& [name, object] : bundle.objects) {
    if (!files.contains("shared/" + name)) continue;
    for (const std::string& needed : bundle.closure_of(name)) bundle.objects.at(needed).is_shared = true;
  }
  return bundle;
}

}  // namespace shoal::modules

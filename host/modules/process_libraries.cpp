#include "host/modules/process_libraries.hpp"

#include <dlfcn.h>
#include <link.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <functional>
#include <sstream>

#include "host/modules/elf_image.hpp"
#include "host/modules/module_file.hpp"
#include "host/process/child_process.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::modules {

namespace {

constexpr const char* bundle_advice = "build the module as a bundle, with BUNDLE in shoal_add_module()";
constexpr std::chrono::seconds trace_timeout{10};

// With LD_TRACE_LOADED_OBJECTS, the dynamic linker lists a program's libraries instead of running it.
Result<std::string> trace_libraries(const std::string& program, const std::string& argument) {
  const auto child = process::ChildProcess::start(
      program, {program, argument}, process::ChildProcess::Environment::empty, {"LD_TRACE_LOADED_OBJECTS=1"});
  if (!child) {
    return error(ErrorCode::unavailable, "cannot start the process that lists its libraries: {}",
                 child.error().message);
  }
  child.value()->set_timeout(trace_timeout);
  std::string_view unsent;
  std::string received;
  std::string text;
  for (process::ChildStep step; !step.is_late;) {
    step = child.value()->exchange(unsent, received, text, std::chrono::milliseconds(1));
    if (step.ending) return text;
  }
  return error(
      ErrorCode::unavailable,
      "the dynamic linker did not list its libraries within {} s: check the file systems that they are on",
      trace_timeout.count());
}

// After a tab, a line has "NAME => PATH (ADDRESS)", "NAME => not found" or "PATH (ADDRESS)".
ResolvedLibraries parse_trace(const std::string& text) {
  constexpr std::string_view arrow = " => ";
  ResolvedLibraries libraries;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t name_end = line.find(arrow);
    const std::size_t path_end = line.rfind(" (0x");
    if (!line.starts_with(name_end == std::string::npos ? "\t/" : "\t")) continue;
    const std::string name = line.substr(1, std::min(name_end, path_end) - 1);
    if (is_system_library(library_name(name))) continue;
    const std::size_t path = name_end == std::string::npos ? 1 : name_end + arrow.size();
    libraries[name] = path_end == std::string::npos ? "" : line.substr(path, path_end - path);
  }
  return libraries;
}

// The result stays valid because a host never unmaps a library that is in use.
std::optional<dl_phdr_info> find_mapped(const std::string& name) {
  void* handle = ::dlopen(name.c_str(), RTLD_LAZY | RTLD_NOLOAD);
  if (handle == nullptr) return std::nullopt;
  struct Search {
    link_map* map = nullptr;
    std::optional<dl_phdr_info> found;
  } search;
  SHOAL_ASSERT(::dlinfo(handle, RTLD_DI_LINKMAP, &search.map) == 0);
  const auto visit = [](dl_phdr_info* info, std::size_t, void* data) {
    auto& wanted = *static_cast<Search*>(data);
    if (info->dlpi_addr == wanted.map->l_addr) wanted.found = *info;
    return 0;
  };
  ::dl_iterate_phdr(visit, &search);
  ::dlclose(handle);
  return search.found;
}

// Hashes the note with the build id, or else the read-only segments. Both are the same in the file and in
// memory, where they outlive a file that has been replaced.
std::string fingerprint_of(std::span<const Elf64_Phdr> segments,
                           const std::function<std::string_view(const Elf64_Phdr&)>& content_of) {
  constexpr std::string_view build_id_mark{"\3\0\0\0GNU\0", 8};  // the note's type and owner
  constexpr std::size_t build_id_bytes_min = 8;
  const auto hash_of = [](std::string_view bytes) { return sha256_of(std::as_bytes(std::span(bytes))); };
  for (const Elf64_Phdr& segment : segments) {
    const std::string_view notes = segment.p_type == PT_NOTE ? content_of(segment) : "";
    if (const std::size_t at = notes.find(build_id_mark); at != std::string_view::npos)
      return hash_of(notes.substr(at + build_id_mark.size(), build_id_bytes_min));
  }
  std::string hashes;
  for (const Elf64_Phdr& segment : segments) {
    if (segment.p_type == PT_LOAD && (segment.p_flags & PF_W) == 0) hashes += hash_of(content_of(segment));
  }
  return hash_of(hashes);
}

std::optional<std::string> file_fingerprint(const std::filesystem::path& path) {
  const auto bytes = read_bytes(path);
  if (!bytes || !check_elf(bytes.value())) return std::nullopt;
  const ElfImage image(bytes.value());
  const Elf64_Ehdr header = image.read<Elf64_Ehdr>(0).value();
  std::vector<Elf64_Phdr> segments(header.e_phnum);
  std::memcpy(segments.data(), &bytes.value()[header.e_phoff], std::span(segments).size_bytes());
  return fingerprint_of(segments,
                        [&](const Elf64_Phdr& one) { return image.text(one.p_offset, one.p_filesz); });
}

// Returns the highest of the versions that differ from `version` only in their number.
std::string newest_like(const std::string& version, const std::set<std::string>& versions) {
  const auto family = [](const std::string& name) {
    return name.substr(0, name.find_first_of("0123456789"));
  };
  std::string newest;
  for (const std::string& other : versions) {
    if (family(other) == family(version) && ::strverscmp(other.c_str(), newest.c_str()) > 0) newest = other;
  }
  return newest.empty() ? "older versions" : newest;
}

// A preloaded library replaces the system's on purpose, as conda's OpenSSL does for its Python.
bool is_preloaded(std::string_view path) {
  const char* preloaded = std::getenv("LD_PRELOAD");
  return preloaded != nullptr && std::string_view(preloaded).find(path) != std::string_view::npos;
}

}  // namespace

Result<ResolvedLibraries> resolve_libraries(const std::filesystem::path& file, const ElfSummary& elf) {
  if (std::ranges::all_of(elf.needed, is_system_library)) return ResolvedLibraries{};
  Dl_info linker{};
  SHOAL_ASSERT(::dladdr(reinterpret_cast<void*>(_r_debug.r_ldbase), &linker) != 0);
  SHOAL_TRY(text, trace_libraries(linker.dli_fname, file));
  return parse_trace(text);
}

Result<void> check_libraries(const ResolvedLibraries& libraries) {
  for (const auto& [name, path] : libraries) {
    if (path.empty()) {
      SHOAL_TRY(of_host, trace_libraries("/proc/self/exe", "--version"));
      if (parse_trace(of_host).contains(name)) continue;
      return error(ErrorCode::failed,
                   "it needs {}, which is not installed on this host. A host loads a copy of the module, so "
                   "$ORIGIN does not find a library beside the original: {}",
                   name, bundle_advice);
    }
    const auto mapped = find_mapped(name);
    if (!mapped || is_preloaded(mapped->dlpi_name) || mapped_fingerprint(name) == file_fingerprint(path))
      continue;
    return error(
        ErrorCode::failed,
        "it needs {}, but would run with a different {}, which this host has already loaded from {}: {}",
        path.string(), name, mapped->dlpi_name,
        path == mapped->dlpi_name ? std::string("restart the host, or ") + bundle_advice : bundle_advice);
  }
  return success();
}

std::optional<std::string> mapped_fingerprint(const std::string& name) {
  const auto mapped = find_mapped(name);
  if (!mapped) return std::nullopt;
  return fingerprint_of({mapped->dlpi_phdr, mapped->dlpi_phnum}, [&](const Elf64_Phdr& one) {
    return std::string_view(reinterpret_cast<const char*>(mapped->dlpi_addr + one.p_vaddr), one.p_filesz);
  });
}

Result<void> check_system_versions(const ElfSummary& elf) {
  for (const auto& [name, needed] : elf.needed_versions) {
    const auto mapped = is_system_library(name) ? find_mapped(name) : std::nullopt;
    if (!mapped) continue;
    const Result<ModuleFile> library = read_module_copy(mapped->dlpi_name);
    if (!library) continue;
    const std::set<std::string>& defined = library.value().elf.defined_versions;
    for (const std::string& version : needed) {
      if (defined.contains(version)) continue;
      return error(
          ErrorCode::failed,
          "needs {} of {}, but this host has only {}: build it on a system that is no newer than the "
          "hosts, or upgrade them",
          newest_like(version, needed), name, newest_like(version, defined));
    }
  }
  return success();
}

}  // namespace shoal::modules

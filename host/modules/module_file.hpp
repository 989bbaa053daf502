#pragma once
// A module's file before anything of it is mapped: its bytes, hash and ELF summary, and the copy that is
// loaded in its place. [control] The original may be overwritten or deleted as soon as `copy_module_file` has
// returned.

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "host/modules/elf_check.hpp"
#include "shoal/base/result.hpp"

namespace shoal::modules {

inline constexpr std::uint64_t module_file_bytes_max = 1'073'741'824;  // 1 GiB

struct ModuleFile {
  std::filesystem::path source;  // absolute, symbolic links resolved
  std::string sha256;            // 64 hexadecimal digits
  ElfSummary elf;
  std::vector<std::byte> bytes;
};

// How every error about such a file begins: "module file PATH: ".
std::string about_file(const std::filesystem::path& path);

// Absolute, with symbolic links resolved where the file exists.
std::filesystem::path resolve_module_path(const std::filesystem::path& path);

// 64 hexadecimal digits.
std::string sha256_of(std::span<const std::byte> bytes);

// Reads the whole file and checks it. Errors name the file.
Result<ModuleFile> read_module_file(const std::filesystem::path& path);

// `<copies_dir>/<sha256>.so`. The dynamic linker maps a name only once, so further generations of that file
// have the ordinals from 2 on: `<sha256>.2.so`.
std::filesystem::path copy_path(const std::filesystem::path& copies_dir, const std::string& sha256,
                                std::uint32_t ordinal = 1);

// Makes that copy, or reuses it where it already has this content. It is written under another name and
// renamed, so that no file that may be mapped is ever written to.
Result<std::filesystem::path> copy_module_file(const ModuleFile& file,
                                               const std::filesystem::path& copies_dir,
                                               std::uint32_t ordinal = 1);

// fsync of a file or a directory.
Result<void> sync_path(const std::filesystem::path& path);
// Makes the first copy survive a power failure, if there is one.
Result<void> sync_copy(const std::filesystem::path& copies_dir, const std::string& sha256);

// Removes the copies whose names are not in `kept`. One that is mapped stays mapped.
void remove_other_copies(const std::filesystem::path& copies_dir,
                         const std::set<std::filesystem::path>& kept);

}  // namespace shoal::modules

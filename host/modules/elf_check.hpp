#pragma once
// Checks that a file is a complete shared library for this architecture, by inspecting its bytes. The dynamic
// linker trusts the headers, and the process dies of SIGBUS if the file is truncated, so every module is
// checked before it is loaded. Pure: any input yields a summary or an error, in linear time and memory.
// [any-thread]

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::modules {

struct ElfSummary {
  std::vector<std::string> needed;    // the libraries it depends on, in order
  std::vector<std::string> exported;  // its exported dynamic symbols; at most `elf_names_max`
  std::vector<std::string> unique;    // those of binding STB_GNU_UNIQUE; at most `elf_names_max`
  std::uint64_t exported_count = 0;   // including those that are not listed
  std::uint64_t unique_count = 0;
  bool exports_entry = false;           // defines `shoal_module_entry`
  bool registers_thread_exits = false;  // imports __cxa_thread_atexit*: a thread_local with a destructor
  bool no_delete = false;               // linked with -z nodelete
};

inline constexpr std::size_t elf_names_max = 4'096;
inline constexpr std::size_t elf_name_bytes_max = 4'096;  // a longer name is truncated

// The error describes the problem and its fix. The caller prefixes the file's name.
Result<ElfSummary> check_elf(std::span<const std::byte> file);

}  // namespace shoal::modules

#pragma once
// A producer hashes the bytes of a key, but a type hashes the text of an id. These functions say whether the
// two agree, so that a source's records arrive in the partitions of their entities' shards. They do no I/O.

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "host/config/config.hpp"

namespace shoal::config {

// The end of a partitioner's name, which says in what form it hashes an id: "-int", "-long", or "" for text.
std::string_view suffix_of(std::string_view partitioner);
// The suffix that fits the source's keys, or nullopt if its keys cannot be derived from its ids.
std::optional<std::string_view> fitting_suffix(const Source& source);
// The suffix that partitioner = "auto" selects for a type, or nullopt if it has no keys to go by.
std::optional<std::string_view> fitting_suffix(std::span<const Source> sources, std::string_view type);

// Returns the setting that puts the source's records into other partitions, such as `id = "message"`, or an
// empty string if there is none.
std::string why_keys_scatter(const Config& config, const Source& source);

// The format of a module that converts the source's keys, or an empty string.
std::string key_module_format(const Source& source);

}  // namespace shoal::config

#pragma once
// This file declares the request parameters that several HTTP endpoints share.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "host/api/endpoint.hpp"
#include "shoal/abi/entity.h"

namespace shoal::management {

inline constexpr std::size_t page_limit_default = 100;
inline constexpr std::size_t page_limit_max = 10'000;

void add_type(Fields& fields, std::string& type);

void add_limit(Fields& fields, std::size_t& limit);

// The router replaces a request's `author` with the name of the caller's token, if there is one.
void add_author(Fields& fields, std::string& author);

// Whether the text consists of 64 lowercase hexadecimal digits.
bool is_sha256(std::string_view text);

struct TypePath {
  std::string type;
};

void describe(Fields& fields, TypePath& path);

struct EntityPath {
  std::string type;
  std::string id;
};

void describe(Fields& fields, EntityPath& path);

// Requests one page of a sequence of numbered items.
struct PageQuery {
  std::optional<std::uint64_t> after;
  std::size_t limit = page_limit_default;
};

void describe(Fields& fields, PageQuery& query);

template <class Page>
void add_page_position(Fields& fields, Page& page) {
  fields.add("last", page.last, "Pass this as `after` to get the next page.");
  fields.add("missed", page.missed, "How many items after `after` are no longer retained.");
}

}  // namespace shoal::management

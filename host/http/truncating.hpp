#pragma once
// A list is truncated to its request's limit. The host is asked for one item more, which shows whether the
// list is incomplete.

#include <algorithm>
#include <utility>
#include <vector>

#include "host/api/entities.hpp"
#include "host/http/route_call.hpp"

namespace shoal::management {

template <class Item, class List>
Callback<std::vector<Item>> truncating(const ListQuery& query, const Responder<List>& respond) {
  return respond.template with<std::vector<Item>>([query](std::vector<Item> items) {
    const bool is_truncated = items.size() > query.limit;
    items.resize(std::min(items.size(), query.limit));
    return List{query.type, std::move(items), is_truncated};
  });
}

}  // namespace shoal::management

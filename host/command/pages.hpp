#pragma once
// show_pages prints a sequence of numbered items, such as dead letters or membership events, either once or
// continuously (--follow). [main]

#include <cstddef>
#include <iostream>
#include <string>
#include <utility>
#include <vector>

#include "host/api/json_codec.hpp"
#include "host/api/parameters.hpp"
#include "host/command/client.hpp"
#include "host/command/output/entity_text.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/terminal.hpp"
#include "host/command/output/terminal_text.hpp"

namespace shoal::command {

// With --format json, prints the page as one document or, with --follow, one item per line. With --follow, a
// failed poll is reported and retried. Returns the exit code.
template <class Query, class Page, class Item>
int show_pages(const Client& client, const management::Endpoint<Query, Page>& endpoint, Query query,
               const Watch& follow, std::vector<Item> Page::*items, std::string (*to_line)(const Item&)) {
  std::string unanswered;
  const auto print = [&](const Page& page) {
    for (const Item& item : page.*items) {
      const bool is_json = client.format == Format::json;
      std::cout << escaped_lines(is_json ? management::write_json(management::value_of(item)) : to_line(item))
                << '\n';
    }
    std::cout << std::flush;
    if (page.missed > 0) report(fmt::format("{} more are no longer retained", page.missed));
    if constexpr (requires { page.unanswered; }) {
      const std::string before = std::exchange(unanswered, unanswered_text(page.unanswered));
      if (!unanswered.empty() && unanswered != before) report(unanswered);
    }
    query.after = page.last;
  };
  const auto first = client.call(endpoint, query);
  if (!first) return fail(first.error());
  if (!follow) {
    if (client.format == Format::text) print(first.value().value);
    if (client.format == Format::json) std::cout << first.value().json << '\n';
    return process::exit_ok;
  }
  const process::StopSignals signals(host_was_silent);
  print(first.value().value);
  int exit_code = process::exit_ok;
  while (std::cout && wait_for(*follow, signals) == WaitEnd::time) {
    for (bool has_more = true; has_more;) {
      const auto next = client.call(endpoint, query);
      exit_code = next ? process::exit_ok : fail(next.error());
      if (!next) break;
      print(next.value().value);
      has_more = (next.value().value.*items).size() >= query.limit;
    }
  }
  return exit_code;
}

}  // namespace shoal::command

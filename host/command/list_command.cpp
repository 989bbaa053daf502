// `shoal entity list`.

#include <algorithm>
#include <iostream>

#include "host/api/json_codec.hpp"
#include "host/api/listing.hpp"
#include "host/command/arguments.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/long_task.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/text_table.hpp"

namespace shoal::command {
namespace {

// A page may wait 10 s for a busy entity.
constexpr std::chrono::seconds listing_timeout{30};

struct ListingOptions : management::ListingRequest {
  std::uint64_t entities_max = UINT64_MAX;
};

// Each line is {"id":"…"}, and a percent-encoded id has no quotes or escapes.
std::string ids_of_lines(std::string_view lines) {
  constexpr std::string_view opening = R"({"id":")";
  std::string ids;
  for (; lines.starts_with(opening); lines.remove_prefix(lines.find('\n') + 1)) {
    lines.remove_prefix(opening.size());
    ids.append(printable(lines.substr(0, lines.find('"')))).push_back('\n');
  }
  return ids;
}

Exit list_all_entities(const Client& client, ListingOptions request) {
  LongTask task(client);
  std::uint64_t entities = 0;
  std::uint64_t errors = 0;
  for (bool has_more = true; has_more;) {
    if (!request.cursor.empty()) {
      task.set_resume_advice("the listing is incomplete: continue it with --cursor " +
                             printable(request.cursor));
    }
    request.limit = std::min<std::uint64_t>(request.entities_max - entities, management::page_limit_max);
    SHOAL_TRY(reply, task.call(endpoints::scan_entities, request));
    const std::string_view page = reply.json;
    const std::string_view lines = page.substr(0, page.rfind('\n', page.size() - 2) + 1);
    SHOAL_TRY(trailer, management::read_reply<management::ListingTrailer>(page.substr(lines.size())));
    const bool is_json = request.has_states || client.format == Format::json;
    if (!(is_json ? std::cout << lines : std::cout << ids_of_lines(lines)).flush())
      return error(ErrorCode::failed, "the listing is incomplete, because its output cannot be written");
    request.cursor = trailer.next;
    entities += trailer.entities;
    errors += trailer.errors;
    task.progress(fmt::format("listed {} entities ({} %)", entities, trailer.percent));
    has_more = !request.cursor.empty() && entities < request.entities_max;
  }
  if (!request.cursor.empty())
    report("there may be more: continue with --cursor " + printable(request.cursor));
  if (errors == 0) return process::exit_ok;
  return error(ErrorCode::failed, "{} of the states and rows could not be read: see \"error\" in their lines",
               errors);
}

}  // namespace

void add_entity_list(const Command& entity) {
  const Command command = entity.add("list", "List all entities of a type, without activating them");
  auto& options = command.state<ListingOptions>();
  add_entity_type(command, options.type);
  command.flag("--states", options.has_states,
               "Print their states and rows as JSON Lines, not only their ids");
  command.option("--prefix", options.prefix, read_entity_id, "Only the ids that begin with this")
      .form("TEXT");
  command.option("--cursor", options.cursor, "Continue where an earlier listing has ended")
      .not_empty()
      .form("TEXT");
  command.number("--limit", options.entities_max, {1}, "Stop after this many entities (default: list all)");
  Client& client = add_client(command, listing_timeout);
  client.keeps_connection = true;
  command.footer("Ids are percent-encoded, and not sorted.");
  command.action([&] { return list_all_entities(client, options); });
}

}  // namespace shoal::command

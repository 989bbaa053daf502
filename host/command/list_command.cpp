// `shoal entity list`.

#include <algorithm>
#include <iostream>

#include "host/api/conditions.hpp"
#include "host/api/json_codec.hpp"
#include "host/api/percent.hpp"
#include "host/command/arguments.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/entity_pages.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/text_table.hpp"

namespace shoal::command {
namespace {

// A page may wait 10 s for a busy entity.
constexpr std::chrono::seconds listing_timeout{30};

struct ListingOptions : management::ListingRequest {
  std::uint64_t entities_max = UINT64_MAX;
};

struct ListedPage {
  std::string lines;
  management::ListingTrailer trailer;
};

Result<ListedPage> fetch_page(LongTask& task, const management::ListingRequest& request) {
  SHOAL_TRY(reply, task.call(endpoints::scan_entities, request));
  const std::string_view page = reply.json;
  const std::string_view lines = page.substr(0, page.rfind('\n', page.size() - 2) + 1);
  SHOAL_TRY(trailer, management::read_reply<management::ListingTrailer>(page.substr(lines.size())));
  return ListedPage{std::string(lines), std::move(trailer)};
}

// A line is {"id":"…"} unless it has an error, and a percent-encoded id has no quotes or escapes.
std::vector<std::string> ids_of_lines(std::string_view lines) {
  constexpr std::string_view opening = R"({"id":")";
  std::vector<std::string> ids;
  for (; lines.starts_with(opening); lines.remove_prefix(lines.find('\n') + 1)) {
    lines.remove_prefix(opening.size());
    const std::string_view id = lines.substr(0, lines.find('"'));
    if (lines.substr(id.size()).starts_with("\"}")) ids.emplace_back(id);
  }
  return ids;
}

Error unreadable_states(std::uint64_t count) {
  return error(
      ErrorCode::failed,
      "{} of the states could not be read, and may match: 'shoal entity list' names them with --states",
      count);
}

Exit list_all_entities(const Client& client, ListingOptions request) {
  LongTask task(client);
  std::uint64_t entities = 0;
  std::uint64_t errors = 0;
  const bool is_json = request.has_states || !request.fields.empty() || client.format == Format::json;
  for (bool has_more = true; has_more;) {
    request.limit = std::min<std::uint64_t>(request.entities_max - entities, management::page_limit_max);
    SHOAL_TRY(page, fetch_page(task, request));
    const management::ListingTrailer& trailer = page.trailer;
    if (is_json) std::cout << page.lines;
    for (const std::string& id : ids_of_lines(is_json ? std::string_view() : page.lines))
      std::cout << printable(id) << '\n';
    if (!std::cout.flush())
      return error(ErrorCode::failed, "the listing is incomplete, because its output cannot be written");
    request.cursor = trailer.next;
    if (!request.cursor.empty() && !request.counts) {
      task.set_resume_advice("the listing is incomplete: continue it with --cursor " +
                             printable(request.cursor));
    }
    entities += trailer.entities;
    errors += trailer.errors;
    task.progress(fmt::format("listed {} entities ({} %)", entities, trailer.percent));
    has_more = !request.cursor.empty() && entities < request.entities_max;
  }
  if (request.counts) std::cout << entities << '\n';
  if (!request.cursor.empty())
    report("there may be more: continue with --cursor " + printable(request.cursor));
  if (errors == 0) return process::exit_ok;
  if (!is_json || request.counts) return unreadable_states(errors);
  return error(ErrorCode::failed, "{} of the states and rows could not be read: see \"error\" in their lines",
               errors);
}

}  // namespace

Option add_where(const Command& command, std::vector<std::string>& conditions) {
  const auto parse = [&conditions](const std::string& text) -> Result<void> {
    SHOAL_TRYV(management::read_condition(text));
    conditions.push_back(text);
    return success();
  };
  Option option = command.repeated(
      "--where", parse,
      "Only the entities whose state meets this, such as status=offline or 'position.delay>=15'");
  return option.form("CONDITION");
}

Result<void> for_each_id_page(LongTask& task, management::ListingRequest& request,
                              const std::function<Result<void>(const std::vector<std::string>& ids)>& visit) {
  std::uint64_t errors = 0;
  do {
    SHOAL_TRY(page, fetch_page(task, request));
    std::vector<std::string> ids = ids_of_lines(page.lines);
    for (std::string& id : ids) id = management::percent_decode_leniently(id);
    SHOAL_TRYV(visit(ids));
    errors += page.trailer.errors;
    request.cursor = page.trailer.next;
  } while (!request.cursor.empty());
  return errors == 0 ? Result<void>(success()) : unreadable_states(errors);
}

void add_entity_list(const Command& entity) {
  const Command command =
      entity.add("list", "List, find or count the entities of a type, without activating them");
  auto& options = command.state<ListingOptions>();
  add_entity_type(command, options.type);
  command.flag("--states", options.has_states,
               "Print their states and rows as JSON Lines, not only their ids");
  command.option("--prefix", options.prefix, read_entity_id, "Only the ids that begin with this")
      .form("TEXT");
  add_where(command, options.where);
  const auto add_field = [&options](const std::string& field) -> Result<void> {
    options.fields.push_back(field);
    return success();
  };
  command.repeated("--field", add_field, "Print this field of each state, as JSON Lines")
      .not_empty()
      .form("FIELD");
  command.option("--order", options.order, "Sort by this field").not_empty().form("FIELD");
  command.flag("--descending", options.is_descending, "Begin with the highest value of --order");
  command.flag("--count", options.counts, "Print only how many there are");
  command.option("--cursor", options.cursor, "Continue where an earlier listing has ended")
      .not_empty()
      .form("TEXT");
  command.number("--limit", options.entities_max, {1}, "Stop after this many entities (default: list all)")
      .excludes("--count");
  Client& client = add_client(command, listing_timeout);
  client.keeps_connection = true;
  command.footer("Ids are percent-encoded. Without --order, they are not sorted.");
  command.action([&] { return list_all_entities(client, options); });
}

}  // namespace shoal::command

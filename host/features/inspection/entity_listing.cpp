// Produces one page of a listing. The shard's lane describes the entities, while the control thread reads the
// state store and writes the JSON Lines.

#include <algorithm>
#include <cstdint>
#include <memory>
#include <utility>

#include "host/api/json_codec.hpp"
#include "host/api/json_text.hpp"
#include "host/api/percent.hpp"
#include "host/engine/entities/edits/etag.hpp"
#include "host/engine/group/store_failure.hpp"
#include "host/engine/lane.hpp"
#include "host/features/inspection/entity_queries.hpp"
#include "host/features/inspection/lane/entity_scan.hpp"
#include "host/features/inspection/lane/scan_run.hpp"
#include "host/features/inspection/routes/inspection_routes.hpp"

namespace shoal::control {

namespace {

using ScannedLine = engine::EntityScan::Line;

bool append_line_error(const std::string& why, std::string& page) {
  page.append(",\"error\":").append(management::write_json(management::value_of(why)));
  return false;
}

// Appends the members after the id. Returns false if one of them is an error.
bool append_line_members(ScannedLine& line, std::string& page) {
  if (line.kind == ScannedLine::Kind::bare) return true;
  if (line.kind == ScannedLine::Kind::failed) return append_line_error(line.text, page);
  const std::string etag = engine::etag_of(line.text);
  if (line.text.empty()) line.text = "null";
  if (const auto checked = management::check_json(line.text, SIZE_MAX); !checked)
    return append_line_error("the module's description cannot be read: " + checked.error().message, page);
  std::ranges::replace_if(
      line.text, [](char symbol) { return symbol == '\n' || symbol == '\r'; }, ' ');
  if (!line.at.row) {
    page.append(",\"state\":").append(line.text).append(",\"etag\":\"").append(etag);
    page.append("\",\"state_version\":").append(std::to_string(line.state_version));
    return true;
  }
  const std::string_view row = management::trim_json(line.text);
  const auto members = management::split_object(row.starts_with('{') ? row : "{}");
  if (!members || members.value().empty())
    return append_line_error("the module's description of a row is not a JSON object with members", page);
  page.append(",").append(row.substr(1, row.size() - 2)).append(",\"etag\":\"").append(etag).append("\"");
  return std::ranges::count(members.value(), "error", &management::JsonMember::name) == 0;
}

std::string write_listing_page(engine::EntityScan& scan, management::ListingCursor cursor) {
  std::string page;
  management::ListingTrailer trailer;
  for (ScannedLine& line : scan.take_lines()) {
    page.append("{\"id\":\"").append(management::percent_encode(line.at.id)).append("\"");
    if (!append_line_members(line, page)) ++trailer.errors;
    if (!line.at.row) ++trailer.entities;
    page.append("}\n");
  }
  constexpr std::uint64_t tag_end = management::ListingPosition::tag_end;
  cursor.position = scan.end();
  trailer.percent = static_cast<std::uint32_t>(100 * (cursor.shard * tag_end + cursor.position.tag) /
                                               (cursor.shard_count * tag_end));
  if (cursor.position.tag == tag_end) cursor = {cursor.shard_count, cursor.shard + 1};
  if (cursor.shard < cursor.shard_count) trailer.next = management::write_listing_cursor(cursor);
  page.append(management::write_json(management::value_of(trailer))).append("\n");
  return page;
}

// A copy travels between the lane and the control thread.
struct ListingPage {
  void run_pass() const {
    const auto type = open_type.lock();
    if (!type) return done(error(ErrorCode::unavailable, "the type has been closed: try again"));
    const auto on_pass = [*this](const Result<void>& pass) {
      if (!pass) return done(pass.error());
      if (!host.control.put([*this] { finish_pass(); }))
        done(error(ErrorCode::overloaded, "the control queue is full: try again"));
    };
    const engine::ScanRun::Job job{type->number, ShardId{cursor.shard}, scan, on_pass};
    host.lanes.on_shard(*type, job.shard, done,
                        [job](engine::Lane& lane, engine::Shard*) { lane.part<engine::ScanRun>().add(job); });
  }

  void finish_pass() const {
    if (!scan->needs_store()) return done(write_listing_page(*scan, cursor));
    const Result<void> read = scan->read_store(*host.store);
    const auto type = open_type.lock();
    if (read || !type) return run_pass();
    done(engine::report_store_failure(host.lanes, {type->number, ShardId{cursor.shard}}, read.error()));
  }

  const HostParts& host;
  std::weak_ptr<const engine::OpenType> open_type;  // a queued page must not keep the module loaded
  management::ListingCursor cursor;
  std::shared_ptr<engine::EntityScan> scan;
  management::Callback<std::string> done;
};

// Fails with `unavailable` unless the cursor's shard is open on this host, and with `refused` if the cursor
// does not match the type or the type cannot describe its states.
void list_page(const HostParts& host, const management::ListingRequest& request,
               management::ListingCursor cursor, management::Callback<std::string> done) {
  const auto open = host.shards.find_open(request.type);
  if (!open) return done(open.error());
  const engine::OpenType& type = *open.value();
  if (cursor.shard_count != 0 && cursor.shard_count != type.shard_count) {
    return done(error(ErrorCode::refused,
                      "the cursor is from a listing of {} shards, but type {} has {}: omit it to start over",
                      cursor.shard_count, type.name, type.shard_count));
  }
  cursor.shard_count = type.shard_count;
  const auto scan = std::make_shared<engine::EntityScan>(request, cursor.position);
  ListingPage{host, open.value(), std::move(cursor), scan, std::move(done)}.run_pass();
}

}  // namespace

void add_entity_listing(HostParts& host) {
  add_listing_route(host.routes, std::bind_front(list_page, std::cref(host)));
}

}  // namespace shoal::control

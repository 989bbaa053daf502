#include "host/features/inspection/lane/entity_scan.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "host/engine/inputs/inspection.hpp"

namespace shoal::engine {

namespace {

constexpr std::uint64_t entities_per_page = 4'096;
constexpr std::uint64_t entities_per_gathering = 256;
constexpr std::size_t line_bytes_beside = 64;
// A busy lane returns short pages, so that their requests do not time out.
constexpr std::int64_t scan_pass_ns = 1'000 * ns_per_ms;

// The end of a range of tags that holds about `wanted` of `population` entities.
std::uint64_t tag_after(std::uint64_t first, std::uint64_t wanted, std::uint64_t population) {
  constexpr std::uint64_t end = EntityScan::Position::tag_end;
  return std::min(end, first + end * wanted / std::max(population, wanted));
}

std::uint64_t count_in_memory(Shard& shard) {
  return shard.entity_count() + shard.states().ledger().size() + shard.unrecovered().all().size();
}

std::size_t bytes_of_line(const EntityScan::Line& line) {
  return line_bytes_beside + 3 * line.at.id.size() + line.text.size();  // the id is percent-encoded
}

EntityReader::Wants wants_of(const management::ListingRequest& request) {
  using enum EntityReader::Wants;
  return request.reads_fields() ? stored_states : request.has_states ? states : ids;
}

}  // namespace

Error not_listable(const std::string& type) {
  return error(ErrorCode::unavailable, "a shard of type {} is not open: see 'shoal why'", type);
}

Result<bool> next_ids(Shard& shard, LaneContext& ctx, EntityScan::Position& from,
                      std::vector<std::string>& ids) {
  EntityScan scan({.type = shard.type().name, .limit = entities_per_gathering}, from);
  // A scan for ids never waits for an entity.
  for (;;) {
    SHOAL_TRY(step, scan.step(&shard, ctx.turn));
    if (step != ScanStep::ended) continue;
    if (!scan.needs_store()) break;
    if (const Result<void> read = scan.read_store(ctx.store->state_store()); !read) {
      shard.journal()->store().fail(read.error().message);
      SHOAL_TRYV(check_store(shard));
    }
  }
  for (EntityScan::Line& line : scan.take_lines()) ids.push_back(std::move(line.at.id));
  from = scan.end();
  return from.tag == EntityScan::Position::tag_end;
}

EntityScan::EntityScan(management::ListingRequest request, Position from)
    : request_(std::move(request)),
      from_(std::move(from)),
      gathered_tag_(from_.tag),
      reader_(wants_of(request_)) {}

Result<void> EntityScan::begin(Shard& shard) {
  const Generations& generations = shard.generations();
  if (wants_of(request_) != EntityReader::Wants::ids &&
      !generations[generations.side_of(0)].behaviour.describes()) {
    return error(ErrorCode::refused, "type {} does not describe its state: list only its ids",
                 shard.type().name);
  }
  const std::uint64_t stored = shard.states().ledger().stored_count();
  end_ = {tag_after(from_.tag, entities_per_page, std::max(count_in_memory(shard), stored))};
  if (from_.row && lists_rows(shard)) candidates_.push_back({from_});
  return success();
}

Result<EntityScan::Step> EntityScan::step(Shard* shard, const Turn& turn) {
  if (!is_listable(shard) || (ownership_ && ownership_ != ownership_of(*shard)))
    return not_listable(request_.type);
  if (!std::exchange(ownership_, ownership_of(*shard))) SHOAL_TRYV(begin(*shard));
  if (!pass_.began_ns) pass_.began_ns = turn.steady_now_ns();
  if (candidates_.empty()) {
    // Entities that have only rows are not counted, so the range may be much too large for one page.
    if (gathered_tag_ > from_.tag && turn.steady_now_ns() - *pass_.began_ns >= scan_pass_ns)
      end_ = std::min(end_, Position{gathered_tag_});
    if (gathered_tag_ >= end_.tag) return end_pass(*shard);
    gather(*shard);
    return Step::worked;
  }
  const Candidate& next = candidates_.front();
  if (is_full(turn)) {
    end_ = next.at;
    return end_pass(*shard);
  }
  if (next.at.row) {
    visit_row(*shard, next.at);
  } else {
    std::optional<Line> line;
    if (const Step step = reader_.visit(*shard, turn, next.at, next.stored, line); step != Step::ended)
      return step;
    if (line) add(std::move(*line));
  }
  advance(*shard);
  return Step::worked;
}

bool EntityScan::is_full(const Turn& turn) const {
  if (pass_.entities >= request_.limit && !candidates_.front().at.row) return true;
  return pass_.bytes >= page_bytes ||
         (pass_.bytes > 0 && turn.steady_now_ns() - *pass_.began_ns >= scan_pass_ns);
}

Result<EntityScan::Step> EntityScan::end_pass(Shard& shard) {
  SHOAL_TRYV(check_store(shard));
  candidates_.clear();
  reader_.cancel();
  gathered_tag_ = Position::tag_end;
  if (memory_lines_) return Step::ended;
  memory_lines_ = lines_.size();
  const StoredStates& states = shard.states().ledger();
  if (!states.knows_ids() || states.stored_count() > 0) store_shard_ = shard.journal()->log_shard();
  return Step::ended;
}

// All tables are read in one step, because an entity moves between them.
void EntityScan::gather(Shard& shard) {
  TagRange range{gathered_tag_, std::min(end_.tag, tag_after(gathered_tag_, entities_per_gathering,
                                                             count_in_memory(shard)))};
  std::vector<std::pair<std::uint64_t, std::string>> ids;
  const auto take = [&ids](std::uint64_t tag, std::string_view id) { ids.emplace_back(tag, id); };
  if (shard.is_durable() && !request_.reads_fields()) range.end = for_each_id_with_rows(shard, range, take);
  shard.entities().for_each_id(range, take);
  shard.states().ledger().for_each_id(range, take);
  shard.unrecovered().for_each_id(range, take);
  std::ranges::sort(ids);
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  for (const auto& [tag, id] : ids) {
    if (tag >= range.end || !id.starts_with(request_.prefix)) continue;
    if (Position at{tag, std::string(id)}; at >= from_) candidates_.push_back({std::move(at)});
  }
  gathered_tag_ = range.end;
}

void EntityScan::visit_row(Shard& shard, const Position& at) {
  const Row* row = shard.journal()->rows().find(at.id, *at.row);
  if (row == nullptr) return;
  std::string json = describe_row(shard, *row);
  if (json.empty()) return add({at, Line::Kind::failed, "the module cannot describe a row"});
  add({at, Line::Kind::described, std::move(json)});
}

// The first pass lists all rows, including those that it has to read from the store.
void EntityScan::advance(const Shard& shard) {
  Position& at = candidates_.front().at;
  const Row* row = nullptr;
  if (lists_rows(shard) && !memory_lines_) {
    const shoal_seek seek = at.row ? SHOAL_SEEK_AFTER : SHOAL_SEEK_AT_OR_AFTER;
    row = shard.journal()->rows().seek(at.id, at.row.value_or(""), seek);
  }
  if (row == nullptr) return candidates_.pop_front();
  at.row = row->key();
}

void EntityScan::add(Line line) {
  pass_.bytes += bytes_of_line(line);
  if (!line.at.row) ++pass_.entities;
  lines_.push_back(std::move(line));
}

Result<void> EntityScan::read_store(journal::StateStore& store) {
  const auto walk =
      store.walk_from(*std::exchange(store_shard_, std::nullopt), static_cast<std::uint32_t>(from_.tag));
  pass_ = {};
  auto listed = lines_.begin();
  for (std::size_t bytes = 0;;) {
    SHOAL_TRY(state, walk->next());
    if (!state) return success();
    Position at{journal::tag_of(state->entity), state->entity};
    if (at < from_) continue;
    if (bytes >= page_bytes || candidates_.size() >= request_.limit) end_ = std::min(end_, at);
    if (at >= end_) return success();
    bytes += at.id.size() + state->bytes.size();
    while (listed != lines_.end() && listed->at < at) ++listed;
    if (at.id.starts_with(request_.prefix) && (listed == lines_.end() || listed->at != at))
      candidates_.push_back({std::move(at), std::move(state)});
  }
}

std::deque<EntityScan::Line> EntityScan::take_lines() {
  std::inplace_merge(lines_.begin(), lines_.begin() + static_cast<std::ptrdiff_t>(*memory_lines_),
                     lines_.end(), [](const Line& a, const Line& b) { return a.at < b.at; });
  Pass page;
  const auto beyond = std::find_if(lines_.begin(), lines_.end(), [&](const Line& line) {
    if (!line.at.row) ++page.entities;
    const bool is_beyond = line.at >= end_ || page.entities > request_.limit || page.bytes >= page_bytes;
    page.bytes += bytes_of_line(line);
    return is_beyond;
  });
  if (beyond != lines_.end()) end_ = std::min(end_, beyond->at);
  lines_.erase(beyond, lines_.end());
  return std::move(lines_);
}

}  // namespace shoal::engine

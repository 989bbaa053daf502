#include "host/features/inspection/lane/lane_listing.hpp"

#include <algorithm>
#include <utility>

#include "host/api/json_codec.hpp"
#include "host/api/json_text.hpp"
#include "host/api/percent.hpp"
#include "host/engine/entities/edits/etag.hpp"
#include "host/engine/inputs/inspection.hpp"
#include "host/engine/shard_tables/row_keys.hpp"

namespace shoal::engine {

namespace {

using management::ListingPage;
using management::ListingQuery;

constexpr std::int64_t listing_page_ns = 1'000 * ns_per_ms;
constexpr std::int64_t listing_timeout_ns = 25'000 * ns_per_ms;  // less than that of the request
constexpr std::size_t entries_per_read_max = 512;
constexpr std::size_t unstable_entries_max = 1'024;

// Appends the members after the id, unless the module's description is of no use.
void append_description(const ListingQuery& query, EntityScan::Line& line, ListingPage::Line& to) {
  const std::string etag = etag_of(line.text);
  if (line.text.empty()) line.text = "null";
  std::ranges::replace_if(
      line.text, [](char symbol) { return symbol == '\n' || symbol == '\r'; }, ' ');
  if (!query.request.fields.empty()) {
    to.text.append(",\"state\":").append(query.select(line.text));
  } else if (!line.at.row) {
    to.text.append(",\"state\":").append(line.text).append(",\"etag\":\"").append(etag);
    to.text.append("\",\"state_version\":").append(std::to_string(line.state_version));
  } else {
    const std::string_view row = management::trim_json(line.text);
    const auto members = management::split_object(row.starts_with('{') ? row : "{}");
    if (!members || members.value().empty()) {
      line = {line.at, EntityScan::Line::Kind::failed,
              "the module's description of a row is not a JSON object with members"};
      return;
    }
    to.text.append(",")
        .append(row.substr(1, row.size() - 2))
        .append(",\"etag\":\"")
        .append(etag)
        .append("\"");
    to.errors = std::ranges::count(members.value(), "error", &management::JsonMember::name) > 0 ? 1 : 0;
  }
}

ListingPage::Line write_listed(const ListingQuery& query, EntityScan::Line& line) {
  using Kind = EntityScan::Line::Kind;
  if (query.request.counts)
    return {{}, line.kind == Kind::failed ? 0U : 1U, line.kind == Kind::failed ? 1U : 0U};
  ListingPage::Line written{R"({"id":")" + management::percent_encode(line.at.id) + '"',
                            line.at.row ? 0U : 1U};
  if (line.kind == Kind::described && (query.request.has_states || !query.request.fields.empty()))
    append_description(query, line, written);
  if (line.kind == Kind::failed) {
    written.text.append(",\"error\":").append(management::write_json(management::value_of(line.text)));
    written.errors = 1;
  }
  written.text.push_back('}');
  return written;
}

}  // namespace

LaneListing::LaneListing(std::shared_ptr<const ListingQuery> query, TypeNumber type,
                         const std::vector<ShardId>& shards)
    : query_(std::move(query)), type_(type), hits_(ListingPage::Order{query_->request.is_descending}) {
  for (const ShardId shard : shards) sources_.push_back({shard});
}

// An ordered query interleaves the shards.
LaneListing::Cursor LaneListing::cursor_of(std::size_t source, EntityScan::Position position,
                                           std::string value) const {
  if (query_->is_ordered()) return {query_->from.shard_count, 0, std::move(position), std::move(value)};
  return {query_->from.shard_count, sources_[source].shard.value, std::move(position)};
}

Result<Shard*> LaneListing::find(LaneContext& ctx, const Source& source) const {
  Shard* shard = ctx.shards.find(type_, source.shard);
  if (!is_listable(shard) || ownership_of(*shard) != source.ownership)
    return not_listable(query_->request.type);
  SHOAL_TRYV(check_store(*shard));
  if (source.index_resets && source.index_resets != shard->journal()->changed_ids()->resets())
    return error(ErrorCode::unavailable, "the index began to be rebuilt during the query: try again");
  return shard;
}

Result<std::vector<Shard*>> LaneListing::visited(LaneContext& ctx) const {
  std::vector<Shard*> shards;
  for (std::size_t source = 0; source < opened_; ++source) {
    SHOAL_TRY(shard, find(ctx, sources_[source]));
    shards.push_back(shard);
  }
  return shards;
}

std::optional<journal::LogShard> LaneListing::needs_store() const {
  if (!scan_ || !scan_->needs_store()) return std::nullopt;
  return journal::LogShard{type_, sources_[opened_ - 1].shard};
}

// Requires: all that precedes `at` has been added.
bool LaneListing::ends_before(const Cursor& at, const Turn& turn) {
  const bool is_late = ends_ns_ && turn.steady_now_ns() >= *ends_ns_;
  if (!is_late && !page_.is_full_before(at)) return false;
  page_.end_at(at);
  return true;
}

// An ordered query has to open all shards before it knows its first line. Any other takes one at a time.
Result<ScanStep> LaneListing::step(LaneContext& ctx, IndexRun& indexes) {
  if (!began_ns_) began_ns_ = ctx.turn.steady_now_ns();
  if (ctx.turn.steady_now_ns() - *began_ns_ > listing_timeout_ns && query_->is_ordered()) {
    return error(
        ErrorCode::refused,
        "type {0} is too large to be sorted by a scan: add \"{1}\" to types.{0}.indexes, or wait until "
        "that index is built",
        query_->request.type, query_->request.order);
  }
  if (scan_from_ || !scanned_.empty()) return step_scan(ctx);
  const bool has_unsorted_entries = opened_ > 0 && sources_[opened_ - 1].range &&
                                    sources_[opened_ - 1].range->order == IndexRange::Order::other_field;
  if (next_unsorted_ < unsorted_.size() || has_unsorted_entries) return step_unsorted(ctx);
  if (opened_ < sources_.size() && (query_->is_ordered() || hits_.empty())) return open_next(ctx, indexes);
  return hits_.empty() ? ScanStep::ended : step_hits(ctx);
}

Result<ScanStep> LaneListing::open_next(LaneContext& ctx, IndexRun& indexes) {
  Source& source = sources_[opened_];
  const bool is_ordered = query_->is_ordered();
  const bool continues = !is_ordered && source.shard.value == query_->from.shard;
  const EntityScan::Position from = continues ? query_->from.position : EntityScan::Position{};
  if (!is_ordered && opened_ > 0) {
    ends_ns_ = *began_ns_ + listing_page_ns;
    if (ends_before(cursor_of(opened_, from), ctx.turn)) return ScanStep::ended;
  }
  Shard* shard = ctx.shards.find(type_, source.shard);
  if (!is_listable(shard)) return not_listable(query_->request.type);
  source.ownership = ownership_of(*shard);
  source.range = choose_index(*query_, ctx.shards.find(type_)->plan.policy.indexes, source.shard);
  std::optional<std::string> stale = source.range ? indexes.stale_ids(*shard) : std::nullopt;
  if (stale) {
    page_.index = source.range->field;
    // The shards of an ordered query contribute equal shares, on average.
    source.range->entries.count_max =
        source.range->order == IndexRange::Order::unstable
            ? unstable_entries_max
            : std::min<std::size_t>(64, query_->request.limit / (is_ordered ? sources_.size() : 1) + 2);
    unsorted_ = std::move(*stale);
    next_unsorted_ = 0;
  }
  if (!stale || !read_entries(*shard, opened_)) {
    source.range.reset();
    unsorted_.clear();
    page_.has_scanned = true;
    scan_from_ = from;
  } else {
    source.index_resets = shard->journal()->changed_ids()->resets();
  }
  ++opened_;
  return ScanStep::worked;
}

// The steps of a query grow, so that a short page costs little if most entities match.
Result<ScanStep> LaneListing::step_scan(LaneContext& ctx) {
  if (!scanned_.empty()) {
    SHOAL_TRYV(add(opened_ - 1, std::move(scanned_.front())));
    scanned_.pop_front();
    return ScanStep::worked;
  }
  if (!scan_) {
    if (!query_->is_ordered() && ends_before(cursor_of(opened_ - 1, *scan_from_), ctx.turn))
      return ScanStep::ended;
    management::ListingRequest request = query_->request;
    scan_limit_ = std::min(2 * scan_limit_, management::page_limit_max);
    request.limit = request.reads_fields() || request.counts ? scan_limit_ : request.limit - page_.entities();
    scan_.emplace(std::move(request), *scan_from_);
  }
  SHOAL_TRY(shard, find(ctx, sources_[opened_ - 1]));
  SHOAL_TRY(step, scan_->step(shard, ctx.turn));
  if (step != ScanStep::ended || scan_->needs_store()) return step;
  scanned_ = scan_->take_lines();
  scan_from_ = scan_->end().tag < EntityScan::Position::tag_end ? std::optional(scan_->end()) : std::nullopt;
  scan_.reset();
  if (!query_->is_ordered()) ends_ns_ = *began_ns_ + listing_page_ns;
  return ScanStep::worked;
}

// Returns false, and adds nothing, if the shard has to be scanned instead.
bool LaneListing::read_entries(Shard& shard, std::size_t source) {
  using enum IndexRange::Order;
  std::optional<IndexRange>& range = sources_[source].range;
  journal::RowScan& entries = range->entries;
  const journal::ScannedRows found =
      entries.from < entries.to ? shard.journal()->store().scan(entries) : journal::ScannedRows{};
  if (range->order == unstable && !found.is_end) return false;
  for (const journal::StoredRow& row : found.rows) {
    Cursor entry = read_index_entry(row.key);
    if (range->order != same) {
      append_listed_id(entry.position.id, unsorted_);
      continue;
    }
    Hit& hit = hits_[cursor_of(source, std::move(entry.position), std::move(entry.value))];
    hit = {source, !found.is_end && &row == &found.rows.back()};
  }
  if (found.is_end) {
    range.reset();
    return true;
  }
  if (entries.is_descending) entries.to = found.rows.back().key;
  if (!entries.is_descending) entries.from = key_after(found.rows.back().key);
  entries.count_max = std::min(2 * entries.count_max, entries_per_read_max);
  return true;
}

Result<ScanStep> LaneListing::step_unsorted(LaneContext& ctx) {
  const std::size_t source = opened_ - 1;
  SHOAL_TRY(shard, find(ctx, sources_[source]));
  if (next_unsorted_ == unsorted_.size()) {
    unsorted_.clear();
    next_unsorted_ = 0;
    read_entries(*shard, source);
    return ScanStep::worked;
  }
  std::size_t after = next_unsorted_;
  const std::string_view id = next_listed_id(unsorted_, after);
  const EntityScan::Position at{journal::tag_of(id), std::string(id)};
  if (query_->is_ordered()) {
    SHOAL_TRY(step, check(*shard, ctx.turn, source, at));
    if (step != ScanStep::ended) return step;
  } else if (Cursor hit = cursor_of(source, at); page_.covers(hit)) {
    hits_.try_emplace(std::move(hit), Hit{source});
  }
  next_unsorted_ = after;
  return ScanStep::worked;
}

Result<ScanStep> LaneListing::step_hits(LaneContext& ctx) {
  const auto first = hits_.begin();
  if (ends_before(first->first, ctx.turn)) return ScanStep::ended;
  const Hit hit = first->second;
  SHOAL_TRY(shard, find(ctx, sources_[hit.source]));
  SHOAL_TRY(step, check(*shard, ctx.turn, hit.source, first->first.position));
  if (step != ScanStep::ended) return step;
  hits_.erase(first);
  if (hit.is_last_read) read_entries(*shard, hit.source);
  if (!ends_ns_) ends_ns_ = ctx.turn.steady_now_ns() + listing_page_ns;
  return ScanStep::worked;
}

Result<ScanStep> LaneListing::check(Shard& shard, const Turn& turn, std::size_t source,
                                    const EntityScan::Position& at) {
  if (!at.id.starts_with(query_->request.prefix)) return ScanStep::ended;
  std::optional<EntityScan::Line> line;
  const ScanStep step = reader_.read(shard, turn, at, line);
  if (line) SHOAL_TRYV(add(source, std::move(*line)));
  return step;
}

// An unreadable state comes first in any order, since it might belong there.
Result<void> LaneListing::add(std::size_t source, EntityScan::Line line) {
  std::string value(1, query_->request.is_descending ? '\x7f' : '\0');
  if (check_description(line) && query_->request.reads_fields()) {
    SHOAL_TRY(match, query_->match(line.text));
    if (!match) return success();
    value = std::move(*match);
  }
  Cursor at = cursor_of(source, line.at, std::move(value));
  if (page_.covers(at)) page_.add(std::move(at), write_listed(*query_, line));
  return success();
}

}  // namespace shoal::engine

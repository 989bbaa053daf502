// Produces one page of a listing. The host asks the lanes and members that have the page's shards, and merges
// their parts.

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <utility>

#include "host/api/json_codec.hpp"
#include "host/engine/group/store_failure.hpp"
#include "host/engine/lane.hpp"
#include "host/features/inspection/entity_queries.hpp"
#include "host/features/inspection/lane/lane_listing.hpp"
#include "host/features/inspection/lane/scan_run.hpp"
#include "host/features/inspection/routes/inspection_routes.hpp"
#include "host/modules/state_fields.hpp"

namespace shoal::control {

namespace {

using management::Callback;
using management::ListingPage;
using management::ListingQuery;
using SharedQuery = std::shared_ptr<const ListingQuery>;

constexpr MemberMethod<management::Nothing, std::string, std::string> listing_method{"listing"};
constexpr std::chrono::seconds listing_part_timeout{28};
constexpr std::chrono::milliseconds listing_widening_period{500};
// Up to this limit, it costs less for each lane to fill a page than to ask the lanes in turn.
constexpr std::size_t short_page_entities = 256;

// Merges the parts of a page, which arrive on any thread. The first error ends it.
class PageParts {
 public:
  PageParts(SharedQuery query, std::size_t count, Callback<ListingPage> done)
      : query_(std::move(query)), missing_(count), done_(std::move(done)) {}

  void add(Result<ListingPage> part) {
    {
      const std::lock_guard lock(mutex_);
      if (missing_ == 0) return;
      missing_ = part ? missing_ - 1 : 0;
      if (part) page_.merge(std::move(part.value()));
      if (missing_ > 0) return;
    }
    part ? done_(std::move(page_)) : done_(part.error());
  }

 private:
  const SharedQuery query_;
  std::mutex mutex_;
  ListingPage page_{*query_};
  std::size_t missing_;
  const Callback<ListingPage> done_;
};

// A copy travels between the lane and the control thread.
struct LanePage {
  void run_pass() const {
    const auto type = open_type.lock();
    if (!type) return parts->add(error(ErrorCode::unavailable, "the type has been closed: try again"));
    const auto on_pass = [*this](const Result<void>& pass) {
      if (!pass) return parts->add(pass.error());
      if (!listing->needs_store() && is_short) return finish_pass();
      if (!host.control.put([*this] { finish_pass(); }))
        parts->add(error(ErrorCode::overloaded, "the control queue is full: try again"));
    };
    host.lanes.on_shard(
        *type, first_shard, [parts = parts](Error why) { parts->add(std::move(why)); },
        [job = engine::ScanRun::Job{listing, on_pass}](engine::Lane& lane, engine::Shard*) {
          lane.part<engine::ScanRun>().add(job);
        });
  }

  void finish_pass() const {
    const std::optional<journal::LogShard> shard = listing->needs_store();
    if (!shard) return parts->add(std::move(listing->page()));
    const Result<void> read = listing->read_store(*host.store);
    read ? run_pass() : parts->add(engine::report_store_failure(host.lanes, *shard, read.error()));
  }

  const HostParts& host;
  std::weak_ptr<const engine::OpenType> open_type;  // a queued page must not keep the module loaded
  ShardId first_shard;
  bool is_short = false;  // so the lane may merge it
  std::shared_ptr<engine::LaneListing> listing;
  std::shared_ptr<PageParts> parts;
};

// In a field that takes a time but no date, a date means midnight in UTC.
management::Condition fitted(const modules::EntityType& type, const management::Condition& given) {
  if (!management::is_date_text(given.value) || modules::check_condition(type, given)) return given;
  management::Condition midnight = given;
  midnight.value += "T00:00:00Z";
  midnight.key = management::value_key('"' + midnight.value + '"');
  return modules::check_condition(type, midnight) ? midnight : given;
}

Result<void> check_query_fields(const modules::EntityType& type, const ListingQuery& query) {
  using enum modules::FieldUse;
  for (const management::Condition& one : query.conditions)
    SHOAL_TRYV(modules::check_condition(type, fitted(type, one)));
  for (const std::string& field : query.request.fields) SHOAL_TRYV(modules::check_field(type, field, shown));
  return query.is_ordered() ? modules::check_field(type, query.request.order, compared) : success();
}

// Fails with `refused` if the cursor does not match the type. During a replacement, a field of either version
// is valid.
Result<ListingQuery> prepare_query(const HostParts& host, management::ListingRequest request) {
  SHOAL_TRY(type, host.shards.find_open(request.type));
  SHOAL_TRY(query, management::read_listing_query(std::move(request)));
  if (query.from.shard_count != 0 && query.from.shard_count != type->shard_count) {
    return error(ErrorCode::refused,
                 "the cursor is from a listing of {} shards, but type {} has {}: omit it to start over",
                 query.from.shard_count, type->name, type->shard_count);
  }
  query.from.shard_count = type->shard_count;
  const auto rollout = type->rollout->current();
  if (!query.request.reads_fields() || !rollout->old_type) return query;
  query.is_unchecked = rollout->old_type->state_shape() == nullptr;
  const bool fits_new = rollout->new_type && check_query_fields(*rollout->new_type, query);
  const modules::EntityType& asked = fits_new ? *rollout->new_type : *rollout->old_type;
  SHOAL_TRYV(check_query_fields(asked, query));
  const auto declare = [&](const std::string& field) {
    query.declared[field] = modules::declared_kind(asked, field);
  };
  for (management::Condition& one : query.conditions) {
    one = fitted(asked, one);
    declare(one.field);
  }
  if (query.is_ordered()) declare(query.request.order);
  return query;
}

// Fails with `unavailable` unless the shards are open on this host. Requires: there is one.
void list_here(const HostParts& host, const SharedQuery& query, const std::vector<std::uint32_t>& shards,
               Callback<ListingPage> done) {
  const auto type = host.shards.find_open(query->request.type);
  if (!type) return done(type.error());
  std::map<LaneIndex, std::vector<ShardId>> by_lane;
  for (const std::uint32_t shard : shards) {
    if (shard >= type.value()->shard_count) return done(engine::not_listable(query->request.type));
    by_lane[type.value()->placement->lane_of(ShardId{shard})].emplace_back(shard);
  }
  const auto parts = std::make_shared<PageParts>(query, by_lane.size(), std::move(done));
  const bool is_short = query->request.limit <= short_page_entities;
  for (const auto& [lane, own] : by_lane) {
    const auto listing = std::make_shared<engine::LaneListing>(query, type.value()->number, own);
    LanePage{host, type.value(), own.front(), is_short, listing, parts}.run_pass();
  }
}

void serve_listing_part(const HostParts& host, const std::string& body,
                        const MemberResponder<std::string>& respond) {
  const auto part = management::read_reply<management::ListingPart>(body);
  if (!part || part.value().shards.empty() || part.value().request.limit == 0)
    return respond(undecodable_call());
  auto prepared = prepare_query(host, part.value().request);
  // The caller has checked the query, so the hosts differ for the moment.
  if (!prepared) return respond(error(ErrorCode::unavailable, prepared.error().message));
  const auto query = std::make_shared<const ListingQuery>(std::move(prepared).value());
  list_here(host, query, part.value().shards, [query, respond](Result<ListingPage> page) {
    respond.compute([query, page = std::move(page)]() -> Result<std::string> {
      if (!page) return page.error();
      return page.value().encode();
    });
  });
}

// Asks the homes of `count` shards from `first` on, in parallel.
void list_shards(HostParts& host, const SharedQuery& query, std::uint32_t first, std::uint32_t count,
                 Callback<ListingPage> done) {
  struct Home {
    std::optional<management::MemberName> member;
    std::vector<std::uint32_t> shards;
  };
  std::map<std::optional<std::uint64_t>, Home> homes;
  for (std::uint32_t shard = first; shard < first + count; ++shard) {
    const auto member = host.shards.other_home_of_shard(query->request.type, shard);
    if (!member) return done(member.error());
    Home& home = homes[member.value() ? std::optional(member.value()->uid) : std::nullopt];
    if (home.shards.empty()) home.member = member.value();
    home.shards.push_back(shard);
  }
  const auto parts = std::make_shared<PageParts>(query, homes.size(), std::move(done));
  for (const auto& [uid, home] : homes) {
    if (!home.member) {
      list_here(host, query, home.shards, std::bind_front(&PageParts::add, parts));
      continue;
    }
    const auto take = [query, parts, name = home.member->text()](const Result<std::string>& text) {
      ListingPage page(*query);
      const Result<void> decoded = text ? page.decode(text.value()) : text.error();
      if (decoded) return parts->add(std::move(page));
      // A member that is closing the type says `not_found`.
      const ErrorCode code = decoded.error().code;
      parts->add(error(code == ErrorCode::not_found ? ErrorCode::unavailable : code,
                       "the shards on {} were not listed: {}", name, decoded.error().message));
    };
    const management::ListingPart part{query->request, home.shards};
    listing_method.call(host.shards, *home.member, {}, management::write_json(management::value_of(part)),
                        listing_part_timeout, take);
  }
}

// Fills a page from successive windows of shards. Each window is as wide as the rest of the page seems to
// need.
class PageListing : public std::enable_shared_from_this<PageListing> {
 public:
  PageListing(HostParts& host, ListingQuery query, Callback<std::string> done)
      : host_(host), query_(std::move(query)), done_(std::move(done)) {}

  void list_window(double width) {
    const std::uint32_t first = next_;
    next_ += static_cast<std::uint32_t>(std::min<double>(width, query_.from.shard_count - first));
    const auto rest = std::make_shared<ListingQuery>(query_);
    if (!query_.request.counts) rest->request.limit -= page_.entities();
    list_shards(host_, rest, first, next_ - first, std::bind_front(&PageListing::take, shared_from_this()));
  }

 private:
  void take(Result<ListingPage> window) {
    if (!window) return done_(window.error());
    page_.merge(std::move(window).value());
    if (!page_.end() && next_ < query_.from.shard_count) {
      const double fill = page_.fill();
      if (fill < 1 && cluster::active_version() >= management::queries_version &&
          std::chrono::steady_clock::now() < began_ + listing_widening_period)
        return list_window(1 + (next_ - query_.from.shard) * (1 - fill) / std::max(fill, 1e-6));
      page_.end_at({query_.from.shard_count, next_});
    }
    done_(page_.write());
  }

  HostParts& host_;
  const ListingQuery query_;
  const Callback<std::string> done_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  ListingPage page_{query_};
  std::uint32_t next_ = query_.from.shard;
};

void list_page(HostParts& host, const management::ListingRequest& request, const management::ListingCursor&,
               Callback<std::string> done) {
  auto query = prepare_query(host, request);
  if (!query) return done(query.error());
  const bool is_query = request.reads_fields() || request.counts;
  if (is_query && cluster::active_version() < management::queries_version) {
    return done(
        error(ErrorCode::refused,
              "conditions, fields, orders and counts need cluster version {0}: upgrade all hosts, and "
              "run 'shoal cluster raise-version {0}'",
              management::queries_version));
  }
  const bool asks_all = query.value().is_ordered() || request.counts ||
                        (!request.where.empty() && request.limit <= short_page_entities);
  std::make_shared<PageListing>(host, std::move(query).value(), std::move(done))
      ->list_window(asks_all ? UINT32_MAX : 1);
}

}  // namespace

void add_entity_listing(HostParts& host) {
  add_listing_route(host.routes, std::bind_front(list_page, std::ref(host)));
  host.features.on_join([&host](OtherMembers& others) {
    others.serve(listing_method, [&host](management::Nothing, const std::string& body, const auto& respond) {
      serve_listing_part(host, body, respond);
    });
  });
}

}  // namespace shoal::control

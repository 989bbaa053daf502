// Eight queries of Nexmark, a benchmark about an online auction. README.md describes them.

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "shoal/json.hpp"
#include "shoal/rows.hpp"
#include "shoal/shoal.hpp"
#include "shoal/windows.hpp"

namespace {

using namespace std::chrono_literals;

struct Person {
  std::int64_t id = 0, date_time = 0;
  std::string name, city, state;
  SHOAL_FIELDS(Person, id, name, city, state, date_time)
  std::int64_t entity_id() const { return id; }
  std::int64_t event_time() const { return date_time; }
};

struct Auction {
  std::int64_t id = 0, date_time = 0, seller = 0, category = 0;
  SHOAL_FIELDS(Auction, id, date_time, seller, category)
  std::int64_t entity_id() const { return seller; }
  std::int64_t event_time() const { return date_time; }
};

struct Bid {
  std::int64_t auction = 0, bidder = 0, price = 0, date_time = 0;
  SHOAL_FIELDS(Bid, auction, bidder, price, date_time)
  std::int64_t event_time() const { return date_time; }
};

// q0, q1 and q2 have no state.

struct FullBid {
  std::int64_t auction = 0, bidder = 0, date_time = 0;
  double price = 0;
  std::string extra;
  SHOAL_FIELDS(FullBid, auction, bidder, price, date_time, extra)
};

struct PassThrough {
  void on(shoal::Context& ctx, const FullBid& bid) const { ctx.emit("q0", std::nullopt, bid); }
};

struct Conversion {
  void on(shoal::Context& ctx, FullBid bid) const {
    constexpr double euros_per_dollar = 0.908;
    bid.price *= euros_per_dollar;
    ctx.emit("q1", std::nullopt, bid);
  }
};

struct Selection {
  void on(shoal::Context& ctx, const Bid& bid) const {
    if (bid.auction % 123 == 0) ctx.emit("q2", std::nullopt, bid);
  }
};

// q3 is a join without a time limit. An auction may arrive before its seller.

struct Suggestion {
  std::string name, city, state;
  std::int64_t auction = 0;
  SHOAL_FIELDS(Suggestion, name, city, state, auction)
};

struct Seller {
  std::optional<Person> person;
  shoal::Deque<std::int64_t> waiting{"waiting"};
  SHOAL_FIELDS(Seller, person, waiting)

  void on(shoal::Context& ctx, const Person& registered) {
    person = registered;
    while (const auto auction = waiting.front(ctx)) {
      suggest(ctx, registered, *auction);
      waiting.pop_front(ctx);
    }
  }
  void on(shoal::Context& ctx, const Auction& auction) const {
    if (auction.category != 10) return;
    if (person) return suggest(ctx, *person, auction.id);
    waiting.push_back(ctx, auction.id);
  }

  static void suggest(shoal::Context& ctx, const Person& seller, std::int64_t auction) {
    if (seller.state == "or" || seller.state == "id" || seller.state == "ca")
      ctx.emit("q3", ctx.id(), Suggestion{seller.name, seller.city, seller.state, auction});
  }
};

// q5 and q7 find each window's best auction. Their last stage gets only a few candidates per window.

struct Best {
  std::int64_t auction = 0, score = -1;
  SHOAL_FIELDS(Best, auction, score)

  // The lowest id wins a tie, so the order of the candidates does not matter.
  void merge(const Best& other) {
    if (other.score > score || (other.score == score && other.auction < auction)) *this = other;
  }
};

struct Ranking {
  std::int64_t window_end_ms = 0, auction = 0, score = 0;
  SHOAL_FIELDS(Ranking, window_end_ms, auction, score)
};

// All windows of both queries end at a multiple of this.
constexpr shoal::Milliseconds slide = 2s;

// Its id is the name of its sink.
struct Winner {
  shoal::Windows<Best> windows{"windows", shoal::tumbling(slide)};
  SHOAL_FIELDS(Winner, windows)

  void on(shoal::Context& ctx, const Best& candidate) const {
    windows.add(ctx, [&](Best& best) { best.merge(candidate); });
  }
  void on_alarm(shoal::Context& ctx) const {
    windows.close(ctx, [&](shoal::Window window, const Best& best) {
      ctx.emit(ctx.id(), ctx.id(), Ranking{window.end.time_since_epoch().count(), best.auction, best.score});
    });
    if (windows.empty(ctx)) ctx.erase();
  }
};

// A behaviour that implements two types needs a protocol for each.
struct Q5Winner {
  static constexpr auto protocol = shoal::protocol("q5-winner").on<Best>("candidate", shoal::json);
};
struct Q7Winner {
  static constexpr auto protocol = shoal::protocol("q7-winner").on<Best>("candidate", shoal::json);
};

struct BidCounts {
  std::map<std::int64_t, std::int64_t> by_auction;
  SHOAL_FIELDS(BidCounts, by_auction)

  void merge(const BidCounts& other) {
    for (const auto& [auction, count] : other.by_auction) by_auction[auction] += count;
  }
};

struct AuctionGroup;

// q5: half of all bids go to one hot auction, so each partition counts its own before it re-keys them.
struct BidCounter {
  static constexpr int groups = 16;
  static constexpr int rows_per_turn = 1000;
  using Key = std::tuple<shoal::Timestamp, std::int64_t>;  // a slide's last millisecond, and an auction
  shoal::Map<Key, std::int64_t> counts{"counts"};
  SHOAL_FIELDS(BidCounter, counts)

  void on(shoal::Context& ctx, const Bid& bid) const {
    const shoal::Timestamp due{(ctx.event_time().time_since_epoch() / slide + 1) * slide - 1ms};
    if (counts.update(ctx, {due, bid.auction}, [](std::int64_t& count) { ++count; }) == 1) ctx.set_alarm(due);
  }
  void on_alarm(shoal::Context& ctx) const {
    std::map<std::int64_t, BidCounts> batches;
    int rows = 0;
    counts.scan(ctx, [&](const Key& key, std::int64_t count) {
      const auto [due, auction] = key;
      if (due > ctx.event_time() || ++rows > rows_per_turn) {
        ctx.set_alarm(due);
        return false;
      }
      batches[auction % groups].by_auction[auction] = count;
      counts.erase(ctx, key);
      return true;
    });
    for (const auto& [group, batch] : batches) ctx.tell<AuctionGroup>(std::to_string(group), batch);
  }
};

struct AuctionGroup {
  shoal::Windows<BidCounts> windows{"windows", shoal::hopping(10s, slide)};
  SHOAL_FIELDS(AuctionGroup, windows)

  void on(shoal::Context& ctx, const BidCounts& batch) const {
    windows.add(ctx, [&](BidCounts& counts) { counts.merge(batch); });
  }
  void on_alarm(shoal::Context& ctx) const {
    windows.close(ctx, [&](shoal::Window, const BidCounts& counts) {
      Best best;
      for (const auto& [auction, count] : counts.by_auction) best.merge({auction, count});
      ctx.tell<Q5Winner>("q5", best);
    });
    if (windows.empty(ctx)) ctx.erase();
  }
};

// q7: each partition finds its own highest bid.
struct HighestBid {
  shoal::Windows<Best> windows{"windows", shoal::tumbling(10s)};
  SHOAL_FIELDS(HighestBid, windows)

  void on(shoal::Context& ctx, const Bid& bid) const {
    windows.add(ctx, [&](Best& best) { best.merge({bid.auction, bid.price}); });
  }
  void on_alarm(shoal::Context& ctx) const {
    windows.close(ctx, [&](auto, const Best& best) { ctx.tell<Q7Winner>("q7", best); });
  }
};

// q8 is a window join: both topics feed the same window.

struct Debut {
  std::optional<Person> person;
  bool has_auction = false;
  SHOAL_FIELDS(Debut, person, has_auction)
};

struct NewSeller {
  shoal::Windows<Debut> windows{"windows", shoal::tumbling(10s)};
  SHOAL_FIELDS(NewSeller, windows)

  void on(shoal::Context& ctx, const Person& person) const {
    windows.add(ctx, [&](Debut& debut) { debut.person = person; });
  }
  void on(shoal::Context& ctx, const Auction&) const {
    windows.add(ctx, [](Debut& debut) { debut.has_auction = true; });
  }
  void on_alarm(shoal::Context& ctx) const {
    windows.close(ctx, [&](shoal::Window, const Debut& debut) {
      if (debut.person && debut.has_auction) ctx.emit("q8", ctx.id(), *debut.person);
    });
    if (windows.empty(ctx)) ctx.erase();
  }
};

// q11 needs only a bid's time, which every tell carries.

struct Activity {};

struct Bidder;

struct ByBidder {
  void on(shoal::Context& ctx, const Bid& bid) const {
    ctx.tell<Bidder>(std::to_string(bid.bidder), Activity{});
  }
};

struct Tally {
  std::int64_t bids = 0;
  SHOAL_FIELDS(Tally, bids)
  void merge(const Tally& other) { bids += other.bids; }
};

struct Session {
  std::int64_t bidder = 0, bids = 0, first_ms = 0, last_ms = 0;
  SHOAL_FIELDS(Session, bidder, bids, first_ms, last_ms)
};

struct Bidder {
  static constexpr shoal::Milliseconds gap = 10s;
  shoal::Windows<Tally> sessions{"sessions", shoal::session(gap)};
  SHOAL_FIELDS(Bidder, sessions)

  void on(shoal::Context& ctx, const Activity&) const {
    sessions.add(ctx, [](Tally& tally) { ++tally.bids; });
  }
  void on_alarm(shoal::Context& ctx) const {
    sessions.close(ctx, [&](shoal::Window window, const Tally& tally) {
      ctx.emit("q11", ctx.id(),
               Session{std::stoll(std::string(ctx.id())), tally.bids, window.start.time_since_epoch().count(),
                       (window.end - gap).time_since_epoch().count()});
    });
    if (sessions.empty(ctx)) ctx.erase();
  }
};

using shoal::entity, shoal::json;

}  // namespace

SHOAL_MODULE("nexmark", "1.0.0", entity<PassThrough>("q0").on<FullBid, void>("bid", json),
             entity<Conversion>("q1").on<FullBid, void>("bid", json),
             entity<Selection>("q2").on<Bid, void>("bid", json),
             entity<Seller>("q3").on<Person, void>("person", json).on<Auction, void>("auction", json),
             entity<BidCounter>("q5").on<Bid, void>("bid", json),
             entity<AuctionGroup>("q5-group").on<BidCounts, void>("counts", json),
             entity<Winner>(Q5Winner::protocol), entity<HighestBid>("q7").on<Bid, void>("bid", json),
             entity<Winner>(Q7Winner::protocol),
             entity<NewSeller>("q8").on<Person, void>("person", json).on<Auction, void>("auction", json),
             entity<ByBidder>("q11").on<Bid, void>("bid", json),
             entity<Bidder>("q11-bidder").on<Activity, void>("activity", json))

// The module "depot". Its type "depot" keeps stock in rows. Version 2 makes their key a string. Version 3 has
// another collection instead, and can be mapped only five times. The module's settings:
//   keys       how many keys for thread-specific data each copy of version 2 takes; it aborts if it can't
//   hold       a file that blocks deinit while it exists
//
// The type "clerk" counts, and "caller" blocks while the file `path` of its message exists. Their settings:
//   delay_ms      how long a clerk's turn takes
//   aborts        a clerk's turn aborts
//   growth_bytes  how much a clerk's turn appends to its state
//   obituary      a file to which a clerk's static and thread-local variables add a line at their destruction

#include <poll.h>
#include <pthread.h>
#include <unistd.h>

#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <string>

#include "shoal/json.hpp"
#include "shoal/rows.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Delivery {
  std::int64_t articles = 1;
  std::int64_t amount = 0;
  SHOAL_FIELDS(Delivery, articles, amount)
};

struct Depot {
#if DEPOT_VERSION == 2
  static std::string key_of(std::int64_t article) { return std::to_string(article); }
#else
  static std::int64_t key_of(std::int64_t article) { return article; }
#endif
  shoal::Map<decltype(key_of(0)), std::int64_t> stock{DEPOT_VERSION == 3 ? "goods" : "stock"};
  shoal::Deque<std::int64_t> deliveries{"deliveries"};
  SHOAL_FIELDS(Depot, stock, deliveries)

  // Replies with the pieces of the last article, and the number of deliveries.
  std::pair<std::int64_t, std::size_t> on(shoal::Context& ctx, const Delivery& delivery) {
    std::int64_t last = 0;
    for (std::int64_t article = 0; article < delivery.articles; ++article)
      last = stock.update(ctx, key_of(article), [&](std::int64_t& pieces) { pieces += delivery.amount; });
    deliveries.push_back(ctx, delivery.amount);
    return {last, deliveries.size(ctx)};
  }
};

struct Mortal {
  ~Mortal() {
    std::ofstream(obituary, std::ios::app) << name << '\n';
    if (*name != 's') return;
    thread_local const std::string latecomer = obituary;  // constructed while the module is being unmapped
  }

  std::string obituary;
  const char* name;
};

struct Count {
  int delay_ms = 0;  // in addition to the setting
  SHOAL_FIELDS(Count, delay_ms)
  SHOAL_DEFAULTED(Count, delay_ms)
};

struct Clerk {
  struct Settings {
    int delay_ms = 0;
    bool aborts = false;
    std::uint32_t growth_bytes = 0;
    std::string obituary;
    SHOAL_FIELDS(Settings, delay_ms, aborts, growth_bytes, obituary)
    SHOAL_DEFAULTED(Settings, delay_ms, aborts, growth_bytes, obituary)
  };
  static Settings configure(const shoal::Config& config) {
    return shoal::decode<Settings>(shoal::json, config.json());
  }

  std::int64_t count = 0;
  std::string history;
  SHOAL_FIELDS(Clerk, count, history)

  std::int64_t on(shoal::Context& ctx, const Count& message) {
    const auto& settings = ctx.settings<Settings>();
    if (settings.aborts) std::abort();
    history.append(settings.growth_bytes, 'x');
    if (const int delay_ms = settings.delay_ms + message.delay_ms) ::poll(nullptr, 0, delay_ms);
    if (!settings.obituary.empty()) {
      static const Mortal of_process{settings.obituary, "static"};
      thread_local const Mortal of_thread{settings.obituary, "thread_local"};
    }
#if DEPOT_VERSION == 3
    [[gnu::tls_model("initial-exec")]] static thread_local volatile char scarce[300];
    if (scarce[count % 300] != 0) std::abort();
#endif
    return ++count;
  }
};

// Its message "count" changes the state without an event, and hides that from the SDK.
struct Ledger {
  mutable std::int64_t count = 0;
  SHOAL_FIELDS(Ledger, count)

  std::int64_t on(shoal::Context&, const Count&) const { return ++count; }
  std::int64_t on(shoal::Context& ctx, const Delivery& delivery) {
    ctx.persist(delivery);
    return count;
  }
  void apply(const Delivery& delivery) { count += delivery.amount; }
};

struct Call {
  std::string path;
  SHOAL_FIELDS(Call, path)
};

struct Caller {
  std::int64_t count = 0;
  SHOAL_FIELDS(Caller, count)

  std::int64_t on(shoal::Context&, const Call& call) {
    if (!call.path.empty()) std::ofstream(call.path + ".reached") << count;
    while (::access(call.path.c_str(), F_OK) == 0) ::poll(nullptr, 0, 10);
    return ++count;
  }
};

struct Resources {
  explicit Resources(const shoal::Config& config) : hold(config.get<std::string>("hold").value_or("")) {
#if DEPOT_VERSION == 2
    static int missing = config.get<int>("keys").value_or(0);
    for (pthread_key_t key{}; missing > 0; --missing) {
      if (::pthread_key_create(&key, nullptr) != 0) std::abort();
    }
#endif
  }
  Resources(const Resources&) = delete;
  Resources& operator=(const Resources&) = delete;
  ~Resources() {
    while (::access(hold.c_str(), F_OK) == 0) ::poll(nullptr, 0, 10);
  }

  std::string hold;
};

constexpr char depot_version[] = {'0' + DEPOT_VERSION, '\0'};

}  // namespace

SHOAL_MODULE("depot", depot_version, shoal::shared<Resources>(),
             shoal::entity<Depot>("depot").on<Delivery>("deliver", shoal::json),
             shoal::entity<Clerk>("clerk").on<Count>("count", shoal::json),
             shoal::entity<Ledger>("ledger")
                 .on<Count>("count", shoal::json)
                 .on<Delivery>("deliver", shoal::json)
                 .event<Delivery>("delivered", shoal::json),
             shoal::entity<Caller>("caller").on<Call>("call", shoal::json).blocking())

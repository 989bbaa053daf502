#pragma once
// A ShapeCatalog says what the logs of a journal may hold: each shape in which any generation has stored a
// value, since stored data is converted only when it is used. Every generation is judged against it before
// it runs. README.md has the rules. The code here does no I/O.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/config/config.hpp"
#include "host/deployment/shape_comparison.hpp"
#include "shoal/base/result.hpp"

namespace shoal::deployment {

// A generation that is about to run.
struct Arrival {
  enum class Way : std::uint8_t {
    start,        // no other generation runs on its host
    replacement,  // the running generation replays its own events, and reverts its states
    rollback,     // likewise
  };
  struct Type {
    std::string log;
    config::Durability durability = config::Durability::none;
    TypeShapes shapes;
    std::vector<StoredValue> carried{};  // what the running generation stores, also if it has no log
  };

  bool has_logs() const;

  Way way = Way::start;
  std::vector<Type> types{};              // empty if the module declares no shapes
  bool meets_former = false;              // hosts with the former generation may still take its shards over
  std::string module{};                   // its id; empty if it does not matter
  std::vector<std::string> other_logs{};  // those of the application's durable types that it lacks
};

// `shapes` and `replaced` are the documents of the generation and of the running one. Both may be empty.
Arrival arrival_of(const config::Config& config, Arrival::Way way, std::string_view shapes,
                   std::string_view replaced = {});

struct Conflict {
  bool is_allowed_by(const std::vector<std::string>& consents) const;

  // Names the value and its new shape, such as "stored-data=shop.stock:3fa4c1d0". It covers no later change.
  std::string consent;
  std::string reason;       // with the remedy
  bool is_one_way = false;  // the generation reads the data, but the former one could not read it afterwards
};

// Whether the consent names one change. Only such a consent may stay in a file, and apply to later starts.
inline bool is_named_consent(std::string_view consent) {
  return consent.starts_with("stored-data=") || consent.starts_with("remove=");
}

// Lists the first reasons, and the consents that an application's file would need for all of them.
std::string text_of(const std::vector<Conflict>& conflicts);

class ShapeCatalog {
 public:
  // The oldest entries are dropped beyond these limits.
  static constexpr std::size_t shapes_per_version_max = 32;
  static constexpr std::size_t readers_max = 64;

  // An empty text gives an empty catalog. Fails with bad_config.
  static Result<ShapeCatalog> decode(std::string_view text);
  std::string encode() const;

  // Returns the conflicts that `consents` do not allow, at most one for each value.
  std::vector<Conflict> conflicts(const Arrival& arrival, const std::vector<std::string>& consents) const;
  // Returns a conflict for each durable type that seems to be renamed, unless `consents` allow its removal:
  // the module has provided it until now, and brings a type without a log instead.
  std::vector<Conflict> renames(const Arrival& arrival, const std::vector<std::string>& consents) const;
  // Notes what the generation's durable types write.
  void add(const Arrival& arrival);
  // Like `add`, and forgets the data that the generation cannot read, which is given up or converted.
  void accept(const Arrival& arrival);
  void erase(const std::string& log) { logs_.erase(log); }

  std::vector<std::string> logs() const;
  // Returns the log in which a type of this name has last stored data, if any.
  std::optional<std::string> log_of(const std::string& type) const;

 private:
  struct Log {
    std::string type;
    std::vector<StoredValue> values;     // oldest first
    std::vector<std::uint32_t> readers;  // digests of the TypeShapes that have run on all of this data
    // The module that provides the type. It needs no cluster version, because older hosts only drop it.
    std::optional<std::string> module;
    SHOAL_FIELDS(Log, type, values, readers, module)
  };

  std::map<std::string, Log> logs_;
};

}  // namespace shoal::deployment

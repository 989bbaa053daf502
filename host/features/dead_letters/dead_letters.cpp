#include "host/features/dead_letters/dead_letters.hpp"

#include <functional>

#include "host/features/dead_letters/letter_requests.hpp"
#include "host/features/dead_letters/letter_upkeep.hpp"
#include "host/features/dead_letters/recent_letters.hpp"
#include "host/features/dead_letters/retained_letters.hpp"
#include "host/features/dead_letters/routes/dead_letter_routes.hpp"
#include "host/services/periodic_check.hpp"

namespace shoal::control {

management::ReadDeadLetters recent_letters_of(const HostParts& host, const LetterParts& parts) {
  return [&](std::optional<std::uint64_t> after, std::size_t limit) {
    return recent_letters(parts, host.dead_letters.read(after, limit));
  };
}

const LetterParts& add_dead_letters(HostParts& host, const EntityCalls& calls) {
  auto& upkeep = host.features.make<PeriodicCheck*>();
  auto& requests = host.features.make<LetterRequests>(
      LetterParts{.config = &host.config,
                  .outputs = &host.outputs,
                  .lanes = &host.lanes,
                  .types = &host.types,
                  .shards = &host.shards,
                  .find_type = std::bind_front(&EntityCalls::find_receiver, &calls),
                  .has_started = std::bind_front(&TypeRollouts::opens_types, &host.loading.types()),
                  .on_settled = [&upkeep] { upkeep->request(); }});
  const LetterParts& parts = requests.parts();
  add_dead_letter_routes(host.routes, recent_letters_of(host, parts), requests, host.find_cluster());
  host.features.on_join([&parts](OtherMembers& others) {
    others.serve(retained_letters_method,
                 [&parts](const std::string& ranges, management::Nothing, const auto& respond) {
                   serve_retained(parts, ranges, respond);
                 });
  });
  host.features.on_stop("a request about dead letters", [&requests] { requests.stop(); });
  upkeep = &host.features.make<PeriodicCheck>(
      host, "a scan of the dead letters",
      [&parts](const std::atomic<bool>& is_stopping) { return maintain_letter_topics(parts, is_stopping); });
  return parts;
}

}  // namespace shoal::control

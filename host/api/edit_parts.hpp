#pragma once
// `scatter_edits` splits a batch of edits by destination, such as a host or a shard, and gathers the
// outcomes.

#include <cstddef>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "host/api/callback.hpp"
#include "host/api/edits.hpp"

namespace shoal::management {

// Passes its outcomes on when it is destroyed, so shared owners need not count who is last. Threads may write
// distinct outcomes concurrently.
struct PendingOutcomes {
  PendingOutcomes(std::size_t count, const EditOutcome& initial, Callback<EditOutcomes> on_done)
      : outcomes(count, initial), done(std::move(on_done)) {}
  ~PendingOutcomes() { done(EditOutcomes{std::move(outcomes)}); }
  PendingOutcomes(const PendingOutcomes&) = delete;
  PendingOutcomes& operator=(const PendingOutcomes&) = delete;

  std::vector<EditOutcome> outcomes;
  Callback<EditOutcomes> done;
};

// `locate(const Edit&)` returns a Result<Destination>. `send(Destination, EditBatch, Callback<EditOutcomes>)`
// is called once for each destination, before this function returns.
template <class Destination, class Locate, class Send>
void scatter_edits(EditBatch batch, const Locate& locate, const Send& send, Callback<EditOutcomes> done) {
  const auto all = std::make_shared<PendingOutcomes>(batch.edits.size(), EditOutcome{EditStatus::in_doubt},
                                                     std::move(done));
  std::map<Destination, std::vector<std::size_t>> parts;
  for (std::size_t index = 0; index < batch.edits.size(); ++index) {
    if (const Result<Destination> found = locate(batch.edits[index])) {
      parts[found.value()].push_back(index);
    } else {
      all->outcomes[index] = failed_edit(found.error());
    }
  }
  for (auto& [destination, indexes] : parts) {
    EditBatch part{batch.type, {}, batch.options};
    for (const std::size_t index : indexes) part.edits.push_back(std::move(batch.edits[index]));
    // Copies of the callback share this owner, so that none of them delays the reply once it has been called.
    const auto owner = std::make_shared<std::shared_ptr<PendingOutcomes>>(all);
    send(destination, std::move(part), [owner, places = std::move(indexes)](Result<EditOutcomes> result) {
      if (result && result.value().outcomes.size() != places.size())
        result = error(ErrorCode::unreachable, "the reply has the wrong number of outcomes");
      for (std::size_t at = 0; at < places.size(); ++at)
        (*owner)->outcomes[places[at]] =
            result ? std::move(result.value().outcomes[at]) : failed_edit(result.error());
      owner->reset();
    });
  }
}

}  // namespace shoal::management

#pragma once
// How the Kit runs batches. Included by kit.hpp.

#include <cstdint>
#include <deque>
#include <utility>
#include <vector>

#include "shoal/testkit/kit.hpp"
#include "shoal/testkit/record_view.hpp"

namespace shoal::testkit {

SHOAL_DETAIL_KIT std::vector<Turn> Kit::batch(const std::function<void()>& deliver_inputs) {
  require(!gathered_, "batch: calls cannot be nested");
  gathered_.emplace();
  try {
    deliver_inputs();
  } catch (...) {
    gathered_.reset();
    throw;
  }
  const BatchInputs inputs = *std::exchange(gathered_, std::nullopt);
  if (inputs.empty()) return {};
  std::vector<Turn> turns = run_batch(inputs);
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    const auto attempt = [this, input = inputs[i]] { return receive(input.first, input.second); };
    if (i == turns.size()) {
      turns.push_back(deliver(inputs[i].first, inputs[i].second));
    } else if (turns[i].status == Status::retry) {
      retries_[inputs[i].first].push_back({SHOAL_PHASE_BATCH, attempt});
    }
  }
  return turns;
}

SHOAL_DETAIL_KIT Turn Kit::gather(const std::string& id, const Delivery& delivery) {
  const std::uint32_t size_max = batch_size_max(delivery);
  require(size_max > 0, std::string("batch: message '") + type_->messages[delivery.message_index].name +
                            "' has no batch handler");
  require(gathered_->size() < size_max, "batch: it can have " + std::to_string(size_max) + " inputs");
  require(gathered_->empty() || gathered_->front().second.message_index == delivery.message_index,
          "batch: all inputs must be of one message");
  require(!retries_.contains(id), "batch: entity '" + id + "' waits for `repeat`");
  gathered_->emplace_back(id, delivery);
  return waiting_turn(SHOAL_PHASE_BATCH, id);
}

// Returns no turns if the inputs have to run alone.
SHOAL_DETAIL_KIT std::vector<Turn> Kit::run_batch(const BatchInputs& inputs) {
  std::vector<TurnRecorder*> recorders;
  std::deque<RecordView> records;
  std::vector<shoal_batch_item> items;
  for (const auto& [id, delivery] : inputs) {
    TurnRecorder& recorder =
        *recorders.emplace_back(&begin(nullptr, start_of(SHOAL_PHASE_BATCH, id), &delivery));
    if (delivery.from_record) recorder.set_record(&records.emplace_back(delivery, recorder).abi);
    items.push_back({recorder.abi(), recorder.lend(delivery.body), SHOAL_STATUS_OK, 0});
  }
  const shoal_status status = type_->receive_batch(type_instance_, inputs.front().second.message_index,
                                                   items.data(), static_cast<std::uint32_t>(items.size()));
  const bool splits = status != SHOAL_STATUS_OK && status != SHOAL_STATUS_RETRY && inputs.size() > 1;
  Incarnation none(*type_);
  std::vector<Turn> turns;
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    recorders[i]->end(status == SHOAL_STATUS_OK ? items[i].status : status);
    if (status != SHOAL_STATUS_OK) recorders[i]->turn.error = recorders.front()->turn.error;
    if (!splits) turns.push_back(finish(*recorders[i], none, &inputs[i].second));
  }
  return turns;
}

}  // namespace shoal::testkit

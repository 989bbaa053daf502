#pragma once
// PipelineOracle: the delivery guarantees, as bounds on how often each step takes effect. It stands outside
// the hosts. A durable step has taken effect once for each emit id; another one once for each logged turn.
// Each breach begins with the guarantee that it breaks.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/engine/messages/message_batch.hpp"
#include "tests/sim/lanes/memory_topics.hpp"
#include "tests/sim/pipelines/step.hpp"

namespace shoal::sim::pipelines {

class PipelineOracle {
 public:
  struct Options {
    bool is_cluster = false;  // then every ask to a durable type is retried
    std::function<void(const std::string&)> breach;
  };
  explicit PipelineOracle(Options options) : options_(std::move(options)) {}

  StepNumber add(Step step);
  // References stay valid.
  Step& step(StepNumber number) { return seen_.at(number - 1).step; }
  std::size_t size() const { return seen_.size(); }
  // The ask or request is retried until a durable entity has answered it.
  bool is_retried(StepNumber ask) const;
  // The last step of its forwards.
  StepNumber answerer_of(StepNumber ask) const;

  // --- what happens
  void logged(std::string_view turn);
  void sunk(const SunkRecord& record);
  void attempted(StepNumber request) { ++at(request).attempts; }
  // `is_steady`: the host that has taken the attempt is a member, and does not leave.
  struct Attempt {
    StepNumber request;
    bool is_steady;
  };
  void ended(const Attempt& attempt, const Result<engine::Reply>& reply);
  void committed(StepNumber record);
  // Entities without a log may have lost their open asks.
  void host_crashed() { has_crashes_ = true; }
  // A host has ended with dead letters, which may be the asks that followed its last cut-off.
  void host_abandoned_asks() { has_abandoned_asks_ = true; }
  void host_paused() { has_pauses_ = true; }

  // --- in quiet
  // What has to happen yet; empty where nothing has.
  std::string unfinished() const;
  // `histories`: of all durable entities. Requires: nothing is unfinished or under way.
  void check(const std::map<std::string, std::string>& histories) const;

 private:
  // What an asker has got.
  struct Outcome {
    shoal_status status = SHOAL_STATUS_OK;
    std::string reply;
  };
  struct Seen {
    Step step;
    std::size_t turns = 0;
    std::size_t too_late = 0;  // replies that came while the entities of its shard were stopping
    bool is_emitted = false;
    std::map<std::string, std::size_t> places{};  // in its durable entity's history, by emit id
    std::set<std::string> letters{};              // the emit ids of its dead letters
    std::vector<Outcome> outcomes{};              // of an ask or a request
    std::size_t attempts = 0;                     // of a request
    std::set<std::string> request_ids{};          // under which a retrying ask has arrived
  };

  Seen& at(StepNumber number) { return seen_.at(number - 1); }
  const Seen& at(StepNumber number) const { return seen_.at(number - 1); }
  std::string name_of(StepNumber number) const;
  void breach(const char* guarantee, StepNumber number, const std::string& what) const;
  void take_outcome(const Step& reply, std::string_view text);
  void take_letter(const SunkRecord& letter);
  void take_request_id(std::string_view text);
  // The ask or request of which the step is a forward, or else the step itself.
  StepNumber first_of(StepNumber number) const;

  std::size_t effects(StepNumber number) const;
  std::size_t completions(StepNumber number) const;
  bool holds_record(StepNumber number) const;
  bool is_kept(const Step& tell) const;
  bool is_reliable(const Step& tell) const;
  shoal_status expected_status(StepNumber ask) const;
  bool is_safe(StepNumber number) const;
  std::string unfinished(StepNumber number) const;
  void check_repeats(StepNumber number) const;
  void check_outcomes(StepNumber ask) const;
  void check_history(const std::string& entity, std::string_view history) const;
  void check_ask_order(std::string_view history) const;

  Options options_;
  std::deque<Seen> seen_;
  std::map<std::string, StepNumber> asks_by_request_id_;
  bool has_crashes_ = false;
  bool has_abandoned_asks_ = false;
  bool has_pauses_ = false;
};

}  // namespace shoal::sim::pipelines

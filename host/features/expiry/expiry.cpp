#include "host/features/expiry/expiry.hpp"

#include <algorithm>
#include <mutex>

#include "host/api/issue_text.hpp"
#include "host/config/type_settings.hpp"
#include "host/engine/lane.hpp"
#include "host/features/expiry/input_horizon.hpp"
#include "host/features/expiry/lane/expiry_run.hpp"
#include "host/process/clock.hpp"
#include "host/services/host_parts.hpp"
#include "host/services/other_members.hpp"

namespace shoal::control {
namespace {

constexpr MemberMethod<management::Nothing, management::Nothing, std::string> input_report_call{"input"};
constexpr std::chrono::milliseconds input_report_interval{500};
constexpr std::chrono::milliseconds input_report_timeout{3'000};
constexpr std::int64_t expiry_delay_usual_ms = 15'000;

void report_input(engine::LaneGroup& group, std::function<void(const engine::InputReport&)> done) {
  group.gather<engine::InputReport>(
      [](engine::Lane& lane) { return std::vector{lane.part<engine::ExpiryRun>().report()}; },
      [done = std::move(done)](const std::vector<engine::InputReport>& parts) {
        engine::InputReport all;
        for (const engine::InputReport& part : parts) all.merge(part);
        done(all);
      });
}

std::set<std::string> types_with_backlogs(const config::Config& config) {
  std::set<std::string> names;
  for (const config::Source& source : config.sources) names.insert(source.type);
  for (const config::EntityType& type : config.types) {
    if (type.durability != config::Durability::none) names.insert(type.name);
    if (type.local) names.erase(type.name);  // no host has to run it
  }
  return names;
}

// Collects the reports of all members, as long as this host runs a type that expires. [control]
class HorizonMonitor {
 public:
  using Clock = std::chrono::steady_clock;

  explicit HorizonMonitor(HostParts& host) : host_(host) {}

  void attach(OtherMembers& others) {
    others_ = &others;
    others.serve(input_report_call, [this](management::Nothing, management::Nothing, const auto& respond) {
      report_input(host_.lanes, [respond](const auto& report) { respond(encode_input_report(report)); });
    });
  }

  void poll(Clock::time_point now) {
    if (round_ != nullptr) end_round(now);
    if (round_ != nullptr || now < began_ + input_report_interval) return;
    began_ = now;
    const auto config = host_.config.get();
    std::map<std::string, Expiring> former = std::exchange(expiring_, {});
    for (const config::EntityType& type : config->types) {
      if (type.erase_after == "never" || type.erase_by == "clock" || host_.types.find(type.name) == nullptr)
        continue;
      expiring_[type.name] = std::move(former[type.name]);
    }
    if (!expiring_.empty()) return begin_round();
    const std::lock_guard lock(mutex_);
    delays_.clear();
  }

  // [any-thread]
  void add_warning(HostHealth::Issues& issues) const {
    const std::lock_guard lock(mutex_);
    issues.insert(issues.end(), delays_.begin(), delays_.end());
  }

 private:
  struct Expiring {
    InputHorizon horizon{};
    std::int64_t since_ms = process::unix_ms();
  };
  struct Round {
    void add(const engine::InputReport& part) {
      const std::lock_guard lock(mutex);
      report.merge(part);
      --outstanding;
    }

    std::mutex mutex;
    engine::InputReport report;
    std::int64_t outstanding = 1;
  };

  void begin_round() {
    round_ = std::make_shared<Round>();
    std::vector<management::MemberName> members;
    if (const auto view = others_ == nullptr ? nullptr : others_->view()) {
      for (const host_sharding::ShardingView::Member& member : view->members) {
        if (member.uid != view->self && member.presence == sharding::Presence::reachable)
          members.push_back(name_in(*view, member.uid));
      }
    }
    round_->outstanding += std::ssize(members);
    report_input(host_.lanes, std::bind_front(&Round::add, round_));
    for (const management::MemberName& member : members) {
      input_report_call.call(others_->calls(), member, {}, {}, input_report_timeout,
                             [round = round_](const Result<std::string>& text) {
                               round->add(decode_input_report(text ? text.value() : ""));
                             });
    }
  }

  void end_round(Clock::time_point now) {
    const auto round = round_;
    const std::scoped_lock lock(round->mutex, mutex_);
    if (round->outstanding > 0) return;
    round_.reset();
    const auto ms_of = [](Clock::time_point time) {
      return std::chrono::duration_cast<std::chrono::milliseconds>(time.time_since_epoch()).count();
    };
    const auto config = host_.config.get();
    learn_senders(*config, round->report);
    delays_.clear();
    for (auto& [name, expiring] : expiring_) {
      const std::set<std::string> apart = senders_apart_from(name, senders_);
      std::set<std::string> awaited = types_with_backlogs(*config);
      std::erase_if(awaited, [&](const std::string& type) { return apart.contains(type); });
      InputHorizon& horizon = expiring.horizon;
      horizon.add(without_types(round->report, apart), awaited, {ms_of(began_), ms_of(now)});
      host_.lanes.on_each_lane([type = journal::type_number(log_name_of(*config, name)),
                                unix_ms = horizon.unix_ms()](engine::Lane& lane) {
        lane.part<engine::ExpiryRun>().set_horizon(type, unix_ms);
      });
      const std::int64_t delay_ms = process::unix_ms() - std::max(horizon.unix_ms(), expiring.since_ms);
      if (delay_ms >= expiry_delay_usual_ms + config->node.progress_warning_ms && !horizon.obstacle().empty())
        delays_.push_back({.code = "expiry_delayed", .cause = horizon.obstacle(), .type = name});
    }
  }

  // A sender is known once all its shards have reported, and stays so while some are closed.
  void learn_senders(const config::Config& config, const engine::InputReport& report) {
    const auto number_of = [&](const std::string& type) {
      return journal::type_number(log_name_of(config, type)).value;
    };
    for (const auto& [name, type] : report.types) {
      if (durability_of(config, name) == config::Durability::none ||
          !(type.is_complete() || senders_.contains(name)))
        continue;
      KnownSender& sender = senders_.try_emplace(name, KnownSender{number_of(name)}).first->second;
      sender.receivers.insert(type.receivers.begin(), type.receivers.end());
    }
    for (const config::EntityType& type : config.types) {
      for (const std::string& upstream : type.upstream) {
        if (senders_.contains(upstream)) senders_[upstream].receivers.insert(number_of(type.name));
      }
    }
  }

  HostParts& host_;
  OtherMembers* others_ = nullptr;
  std::map<std::string, Expiring> expiring_;  // the types of this host that wait for their input, by name
  KnownSenders senders_;
  std::shared_ptr<Round> round_;  // null between two rounds
  Clock::time_point began_;
  mutable std::mutex mutex_;  // guards `delays_`
  HostHealth::Issues delays_;
};

}  // namespace

void add_expiry(HostParts& host) {
  auto& monitor = host.features.make<HorizonMonitor>(host);
  host.features.on_join(std::bind_front(&HorizonMonitor::attach, &monitor));
  host.features.on_poll(std::bind_front(&HorizonMonitor::poll, &monitor));
  host.health.add_warnings(std::bind_front(&HorizonMonitor::add_warning, &monitor));
}

}  // namespace shoal::control

#include "cluster/membership/joiner.hpp"

#include <utility>

namespace shoal::cluster {

namespace {

constexpr std::int64_t first_seed_lead_ms = 3'000;
constexpr std::size_t askers_max = 1'024;

}  // namespace

Joiner::Joiner(JoinConfig config, const std::string& self_address)
    : config_(std::move(config)),
      is_first_(config_.forming != Forming::never && !config_.seeds.empty() &&
                config_.seeds.front() == self_address),
      other_seeds_(config_.seeds.begin(), config_.seeds.end()) {
  other_seeds_.erase(self_address);
}

void Joiner::start(std::int64_t now_ms, JoinActions& actions) {
  state_ = State::asking;
  started_ms_ = now_ms;
  asking_since_ms_ = now_ms;
  next_ms_ = now_ms;
  tick(now_ms, actions);
}

void Joiner::tick(std::int64_t now_ms, JoinActions& actions) {
  if ((state_ != State::asking && state_ != State::requesting) || now_ms < next_ms_) return;
  next_ms_ = now_ms + config_.ask_again_ms;
  if (config_.give_up_after_ms > 0 && now_ms - started_ms_ >= config_.give_up_after_ms) {
    state_ = State::failed;
    actions.give_up();
    return;
  }
  if (state_ == State::requesting) {
    if (now_ms - requested_ms_ < config_.retry_join_after_ms) {
      actions.request_join(member_address_);
      return;
    }
    state_ = State::asking;
    asking_since_ms_ = now_ms;  // the cluster that did not admit this node may still exist
  }
  const std::int64_t timeout_ms = config_.seed_timeout_ms + (is_first_ ? 0 : first_seed_lead_ms);
  const bool has_timed_out = rule_ == SeedRule::by_timeout && now_ms - asking_since_ms_ >= timeout_ms;
  const bool has_waited = has_timed_out || (other_seeds_.empty() && rule_ != SeedRule::not_yet);
  if (may_form() && has_waited) found_no_cluster(actions);
  if (state_ == State::asking) ask_all(actions);
}

void Joiner::on_contact(const std::string& address, Uid uid, std::int64_t now_ms, JoinActions& actions) {
  if (state_ != State::requesting || address != member_address_ || uid == member_uid_) return;
  state_ = State::asking;
  asking_since_ms_ = now_ms;  // the rest of the seed's cluster may still exist
  next_ms_ = now_ms + config_.ask_again_ms;
  ask_all(actions);
}

void Joiner::found_member(const std::string& address, Uid uid, std::int64_t now_ms, JoinActions& actions) {
  if (state_ != State::asking) return;
  state_ = State::requesting;
  has_found_no_cluster_ = false;
  member_address_ = address;
  member_uid_ = uid;
  requested_ms_ = now_ms;
  next_ms_ = now_ms + config_.ask_again_ms;
  actions.request_join(address);
}

void Joiner::found_outsider(const std::string& address, Uid uid, std::uint32_t round, JoinActions& actions) {
  if (round != round_ || !awaits_answer_of(address)) return;
  outsiders_.emplace(address, uid);
  if (outsiders_.size() < other_seeds_.size() || rule_ == SeedRule::not_yet) return;
  if (outsiders_ == outsiders_before_) return found_no_cluster(actions);
  outsiders_before_ = outsiders_;
  ask_all(actions);
}

void Joiner::asked_by(const std::string& address, JoinActions& actions) {
  if (state_ != State::joined && askers_.size() < askers_max) askers_.insert(address);
  if (awaits_answer_of(address) && asked_back_.insert(address).second) actions.ask_seed(address, round_);
}

void Joiner::set_seeds(Seeds seeds, const std::string& self_address, std::int64_t now_ms) {
  rule_ = seeds.rule;
  if (seeds.addresses == config_.seeds && seeds.unresolved == unresolved_) return;
  unresolved_ = std::move(seeds.unresolved);
  config_.seeds = std::move(seeds.addresses);
  is_first_ =
      config_.forming != Forming::never && !config_.seeds.empty() && config_.seeds.front() == self_address;
  other_seeds_ = std::set<std::string>(config_.seeds.begin(), config_.seeds.end());
  other_seeds_.erase(self_address);
  outsiders_.clear();
  outsiders_before_.clear();
  asked_back_.clear();
  asking_since_ms_ = next_ms_ = now_ms;
}

bool Joiner::force_form(JoinActions& actions) {
  if (state_ != State::asking || config_.forming == Forming::never) return false;
  found_no_cluster(actions);
  return true;
}

bool Joiner::awaits_answer_of(const std::string& address) const {
  return may_form() && state_ == State::asking && other_seeds_.contains(address) &&
         !outsiders_.contains(address);
}

void Joiner::ask_all(JoinActions& actions) {
  ++round_;
  outsiders_.clear();
  for (const std::string& seed : other_seeds_) {
    if (!unresolved_.contains(seed)) actions.ask_seed(seed, round_);
  }
  for (const std::string& contact : contacts_) actions.ask_seed(contact, round_);
}

void Joiner::set_contacts(std::set<std::string> contacts, JoinActions& actions) {
  for (const std::string& seed : other_seeds_) contacts.erase(seed);
  for (const std::string& contact : contacts) {
    if (state_ == State::asking && !contacts_.contains(contact)) actions.ask_seed(contact, round_);
  }
  contacts_ = std::move(contacts);
}

void Joiner::found_no_cluster(JoinActions& actions) {
  has_found_no_cluster_ = true;
  if (config_.forming == Forming::by_first_seed) form(actions);
}

void Joiner::form(JoinActions& actions) {
  state_ = State::joined;
  actions.form_cluster();
  askers_.insert(other_seeds_.begin(), other_seeds_.end());
  for (const std::string& address : std::exchange(askers_, {})) actions.invite(address);
}

}  // namespace shoal::cluster

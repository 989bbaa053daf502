#include "tests/sim/hosts/message_oracle.hpp"

#include <utility>

namespace shoal::sim::hosts {

namespace {

std::string name_of_message(std::uint64_t number, const MessageOracle::Letter& letter) {
  const char* kind = letter.kind == MessageOracle::Kind::tell  ? "tell "
                     : letter.kind == MessageOracle::Kind::ask ? "ask "
                                                               : "record ";
  return kind + std::to_string(number) + " for " + letter.entity;
}

}  // namespace

bool MessageOracle::is_reliable(const Letter& letter) const {
  return letter.carrier != 0 && (is_durable(letter.entity) || letter.kind == Kind::tell) &&
         is_durable(sent_.at(letter.carrier).letter.entity);
}

std::uint64_t MessageOracle::will_send(const Letter& letter) {
  const std::uint64_t number = sent_.size() + 1;
  sent_[number] = {.letter = letter, .openings = home_of(letter.entity).openings};
  if (!is_durable(letter.entity)) return number;
  LaneOracle::Note note;
  note.entity = letter.entity;
  note.is_emitted = letter.is_emitted;
  if (is_reliable(letter)) note.told_by = letter.carrier;
  if (letter.kind == Kind::record) note.record = {{letter.entity, 0}, 0};
  durable_.will_note(number, std::move(note));
  return number;
}

// A message's number stands in its body, behind one of two verbs. Its carrier names its entity before that.
void MessageOracle::arrived(const Hop& hop, std::string_view bytes) {
  for (const std::string_view verb : {"note ", "emit "}) {
    for (std::size_t at = bytes.find(verb); at != std::string_view::npos; at = bytes.find(verb, at + 1)) {
      const Numbers numbers = numbers_of(bytes.substr(at + verb.size(), 12));
      const auto sent = numbers.empty() ? sent_.end() : sent_.find(numbers.front());
      if (sent == sent_.end()) continue;
      sent->second.holders.insert(hop.to);
      const bool is_carried = bytes.substr(0, at).ends_with(sent->second.letter.entity + " ");
      if (!is_carried && sent->second.first_left == Uid{}) sent->second.first_left = hop.from;
    }
  }
}

void MessageOracle::opened(Uid host, const std::string& shard) {
  Home& home = homes_[shard];
  if (std::exchange(home.host, host) != host) ++home.moves;
  ++home.openings;
}

MessageOracle::Home& MessageOracle::home_of(const std::string& entity) {
  return homes_[entity.substr(0, entity.find('/') + 1) + entity.back()];
}

void MessageOracle::note_turn(Uid host, Sent& sent) {
  sent.host = host;
  sent.moves = home_of(sent.letter.entity).moves;
}

void MessageOracle::emitted(Uid host, std::string_view id, const SunkRecord& record) {
  const std::string_view value = record.value;
  if (!record.id.empty()) {
    durable_.sunk(record);
    if (!breaches().empty()) return;
    Sent& sent = sent_.at(numbers_of(value.substr(value.find(' ') + 1)).back());
    if (sent.host == Uid{}) note_turn(host, sent);
    return;
  }
  const std::string entity = "script/" + std::string(id);
  if (value.starts_with("not ")) {
    // An ask is cut off when its asker's shard moves before the reply has come.
    if (is_gentle_ && value != "not in doubt") breach("an ask of " + entity + " has failed: " + record.value);
  } else if (value.starts_with("got #")) {
    const std::uint64_t number = numbers_of(value.substr(5)).front();
    const auto carrier = sent_.find(sent_.at(number).letter.carrier);
    if (carrier == sent_.end() || carrier->second.letter.entity != entity || !replied_.insert(number).second)
      breach(entity + " gets a reply that is not its own: " + record.value);
  } else if (!value.starts_with("got ")) {
    ran_without_log(host, entity, numbers_of(value).front());
  }
}

void MessageOracle::ran_without_log(Uid host, const std::string& entity, std::uint64_t number) {
  Sent& sent = sent_.at(number);
  if (sent.letter.entity != entity)
    return breach(name_of_message(number, sent.letter) + " runs in " + entity);
  if (sent.host == Uid{}) {
    note_turn(host, sent);
    return turns_[entity].push_back(number);
  }
  // A kept tell runs again only in another incarnation of its receiver's shard.
  if (is_reliable(sent.letter) && (!is_gentle_ || home_of(entity).openings != sent.openings)) return;
  if ((is_gentle_ && !may_repeat_) || sent.letter.kind != Kind::record)
    breach(name_of_message(number, sent.letter) + " runs twice");
}

// None while that is not known.
Uid MessageOracle::sender_of(const Sent& sent) const {
  return sent.letter.carrier == 0 ? sent.letter.client : sending_host(sent);
}

void MessageOracle::has_forgotten(Uid host) {
  for (auto& [number, sent] : sent_) {
    // A durable turn may count, and its host die before its plain tells leave.
    const Uid sender = sender_of(sent);
    const bool may_have_sent_it = sender == Uid{} && sent.letter.carrier != 0 &&
                                  is_durable(sent_.at(sent.letter.carrier).letter.entity);
    if (sender == host || may_have_sent_it) sent.is_forgotten = true;
    if (sent.holders.contains(host)) sent.is_forgotten_by_holder = true;
  }
}

void MessageOracle::check(const std::map<std::string, Numbers>& last, std::uint64_t dead_letters) {
  durable_.check_end(last);
  for (const auto& [entity, numbers] : last) turns_[entity] = numbers;
  for (const auto& [entity, turns] : turns_) {
    for (std::size_t at = 0; at < turns.size(); ++at) sent_.at(turns[at]).place = at + 1;
  }
  for (const auto& [entity, turns] : turns_) check_order(entity, turns);
  check_losses(dead_letters);
}

// The emit of a durable turn does not show its host: the next home may send it first, from the log. Such a
// turn's plain tells are for entities without a log, and leave from its own host alone.
Uid MessageOracle::sending_host(const Sent& sent) const {
  const Sent& carrier = sent_.at(sent.letter.carrier);
  if (!is_durable(carrier.letter.entity)) return carrier.host;
  return sent.first_left == Uid{} ? sent.host : sent.first_left;
}

// An entity that has moved is a new sender, except for its reliable tells.
void MessageOracle::check_order(const std::string& entity, const Numbers& turns) {
  std::map<Stream, std::pair<std::size_t, std::uint64_t>> last;
  for (const std::uint64_t number : turns) {
    const Letter& letter = sent_.at(number).letter;
    Stream stream{letter.client, "", false, 0};
    std::pair<std::size_t, std::uint64_t> rank{0, number};
    if (letter.carrier != 0) {
      const Sent& carrier = sent_.at(letter.carrier);
      if (carrier.place == 0)
        return breach(name_of_message(number, letter) + " has left a turn that does not count");
      stream = {is_reliable(letter) ? Uid{} : sending_host(sent_.at(number)), carrier.letter.entity,
                is_reliable(letter), is_reliable(letter) ? 0 : carrier.moves};
      rank.first = carrier.place;
    }
    // Newer messages may overtake an ask that is retried after a fault.
    if (!is_gentle_ && letter.kind == Kind::ask && is_durable(entity) && rank < last[stream]) continue;
    const auto before = std::exchange(last[stream], rank);
    if (rank < before) {
      return breach(entity + " runs " + std::to_string(number) + " after " + std::to_string(before.second) +
                    ", which its sender sent later");
    }
  }
}

void MessageOracle::check_losses(std::uint64_t dead_letters) {
  std::string uncounted;
  std::uint64_t to_count = 0;
  for (auto& [number, sent] : sent_) {
    const Letter& letter = sent.letter;
    if (std::exchange(sent.is_settled, true) || sent.place != 0) continue;
    if (letter.carrier != 0 && sent_.at(letter.carrier).place == 0) continue;  // it was never sent
    if (is_gentle_ || letter.kind == Kind::record || is_reliable(letter))
      return breach(name_of_message(number, letter) + " is lost");
    ++lost_;
    if (letter.kind == Kind::ask || sent.is_forgotten) continue;
    if (sent.is_forgotten_by_holder && ended_.contains(sender_of(sent))) continue;
    ++to_count;
    uncounted += " " + std::to_string(number);
  }
  if (to_count > dead_letters)
    breach("there are " + std::to_string(dead_letters) + " dead letters for these lost tells:" + uncounted);
}

}  // namespace shoal::sim::hosts

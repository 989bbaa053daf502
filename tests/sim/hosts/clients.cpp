#include "tests/sim/hosts/clients.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "tests/sim/lanes/diary_module.hpp"

namespace shoal::sim::hosts {

namespace {

using Kind = MessageOracle::Kind;

// The commands that make a message known; `between` stands for ';'.
std::string commands_of(const std::string& entity, std::uint64_t number, Kind kind,
                        const char* between = ";") {
  const std::string text = std::to_string(number);
  if (is_durable(entity)) return "note " + text + between + "emit";
  return "emit " + text + (kind == Kind::ask ? between + ("reply #" + text) : "");
}

// Its messages wait in its stash until it is told to open.
std::string gated_entity(std::uint64_t shard) { return "script/g" + std::to_string(shard); }

}  // namespace

std::string Clients::draw_entity(std::size_t type) {
  return type_names[type % hosts_.plan().type_count()] + ("/a" + std::to_string(chance_.below(shard_count)));
}

std::uint64_t Clients::draw_number(std::size_t node, const std::string& entity, Kind kind) {
  return oracle_.will_send({.entity = entity, .kind = kind, .client = hosts_.host(node)->uid()});
}

std::uint64_t Clients::tell(std::size_t node, const std::string& entity, const Extra& extra) {
  const std::uint64_t number = draw_number(node, entity, Kind::tell);
  put_tell(node, entity, number, extra.before + commands_of(entity, number, Kind::tell) + extra.after);
  return number;
}

std::uint64_t Clients::ask(std::size_t node, const std::string& entity, const Extra& extra) {
  const std::uint64_t number = draw_number(node, entity, Kind::ask);
  const Kind kind = extra.before == "token;" ? Kind::tell : Kind::ask;  // a later turn replies
  put_ask(node, {entity, number, extra.before + commands_of(entity, number, kind) + extra.after});
  return number;
}

std::uint64_t Clients::tell_through(std::size_t node, const std::string& entity, const std::string& target) {
  const std::uint64_t carrier = draw_number(node, entity, Kind::tell);
  const std::uint64_t number =
      oracle_.will_send({.entity = target, .kind = Kind::tell, .carrier = carrier, .is_emitted = false});
  put_tell(node, entity, carrier,
           commands_of(entity, carrier, Kind::tell) + ";send " + target + " note " + std::to_string(number));
  return number;
}

void Clients::put_tell(std::size_t node, const std::string& entity, std::uint64_t number,
                       const std::string& commands) {
  hosts_.trace(node, "tells " + entity + ": " + commands);
  if (!hosts_.host(node)->put(entity, commands, 0, {})) oracle_.was_refused(number);
}

void Clients::put_ask(std::size_t node, const Ask& ask) {
  hosts_.trace(node, "asks " + ask.entity + ": " + ask.commands);
  const LaneOracle::Question question = oracle_.durable().ask(ask.answerer, ask.answered);
  const auto on_reply = [this, ask, question](const Result<engine::Reply>& reply) {
    ended(ask, question, reply);
  };
  Host& host = *hosts_.host(node);
  if (!host.put(ask.entity, ask.commands, long_timeout_ms, on_reply)) return oracle_.was_refused(ask.number);
  waiting_[ask.number] = host.uid();
}

// A host that leaves refuses new asks. It waits for its open ones, but not for as long as a gate may be
// closed.
bool Clients::may_fail(Uid host, const std::string& entity, const Error& why) const {
  if (!oracle_.is_gentle()) return true;
  return hosts_.is_leaving(host) && (why.code == ErrorCode::unavailable || entity.starts_with("script/g"));
}

void Clients::ended(const Ask& ask, const LaneOracle::Question& question,
                    const Result<engine::Reply>& reply) {
  const std::string name = "ask " + std::to_string(ask.number);
  const std::string& text = outcomes_[ask.number] =
      reply ? reply.value().body : "not: " + reply.error().message;
  if (hosts_.plan().trace != nullptr) *hosts_.plan().trace << "  " << name << " ends: " << text << "\n";
  const auto waiting = waiting_.extract(ask.number);
  if (waiting.empty()) return oracle_.breach(name + " ends twice");
  if (!reply) {
    if (!may_fail(waiting.mapped(), ask.entity, reply.error()))
      oracle_.breach(name + " fails: " + reply.error().message);
    if (reply.error().code == ErrorCode::unavailable) oracle_.was_refused(ask.number);
    return;
  }
  ++answers_;
  if (is_durable(ask.answerer)) return oracle_.durable().answered(question, text);
  if (text != "#" + std::to_string(ask.answered)) oracle_.breach(name + " gets the reply " + text);
}

std::optional<std::string> Clients::outcome(std::uint64_t ask) const {
  const auto found = outcomes_.find(ask);
  return found == outcomes_.end() ? std::nullopt : std::optional(found->second);
}

// It writes nothing, so that only a lease keeps a former home from answering.
void Clients::read(std::size_t node, const std::string& entity) {
  const LaneOracle::Question question = oracle_.durable().ask(entity, std::nullopt);
  const Uid host = hosts_.host(node)->uid();
  hosts_.host(node)->put(
      entity, "", long_timeout_ms, [this, host, question](const Result<engine::Reply>& reply) {
        if (!reply) {
          if (!may_fail(host, question.entity, reply.error()))
            oracle_.breach("a look at " + question.entity + " fails: " + reply.error().message);
          return;
        }
        oracle_.durable().answered(question, reply.value().body);
        seen_[question.entity] = numbers_of(reply.value().body);
      });
}

// Commands by which the entity sends one to three messages to another one.
std::string Clients::sent_by(const std::string& entity, std::uint64_t carrier) {
  const std::string target = draw_entity(chance_.below(type_names.size()));
  std::string commands;
  for (std::uint64_t left = 1 + chance_.below(3); left > 0; --left) {
    const Kind kind = !is_durable(entity) && chance_.once_in(3) ? Kind::ask : Kind::tell;
    const std::uint64_t number = oracle_.will_send(
        {.entity = target, .kind = kind, .carrier = carrier, .is_emitted = !is_durable(entity)});
    if (is_durable(entity)) {
      commands += ";send " + target + (is_durable(target) ? " note " : " emit ") + std::to_string(number);
    } else {
      commands += kind == Kind::ask ? ";loud;ask " + std::to_string(long_timeout_ms) + " " : ";tell ";
      commands += target + " " + commands_of(target, number, kind, "|");
    }
  }
  return commands;
}

void Clients::carry(std::size_t node, const std::string& entity) {
  const std::uint64_t number = draw_number(node, entity, Kind::tell);
  put_tell(node, entity, number, commands_of(entity, number, Kind::tell) + sent_by(entity, number));
}

std::uint64_t Clients::forward(std::size_t node, const std::string& entity, const std::string& target) {
  const std::uint64_t number = draw_number(node, entity, Kind::ask);
  const std::uint64_t next = oracle_.will_send({.entity = target, .kind = Kind::ask, .carrier = number});
  const std::string commands = commands_of(entity, number, Kind::tell) + ";forward " + target + " " +
                               commands_of(target, next, Kind::ask, "|");
  put_ask(node, {entity, number, commands, target, next});
  return number;
}

// A record without a log may run again, so it sends nothing.
std::uint64_t Clients::add_record(const std::string& entity) {
  const std::uint64_t number = oracle_.will_send({.entity = entity, .kind = Kind::record});
  std::string commands = commands_of(entity, number, Kind::record);
  if (is_durable(entity) && chance_.once_in(2)) commands += sent_by(entity, number);
  if (hosts_.plan().trace != nullptr)
    *hosts_.plan().trace << "  a record for " << entity << ": " << commands << "\n";
  hosts_.topics().add(entity, number, std::move(commands));
  return number;
}

void Clients::send_pipeline(std::size_t node) {
  if (chance_.once_in(6)) hosts_.pipelines()->add_record();
  if (chance_.once_in(4)) hosts_.pipelines()->send_request(hosts_.gateway(node));
}

// An erasure is requested only after the creation is acknowledged, so it is final.
void Clients::create_or_erase_board(std::size_t node) {
  using Life = ReplicaOracle::Life;
  auto& boards = hosts_.replicas().transients();
  auto board = std::next(boards.begin(), static_cast<std::ptrdiff_t>(chance_.below(boards.size() + 1)));
  const bool erases =
      board != boards.end() && (board->second == Life::created || board->second == Life::erasing);
  if (!erases) {
    const std::string id =
        "t" + std::to_string(boards.size()) + "-" + std::to_string(chance_.below(shard_count));
    board = boards.emplace(id, Life::creating).first;
  }
  if (erases) board->second = Life::erasing;
  hosts_.trace(node, (erases ? "erases board/" : "creates board/") + board->first);
  hosts_.host(node)->put("board/" + board->first, erases ? "erase" : "note 1", long_timeout_ms,
                         [board, erases](const Result<engine::Reply>& reply) {
                           if (reply) board->second = erases ? Life::erased : Life::created;
                         });
}

// These entities check their own rows. The oracle does not know their notes, which are above all of its own.
void Clients::change_rows(std::size_t node) {
  const std::string entity = type_names[1 + chance_.below(2)] + ("/e" + std::to_string(chance_.below(3)));
  const std::string note = "note " + std::to_string(1'000'000 + chance_.below(1'000));
  const std::array<std::string, 8> all = {
      "erase", "", note, note, note + ";stop", note + ";fail", note + ";fail", "remind " + note.substr(5)};
  const std::string& commands = all[chance_.below(all.size())];
  hosts_.trace(node, "asks " + entity + ": " + commands);
  hosts_.host(node)->put(
      entity, commands, long_timeout_ms, [this, entity](const Result<engine::Reply>& reply) {
        if (reply && std::ranges::count(numbers_of(reply.value().body), wrong_rows_note) > 0)
          oracle_.breach(entity + " has wrong rows");
      });
}

std::string Clients::disorder_of_replicas() {
  for (const std::size_t node : hosts_.serving()) {
    if (std::string found = hosts_.replicas().disorder(hosts_.host(node)->uid()); !found.empty())
      return found;
  }
  return "";
}

void Clients::send_something() {
  const std::vector<std::size_t> nodes = hosts_.serving();
  if (nodes.empty()) return;
  const std::size_t node = nodes[chance_.below(nodes.size())];
  if (hosts_.pipelines() != nullptr) return send_pipeline(node);
  if (hosts_.plan().has_replicas && chance_.once_in(10)) return create_or_erase_board(node);
  if (hosts_.plan().has_rows() && chance_.once_in(6)) return change_rows(node);
  const std::string entity = draw_entity(chance_.once_in(2) ? 0 : 1 + chance_.below(2));
  const std::string gated = gated_entity(chance_.below(shard_count));
  constexpr std::array endings = {";stop", ";passivate", ";slow;passivate"};
  const std::uint64_t what = chance_.below(20);
  if (what < 5) {
    for (std::uint64_t left = 1 + chance_.below(3); left > 0; --left) tell(node, entity, {});
  } else if (what < 8) {
    ask(node, entity, {});
  } else if (what < 12) {
    carry(node, entity);
  } else if (what < 14) {
    add_record(entity);
  } else if (what < 16) {
    if (is_durable(entity)) return read(node, entity);
    forward(node, entity, draw_entity(chance_.below(type_names.size())));
  } else if (what < 17) {
    tell(node, entity, {.after = endings[is_durable(entity) ? 0 : chance_.below(endings.size())]});
  } else if (what < 19) {
    chance_.once_in(3) ? ask(node, gated, {.before = "gate;"}) : tell(node, gated, {.before = "gate;"});
  } else {
    hosts_.host(node)->put(gated, chance_.once_in(3) ? "open" : "close", 0, {});
  }
}

void Clients::send_for(std::int64_t length_ms) {
  const World& world = hosts_.world();
  for (const std::int64_t end_ms = world.now_ms() + length_ms;
       world.now_ms() < end_ms && oracle_.breaches().empty();) {
    if (std::exchange(changes_, hosts_.changes()) != hosts_.changes()) busy_until_ms_ = world.now_ms() + 30;
    if (world.now_ms() < busy_until_ms_ || chance_.once_in(40)) send_something();
    hosts_.run_for(2);
  }
}

bool Clients::send_until(std::int64_t within_ms, const std::function<std::string()>& disorder) {
  for (; within_ms > 0 && oracle_.breaches().empty() && !disorder().empty(); within_ms -= 100) send_for(100);
  return wait_until(0, disorder);
}

bool Clients::wait_until(std::int64_t within_ms, const std::function<std::string()>& disorder) {
  for (; oracle_.breaches().empty(); within_ms -= 20) {
    const std::string found = disorder();
    if (found.empty()) return true;
    if (within_ms <= 0) oracle_.breach(found + ", and it stays so");
    hosts_.run_for(20);
  }
  return false;
}

std::string Clients::disorder_of_asks() {
  for (const std::size_t node : hosts_.serving()) {
    for (const auto& [number, host] : waiting_) {
      if (host == hosts_.host(node)->uid()) return "ask " + std::to_string(number) + " has not ended";
    }
  }
  return "";
}

// Lanes show what they hold at their ticks, and a balance waits for quiet: so it has to last.
bool Clients::wait_until_it_lasts(const std::function<std::string()>& disorder) {
  const World& world = hosts_.world();
  std::int64_t since_ms = world.now_ms();
  // The pauses of retrying asks reach a minute.
  return wait_until(hosts_.plan().workload == Workload::retries ? 300'000 : 60'000, [&] {
    const std::string found = disorder();
    if (std::exchange(changes_, hosts_.changes()) != hosts_.changes() || !found.empty())
      since_ms = world.now_ms();
    return found.empty() && world.now_ms() - since_ms < 500 ? "it is not quiet" : found;
  });
}

void Clients::check_pipelines(std::size_t node) {
  pipelines::Pipelines& pipelines = *hosts_.pipelines();
  const auto disorder = [&] {
    const std::string found = pipelines.unfinished();
    return found.empty() ? hosts_.disorder_of_messages() : found;
  };
  if (!wait_until_it_lasts(disorder)) return;
  pipelines.read_histories(hosts_.gateway(node));
  if (wait_until(2'000, disorder)) pipelines.check();
}

void Clients::check_in_quiet() {
  if (!wait_until_it_lasts([this] { return hosts_.disorder_of_shards(); })) return;
  if (hosts_.plan().has_workers) hosts_.check_workers();
  const std::size_t node = hosts_.serving().front();
  if (hosts_.pipelines() != nullptr) return check_pipelines(node);
  // A late "close" may follow an "open".
  const auto opens_gates = [&] {
    const std::string found = hosts_.disorder_of_messages();
    for (std::uint32_t shard = 0; shard < shard_count && found.starts_with("messages wait"); ++shard)
      hosts_.host(node)->put(gated_entity(shard), "open", 0, {});
    return found;
  };
  if (!wait_until_it_lasts(opens_gates)) return;
  seen_.clear();
  const std::size_t durable_count = (hosts_.plan().type_count() - 1) * shard_count;
  for (std::size_t at = 0; at < durable_count; ++at)
    read(node, type_names[1 + at / shard_count] + ("/a" + std::to_string(at % shard_count)));
  const auto unseen = [&] { return seen_.size() == durable_count ? "" : "an entity does not answer"; };
  if (!wait_until(2'000, unseen) || !wait_until(2'000, [&] { return disorder_of_asks(); })) return;
  if (hosts_.plan().has_replicas && !wait_until(5'000, [&] { return disorder_of_replicas(); })) return;
  const std::uint64_t before = std::exchange(dead_letters_, hosts_.dead_letters());
  oracle_.check(seen_, dead_letters_ - before);
}

}  // namespace shoal::sim::hosts

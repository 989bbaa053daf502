// The module "planted", whose entities misbehave on command. A record's value is "VERB GATE". GATE is a file
// that the test locks for as long as the misbehaviour is to last. All four types have the same code.
#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <unistd.h>

#include <cstdint>
#include <stdexcept>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

constexpr int slow_turn_ms = 25;

// Returns false if the gate is closed and `flags` say not to wait.
bool pass_gate(const std::string& path, int flags) {
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  const bool has_passed = file < 0 || flock(file, LOCK_SH | flags) == 0;
  if (file >= 0) close(file);
  return has_passed;
}

struct Planted {
  std::uint64_t turns = 0;  // a durable entity writes to its log only if its state changes
  SHOAL_FIELDS(Planted, turns)

  void on(shoal::Context& ctx, const shoal::Raw& raw) {
    ++turns;
    const std::string value(raw.data);
    const std::string verb = value.substr(0, value.find(' '));
    const std::string gate = value.substr(value.find(' ') + 1);
    if (verb == "hang") pass_gate(gate, 0);
    if (verb == "slow" && !pass_gate(gate, LOCK_NB)) poll(nullptr, 0, slow_turn_ms);
    if (verb == "emit") ctx.emit("out", ctx.id(), raw);
    if (verb == "stash" && !pass_gate(gate, LOCK_NB)) ctx.stash();
    if (verb == "unstash") ctx.unstash();
    if (verb == "fail") throw std::runtime_error("told to fail");
    if (verb == "ask") {
      const std::string hang = "hang " + gate;
      ctx.ask({"pooled", "receiver"}, "record", shoal::Raw{hang},
              {.timeout = shoal::Milliseconds{600'000}, .codec = &shoal::raw});
    }
    ctx.reply(raw);
  }
  void on_reply(shoal::Context&, const shoal::Reply&) const {}
};

consteval auto planted(const char* name) {
  return shoal::entity<Planted>(name).on<shoal::Raw>("record", shoal::raw).state(shoal::json);
}

}  // namespace

SHOAL_MODULE("planted", "1.0.0", planted("plain"), planted("ledger"), planted("pooled").blocking(),
             planted("joined"))

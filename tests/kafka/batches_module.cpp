// The module "batches". Its type `rows` appends "KEY VALUE EDITION SIZE" to the file `rows` in the configured
// folder, with one write for each batch. It throws Retry while the file `down` is there. The first word of a
// value may say otherwise: `bad` throws, `crash` aborts, and `block FIFO` first reads the FIFO to its end.
// `lone` throws in a batch of several. The type `relay` passes its records on to `rows` as tells.
#include <fcntl.h>
#include <unistd.h>

#include <cstdlib>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "shoal/shoal.hpp"

namespace {

struct Do {
  std::string_view text;
};

void await_writer(const std::string& fifo) {
  const int file = ::open(fifo.c_str(), O_RDONLY | O_CLOEXEC);
  for (char byte = 0; ::read(file, &byte, 1) > 0;) continue;
  ::close(file);
}

struct Rows {
  struct Settings {
    std::string folder;
    std::string edition;
  };
  static Settings configure(const shoal::Config& config) {
    return {config.get<std::string>("folder").value(), config.get<std::string>("edition").value()};
  }

  static void on(shoal::Batch<std::optional<Do>> batch) {
    const Settings& settings = batch.front().ctx.settings<Settings>();
    if (::access((settings.folder + "/down").c_str(), F_OK) == 0) throw shoal::Retry("the database is down");
    std::string lines;
    for (auto& [ctx, message] : batch) {
      const std::string_view text = message ? message->text : "null";
      if (text.starts_with("bad")) throw std::runtime_error("a bad row");
      if (text.starts_with("lone") && batch.size() > 1) throw std::runtime_error("too many rows");
      if (text.starts_with("crash")) std::abort();
      if (text.starts_with("block ")) await_writer(std::string(text.substr(6)));
      lines.append(ctx.record() ? ctx.record()->key().value_or("") : ctx.id()).append(" ");
      lines.append(text.substr(0, text.find(' '))).append(" " + settings.edition + " ");
      lines.append(std::to_string(batch.size())).append("\n");
      ctx.reply(shoal::Raw{text});
    }
    const int file = ::open((settings.folder + "/rows").c_str(), O_WRONLY | O_APPEND | O_CLOEXEC);
    if (::write(file, lines.data(), lines.size()) != std::ssize(lines)) std::abort();
    ::close(file);
  }
};

struct Relay {
  void on(shoal::Context& ctx, const Do& message) const {
    ctx.tell({"rows", ctx.record().value().key().value()}, "do", shoal::Raw{message.text});
  }
};

}  // namespace

SHOAL_MODULE("batches", "1.0.0",
             shoal::entity<Rows>("rows").on<Do>("do", shoal::raw).batch<Do>({100, shoal::Milliseconds{50}}),
             shoal::entity<Relay>("relay").on<Do>("do", shoal::raw))

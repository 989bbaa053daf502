// The module "notices". A `report` tells its notes to the blocking `mailer`, which reads a file to its end
// for each note, and then tells it to the report "audit".

#include <fstream>
#include <iterator>
#include <stdexcept>
#include <string>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Send {
  std::string file;
  std::vector<std::string> notes;
  SHOAL_FIELDS(Send, file, notes)
};
struct Notice {
  std::string file;
  std::string note;
  SHOAL_FIELDS(Notice, file, note)
};

struct Report {
  std::vector<std::string> mailed;
  SHOAL_FIELDS(Report, mailed)

  void on(shoal::Context& ctx, const Send& send) const {
    for (const std::string& note : send.notes) ctx.tell({"mailer", "one"}, "notify", Notice{send.file, note});
    ctx.reply(mailed);
  }
  void on(shoal::Context&, const Notice& notice) { mailed.push_back(notice.note); }
};

struct Mailer {
  void on(shoal::Context& ctx, const Notice& notice) const {
    std::ifstream file(notice.file);
    if (!file) throw std::runtime_error("the file is missing");
    const std::string text(std::istreambuf_iterator<char>(file), {});
    ctx.tell({"report", "audit"}, "mailed", Notice{"", notice.note + text});
  }
};

}  // namespace

SHOAL_MODULE("notices", "1.0.0",
             shoal::entity<Report>("report").on<Send>("send", shoal::json).on<Notice>("mailed", shoal::json),
             shoal::entity<Mailer>("mailer").on<Notice>("notify", shoal::json).blocking())

// `shoal entity import`.

#include <poll.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <iostream>
#include <memory>
#include <system_error>

#include "host/api/json_codec.hpp"
#include "host/api/json_text.hpp"
#include "host/api/percent.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/long_task.hpp"
#include "host/command/output/edit_text.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/terminal_text.hpp"
#include "host/command/output/text_table.hpp"
#include "host/process/exit_code.hpp"
#include "shoal/detail/byte_order_mark.hpp"

namespace shoal::command {
namespace {

using management::EditStatus;

constexpr std::size_t import_line_bytes_max = 1'000'000;  // a request has at most 1 MiB
constexpr std::size_t import_batch_bytes_max = 200'000;   // a member forwards at most 240 KiB
constexpr std::size_t import_examples_max = 10;
constexpr int import_retry_ms = 100;

struct ImportArguments {
  std::string type;
  std::string file = "-";
  std::uint64_t from_line = 1;
  bool creates = false;
  bool overwrites = false;
  bool is_confirmed = false;
};

// Keeps one byte more than the limit of a longer line. Returns false at the end of the input, or after an
// error.
bool read_import_line(std::FILE* input, std::string& line) {
  line.clear();
  for (int byte = getc_unlocked(input); byte != '\n'; byte = getc_unlocked(input)) {
    if (byte == EOF) return !line.empty() && std::ferror(input) == 0;
    if (line.size() <= import_line_bytes_max) line.push_back(static_cast<char>(byte));
  }
  return true;
}

// Returns nullopt for a blank line, and for a line with only an id, which lists an entity without a state.
Result<std::optional<management::Edit>> parse_import_line(std::string_view line) {
  if (line.size() > import_line_bytes_max)
    return error(ErrorCode::invalid_argument, "the line exceeds {} bytes", import_line_bytes_max);
  line = detail::without_byte_order_mark(line);
  if (line.find_first_not_of(" \t\r") == std::string_view::npos) return std::nullopt;
  SHOAL_TRYV(management::check_json(line, management::json_depth_max - 2));  // the request adds two levels
  management::Edit edit;
  if (const auto read = management::read_request(line, management::value_of(edit).fields().all); !read) {
    SHOAL_TRY(members, management::json_members(line));
    if (std::ranges::count(members, "error", &management::JsonMember::name) == 0) return read.error();
    return error(ErrorCode::invalid_argument,
                 R"(the listing could not read this data: replace "error" with a whole value)");
  }
  if (edit.id.size() > SHOAL_ENTITY_ID_BYTES_MAX)
    return error(ErrorCode::invalid_argument, "the id exceeds 1,024 bytes");
  const Result<void> checked = edit.check();
  if (checked) return edit;
  SHOAL_TRY(members, management::json_members(line));
  if (members.size() == 1) return std::nullopt;
  return checked.error();
}

// Sends one batch at a time, so all lines before the current batch are settled.
class EntityImport {
 public:
  EntityImport(const Client& client, const ImportArguments& arguments)
      : client_(client),
        arguments_(arguments),
        is_repeatable_(!arguments.overwrites || !arguments.is_confirmed),
        task_(client, is_repeatable_ ? LongTask::retry_period_default : std::chrono::seconds(0)),
        batch_{arguments.type} {
    using enum management::EditMode;
    batch_.options = {.mode = arguments.overwrites ? overwrite
                              : arguments.creates  ? create
                                                   : guarded,
                      .dry_run = !arguments.is_confirmed,
                      .lists_changes = !arguments.is_confirmed};
    resume_at(arguments.from_line);
  }

  Exit run(std::FILE* input) {
    const Result<void> imported = import_lines(input);
    print_totals();
    if (!imported) return imported.error();
    if (count(EditStatus::conflict) > 0) {
      report(
          "list the entities of the conflicting lines again to get their current etags; --create adds "
          "missing entities, and --overwrite ignores all etags");
    }
    if (!arguments_.is_confirmed)
      return error(ErrorCode::failed, "nothing was changed: add --yes to do this");
    return count(EditStatus::conflict) + count(EditStatus::invalid) == 0 ? process::exit_ok
                                                                         : process::exit_failed;
  }

 private:
  using Clock = std::chrono::steady_clock;

  std::uint64_t& count(EditStatus status) { return counts_.at(static_cast<std::size_t>(status)); }

  Result<void> import_lines(std::FILE* input) {
    std::string line;
    std::size_t bytes = 0;
    for (std::uint64_t number = 1; read_import_line(input, line); ++number) {
      if (number < arguments_.from_line) continue;
      auto parsed = parse_import_line(line);
      if (!parsed) settle(number, "", management::failed_edit(parsed.error()));
      std::optional<management::Edit> edit = parsed ? std::move(parsed).value() : std::nullopt;
      if (!edit) continue;
      const std::size_t size = line.size() + 2 * edit->id.size();  // the id may grow when it is encoded
      if (batch_.edits.size() == management::edits_max || bytes + size > import_batch_bytes_max) {
        SHOAL_TRYV(send_batch());
        resume_at(number);
        task_.progress(fmt::format("{} lines are done", number - 1));
        bytes = 0;
      }
      bytes += size;
      batch_.edits.push_back(std::move(*edit));
      lines_.push_back(number);
    }
    if (std::ferror(input) != 0)
      return error(ErrorCode::failed, "cannot read {}: {}\n{}", arguments_.file,
                   std::generic_category().message(errno), advice_);
    return send_batch();
  }

  Result<void> send_batch() {
    Clock::time_point progressed = Clock::now();
    while (!batch_.edits.empty()) {
      const auto reply = task_.call(endpoints::import_entities, batch_);
      if (!reply) return Error(reply.error());
      const std::size_t sent = lines_.size();
      SHOAL_TRY(obstacle, settle_batch(reply.value().value.outcomes));
      if (lines_.size() < sent) {
        progressed = Clock::now();
      } else if (Clock::now() - progressed > LongTask::retry_period_default) {
        return error(ErrorCode::failed, "{}\n{}", obstacle, advice_);
      } else {
        task_.progress("retrying " + obstacle);
        ::poll(nullptr, 0, import_retry_ms);
      }
    }
    return success();
  }

  // Leaves the edits that have to be sent again in the batch, and returns the reason of the first.
  Result<std::string> settle_batch(const std::vector<management::EditOutcome>& outcomes) {
    if (outcomes.size() != lines_.size())
      return error(ErrorCode::failed, "the host's reply lacks outcomes\n{}", advice_);
    std::vector<management::Edit> edits = std::exchange(batch_.edits, {});
    const std::vector<std::uint64_t> lines = std::exchange(lines_, {});
    std::string obstacle;
    bool is_in_doubt = false;
    for (std::size_t index = 0; index < edits.size(); ++index) {
      const management::EditOutcome& outcome = outcomes[index];
      if (outcome.status < EditStatus::unavailable) {
        settle(lines[index], edits[index].id, outcome);
        continue;
      }
      if (lines_.empty()) {
        obstacle = fmt::format("line {}: {}", lines[index], printable(outcome.detail));
        resume_at(lines[index]);
      }
      is_in_doubt = is_in_doubt || outcome.status != EditStatus::unavailable;
      batch_.edits.push_back(std::move(edits[index]));
      lines_.push_back(lines[index]);
    }
    if (is_in_doubt && !is_repeatable_) return error(ErrorCode::failed, "{}\n{}", obstacle, advice_);
    return obstacle;
  }

  void settle(std::uint64_t line, const std::string& id, const management::EditOutcome& outcome) {
    ++count(outcome.status);
    const bool is_example =
        outcome.is_change() && !arguments_.is_confirmed && examples_ < import_examples_max;
    if (!is_example && outcome.status <= EditStatus::unchanged) return;
    if (is_example && ++examples_ == import_examples_max) batch_.options.lists_changes = false;
    const std::string shown_id = management::percent_encode(id);
    const std::string subject = fmt::format("line {}{}{}", line, id.empty() ? "" : ", id ", shown_id);
    if (client_.format == Format::json) {
      std::cout << fmt::format(R"({{"line":{},"id":"{}",{})", line, shown_id,
                               escaped(management::write_json(management::value_of(outcome)).substr(1)))
                << '\n';
    } else if (is_example) {
      std::cout << subject << ": would be "
                << management::name_of(management::edit_status_names, outcome.status) << '\n'
                << edited_fields_text(outcome);
    } else {
      report(subject + ": " + printable(outcome.detail));
    }
  }

  void resume_at(std::uint64_t line) {
    advice_ = fmt::format(
        "to continue, repeat the command on the same input with --from-line {}{}", line,
        is_repeatable_ ? "" : "; some later lines may have been applied, and will be applied again");
    task_.set_resume_advice(advice_);
  }

  void print_totals() const {
    std::string text = arguments_.is_confirmed ? "" : "preview: ";
    std::string json = fmt::format(R"({{"dry_run":{})", !arguments_.is_confirmed);
    for (std::size_t index = 0; index < counts_.size(); ++index) {
      text += fmt::format("{}{} {}", index == 0 ? "" : ", ", counts_[index],
                          management::edit_status_names[index]);
      json += fmt::format(R"(,"{}":{})", management::edit_status_names[index], counts_[index]);
    }
    std::cout << client_.in_format({text + "\n"}, json + "}").page << std::flush;
  }

  const Client& client_;
  const ImportArguments& arguments_;
  const bool is_repeatable_;  // sending an applied edit again cannot overwrite later turns
  LongTask task_;
  management::EditBatch batch_;
  std::vector<std::uint64_t> lines_;  // the line number of each edit in the batch
  std::array<std::uint64_t, static_cast<std::size_t>(EditStatus::unavailable)> counts_{};
  std::size_t examples_ = 0;
  std::string advice_;
};

Exit run_entity_import(const Client& client, const ImportArguments& arguments) {
  if (arguments.file == "-") return EntityImport(client, arguments).run(stdin);
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(arguments.file.c_str(), "re"),
                                                             &std::fclose);
  if (file == nullptr)
    return error(ErrorCode::failed, "cannot open {}: {}", arguments.file,
                 std::generic_category().message(errno));
  return EntityImport(client, arguments).run(file.get());
}

}  // namespace

void add_entity_import(const Command& entity) {
  const Command command = entity.add("import", "Create or change many states and rows from JSON Lines");
  auto& arguments = command.state<ImportArguments>();
  add_entity_type(command, arguments.type);
  command.option("file", arguments.file, "Lines as from 'shoal entity list TYPE --states' (default: stdin)")
      .form("FILE");
  command.flag("--create", arguments.creates,
               "Create missing entities and rows even if their lines have etags");
  command.flag("--overwrite", arguments.overwrites, "Ignore all etags, and replace whatever exists");
  command.number("--from-line", arguments.from_line, {1}, "Skip the lines before this one");
  command.flag("--yes", arguments.is_confirmed,
               "Do it; otherwise only validate the lines, and show what would change");
  Client& client = add_client(command, coordinator_timeout);
  client.keeps_connection = true;
  command.footer(
      "A line with an etag changes only data that still has that etag. A line without one only creates.");
  command.action([&] { return run_entity_import(client, arguments); });
}

}  // namespace shoal::command

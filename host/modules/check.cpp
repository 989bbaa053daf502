#include "host/modules/check.hpp"
#include "host/modules/format.hpp"

#include <cxxabi.h>
#include <fmt/core.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <utility>
#include <vector>

#include "host/modules/handshake.hpp"
#include "host/modules/temporary_directory.hpp"

namespace shoal::modules {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t listed_max = 10;  // names shown per list in a report

// Accumulates the text of the report.
class Report {
 public:
  void line(const std::string& name, const std::string& value) {
    std::string label = name;
    label.resize(std::max<std::size_t>(label.size() + 1, 12), ' ');
    text_ += label + value + "\n";
  }
  void problem(const std::string& what) {
    text_ += fmt::format("problem: {}\n", what);
    ++problems_;
  }
  CheckReport finish() {
    line("verdict", problems_ == 0 ? "passed" : fmt::format("failed, {} problem(s)", problems_));
    return {problems_ == 0, std::move(text_)};
  }

 private:
  std::string text_;
  std::size_t problems_ = 0;
};

std::string readable(const std::string& symbol) {
  int status = 0;
  const std::unique_ptr<char, decltype(&std::free)> name{
      abi::__cxa_demangle(symbol.c_str(), nullptr, nullptr, &status), &std::free};
  return status == 0 ? std::string{name.get()} : symbol;
}

std::string join(const std::vector<std::string>& names, std::uint64_t count) {
  std::string text;
  for (std::size_t index = 0; index < names.size() && index < listed_max; ++index) {
    text += (index == 0 ? "" : ", ") + readable(names[index]);
  }
  if (count > listed_max) {
    text += fmt::format(" and {} more", count - listed_max);
  }
  return text.empty() ? "nothing" : text;
}

const char* codec_name(shoal_codec codec) {
  switch (codec) {
    case SHOAL_CODEC_JSON:
      return "json";
    case SHOAL_CODEC_MSGPACK:
      return "msgpack";
    default:
      return "bytes";
  }
}

void report_exports(const ElfSummary& elf, Report& report) {
  report.line("needs", join(elf.needed, elf.needed.size()));
  report.line("exports", join(elf.exported, elf.exported_count));
  std::vector<std::string> others = elf.exported;
  std::erase(others, SHOAL_MODULE_ENTRY_NAME);
  const std::uint64_t count = elf.exported_count - 1;
  if (elf.exports_entry && count != 0) {  // a file without the entry point gets only that error
    report.problem(fmt::format(
        "it exports more than " SHOAL_MODULE_ENTRY_NAME
        ": {}; another module could bind to these symbols. Build it with shoal_add_module(), or link it with "
        "a version script that makes all other symbols local",
        join(others, count)));
  }
}

void report_bundle(const Bundle& bundle, Report& report) {
  for (const auto& [name, object] : bundle.objects) {
    if (name == bundled_module_name) continue;
    report.line("library", fmt::format("{} ({} bytes, {})", name, object.extent.size,
                                       object.is_shared ? "shared" : "private"));
  }
  for (const auto& [path, extent] : bundle.data)
    report.line("data", fmt::format("{} ({} bytes)", path, extent.size));
}

// Lists the optional functions that the type implements.
std::string optional_functions(const shoal_entity_type& type) {
  std::string text;
  const auto add = [&](bool is_there, const char* name) {
    if (is_there) {
      text += (text.empty() ? "" : ", ") + std::string{name};
    }
  };
  add(type.configure != nullptr, "configure");
  add(type.admit != nullptr, "admit");
  add(type.on_reply != nullptr, "on_reply");
  add(type.on_timer != nullptr, "on_timer");
  add(type.on_receive_timeout != nullptr, "on_receive_timeout");
  add(type.on_reminder != nullptr, "on_reminder");
  add(Behaviour(type, nullptr).takes_alarms(), "on_alarm");
  add(type.on_stop != nullptr, "on_stop");
  add(type.apply != nullptr, "apply");
  add(type.save != nullptr, "save");
  add(type.load != nullptr, "load");
  add(type.describe != nullptr, "describe");
  return text.empty() ? "no optional function" : text;
}

// The slots and the shared object of a Python module are the SDK's, so its author cannot change them.
bool is_python(const Generation& generation) { return generation.built_with() == "Python"; }

void report_type(const Generation& generation, const shoal_entity_type& type, Report& report) {
  const std::string slot =
      fmt::format("slot of {} bytes aligned to {}, ", type.slot_size, type.slot_alignment);
  report.line("type", fmt::format("{}: {}state version {}", type.name, is_python(generation) ? "" : slot,
                                  type.state_version));
  report.line("  has", optional_functions(type));
  for (std::uint32_t index = 0; index < type.message_count; ++index) {
    const shoal_message_type& message = *table_element(type.messages, index);
    const bool accepts_null = (message.flags & SHOAL_MESSAGE_TYPE_ACCEPTS_NULL) != 0;
    const bool names_entity = (message.flags & SHOAL_MESSAGE_TYPE_NAMES_ENTITY) != 0;
    const bool has_time = (message.flags & SHOAL_MESSAGE_TYPE_HAS_TIME) != 0;
    report.line("  message", std::string{message.name} + " (" + codec_name(message.codec) +
                                 (names_entity ? ", has entity_id" : "") +
                                 (has_time ? ", has event_time" : "") +
                                 (accepts_null ? ", may be null)" : ")"));
  }
  for (std::uint32_t index = 0; index < type.event_count; ++index) {
    const shoal_event_type& event = *table_element(type.events, index);
    report.line("  event",
                fmt::format("{} version {} ({})", event.name, event.version, codec_name(event.codec)));
  }
}

Result<void> run_module(const std::shared_ptr<Generation>& generation, const CheckOptions& options,
                        Report& report) {
  SHOAL_TRYV(generation->init(options.module_config));
  SHOAL_TRY(formats, formats_of(generation));
  for (const auto& format : formats) {
    const char* const ability = !format->writes() ? "only reads"
                                : format->reads() ? "reads and writes"
                                                  : "only writes";
    report.line("format", fmt::format("{}: {}", format->name, ability));
  }
  if (!formats.empty()) return success();
  SHOAL_TRY(strategies, generation->strategies());
  for (const shoal_strategy* strategy : strategies) {
    report.line("strategy", std::string{strategy->name} +
                                (strategy->configure == nullptr ? ": no settings" : ": may have settings"));
  }
  if (!strategies.empty()) return success();
  SHOAL_TRY(tables, generation->entity_types());
  if (options.check_stored_data) {
    const std::vector<std::string> problems = options.check_stored_data(generation->stored_shapes());
    report.line("stored data", generation->stored_shapes().empty() ? "unchecked: the file declares no shapes"
                               : problems.empty()                  ? "compatible"
                                                                   : "incompatible");
    for (const std::string& problem : problems) report.problem(problem);
  }
  for (const shoal_entity_type* table : tables) {
    report_type(*generation, *table, report);
    SHOAL_TRYV(EntityType::configure(
        generation, *table, options.type_config ? options.type_config(table->name) : config::ModuleTable{}));
  }
  return success();
}

std::string pins(const ElfSummary& elf) {
  std::string text;
  if (elf.unique_count != 0) {
    text += fmt::format("; unique symbols (build it with -fno-gnu-unique): {}",
                        join(elf.unique, elf.unique_count));
  }
  if (elf.no_delete) {
    text += "; it is linked with -z nodelete";
  }
  if (elf.registers_thread_exits) {
    text +=
        "; a thread_local variable with a destructor pins it while any thread that used the variable is "
        "alive";
  }
  return text.empty() ? "; the cause is unknown: look for code that opens the library again" : text;
}

void load_and_end(const ModuleFile& file, const fs::path& copies_dir, const CheckOptions& options,
                  Report& report) {
  auto opened =
      Generation::open(file, {GenerationNumber{1}, copies_dir, options.host_version, options.log, "TMPDIR"});
  if (!opened) {
    report.problem(opened.error().message);
    return;
  }
  std::shared_ptr<Generation> generation = std::move(opened).value();
  report.line("module", generation->id() + " " + generation->version());
  report.line("built with", generation->built_with());
  report.line("abi", "revision " + std::to_string(generation->abi()));
  const std::shared_ptr<Library> library = generation->library();
  if (const auto ran = run_module(generation, options, report); !ran) {
    report.problem(ran.error().message);
  }
  const bool is_native = !is_python(*generation);
  generation.reset();  // deinit
  const bool unmapped = library->close();
  if (is_native) report.line("unmaps", unmapped ? "yes" : "no");
  if (!unmapped) report.problem(fmt::format("it stays mapped after deinit{}", pins(file.elf)));
}

}  // namespace

CheckReport check_module_file(const fs::path& path, const CheckOptions& options) {
  Report report;
  const auto file = read_module_file(path);
  if (!file) {
    report.line("file", path.string());
    report.problem(file.error().message);
    return report.finish();
  }
  report.line("file", file.value().source.string());
  report.line("sha256", file.value().sha256);
  if (file.value().bundle) report_bundle(*file.value().bundle, report);
  report_exports(file.value().elf, report);
  const auto copies = TemporaryDirectory::make();
  if (copies) {
    load_and_end(file.value(), copies.value().path(), options, report);
  } else {
    report.problem(copies.error().message);
  }
  return report.finish();
}

}  // namespace shoal::modules

// A deployment and a member's report: each has one form, and whatever they lead to is a deployment again.
// The input is the deployment's length in two bytes, the deployment, and the report.
#include "host/deployment/overview.hpp"
#include "host/deployment/transitions.hpp"
#include "wire_laws.hpp"

namespace shoal::fuzz {

namespace {

using namespace deployment;

void check_successor(const Deployment& current, const Next& next) {
  if (!next) return;
  require(next->number == current.number + 1, "a change has the next number");
  require(decode_deployment(to_entry(*next).bytes).has_value(), "a change gives a deployment");
}

void check_transitions(const Deployment& current, const Answers& answers, const Report& asker) {
  using Kind = management::ModuleCommand::Kind;
  overview_of(current, answers);
  std::vector<File> files = current.files();
  files.push_back({std::string(64, 'f'), "9.0.0"});
  for (const File& file : files) {
    for (const Kind kind : {Kind::load, Kind::share, Kind::rollback, Kind::unload, Kind::forget}) {
      const auto next = after_command(current, {kind, current.module}, file, asker, answers);
      if (next) check_successor(current, next.value());
    }
    for (const Remedy remedy : {Remedy::roll_back, Remedy::abandon})
      check_successor(current, after_crash(current, {file.sha256, 1}, remedy, "a"));
    remedy_for({file.sha256, 1}, current, 1);
  }
  for (const std::int64_t age_ms : {std::int64_t{0}, loading_timeout_ms})
    check_successor(current, after_reports(current, answers, {age_ms, 1}));
}

}  // namespace

void run(std::string_view input) {
  const std::size_t low = take_byte(input);
  const std::size_t high = take_byte(input);
  const std::string_view first = input.substr(0, low + 256 * high);
  input.remove_prefix(first.size());
  const auto current = decode_deployment(first);
  const auto report = decode_report(input);
  check_one_form(first, current,
                 [](const Deployment& one, std::string& bytes) { bytes = to_entry(one).bytes; });
  check_one_form(input, report, [](const Report& one, std::string& bytes) { bytes = encode(one); });
  if (!current || current.value().number >= number_max) return;
  Answers answers{{{1, "a"}, std::nullopt}};
  if (report) answers.front().report = report.value();
  check_transitions(current.value(), answers, answers.front().report.value_or(Report{}));
}

}  // namespace shoal::fuzz

// A deployment and a member's report: each has one form, and whatever they lead to is a deployment again.
// The input is the deployment's length in two bytes, the deployment, and the report. The bytes after the
// deployment are also decoded as each message of the calls between members.
#include "host/application/calls.hpp"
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

void check_target(const Deployment& current, const Target* target, const Answers& answers) {
  const Next next = after_target(current, target, answers, {catch_up_timeout_ms, 1});
  check_successor(current, next);
  require(!next || has_taken_up(*next, target) || next->share == 0,
          "a target is taken up, or waits for a rollback");
}

// A page's flags depend on the request, so only its revisions have one form.
void check_calls(std::string_view input) {
  using namespace application;
  const auto encode_one = [](const auto& one) { return encode(one); };
  std::ignore = check_round_trip(input, decode_status, encode_one);
  std::ignore = check_reads_back(input, decode_history_request, encode_one);
  std::ignore = check_reads_back(input, decode_candidate, encode_one);
  const Result<HistoryPage> page = decode_page(input);
  if (!page) return;
  const History& revisions = page.value().revisions;
  require(!page.value().has_more || !revisions.empty(), "each page makes progress");
  const HistoryPage again = decode_page(encode_page(revisions, {})).value();
  require(again.has_more || again.revisions == revisions, "a page's revisions come back");
}

void check_transitions(const Deployment& current, const Answers& answers) {
  overview_of(current, answers);
  check_successor(current, after_evidence(current, answers, {Promotion::hold_ms_max, 1}, 10));
  check_target(current, nullptr, answers);
  std::vector<File> files = current.files();
  files.push_back({std::string(64, 'f'), "9.0.0"});
  for (const File& file : files) {
    for (const bool is_rollback : {false, true}) {
      const Target target{
          current.module, file, File{std::string(64, 'e'), "8.0.0", 1}, is_rollback ? full_share : 5, {},
          is_rollback,    9};
      if (target.replaces != file) check_target(current, &target, answers);
    }
    for (const Remedy remedy : {Remedy::roll_back, Remedy::abandon})
      check_successor(current, after_crash(current, {file.sha256, 1}, remedy, "a"));
    remedy_for({file.sha256, 1}, current, 1);
  }
  for (const std::int64_t age_ms : {std::int64_t{0}, load_timeout_default_ms})
    check_successor(current, after_reports(current, answers, {age_ms, 1}));
}

}  // namespace

void run(std::string_view input) {
  const std::size_t low = take_byte(input);
  const std::size_t high = take_byte(input);
  const std::string_view first = input.substr(0, low + 256 * high);
  input.remove_prefix(first.size());
  const auto current =
      check_reads_back(first, decode_deployment, [](const Deployment& one) { return to_entry(one).bytes; });
  const auto report = check_round_trip(input, decode_report, [](const Report& one) { return encode(one); });
  check_calls(input);
  if (!current || current.value().number >= number_max) return;
  Answers answers{{{1, "a"}, std::nullopt}};
  if (report) answers.front().report = report.value();
  check_transitions(current.value(), answers);
}

}  // namespace shoal::fuzz

// A revision, a history and a verdict each have one form, and a trimmed history keeps its targets' files.
#include "host/application/revision.hpp"
#include "host/application/verdict.hpp"
#include "wire_laws.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  using namespace application;
  const auto encode_one = [](const auto& one) { return encode(one); };
  std::ignore = check_reads_back(input, decode_revision, encode_one);
  std::ignore = check_reads_back(input, decode_verdict, encode_one);
  const Result<History> history = check_reads_back(input, decode_history, encode_history);
  if (!history) return;
  History trimmed = history.value();
  trim(trimmed);
  require(target_files(trimmed) == target_files(history.value()), "trimming keeps the targets' files");
  require(needed_files(trimmed).size() >= target_files(trimmed).size(), "the targets' files are needed");
}

}  // namespace shoal::fuzz

#include "host/application/verdict.hpp"

#include <algorithm>

#include "cluster/codec.hpp"

namespace shoal::application {

namespace {

using cluster::Codec;

void explanation_field(Codec& codec, std::string& text) {
  codec.note("explanation", text, explanation_bytes_max);
}

void fields(Codec& codec, Verdict::Loss& loss) {
  codec.text("module", loss.module);
  codec.text("consent", loss.consent);
  explanation_field(codec, loss.reason);
}

void fields(Codec& codec, Verdict& verdict) {
  codec.list("problems", verdict.problems, problems_max, explanation_field);
  codec.list("losses", verdict.losses, cluster::wire_list_max, fields);
  codec.map("sources", verdict.sources, cluster::wire_list_max, explanation_field);
  // Not tied to a cluster version, because none is active before the first revision. Older readers skip it.
  const bool has_groups = !verdict.shared_groups.empty();
  const bool has_modules = has_groups || !verdict.unchecked_modules.empty();
  if (codec.is_reading() ? codec.has_more() : has_modules || !verdict.new_types.empty())
    codec.map("new types", verdict.new_types, cluster::wire_list_max, explanation_field);
  if (codec.is_reading() ? codec.has_more() : has_modules)
    codec.list("unchecked modules", verdict.unchecked_modules);
  if (codec.is_reading() ? codec.has_more() : has_groups)
    codec.map("shared groups", verdict.shared_groups, cluster::wire_list_max, explanation_field);
}

}  // namespace

std::string encode(const Verdict& verdict) {
  Verdict bounded = verdict;
  bounded.problems.resize(std::min(verdict.problems.size(), problems_max));
  return Codec::encode(bounded, fields);
}

Result<Verdict> decode_verdict(std::string_view bytes) {
  return Codec::decode<Verdict>("verdict", bytes, fields);
}

}  // namespace shoal::application

#include "host/deployment/deployment.hpp"

#include <algorithm>

#include "host/deployment/fields.hpp"

namespace shoal::deployment {

namespace {

using cluster::Codec;

constexpr std::size_t sha256_digits = 64;
constexpr std::size_t shown_digits = 12;

std::size_t names_bytes(const std::vector<std::string>& types, const std::vector<MessageName>& messages) {
  std::size_t bytes = 0;
  for (const std::string& type : types) bytes += cluster::wire_text_bytes_min + type.size();
  for (const MessageName& name : messages)
    bytes += 2 * cluster::wire_text_bytes_min + name.type.size() + name.message.size();
  return bytes;
}

void check_deployment(const Deployment& read, Codec& in) {
  using Step = Deployment::Step;
  in.require(read.number > 0 && read.number <= number_max, "number", "is out of range");
  in.require(static_cast<std::uint64_t>(read.ended_ms) <= number_max, "ended_ms", "is out of range");
  in.require(static_cast<std::uint64_t>(read.failed_ms) <= number_max, "failed_ms", "is out of range");
  in.require(read.share <= full_share, "share", "is above 100");
  in.require(read.new_file.has_value() == (read.step != Step::steady), "new_file", "does not fit the step");
  in.require(read.old_file || read.step == Step::steady, "old_file", "does not fit the step");
  in.require(!read.old_file || read.old_file != read.new_file, "new_file", "is the old file");
  in.require(!read.old_file || read.old_file != read.former_file, "former_file", "is the old file");
  in.require(read.old_file || !read.former_file, "former_file", "has no successor");
  in.require(read.note.size() <= note_bytes_max, "note", "is too long");
  in.require(names_bytes(read.types, read.removed_messages) <= names_bytes_max, "types", "are too long");
}

void fields(Codec& codec, Deployment& deployment) {
  name_field(codec, deployment.module);
  codec.number("number", deployment.number);
  codec.choice("step", deployment.step, Deployment::Step::switching);
  codec.choice("cause", deployment.cause, Deployment::Cause::refused);
  for (auto* file : {&deployment.old_file, &deployment.new_file, &deployment.former_file})
    codec.optional("file", *file, file_fields);
  codec.number("share", deployment.share);
  losses_field(codec, deployment.allowed);
  codec.number("revision", deployment.revision);
  codec.number("ended_ms", deployment.ended_ms);
  codec.number("crashed_ms", deployment.crashed_ms);
  codec.text("note", deployment.note);
  codec.list("types", deployment.types, cluster::wire_list_max, name_field);
  codec.list("removed_messages", deployment.removed_messages, cluster::wire_list_max, message_fields);
  promotion_fields(codec, deployment.promotion);
  for (FailureRate* rate : {&deployment.baseline, &deployment.suspicion}) {
    codec.number("failures", rate->failures);
    codec.number("turns", rate->turns);
  }
  codec.number("failed_ms", deployment.failed_ms);
  check_deployment(deployment, codec);
}

}  // namespace

std::string File::text() const {
  const std::string hash = sha256.substr(0, shown_digits);
  return version.empty() ? hash : version + " (" + hash + ")";
}

bool is_sha256(std::string_view text) {
  return text.size() == sha256_digits && text.find_first_not_of("0123456789abcdef") == text.npos;
}

std::vector<File> Deployment::files() const {
  std::vector<File> named;
  for (const auto* file : {&old_file, &new_file, &former_file}) {
    if (file->has_value()) named.push_back(**file);
  }
  return named;
}

std::optional<std::uint32_t> Deployment::next_share() const {
  const auto next = std::ranges::upper_bound(promotion.steps, share);
  if (share == 0 || failed_ms != 0 || next == promotion.steps.end()) return std::nullopt;
  return *next;
}

bool fits(const std::vector<std::string>& types) { return names_bytes(types, {}) <= names_bytes_max; }

void trim(Deployment& deployment) {
  deployment.note.resize(std::min(deployment.note.size(), note_bytes_max));
  std::vector<MessageName>& removed = deployment.removed_messages;
  while (!removed.empty() && names_bytes(deployment.types, removed) > names_bytes_max)
    removed.erase(removed.begin());
}

Entry to_entry(const Deployment& deployment) {
  const std::string bytes = Codec::encode(deployment, fields);
  SHOAL_ASSERT(bytes.size() <= entry_bytes_max);
  return {deployment.module, deployment.number, bytes, deployment.types};
}

Result<Deployment> decode_deployment(std::string_view bytes) {
  return Codec::decode<Deployment>("deployment", bytes, fields);
}

}  // namespace shoal::deployment

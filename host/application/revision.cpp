#include "host/application/revision.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "host/deployment/fields.hpp"

namespace shoal::application {
namespace {

using cluster::Codec;
using config::Document;
using deployment::File;
using deployment::Target;

constexpr std::uint64_t revision_number_max = std::uint64_t{1} << 62;  // leaves ample room before overflow

void revision_number(Codec& codec, std::uint64_t& number) {
  codec.number("number", number);
  codec.require(number <= revision_number_max, "number", "is too high");
}

void fields(Codec& codec, Document::Element& element) {
  codec.choice("kind", element.kind, Document::Kind::sink);
  codec.text("name", element.name, Codec::any_size);
  codec.map("keys", element.keys);
}

void fields(Codec& codec, AcceptedFile& file) {
  codec.number("version", file.version);
  codec.list("elements", file.document.elements, cluster::wire_list_max, fields);
}

// The hash becomes part of a path.
void fields(Codec& codec, File& file) {
  codec.text("hash", file.sha256);
  codec.require(file.sha256.empty() || deployment::is_sha256(file.sha256), "hash", "is no SHA-256");
  codec.text("version", file.version);
  revision_number(codec, file.revision);
}

void fields(Codec& codec, Target& target) {
  codec.text("module", target.module);
  codec.element("file", target.file, fields);
  codec.optional("replaces", target.replaces, fields);
  codec.choice("share", target.share, deployment::full_share);
  deployment::losses_field(codec, target.allowed);
  codec.flag("is_rollback", target.is_rollback);
  revision_number(codec, target.since);
  deployment::promotion_fields(codec, target.promotion);
}

// A revision, and the target in it that says how a file is run.
struct Origin {
  const Revision* revision;
  const Target* target;
};

// For each file that the newest revision's targets name, finds the last target that has it as its `file`.
std::vector<Origin> origins_in(const History& history) {
  std::vector<Origin> origins;
  if (history.empty()) return origins;
  const auto add = [&](const std::string& module, const File& file) {
    for (auto revision = history.rbegin(); revision != history.rend(); ++revision) {
      const auto target = std::ranges::find(revision->targets, module, &Target::module);
      if (target != revision->targets.end() && target->file.sha256 == file.sha256 &&
          target->file.revision == file.revision)
        return origins.push_back({&*revision, &*target});
    }
  };
  for (const Target& target : history.back().targets) {
    add(target.module, target.file);
    if (target.replaces) add(target.module, *target.replaces);
  }
  return origins;
}

std::vector<std::string> sorted_once(std::vector<std::string> hashes) {
  std::ranges::sort(hashes);
  hashes.erase(std::unique(hashes.begin(), hashes.end()), hashes.end());
  return hashes;
}

}  // namespace

Result<void> check_versions(const History& history, const cluster::Build& build, std::string_view subject) {
  return history.empty() ? success() : build.check_can_open(history.back().required_version, subject);
}

bool is_too_new(const History& history, const cluster::Build& build) {
  return !history.empty() && history.back().required_version > build.version_max;
}

// Digests and signatures cover these bytes, so a new field depends on the revision's own cluster version,
// never on `Codec::since`.
void revision_fields(Codec& codec, Revision& revision) {
  codec.number("cluster version", revision.cluster_version);
  codec.number("required version", revision.required_version);
  codec.require(revision.cluster_version <= revision.required_version, "required version", "is too low");
  revision_number(codec, revision.number);
  codec.require(revision.number > 0, "number", "is 0");
  if (revision.cluster_version > cluster::this_build().version_max) return;
  codec.number("time", revision.unix_ms);
  codec.text("author", revision.author, Codec::any_size);
  codec.text("note", revision.note, Codec::any_size);
  codec.list("elements", revision.document.elements, cluster::wire_list_max, fields);
  codec.list("targets", revision.targets, cluster::wire_list_max, fields);
  codec.map("definitions", revision.definitions, cluster::wire_list_max, revision_number);
  codec.list("consents", revision.consents);
  codec.optional("accepted file", revision.file, fields);
}

void history_fields(Codec& codec, History& history) {
  codec.list("revisions", history, cluster::wire_list_max, revision_fields);
  const auto disorder = std::ranges::adjacent_find(history, std::greater_equal{}, &Revision::number);
  codec.require(disorder == history.end(), "revisions", "are out of order");
}

std::string encode(const Revision& revision) { return Codec::encode(revision, revision_fields); }

Result<Revision> decode_revision(std::string_view bytes) {
  return Codec::decode<Revision>("revision", bytes, revision_fields, revision_bytes_max);
}

std::string encode_history(const History& history) { return Codec::encode(history, history_fields); }

Result<History> decode_history(std::string_view bytes) {
  return Codec::decode<History>("list of revisions", bytes, history_fields);
}

bool is_uploaded(const Revision& revision, const Target& target) {
  const Document::Element* module = revision.document.find(Document::Kind::module, target.module);
  return module != nullptr && module->keys.contains("sha256");
}

void trim(History& history) {
  if (history.size() <= revisions_kept) return;
  std::set<std::uint64_t> retained;
  for (const Origin& origin : origins_in(history)) retained.insert(origin.revision->number);
  const std::uint64_t first = history[history.size() - revisions_kept].number;
  std::erase_if(history, [&](const Revision& revision) {
    return revision.number < first && !retained.contains(revision.number);
  });
}

std::vector<std::string> target_files(const History& history) {
  std::vector<std::string> hashes;
  for (const auto& [revision, target] : origins_in(history)) {
    if (is_uploaded(*revision, *target)) hashes.push_back(target->file.sha256);
  }
  return sorted_once(std::move(hashes));
}

std::vector<std::string> needed_files(const History& history) {
  std::map<std::string, std::set<std::string>> latest;  // by module
  for (auto revision = history.rbegin(); revision != history.rend(); ++revision) {
    for (const Target& target : revision->targets) {
      std::set<std::string>& files = latest[target.module];
      if (files.size() < files_kept && is_uploaded(*revision, target)) files.insert(target.file.sha256);
    }
  }
  std::vector<std::string> hashes = target_files(history);
  for (const auto& [module, files] : latest) std::ranges::copy(files, std::back_inserter(hashes));
  return sorted_once(std::move(hashes));
}

}  // namespace shoal::application

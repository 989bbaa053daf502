#include "host/application/host_file.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "host/application/defaults.hpp"
#include "host/application/elements.hpp"
#include "host/config/document_text.hpp"
#include "host/config/former_defaults.hpp"

namespace shoal::application {

namespace {

using config::Document;

constexpr std::int64_t decision_retry_ms = 20;
constexpr std::int64_t decision_retry_max_ms = 2'000;
// A reload that cannot be applied for this long is refused. A starting host keeps trying.
constexpr std::int64_t reload_timeout_ms = 60'000;
constexpr std::size_t reloads_max = 16;

bool is_module(const Document::Element& element) { return element.kind == Document::Kind::module; }

// A module that cannot be read counts as the accepted one with the same path, or as absent.
Document readable_part(const OwnFile& file, const std::optional<AcceptedFile>& accepted) {
  Document document;
  for (const Document::Element& element : file.document.elements) {
    if (!is_module(element) || !file.unreadable.contains(element.name)) {
      document.elements.push_back(element);
    } else if (accepted) {
      std::ranges::copy_if(accepted->document.elements, std::back_inserter(document.elements),
                           [&](const Document::Element& earlier) {
                             return is_module(earlier) && earlier.keys.at("path") == element.keys.at("path");
                           });
    }
  }
  return document;
}

// The accepted file's modules are named by their ids.
bool is_same_text(const Document& own, const Document& accepted) {
  const Document file = config::with_defaults_of(own, accepted);
  return std::ranges::equal(file.elements, accepted.elements, [](const auto& one, const auto& other) {
    return one.kind == other.kind && one.keys == other.keys && (is_module(one) || one.name == other.name);
  });
}

Document without_module_hashes(Document document) {
  for (Document::Element& element : document.elements) {
    if (is_module(element)) element.keys.erase("sha256");
  }
  return document;
}

// Whether the file differs from the accepted one only by further modules.
bool only_adds_modules(const OwnFile& file, const std::optional<AcceptedFile>& accepted) {
  if (!accepted) return false;
  Document document = readable_part(file, accepted);
  std::erase_if(document.elements, [&](const Document::Element& one) {
    return is_module(one) &&
           std::ranges::count(accepted->document.elements, one.keys, &Document::Element::keys) == 0;
  });
  return is_same_text(document, accepted->document);
}

std::string lines_of(const std::vector<management::ApplicationChange>& changes) {
  std::string text;
  for (const management::ApplicationChange& change : changes) {
    const char sign = change.action == "add" ? '+' : change.action == "remove" ? '-' : '~';
    text += fmt::format("\n{} {} {}", sign, change.kind, change.name);
    for (const auto& [key, from, to] : change.keys) {
      if (sign == '~') text += fmt::format("  {} {} -> {}", key, from, to);
    }
  }
  return text;
}

}  // namespace

Precedence precedence_of(const OwnFile& file, const std::optional<AcceptedFile>& accepted) {
  if (file.document.elements.empty() && file.version == 0) return Precedence::follow;
  if (!accepted || file.version > accepted->version) return Precedence::apply;
  if (is_same_text(readable_part(file, accepted), accepted->document)) return Precedence::follow;
  return file.version < accepted->version ? Precedence::stale : Precedence::changed;
}

void HostFile::reload(Done done) {
  if (reloads_.size() < reloads_max) reloads_.push_back(std::move(done));
  needs_read_ = is_due_ = true;
  due_ms_ = 0;
  failing_since_ms_.reset();
}

void HostFile::poll(std::int64_t now_ms) {
  now_ms_ = now_ms;
  const Keeper& keeper = *options_.keeper;
  if (!is_due_ && !refusal_ && keeper.is_current() && keeper.head().number >= committed_) is_settled_ = true;
  if (!is_due_ || is_calling_ || now_ms < due_ms_) return;
  if (std::exchange(needs_read_, false)) {
    is_calling_ = true;
    return options_.environment->read_own_file([this](OwnFile file) { take(std::move(file)); });
  }
  if (keeper.is_current()) decide();
  if (!is_due_) poll(now_ms);
}

void HostFile::take(OwnFile file) {
  is_calling_ = false;
  digest_ = digest_of(config::to_toml(file.document));
  text_digest_ = digest_of(config::to_toml(without_module_hashes(file.document)));
  failures_ = file.unreadable;
  file_ = std::move(file);
}

void HostFile::decide() {
  const std::optional<AcceptedFile>& accepted = options_.keeper->newest().file;
  Precedence precedence = precedence_of(*file_, accepted);
  if (precedence == Precedence::follow && accepted && file_->version == accepted->version &&
      decides_durability(file_->document, {options_.keeper->history()}))
    precedence = Precedence::changed;
  if (precedence == Precedence::follow || precedence == Precedence::stale) return end(success());
  if (options_.keeper->history().empty() && !is_settled_) return apply(Change::Care::cold);
  is_calling_ = true;
  gather_statuses(*options_.peers,
                  [this, precedence, head = options_.keeper->head()](const Statuses& statuses) {
                    is_calling_ = false;
                    if (head == options_.keeper->head() && !needs_read_) decide_with(precedence, statuses);
                  });
}

// A file without a higher version is applied only if every member has it, as the only member always does.
// The accepted file may come from a member that lacks a module, such as a gateway, so a module that is only
// added need not be readable on every member.
void HostFile::decide_with(Precedence precedence, const Statuses& statuses) {
  const bool only_adds = only_adds_modules(*file_, options_.keeper->newest().file);
  bool is_cold = !is_settled_;
  bool is_unanimous = true;
  const StatusOf* unknown = nullptr;
  for (const StatusOf& one : statuses) {
    const bool has_file = one.status && !one.status->file_digest.empty();
    if (!has_file && (one.member.is_up || one.status)) unknown = &one;
    if (!has_file) continue;
    is_cold = is_cold && !one.status->is_running;
    is_unanimous = is_unanimous &&
                   (only_adds ? one.status->text_digest == text_digest_ : one.status->file_digest == digest_);
  }
  if (precedence == Precedence::changed && !is_unanimous) return refuse_unless_in_effect();
  if (unknown != nullptr && (precedence == Precedence::changed || unknown->member.is_reachable))
    return end(error(ErrorCode::unavailable, "member {} does not answer", unknown->member.name));
  apply(is_cold && unknown == nullptr ? Change::Care::cold : Change::Care::full);
}

// Only the keys in which the two files differ are applied.
Change HostFile::change_of(Change::Care care) const {
  Change change;
  const Revision& current = options_.keeper->newest();
  change.given = with_accepted_defaults(readable_part(*file_, current.file), current);
  change.edit = [](const Basis& basis, const Document& given) -> Result<Document> {
    const Revision& newest = basis.newest();
    return merged(newest.document, newest.file ? newest.file->document : Document(), given);
  };
  change.file_version = file_->version;
  change.consents = file_->consents;
  change.if_revision = options_.keeper->head().number;
  change.care = care;
  change.author = options_.member;
  change.note =
      file_->version == 0 ? "the host's file" : fmt::format("the host's file, version {}", file_->version);
  return change;
}

void HostFile::apply(Change::Care care) {
  if (care == Change::Care::full && !file_->unreadable.empty())
    return end(error(ErrorCode::refused, file_->unreadable.begin()->second.message));
  is_calling_ = true;
  options_.applies->add(change_of(care), [this](const Result<Applies::Outcome>& outcome) {
    is_calling_ = false;
    if (!outcome) return end(outcome.error());
    failures_.insert(outcome.value().skipped_modules.begin(), outcome.value().skipped_modules.end());
    committed_ = outcome.value().plan.to_revision;
    end(success());
  });
}

// A file that has been edited to match the cluster is harmless.
void HostFile::refuse_unless_in_effect() {
  Change change = change_of(Change::Care::cold);
  change.is_dry_run = true;
  is_calling_ = true;
  options_.applies->add(std::move(change), [this](const Result<Applies::Outcome>& outcome) {
    is_calling_ = false;
    if (!outcome) return end(outcome.error());
    failures_.insert(outcome.value().skipped_modules.begin(), outcome.value().skipped_modules.end());
    const management::ApplicationPlan& plan = outcome.value().plan;
    if (plan.changes.empty()) return end(success());
    end(error(ErrorCode::bad_config,
              "the application in this host's file differs from the one that the other members run: raise "
              "application.version to apply it, use `shoal apply`, or remove the application from the file{}",
              lines_of(plan.changes)));
  });
}

void HostFile::end(const Result<void>& outcome) {
  if (needs_read_) return;  // a reload has overtaken this file
  const ErrorCode code = outcome ? ErrorCode::failed : outcome.error().code;
  if (code == ErrorCode::unavailable || code == ErrorCode::already_exists || code == ErrorCode::overloaded) {
    if (!failing_since_ms_) failing_since_ms_ = now_ms_;
    const std::int64_t failing_ms = now_ms_ - *failing_since_ms_;
    setback_ = outcome.error();
    due_ms_ = now_ms_ + std::min(decision_retry_ms + failing_ms / 4, decision_retry_max_ms);
    if (failing_ms < reload_timeout_ms) return;
    if (!is_settled_) return answer_reloads(outcome);
  }
  is_due_ = false;
  setback_.reset();
  if (!outcome && !is_settled_) refusal_ = error(ErrorCode::bad_config, outcome.error().message);
  answer_reloads(outcome);
}

void HostFile::answer_reloads(const Result<void>& outcome) {
  for (const Done& done : std::exchange(reloads_, {})) done(outcome);
}

std::vector<std::string> HostFile::module_files() const {
  std::vector<std::string> hashes;
  if (!file_) return hashes;
  for (const Document::Element& element : file_->document.elements) {
    if (is_module(element) && element.keys.contains("sha256")) hashes.push_back(text_of(element, "sha256"));
  }
  return hashes;
}

std::string HostFile::staleness() const {
  const std::optional<AcceptedFile>& accepted = options_.keeper->newest().file;
  if (!file_ || precedence_of(*file_, accepted) != Precedence::stale) return "";
  return fmt::format("this host's file has application.version {}, but the cluster has accepted version {}",
                     file_->version, accepted->version);
}

// A failure no longer matters once an operator has loaded a file of that name.
std::vector<Error> HostFile::module_failures() const {
  std::vector<Error> failures;
  for (const auto& [name, why] : failures_) {
    const std::string file = std::filesystem::path(name).filename();
    const Revision& newest = options_.keeper->newest();
    const bool is_loaded = std::ranges::any_of(newest.document.elements, [&](const Document::Element& one) {
      return is_module(one) && std::filesystem::path(text_of(one, "path")).filename() == file &&
             target_of(newest, one.name)->since > committed_;
    });
    if (!is_loaded) failures.push_back(why);
  }
  return failures;
}

}  // namespace shoal::application

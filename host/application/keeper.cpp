#include "host/application/keeper.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "host/application/draft.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::application {

namespace {

constexpr std::int64_t call_retry_ms = 40;
constexpr std::int64_t refresh_retry_ms = 250;
constexpr std::int64_t save_retry_ms = 1'000;
constexpr std::int64_t history_timeout_ms = 5'000;
// An append of a former coordinator may complete after its successor has read the store. The successor
// therefore reads again, at intervals that double.
constexpr std::int64_t refresh_interval_min_ms = 5'000;
constexpr std::int64_t refresh_interval_max_ms = 600'000;

}  // namespace

Keeper::Keeper(Options options)
    : options_(std::move(options)), history_(std::move(options_.saved)), head_(head_of(history_)) {}

const Revision& Keeper::newest() const {
  static const Revision none;
  return history_.empty() ? none : history_.back();
}

void Keeper::poll(std::int64_t now_ms) {
  now_ms_ = now_ms;
  if (!unsaved_.empty() && now_ms >= save_due_ms_) save();
  const auto table = options_.peers->table();
  if (refusal_) return;
  if (!table) return read_before_join();
  const auto entry = std::ranges::find(*table, deployment::revision_entry, &deployment::Entry::module);
  announced_ = entry == table->end() ? std::nullopt : std::optional(entry->bytes);
  const bool is_coordinator = options_.peers->is_coordinator();
  if (is_coordinator != is_leading_) {
    is_leading_ = is_coordinator;
    is_fresh_ = false;
    refresh_interval_ms_ = refresh_interval_min_ms;
  }
  if (is_calling_) return;
  is_leading_ ? lead(entry == table->end() ? 0 : entry->number) : follow();
}

// A raise does not consult the hosts that are waiting to join, so these keep reading the store.
void Keeper::read_before_join() {
  if (options_.store == nullptr || is_calling_ || now_ms_ < refresh_due_ms_) return;
  is_calling_ = true;
  options_.store->read([this](const Result<History>& stored) {
    is_calling_ = false;
    const bool is_over = admits_stored(stored) && has_read_store_;
    setback_ = stored || is_over ? "" : stored.error().message;
    refresh_due_ms_ = now_ms_ + (is_over ? refresh_interval_min_ms : refresh_retry_ms);
  });
}

bool Keeper::admits(const History& history, std::string_view subject) {
  if (const Result<void> checked = check_versions(history, build(), subject); !checked)
    refusal_ = checked.error();
  if (!refusal_ && !history.empty()) options_.activate(history.back().cluster_version);
  return !refusal_;
}

// If the store is damaged, the coordinator's history decides.
bool Keeper::admits_stored(const Result<History>& stored) {
  has_read_store_ = has_read_store_ || stored || stored.error().code == ErrorCode::bad_config;
  return !stored || admits(stored.value(), "the journal");
}

// The first history comes from the coordinator even if the table announces the saved one, because a table
// that was recovered from the coordinator's log may be behind the store.
void Keeper::follow() {
  if (on_announced_)
    std::exchange(on_announced_, {})(error(ErrorCode::unavailable, "the coordinator has changed"));
  if (pulled_ && head_of(*pulled_).announcement() == announced_) {
    adopt(*std::exchange(pulled_, std::nullopt));
    has_synced_ = true;
    setback_.clear();
    damage_.clear();
  }
  const std::optional<deployment::Member> coordinator = options_.peers->coordinator();
  if (is_current() || !announced_ || !coordinator || now_ms_ < call_due_ms_) return;
  is_calling_ = true;
  pull(*coordinator, true, history_, [this](Result<History> pulled) {
    is_calling_ = false;
    call_due_ms_ = now_ms_ + call_retry_ms;
    setback_ = pulled ? "" : pulled.error().message;
    pulled_ = pulled ? std::optional(std::move(pulled).value()) : std::nullopt;
    if (pulled_) admits(*pulled_, "the cluster");
  });
}

void Keeper::pull(const deployment::Member& member, bool is_for_coordinator, History known, Pulled done) {
  std::string request = request_of(Call::history, encode(HistoryRequest{head_of(known), is_for_coordinator}));
  auto on_page = [this, member, is_for_coordinator, known = std::move(known),
                  done = std::move(done)](const Result<std::string>& answer) mutable {
    if (!answer) return done(answer.error());
    Result<HistoryPage> page = decode_page(answer.value());
    if (!page) return done(page.error());
    if (!page.value().continues) known.clear();
    std::ranges::move(page.value().revisions, std::back_inserter(known));
    trim(known);
    if (!page.value().has_more || is_too_new(known, build())) return done(std::move(known));
    pull(member, is_for_coordinator, std::move(known), std::move(done));
  };
  options_.peers->call(member, std::move(request), history_timeout_ms, std::move(on_page));
}

void Keeper::lead(std::uint64_t entry_number) {
  pulled_.reset();
  const bool is_announced = announced_ == head_.announcement();
  if (!is_announced && announced_ != announced_at_refresh_) is_fresh_ = false;
  if (is_fresh_ && is_announced) {
    has_synced_ = true;
    announced_at_refresh_ = announced_;
    if (on_announced_) confirm_commit();
  }
  if (now_ms_ < call_due_ms_) return;
  if (!is_fresh_ || (is_announced && options_.store != nullptr && now_ms_ >= refresh_due_ms_))
    return refresh();
  if (is_announced) return;
  is_calling_ = true;
  options_.peers->propose({deployment::revision_entry, entry_number + 1, head_.announcement(), {}},
                          entry_number, [this](const Result<void>& proposed) {
                            is_calling_ = false;
                            if (proposed) return;
                            call_due_ms_ = now_ms_ + call_retry_ms;
                            setback_ = proposed.error().message;
                          });
}

// Without a store, another coordinator's revision may have displaced the committed one meanwhile.
void Keeper::confirm_commit() {
  const auto own = std::ranges::find(history_, committed_.number, &Revision::number);
  const deployment::Answered done = std::exchange(on_announced_, {});
  if (own != history_.end() && head_of(*own) == committed_) return done(std::string());
  done(error(ErrorCode::unavailable, "the coordinator has changed"));
}

void Keeper::refresh() {
  is_calling_ = true;
  announced_at_refresh_ = announced_;
  if (options_.store == nullptr) return take_stored(History());
  options_.store->read([this](Result<History> stored) { take_stored(std::move(stored)); });
}

// A running cluster never returns to an earlier revision because the store has lost later ones.
void Keeper::take_stored(Result<History> stored) {
  if (!admits_stored(stored)) return;
  if (!stored) return end_refresh(stored.error());
  is_stored_ = !stored.value().empty();
  if (!is_stored_)
    return gather_statuses(*options_.peers, [this](const Statuses& statuses) { adopt_highest(statuses); });
  if (has_synced_ && stored.value().back().number < head_.number) {
    return end_refresh(
        error(ErrorCode::bad_config,
              "the journal's log _application ends at revision {}, but the cluster runs revision "
              "{}: delete that log, and the coordinator writes it again",
              stored.value().back().number, head_.number));
  }
  if (!has_synced_ && options_.admit_revision) {
    if (const Result<void> admitted = options_.admit_revision(stored.value().back().number); !admitted)
      return end_refresh(admitted);
  }
  adopt(std::move(stored).value());
  end_refresh(success());
}

// Of two revisions with the same number, the one that the table announces wins.
void Keeper::adopt_highest(const Statuses& statuses) {
  const auto rank = [this](const Head& head) {
    return std::pair(head.number, head.announcement() == announced_);
  };
  const StatusOf* highest = nullptr;
  bool are_all_here = true;
  for (const StatusOf& one : statuses) {
    if (one.is_silent())
      return end_refresh(error(ErrorCode::unavailable, "member {} does not answer", one.member.name));
    are_all_here = are_all_here && one.member.is_reachable;
    if (one.status && rank(one.status->head) > rank(highest == nullptr ? head_ : highest->status->head))
      highest = &one;
  }
  if (highest != nullptr) {
    return pull(highest->member, false, history_, [this](Result<History> pulled) {
      if (!pulled) return end_refresh(pulled.error());
      if (!admits(pulled.value(), "the cluster")) return;
      adopt(std::move(pulled).value());
      is_calling_ = false;  // the next refresh finds none that is higher
    });
  }
  const std::uint64_t announced =
      announced_ ? parse_number<std::uint64_t>(announced_->substr(0, announced_->find(' '))).value_or(0) : 0;
  if (announced > head_.number && options_.store != nullptr) {
    return end_refresh(
        error(ErrorCode::bad_config,
              "the journal's log _application is empty, but the cluster has had revision {}: "
              "restore the journal from an export, or delete its log _coordinator too, in order "
              "to start from the hosts' files",
              announced));
  }
  if (announced > head_.number && !are_all_here)
    return end_refresh(
        error(ErrorCode::unavailable, "only an unreachable member may have revision {}", announced));
  if (admits(history_, "the cluster")) seed_store();
}

// The journal is new, or has lost its log. The cluster runs even if the revision cannot be stored.
void Keeper::seed_store() {
  if (options_.store == nullptr || history_.empty()) return end_refresh(success());
  store(newest(), 0, [this](const Result<void>& stored) {
    const bool is_transient = !stored && (stored.error().code == ErrorCode::unavailable ||
                                          stored.error().code == ErrorCode::already_exists);
    if (!stored && !is_transient)
      options_.warn(
          fmt::format("revision {} is not in the journal: {}", head_.number, stored.error().message));
    is_stored_ = stored.has_value();
    end_refresh(is_transient ? stored : success());
  });
}

void Keeper::end_refresh(const Result<void>& refreshed) {
  is_calling_ = false;
  const bool is_damaged = !refreshed && refreshed.error().code == ErrorCode::bad_config;
  setback_ = refreshed ? "" : refreshed.error().message;
  if (is_damaged && damage_ != setback_) options_.warn(setback_);
  if (is_damaged || refreshed) damage_ = setback_;
  // A host that has the announced revision can serve it, even if the store cannot.
  is_fresh_ = is_fresh_ || refreshed || (is_damaged && is_current());
  if (!is_fresh_) call_due_ms_ = now_ms_ + refresh_retry_ms;
  refresh_due_ms_ = now_ms_ + (refreshed ? refresh_interval_ms_ : refresh_interval_min_ms);
  refresh_interval_ms_ = std::min(2 * refresh_interval_ms_, refresh_interval_max_ms);
}

Result<std::string> Keeper::serve_history(std::string_view body) {
  SHOAL_TRY(request, decode_history_request(body));
  if (!request.is_for_coordinator) return encode_page(history_, request.after);
  if (is_leading_ && !is_stored_ && request.after.number > head_.number) is_fresh_ = false;
  if (is_leading_ && is_fresh_ && is_current()) return encode_page(history_, request.after);
  return error(ErrorCode::unavailable, "the coordinator has not read the application yet{}{}",
               setback_.empty() ? "" : ": ", setback_);
}

void Keeper::serve_commit(std::string_view body, deployment::Answered done) {
  Result<Revision> decoded = decode_revision(body);
  if (!decoded) return done(decoded.error());
  const Revision& revision = decoded.value();
  if (!is_leading_ || !is_fresh_ || !is_current() || is_calling_ || on_announced_)
    return done(error(ErrorCode::unavailable, "the coordinator is busy with the application"));
  if (std::ranges::count(history_, revision) > 0) return done(std::string());
  if (revision.number != head_.number + 1)
    return done(error(ErrorCode::already_exists, "revision {} has been committed meanwhile", head_.number));
  if (!build().supports(revision.required_version)) {
    return done(error(ErrorCode::unavailable, "member {} runs Shoal {}, which is too old for it",
                      options_.peers->members().front().name, build().release));
  }
  on_announced_ = std::move(done);
  committed_ = head_of(revision);
  is_calling_ = true;
  store(revision, 0, [this, revision](const Result<void>& stored) { end_commit(revision, stored); });
}

// Obtains the uploaded files from the target with the index `module` on, and then appends the revision. A
// file that an earlier revision has introduced may be missing, because the revision may be its repair.
void Keeper::store(Revision revision, std::size_t module, std::function<void(Result<void>)> done) {
  for (; module < revision.targets.size(); ++module) {
    const deployment::Target& target = revision.targets[module];
    if (!is_uploaded(revision, target.module) || (target.since != revision.number && is_stored_)) continue;
    return options_.environment->obtain_file(
        target.file.sha256, [this, revision, module, done = std::move(done)](const Result<void>& obtained) {
          if (!obtained && revision.targets[module].since == revision.number) return done(obtained);
          store(revision, module + 1, done);
        });
  }
  if (options_.store != nullptr) return options_.store->append(std::move(revision), std::move(done));
  History next = history_;
  next.push_back(std::move(revision));
  trim(next);
  done(options_.save(next));
}

void Keeper::end_commit(const Revision& revision, const Result<void>& stored) {
  is_calling_ = false;
  if (!stored) {
    const bool is_behind = stored.error().code == ErrorCode::already_exists;
    is_fresh_ = is_fresh_ && !is_behind && stored.error().code != ErrorCode::unavailable;
    return std::exchange(on_announced_, {})(is_behind ? error(ErrorCode::unavailable, stored.error().message)
                                                      : stored.error());
  }
  options_.activate(revision.cluster_version);
  is_stored_ = options_.store != nullptr;
  History next = history_;
  next.push_back(revision);
  trim(next);
  adopt(std::move(next));
}

// A store that was written again has fewer revisions than this host, which then keeps its own.
void Keeper::adopt(History history) {
  const Head head = head_of(history);
  if (head == head_) return;
  history_ = std::move(history);
  head_ = head;
  // Only a coordinator that starts refuses a store, since a member follows its cluster.
  if (options_.admit_revision) static_cast<void>(options_.admit_revision(head.number));
  save();
}

void Keeper::save() {
  const Result<void> saved = options_.save(history_);
  if (!saved && unsaved_.empty()) options_.warn(saved.error().message);
  unsaved_ = saved ? "" : saved.error().message;
  save_due_ms_ = now_ms_ + save_retry_ms;
}

}  // namespace shoal::application

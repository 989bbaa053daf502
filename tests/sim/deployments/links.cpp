#include "tests/sim/deployments/links.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "shoal/base/assert.hpp"
#include "tests/sim/deployments/host.hpp"
#include "tests/sim/deployments/oracle.hpp"

namespace shoal::sim::deployments {

namespace {

Error no_answer() { return error(ErrorCode::unavailable, "no answer"); }

// Implements RevisionStore::append. `copies` are those of the appending host.
Result<void> commit(Cluster& cluster, const Revision& revision, const std::set<std::string>& copies) {
  History next = cluster.stored_revisions;
  if (cluster.bug == Bug::no_fencing)
    std::erase_if(next, [&](const Revision& stored) { return stored.number >= revision.number; });
  if (!next.empty() && next.back().number + 1 != revision.number)
    return error(ErrorCode::already_exists, "another revision is the last one");
  next.push_back(revision);
  trim(next);
  std::set<std::string> files;
  for (const std::string& sha256 : needed_files(next)) {
    if (cluster.stored_files.contains(sha256) || copies.contains(sha256)) files.insert(sha256);
  }
  std::set<std::string> own;
  for (const Target& target : revision.targets) {
    if (cluster.uploads) own.insert(target.file.sha256);
  }
  if (!std::ranges::includes(files, own)) return error(ErrorCode::not_found, "a file is missing");
  if (cluster.bug != Bug::files_after_commit) cluster.stored_files.insert(files.begin(), files.end());
  cluster.stored_revisions = std::move(next);
  cluster.oracle->on_commit(revision);
  cluster.stored_files = cluster.bug == Bug::eager_collection ? own : files;
  cluster.oracle->on_collection();
  return success();
}

}  // namespace

Host* Cluster::find(std::uint64_t uid) const {
  for (Host* host : members) {
    if (host->links.self.uid == uid) return host;
  }
  return nullptr;
}

Deployment Cluster::deployment(const std::string& module) const {
  const auto found = table.find(module);
  return found == table.end() ? Deployment{module} : decode_deployment(found->second.bytes).value();
}

void Links::later(std::function<void()> event) {
  cluster_.later([&cluster = cluster_, uid = self.uid, event = std::move(event)] {
    if (cluster.find(uid) != nullptr) event();
  });
}

void Links::receive_table() {
  table_.emplace();
  for (const auto& [module, entry] : cluster_.table) table_->push_back(entry);
}

std::uint64_t Links::entry_number(const std::string& module) const {
  const auto found = std::ranges::find(*table_, module, &Entry::module);
  return found == table_->end() ? 0 : found->number;
}

bool Links::reaches(const Member& member) const {
  return member.uid == self.uid || (self.is_reachable && member.is_reachable);
}

bool Links::is_coordinator() const { return usurps || cluster_.members.front()->links.self.uid == self.uid; }

std::optional<Member> Links::coordinator() const {
  return usurps ? self : cluster_.members.front()->links.self;
}

std::vector<Member> Links::members() const {
  std::vector<Member> all{{self.uid, self.name, true, self.is_up}};
  for (const Host* host : cluster_.members) {
    const Member& other = host->links.self;
    if (other.uid != self.uid) all.push_back({other.uid, other.name, reaches(other), other.is_up});
  }
  for (const auto& [uid, member] : cluster_.dead_members) all.push_back(member);
  return all;
}

std::string Links::spoiled(std::string request) const {
  if (cluster_.bug == Bug::none || static_cast<Call>(request.front()) != Call::commit) return request;
  Revision revision = decode_revision(request.substr(1)).value();
  if (cluster_.bug == Bug::raise_in_one_step) revision.cluster_version = revision.required_version;
  if (cluster_.bug == Bug::forgotten_file && revision.note.starts_with("rollback")) revision.file.reset();
  return request_of(Call::commit, encode(revision));
}

// A connection that breaks fails the call before its timeout.
void Links::call(const Member& member, std::string request, std::int64_t timeout_ms, Answered done) {
  const auto waiting = std::make_shared<Answered>(std::move(done));
  const auto end = [&cluster = cluster_, uid = self.uid, waiting](const Result<std::string>& answer) {
    if (*waiting && cluster.find(uid) != nullptr) std::exchange(*waiting, {})(answer);
  };
  cluster_.events.emplace(cluster_.now_ms + std::min<std::int64_t>(timeout_ms, 4'000),
                          [end] { end(no_answer()); });
  const bool is_remote = member.uid != self.uid;
  const Host* callee = cluster_.find(member.uid);
  if (callee == nullptr || !reaches(callee->links.self) || (is_remote && cluster_.is_unlucky(40))) return;
  cluster_.later([&cluster = cluster_, uid = member.uid, request = spoiled(std::move(request)), end] {
    Host* host = cluster.find(uid);
    if (host == nullptr) return;
    host->controller.serve(request, [&cluster, end](const Result<std::string>& answer) {
      if (!cluster.is_unlucky(40)) cluster.later([end, answer] { end(answer); });
    });
  });
}

void Links::propose(Entry entry, std::uint64_t expected, Proposed done) {
  SHOAL_ASSERT(entry.number > expected);
  later([this, entry = std::move(entry), expected, done = std::move(done)] {
    const auto current = cluster_.table.find(entry.module);
    Result<void> result = success();
    if (!self.is_reachable || cluster_.is_unlucky(10)) {
      result = no_answer();
    } else if ((current == cluster_.table.end() ? 0 : current->second.number) != expected) {
      result = error(ErrorCode::already_exists, "another number");
    } else {
      cluster_.oracle->on_entry(entry);
      cluster_.table[entry.module] = entry;
      if (cluster_.is_unlucky(10)) result = no_answer();
    }
    later([done, result] { done(result); });
  });
}

void Links::gather(const std::string& module, Gathered done) {
  std::vector<MemberReport> reports;
  for (const Member& member : members()) {
    if (!member.is_up && member.uid != self.uid) continue;
    reports.push_back({member, std::nullopt});
    if (member.uid == self.uid || (member.is_reachable && !cluster_.is_unlucky(10)))
      reports.back().bytes = encode(cluster_.find(member.uid)->deployer.report(module));
  }
  later([reports = std::move(reports), done = std::move(done)] { done(reports); });
}

void Links::fetch(const std::string& sha256, Fetched done) {
  Result<std::vector<std::byte>> found = error(ErrorCode::not_found, "nobody has it");
  for (const Member& member : members()) {
    if (found) break;
    if (!member.is_reachable || cluster_.is_unlucky(20)) {
      found = no_answer();
    } else if (cluster_.find(member.uid)->disk.copies.contains(sha256)) {
      found = std::vector<std::byte>();
    }
  }
  if (cluster_.stored_files.contains(sha256)) found = std::vector<std::byte>();
  later([found = std::move(found), done = std::move(done)] { done(found); });
}

void Links::read(std::function<void(Result<History>)> done) {
  const Result<History> read =
      cluster_.is_unlucky(10) ? Result<History>(no_answer()) : cluster_.stored_revisions;
  later([read, done = std::move(done)] { done(read); });
}

void Links::append(Revision revision, std::function<void(Result<void>)> done) {
  const auto write = [&cluster = cluster_, revision = std::move(revision), copies = disk_.copies] {
    return commit(cluster, revision, copies);
  };
  if (!cluster_.is_unlucky(5))
    return later(
        [this, write, done = std::move(done)] { later([done, result = write()] { done(result); }); });
  const auto lag_ms = static_cast<std::int64_t>(cluster_.random.below(cluster_.is_unlucky(2) ? 8'000 : 100));
  if (cluster_.is_unlucky(2)) cluster_.events.emplace(cluster_.now_ms + lag_ms, [write] { (void)write(); });
  const Result<void> result = cluster_.bug == Bug::early_announcement ? Result<void>(success()) : no_answer();
  later([result, done = std::move(done)] { done(result); });
}

}  // namespace shoal::sim::deployments

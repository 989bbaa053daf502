#include "host/services/cluster_peers.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <fstream>
#include <span>
#include <variant>

#include "cluster/sharding/protocol/wire.hpp"
#include "host/application/revision.hpp"
#include "host/deployment/deployment.hpp"
#include "host/modules/module_file.hpp"
#include "host/sharding/request_queue.hpp"

namespace shoal::control {

template <>
struct MemberText<sharding::Deployment> {
  static std::string encode(const sharding::Deployment& deployment) { return sharding::encode(deployment); }
  static Result<sharding::Deployment> decode(std::string_view bytes) {
    SHOAL_TRY(message, sharding::decode(bytes));
    auto* deployment = std::get_if<sharding::Deployment>(&message);
    if (deployment == nullptr) return undecodable_call();
    return std::move(*deployment);
  }
};

namespace {

using management::Nothing;

static_assert(deployment::entry_bytes_max == sharding::deployment_bytes_max &&
              deployment::entries_max == sharding::deployments_max);

// The first argument is the number that the proposer expects the module's deployment to have.
constexpr MemberMethod<std::uint64_t, sharding::Deployment, Nothing> propose_call{"propose"};
// Takes a module's id.
constexpr MemberMethod<std::string, Nothing, std::string> report_call{"report"};
// Takes a file's hash and an offset. Fails with `not_found` if the member has no such file.
constexpr MemberMethod<std::string, std::uint64_t, std::string> chunk_call{"chunk"};
// Takes the request of Peers::call, and answers with the result of `encode_answer`.
constexpr MemberMethod<Nothing, std::string, std::string> application_call{"application"};

constexpr std::chrono::milliseconds proposal_timeout{sharding::request_timeout_ms + 2'000};
constexpr std::chrono::milliseconds report_timeout{2'000};
constexpr std::chrono::milliseconds chunk_timeout{5'000};
constexpr std::chrono::milliseconds replication_timeout{2'000};

Error not_joined() {
  return error(ErrorCode::unavailable, "this host has not joined its cluster yet: see /healthz");
}

// Errors that guarantee that the coordinator changed nothing keep their error code.
Error failure_of_proposal(const management::MemberName& coordinator, const Error& cause) {
  if (cause.code != ErrorCode::unavailable && cause.code != ErrorCode::not_found) return cause;
  return error(ErrorCode::unavailable, "coordinator {}: {}", coordinator.text(), cause.message);
}

// The answer to a Peers::call is a 0 and its bytes, or the error's code plus 1 and its message.
std::string encode_answer(const Result<std::string>& answer) {
  if (answer) return std::string(1, '\0') + answer.value();
  return static_cast<char>(static_cast<int>(answer.error().code) + 1) + answer.error().message;
}

Result<std::string> decode_answer(Result<std::string> answer) {
  if (!answer) return error(ErrorCode::unavailable, answer.error().message);
  std::string& body = answer.value();
  if (body.empty()) return error(ErrorCode::unavailable, "");
  const int code =
      std::min<int>(static_cast<unsigned char>(body.front()), static_cast<int>(ErrorCode::unreachable) + 1);
  body.erase(0, 1);
  if (code == 0) return std::move(body);
  return error(static_cast<ErrorCode>(code - 1), std::move(body));
}

deployment::Member member_of(const host_sharding::ShardingView::Member& member) {
  return {member.uid.value, member.name, member.presence == sharding::Presence::reachable,
          member.is_up_or_leaving()};
}

// The last chunk of a file is shorter than `chunk_bytes`.
Result<std::string> read_chunk(const std::filesystem::path& path, std::uint64_t offset) {
  std::ifstream file(path, std::ios::binary);
  std::string chunk(ClusterPeers::chunk_bytes, '\0');
  file.seekg(static_cast<std::streamoff>(offset));
  file.read(chunk.data(), static_cast<std::streamsize>(chunk.size()));
  if (!file && !file.eof())
    return error(ErrorCode::failed, "the member cannot read its copy of the module file");
  chunk.resize(static_cast<std::size_t>(file.gcount()));
  return chunk;
}

}  // namespace

void ClusterPeers::attach(OtherMembers& others) {
  others_ = &others;
  others.serve(propose_call, std::bind_front(&ClusterPeers::serve_proposal, this));
  others.serve(report_call, [this](const std::string& module, Nothing, const auto& respond) {
    post([this, module, respond] { respond(options_.service->report(module)); });
  });
  others.serve(application_call, [this](Nothing, std::string request, const auto& respond) {
    post([this, request = std::move(request), respond] {
      options_.service->serve(
          request, [respond](const Result<std::string>& answer) { respond(encode_answer(answer)); });
    });
  });
  others.serve(chunk_call, std::bind_front(&ClusterPeers::serve_chunk, this));
}

void ClusterPeers::post(std::function<void()> task) {
  {
    const std::lock_guard lock(mutex_);
    tasks_.push_back(std::move(task));
  }
  options_.wake();
}

void ClusterPeers::poll() {
  std::unique_lock lock(mutex_);
  const auto tasks = std::exchange(tasks_, {});
  lock.unlock();
  for (const auto& task : tasks) task();
  for (Committed& each : std::exchange(committed_, {})) {
    const std::uint64_t known = options_.sharding->view()->table->deployment_number(each.version.module);
    if (known >= each.version.number || Clock::now() >= each.deadline) {
      each.done(success());
    } else {
      committed_.push_back(std::move(each));
    }
  }
}

template <class Answer>
management::Callback<Answer> ClusterPeers::in_poll(management::Callback<Answer> done) {
  return [this, done = std::move(done)](Result<Answer> answer) {
    post([done, answer = std::move(answer)]() mutable { done(std::move(answer)); });
  };
}

std::optional<std::vector<deployment::Entry>> ClusterPeers::table() const {
  const auto view = options_.sharding->view();
  if (view->table->version() == sharding::Decision{}) return std::nullopt;
  std::vector<deployment::Entry> entries;
  for (const auto& [module, each] : view->table->deployments())
    entries.push_back({module, each.version.number, each.contents, each.types});
  return entries;
}

bool ClusterPeers::is_coordinator() const {
  const auto view = options_.sharding->view();
  return view->coordinator != cluster::Uid{} && view->coordinator == view->self;
}

std::optional<deployment::Member> ClusterPeers::coordinator() const {
  const auto view = options_.sharding->view();
  const host_sharding::ShardingView::Member* coordinator = view->find(view->coordinator);
  return coordinator == nullptr ? std::nullopt : std::optional(member_of(*coordinator));
}

std::vector<deployment::Member> ClusterPeers::members() const {
  const auto view = options_.sharding->view();
  std::vector<deployment::Member> members{{view->self.value, name_in(*view, view->self).name}};
  for (const host_sharding::ShardingView::Member& member : view->members) {
    const bool is_in =
        member.state <= cluster::MemberState::leaving && member.presence != sharding::Presence::gone;
    if (member.uid != view->self && is_in) members.push_back(member_of(member));
  }
  return members;
}

void ClusterPeers::call(const deployment::Member& member, std::string request, std::int64_t timeout_ms,
                        deployment::Answered done) {
  const auto view = options_.sharding->view();
  if (member.uid == view->self.value) {
    return post([this, request = std::move(request), done = std::move(done)] {
      options_.service->serve(request, [this, done](Result<std::string> answer) {
        post([done, answer = std::move(answer)] { done(answer); });
      });
    });
  }
  application_call.call(others_->calls(), name_in(*view, cluster::Uid{member.uid}), {}, std::move(request),
                        std::chrono::milliseconds(timeout_ms),
                        in_poll<std::string>([done = std::move(done)](Result<std::string> answer) {
                          done(decode_answer(std::move(answer)));
                        }));
}

void ClusterPeers::propose(deployment::Entry entry, std::uint64_t expected, Proposed done) {
  const auto fail = [&](Error why) { post([done, why = std::move(why)] { done(why); }); };
  const sharding::Deployment proposed{
      {std::move(entry.module), entry.number}, std::move(entry.bytes), std::move(entry.types)};
  if (const Result<void> valid = proposed.check(); !valid) return fail(valid.error());
  const auto view = options_.sharding->view();
  if (others_ == nullptr) return fail(not_joined());
  if (view->coordinator == cluster::Uid{})
    return fail(
        error(ErrorCode::unavailable, "this host has not discovered the coordinator yet: see /healthz"));
  const management::MemberName coordinator = name_in(*view, view->coordinator);
  const auto on_answer = [this, coordinator, version = proposed.version,
                          done](const Result<Nothing>& answer) {
    if (!answer) return done(failure_of_proposal(coordinator, answer.error()));
    committed_.push_back({version, Clock::now() + replication_timeout, done});
  };
  propose_call.call(others_->calls(), coordinator, expected, proposed, proposal_timeout,
                    in_poll<Nothing>(on_answer));
}

void ClusterPeers::serve_proposal(std::uint64_t expected, sharding::Deployment proposed,
                                  const MemberResponder<Nothing>& respond) const {
  options_.sharding->requests().add(sharding::DeployRequest{std::move(proposed), expected},
                                    [respond](const Result<sharding::Reply>& reply) {
                                      reply ? respond(Nothing{}) : respond(reply.error());
                                    });
}

void ClusterPeers::gather(const std::string& module, Gathered done) {
  const auto view = options_.sharding->view();
  const auto reports = std::make_shared<std::vector<deployment::MemberReport>>();
  reports->push_back({{view->self.value, name_in(*view, view->self).name}, {}});
  for (const host_sharding::ShardingView::Member& member : view->members) {
    if (member.uid == view->self || !member.is_up_or_leaving()) continue;
    reports->push_back(
        {{member.uid.value, member.name, member.presence == sharding::Presence::reachable}, {}});
  }
  const auto left = std::make_shared<std::size_t>(reports->size());
  const auto complete = [reports, left, done = std::move(done)](std::size_t index,
                                                                std::optional<std::string> bytes) {
    (*reports)[index].bytes = std::move(bytes);
    if (--*left == 0) done(std::move(*reports));
  };
  post([this, module, complete] { complete(0, options_.service->report(module)); });
  for (std::size_t index = 1; index < reports->size(); ++index) {
    const auto on_answer = [complete, index](Result<std::string> answer) {
      const bool is_report = answer && answer.value().size() <= deployment::report_bytes_max;
      complete(index, is_report ? std::optional(std::move(answer).value()) : std::nullopt);
    };
    report_call.call(others_->calls(), name_in(*view, cluster::Uid{(*reports)[index].member.uid}), module, {},
                     report_timeout, in_poll<std::string>(on_answer));
  }
}

// Joining members are asked too, because they may have the file on disk.
void ClusterPeers::fetch(const std::string& sha256, Fetched done) {
  const auto view = options_.sharding->view();
  if (others_ == nullptr || view->find(view->self) == nullptr) return post([done] { done(not_joined()); });
  const auto download = std::make_shared<Download>(Download{sha256, std::move(done), {}});
  for (const deployment::Member& member : members()) {
    if (member.uid != view->self.value) download->untried.push_back(name_in(*view, cluster::Uid{member.uid}));
  }
  post([this, download] { request_chunk(download); });
}

void ClusterPeers::request_chunk(const std::shared_ptr<Download>& download) {
  if (!download->untried.empty()) {
    return chunk_call.call(others_->calls(), download->untried.back(), download->sha256,
                           download->bytes.size(), chunk_timeout,
                           in_poll<std::string>(std::bind_front(&ClusterPeers::on_chunk, this, download)));
  }
  const std::string file = "the module file with hash " + download->sha256;
  download->done(
      download->unanswered.empty()
          ? error(ErrorCode::not_found, "no member has {}", file)
          : error(ErrorCode::unavailable, "{} could not be fetched from {}", file, download->unanswered));
}

void ClusterPeers::on_chunk(const std::shared_ptr<Download>& download, const Result<std::string>& answer) {
  const std::string member = download->untried.back().text();
  std::vector<std::byte>& bytes = download->bytes;
  if (answer) {
    const auto chunk = std::as_bytes(std::span(answer.value()));
    // Growing a large buffer would stall the control thread. Reserved pages cost nothing until they are used.
    if (chunk.size() == chunk_bytes) bytes.reserve(application::file_bytes_max);
    bytes.insert(bytes.end(), chunk.begin(), chunk.end());
    download->hash.add(answer.value());
    if (chunk.size() == chunk_bytes && bytes.size() <= modules::module_file_bytes_max)
      return request_chunk(download);
    if (download->hash.finish() == download->sha256) return download->done(std::move(bytes));
    spdlog::warn("the copy of module file {} at member {} does not match its hash, and is not used",
                 download->sha256, member);
  } else if (answer.error().code != ErrorCode::not_found) {
    download->unanswered = member + ": " + answer.error().message;
  }
  bytes.clear();
  download->hash = {};
  download->untried.pop_back();
  request_chunk(download);
}

// The file is read on the member-calls thread.
void ClusterPeers::serve_chunk(std::string sha256, std::uint64_t offset,
                               const MemberResponder<std::string>& respond) {
  if (!deployment::is_sha256(sha256) || offset > modules::module_file_bytes_max)
    return respond(undecodable_call());
  post([this, sha256 = std::move(sha256), offset, respond] {
    respond.compute([path = options_.service->file(sha256), offset]() -> Result<std::string> {
      if (!path) return error(ErrorCode::not_found, "");
      return read_chunk(*path, offset);
    });
  });
}

}  // namespace shoal::control

#include "host/application/calls.hpp"

#include <algorithm>
#include <memory>
#include <span>
#include <utility>

#include "host/deployment/fields.hpp"
#include "host/modules/module_file.hpp"

namespace shoal::application {

namespace {

constexpr std::size_t page_bytes = 1024 * 1024;  // no revision is added to a page of this size

void write_head(const Head& head, deployment::FieldWriter& out) {
  out.number(head.number);
  out.text(head.digest);
}

Head read_head(deployment::FieldReader& in) {
  return {in.number<std::uint64_t>("revision"), in.text("digest")};
}

Result<void> check_end(deployment::FieldReader& in) {
  in.require(in.at_end(), "the end", "is followed by more bytes");
  if (in.ok()) return success();
  return error(ErrorCode::invalid_argument, "a member sent an invalid message: {}", in.error());
}

}  // namespace

std::string request_of(Call call, std::string_view body) {
  return std::string(1, static_cast<char>(call)).append(body);
}

std::string digest_of(std::string_view bytes) { return modules::sha256_of(std::as_bytes(std::span(bytes))); }

Head head_of(const Revision& revision) { return {revision.number, digest_of(encode(revision))}; }

Head head_of(const History& history) { return history.empty() ? Head{} : head_of(history.back()); }

std::string encode(const MemberStatus& status) {
  deployment::FieldWriter out;
  write_head(status.head, out);
  out.choice(status.is_running);
  out.number(status.applied);
  out.text(status.waits_for);
  out.text(status.file_digest);
  out.text(status.text_digest);
  out.list(std::vector(status.types.begin(), status.types.end()), [&](const auto& type) {
    out.text(type.first);
    out.text(type.second.module);
    out.number(type.second.shards);
    out.text(type.second.partitioner);
    out.number(type.second.entities_max);
  });
  out.texts(status.running_modules);
  out.texts(status.failed_modules);
  return out.bytes();
}

Result<MemberStatus> decode_status(std::string_view bytes) {
  deployment::FieldReader in(bytes);
  MemberStatus status{read_head(in),        in.flag("is_running"),  in.number<std::uint64_t>("applied"),
                      in.text("waits_for"), in.text("file_digest"), in.text("text_digest")};
  const auto types = in.list("types", cluster::wire_list_max, [&] {
    return RunningTypes::value_type{in.name("type"),
                                    {in.text("module"), in.number<std::uint32_t>("shards"),
                                     in.text("partitioner"), in.number<std::uint64_t>("entities")}};
  });
  status.types.insert(types.begin(), types.end());
  const auto name = &RunningTypes::value_type::first;
  in.require(std::ranges::equal(types, status.types, {}, name, name), "types", "are not in order");
  for (auto* modules : {&status.running_modules, &status.failed_modules})
    *modules = in.list("modules", cluster::wire_list_max, [&] { return in.name("module"); });
  SHOAL_TRYV(check_end(in));
  return status;
}

std::string encode(const HistoryRequest& request) {
  deployment::FieldWriter out;
  write_head(request.after, out);
  out.choice(request.is_for_coordinator);
  return out.bytes();
}

Result<HistoryRequest> decode_history_request(std::string_view bytes) {
  deployment::FieldReader in(bytes);
  HistoryRequest request{read_head(in), in.flag("is_for_coordinator")};
  SHOAL_TRYV(check_end(in));
  return request;
}

std::string encode_page(const History& history, const Head& after) {
  auto next = std::ranges::find(history, after.number, &Revision::number);
  const bool continues = next != history.end() && head_of(*next) == after;
  next = continues ? next + 1 : history.begin();
  std::vector<std::string> revisions;
  for (std::size_t bytes = 0; next != history.end() && bytes < page_bytes; ++next)
    bytes += revisions.emplace_back(encode(*next)).size();
  deployment::FieldWriter out;
  out.choice(continues);
  out.choice(next != history.end());
  out.list(revisions, [&](const std::string& revision) { out.blob(revision); });
  return out.bytes();
}

Result<HistoryPage> decode_page(std::string_view bytes) {
  deployment::FieldReader in(bytes);
  HistoryPage page{in.flag("continues"), in.flag("has_more")};
  const auto revisions = in.list("revisions", cluster::wire_list_max, [&] { return in.blob("revision"); });
  in.require(!page.has_more || !revisions.empty(), "revisions", "are missing");
  SHOAL_TRYV(check_end(in));
  for (const std::string& encoded : revisions) {
    SHOAL_TRY(revision, decode_revision(encoded));
    page.revisions.push_back(std::move(revision));
  }
  return page;
}

std::string encode(const Candidate& candidate) {
  deployment::FieldWriter out;
  out.blob(encode(candidate.revision));
  out.choice(candidate.checks_topics);
  out.choice(candidate.tolerates_missing_paths);
  return out.bytes();
}

Result<Candidate> decode_candidate(std::string_view bytes) {
  deployment::FieldReader in(bytes);
  SHOAL_TRY(revision, decode_revision(in.blob("revision")));
  Candidate candidate{std::move(revision), in.flag("checks_topics"), in.flag("tolerates_missing_paths")};
  SHOAL_TRYV(check_end(in));
  return candidate;
}

void call_all(deployment::Peers& peers, const std::function<std::string(bool is_self)>& request,
              std::int64_t timeout_ms, std::function<void(std::vector<MemberAnswer>)> done) {
  struct Gathering {
    std::vector<MemberAnswer> answers;
    std::function<void(std::vector<MemberAnswer>)> done;
    std::size_t left = 0;
  };
  const auto gathering = std::make_shared<Gathering>(Gathering{{}, std::move(done)});
  for (deployment::Member& member : peers.members())
    gathering->answers.push_back({std::move(member), error(ErrorCode::unreachable, "it is unreachable")});
  for (std::size_t index = 0; index < gathering->answers.size(); ++index) {
    const deployment::Member& member = gathering->answers[index].member;
    if (index > 0 && !member.is_reachable) continue;
    ++gathering->left;
    peers.call(member, request(index == 0), timeout_ms, [gathering, index](Result<std::string> answer) {
      gathering->answers[index].bytes = std::move(answer);
      if (--gathering->left == 0) gathering->done(std::move(gathering->answers));
    });
  }
}

void gather_statuses(deployment::Peers& peers, std::function<void(const Statuses&)> done) {
  const auto decode = [done = std::move(done)](const std::vector<MemberAnswer>& answers) {
    Statuses statuses;
    for (const MemberAnswer& answer : answers) {
      statuses.push_back({answer.member, std::nullopt});
      if (!answer.bytes) continue;
      if (auto status = decode_status(answer.bytes.value()))
        statuses.back().status = std::move(status).value();
    }
    done(statuses);
  };
  call_all(
      peers, [](bool) { return request_of(Call::status); }, call_timeout_ms, decode);
}

}  // namespace shoal::application

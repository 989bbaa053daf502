#include "host/application/calls.hpp"

#include <algorithm>
#include <memory>
#include <span>
#include <utility>

#include "host/config/former_defaults.hpp"
#include "host/deployment/fields.hpp"
#include "host/modules/module_file.hpp"

namespace shoal::application {

namespace {

using cluster::Codec;

constexpr std::size_t page_bytes = 1024 * 1024;  // no revision is added to a page of this size

void fields(Codec& codec, Head& head) {
  codec.number("revision", head.number);
  codec.text("digest", head.digest);
}

void fields(Codec& codec, RunningType& type) {
  codec.text("module", type.module);
  codec.number("shards", type.shards);
  codec.text("partitioner", type.partitioner);
  codec.number("entities", type.entities_max);
  if (!codec.since(2)) return;
  codec.flag("has parked", type.has_parked);
  codec.flag("is suspended", type.is_suspended);
  if (codec.since(config::default_durability_version)) codec.flag("has state", type.has_state);
}

void fields(Codec& codec, MemberStatus& status) {
  fields(codec, status.head);
  codec.flag("is_running", status.is_running);
  codec.number("applied", status.applied);
  codec.note("waits_for", status.waits_for);
  codec.text("file_digest", status.file_digest);
  codec.text("text_digest", status.text_digest);
  codec.map("types", status.types, cluster::wire_list_max, fields);
  for (auto* modules : {&status.running_modules, &status.failed_modules})
    codec.list("modules", *modules, cluster::wire_list_max, deployment::name_field);
  codec.text("release", status.build.release);
  codec.number("lowest version", status.build.version_min);
  codec.number("highest version", status.build.version_max);
  if (codec.since(3)) codec.map("doubts", status.doubts, deployment::entries_max);
}

void fields(Codec& codec, HistoryRequest& request) {
  fields(codec, request.after);
  codec.flag("is_for_coordinator", request.is_for_coordinator);
}

void fields(Codec& codec, HistoryPage& page) {
  codec.flag("continues", page.continues);
  codec.flag("has_more", page.has_more);
  history_fields(codec, page.revisions);
  codec.require(!page.has_more || !page.revisions.empty(), "revisions", "are missing");
}

void fields(Codec& codec, Candidate& candidate) {
  codec.element("revision", candidate.revision, revision_fields);
  codec.flag("checks_topics", candidate.checks_topics);
  codec.flag("tolerates_missing_paths", candidate.tolerates_missing_paths);
}

}  // namespace

std::string request_of(Call call, std::string_view body) {
  return std::string(1, static_cast<char>(call)).append(body);
}

std::string digest_of(std::string_view bytes) { return modules::sha256_of(std::as_bytes(std::span(bytes))); }

Head head_of(const Revision& revision) { return {revision.number, digest_of(encode(revision))}; }

Head head_of(const History& history) { return history.empty() ? Head{} : head_of(history.back()); }

std::string encode(const MemberStatus& status) { return Codec::encode(status, fields); }

Result<MemberStatus> decode_status(std::string_view bytes) {
  return Codec::decode<MemberStatus>("status", bytes, fields);
}

std::string encode(const HistoryRequest& request) { return Codec::encode(request, fields); }

Result<HistoryRequest> decode_history_request(std::string_view bytes) {
  return Codec::decode<HistoryRequest>("history request", bytes, fields);
}

std::string encode(const Candidate& candidate) { return Codec::encode(candidate, fields); }

Result<Candidate> decode_candidate(std::string_view bytes) {
  return Codec::decode<Candidate>("candidate", bytes, fields);
}

std::string encode_page(const History& history, const Head& after) {
  auto next = std::ranges::find(history, after.number, &Revision::number);
  const bool continues = next != history.end() && head_of(*next) == after;
  next = continues ? next + 1 : history.begin();
  HistoryPage page{continues};
  for (std::size_t bytes = 0; next != history.end() && bytes < page_bytes; ++next)
    bytes += Codec::encoded_bytes(page.revisions.emplace_back(*next), revision_fields);
  page.has_more = next != history.end();
  return Codec::encode(page, fields);
}

Result<HistoryPage> decode_page(std::string_view bytes) {
  return Codec::decode<HistoryPage>("page of revisions", bytes, fields);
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

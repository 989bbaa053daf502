#include "host/features/diagnostics/overview/gathering.hpp"

#include <atomic>
#include <cstddef>

#include "host/api/json_codec.hpp"
#include "host/api/problem_document.hpp"

namespace shoal::management {
namespace {

Result<std::string> body_of_answer(Result<MemberAnswer> answer) {
  SHOAL_TRY(reply, std::move(answer));
  if (reply.status == 200) return std::move(reply.body);
  const Result<Problem> refusal = read_reply<Problem>(reply.body);
  if (reply.status != 404 && refusal) return error(ErrorCode::failed, refusal.value().detail);
  return error(ErrorCode::failed, "it runs an older version of Shoal");
}

}  // namespace

void ask_members(ShardsApi& shards, std::string_view target, const std::function<MemberReply()>& own,
                 std::function<void(MemberReplies)> done) {
  struct Pending {
    MemberReplies replies;
    std::atomic<std::size_t> outstanding{0};
    std::function<void(MemberReplies)> done;
  };
  const Result<std::vector<MemberName>> found = shards.members();
  if (!found || found.value().empty()) return done({own()});
  const std::vector<MemberName>& members = found.value();
  const auto pending = std::make_shared<Pending>();
  for (const MemberName& member : members) pending->replies.push_back({member, std::string()});
  pending->outstanding = members.size();
  pending->done = std::move(done);
  for (std::size_t index = 0; index < members.size(); ++index) {
    shards.call(members[index], {"GET", std::string(target)}, member_reply_timeout,
                [pending, index](Result<MemberAnswer> answer) {
                  pending->replies[index].body = body_of_answer(std::move(answer));
                  if (pending->outstanding.fetch_sub(1) == 1) pending->done(std::move(pending->replies));
                });
  }
}

}  // namespace shoal::management

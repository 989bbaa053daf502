// The handlers for /v1/dead-letters. The list of recent dead letters is merged from those of the members.

#include "host/api/dead_letters.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "host/api/json_codec.hpp"
#include "host/api/pending_letters.hpp"
#include "host/features/dead_letters/routes/dead_letter_routes.hpp"
#include "host/http/forwarding.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::management {
namespace {

// Each host numbers its own dead letters, so a cursor maps each member's uid to the last number seen. Its
// text is "UID-NUMBER.UID-NUMBER". A host outside a cluster has the uid 0, which is omitted.
using LetterCursor = std::map<std::uint64_t, std::uint64_t>;

Result<LetterCursor> read_cursor(std::string_view text) {
  LetterCursor cursor;
  for (;;) {
    const std::string_view part = text.substr(0, text.find('.'));
    const std::size_t dash = part.find('-');
    const bool has_uid = dash != std::string_view::npos;
    const auto uid = parse_number<std::uint64_t>(has_uid ? part.substr(0, dash) : "0");
    const auto number = parse_number<std::uint64_t>(has_uid ? part.substr(dash + 1) : part);
    if (!uid || !number)
      return error(ErrorCode::invalid_argument, R"("after" must be 0, or the "last" of an earlier reply)");
    cursor[*uid] = *number;
    if (part.size() == text.size()) return cursor;
    text.remove_prefix(part.size() + 1);
  }
}

std::string cursor_text(const LetterCursor& cursor) {
  std::string text;
  for (const auto& [uid, number] : cursor) {
    if (!text.empty()) text += '.';
    text += uid == 0 ? std::to_string(number) : fmt::format("{}-{}", uid, number);
  }
  return text;
}

class DeadLetterMerger : public Merger {
 public:
  // A member that does not answer keeps its place in `cursor`.
  DeadLetterMerger(DeadLetterQuery query, LetterCursor cursor)
      : query_(std::move(query)), cursor_(std::move(cursor)) {}

  Result<void> add(const MemberName& member, std::string_view reply) override {
    SHOAL_TRY(part, read_reply<DeadLetterList>(reply));
    SHOAL_TRY(last, read_cursor(part.last));
    cursor_[member.uid] = last.begin()->second;
    merged_.missed += part.missed;
    for (DeadLetter& letter : part.dead_letters) {
      letter.host = member.name;
      merged_.dead_letters.push_back(std::move(letter));
    }
    has_reply_ = true;
    return success();
  }

  std::optional<std::string> merged(std::vector<UnansweredMember> unanswered) override {
    if (!has_reply_) return std::nullopt;
    std::vector<DeadLetter>& letters = merged_.dead_letters;
    std::ranges::stable_sort(letters, {}, &DeadLetter::time_ms);
    if (!query_.after && letters.size() > query_.limit)
      letters.erase(letters.begin(), letters.end() - static_cast<std::ptrdiff_t>(query_.limit));
    merged_.last = cursor_text(cursor_);
    merged_.unanswered = std::move(unanswered);
    return write_json(value_of(merged_));
  }

 private:
  DeadLetterQuery query_;
  LetterCursor cursor_;
  DeadLetterList merged_;
  bool has_reply_ = false;
};

struct LetterHost {
  ShardsApi& shards;
  FindCluster cluster;
  ReadDeadLetters dead_letters;
};

Handling list_dead_letters(const LetterHost& host, const DeadLetterQuery& query, const RouteCall& call) {
  Result<LetterCursor> read = query.after ? read_cursor(*query.after) : LetterCursor();
  if (!read) return call.refuse(read.error());
  LetterCursor& cursor = read.value();
  const auto run_here = [&] {
    const Result<ClusterApi*> cluster = host.cluster();
    const std::uint64_t uid = call.asker == Asker::member && cluster ? cluster.value()->view()->self.uid : 0;
    DeadLetterPage page =
        host.dead_letters(query.after ? std::optional(cursor[uid]) : std::nullopt, query.limit);
    return answer(call.context.response<DeadLetterList>(
        DeadLetterList{std::move(page.dead_letters), cursor_text({{uid, page.last}}), page.missed}));
  };
  const Result<std::vector<MemberName>> members = host.shards.members();
  if (!members) return call.refuse(members.error());
  LetterCursor of_members = cursor;
  std::erase_if(of_members, [&members](const auto& entry) {
    return std::ranges::count(members.value(), entry.first, &MemberName::uid) == 0;
  });
  return at_all_members(host.shards, call, std::make_shared<DeadLetterMerger>(query, of_members), run_here);
}

template <class In, class Out>
void add_pending_letters_route(RouteTable& routes, PendingLettersApi& pending,
                               const Endpoint<In, Out>& endpoint,
                               void (PendingLettersApi::*serve)(In, Callback<Out>)) {
  routes.add(endpoint, [&pending, serve](const In& request, const Responder<Out>& responder) {
    (pending.*serve)(request, responder.callback());
  });
}

}  // namespace

void add_dead_letter_routes(RouteTable& routes, const ReadDeadLetters& recent, PendingLettersApi& pending,
                            const FindCluster& find_cluster) {
  routes.begin_section(Section::dead_letters);
  const LetterHost host{routes.shards(), find_cluster, recent};
  routes.add_plain(endpoints::list_dead_letters, [host](const DeadLetterQuery& query, const RouteCall& call) {
    return list_dead_letters(host, query, call);
  });
  add_pending_letters_route(routes, pending, endpoints::scan_letters, &PendingLettersApi::scan);
  add_pending_letters_route(routes, pending, endpoints::scan_letter_bodies, &PendingLettersApi::scan_bodies);
  add_pending_letters_route(routes, pending, endpoints::replay_letters, &PendingLettersApi::replay);
  add_pending_letters_route(routes, pending, endpoints::discard_letters, &PendingLettersApi::discard);
}

}  // namespace shoal::management

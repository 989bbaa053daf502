#include "host/engine/shard_tables/tell_failures.hpp"

#include "host/engine/messages/stored_message.hpp"
#include "journal/fields.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t failure_text_bytes_max = 4'096;

}  // namespace

std::optional<std::vector<TellFailure>> decode_tell_failures(std::string_view body) {
  std::vector<TellFailure> failures;
  for (journal::FieldReader fields(body); !fields.at_end();) {
    TellFailure failure{.number = fields.number()};
    failure.reason = reason_named(fields.text()).value_or(DeadLetterReason::turn_failed);
    failure.error = fields.text();
    failure.module = fields.text();
    if (!fields.ok() || (!failures.empty() && failure.number <= failures.back().number)) return std::nullopt;
    failures.push_back(std::move(failure));
  }
  return failures;
}

void TellFailures::add(const TellMark& tell, const TellFailure& failure) {
  FieldAppender fields(encoded_[{tell.source, tell.peer_shard}][failure.number]);
  fields.put(failure.number);
  journal::put_text(fields, name_of(failure.reason));
  journal::put_text(fields, std::string_view(failure.error).substr(0, failure_text_bytes_max));
  journal::put_text(fields, std::string_view(failure.module).substr(0, failure_text_bytes_max));
}

void TellFailures::confirm(const TellMark& tell) {
  const auto found = encoded_.find({tell.source, tell.peer_shard});
  if (found == encoded_.end()) return;
  found->second.erase(found->second.begin(), found->second.lower_bound(tell.first_pending));
  if (found->second.empty()) encoded_.erase(found);
}

bool TellFailures::is_full(const TellMark& tell) const {
  const auto found = encoded_.find({tell.source, tell.peer_shard});
  return found != encoded_.end() && found->second.size() >= tell_failures_max;
}

std::string TellFailures::report(ShardId sender, TellMark& acknowledgement) const {
  std::string body;
  const auto found = encoded_.find({acknowledgement.source, sender});
  if (found == encoded_.end()) return body;
  for (const auto& [number, bytes] : found->second) {
    if (number >= acknowledgement.number) break;
    if (body.size() >= tell_failure_bytes_max) {
      acknowledgement.number = number;
      acknowledgement.again = true;
      break;
    }
    body += bytes;
  }
  return body;
}

}  // namespace shoal::engine

#include "host/command/tell_many.hpp"

#include <algorithm>
#include <atomic>
#include <future>
#include <iostream>
#include <list>
#include <mutex>

#include "host/api/json_codec.hpp"
#include "host/api/listing.hpp"
#include "host/api/percent.hpp"
#include "host/api/types.hpp"
#include "host/command/entity_pages.hpp"
#include "host/command/long_task.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/terminal_text.hpp"
#include "host/process/exit_code.hpp"
#include "host/process/random_number.hpp"
#include "shoal/base/files.hpp"
#include "shoal/base/shell_word.hpp"

namespace shoal::command {
namespace {

using RecipientIds = std::vector<std::string>;

constexpr std::size_t recipients_max = 10'000'000;
constexpr std::size_t id_file_bytes_max = 1024 * 1024 * 1024;
constexpr std::size_t previewed_ids_max = 5;
constexpr std::chrono::seconds recipient_page_timeout{30};  // a page may wait 10 s for a busy entity

Result<void> check_recipient_count(const RecipientIds& ids) {
  if (ids.size() <= recipients_max) return success();
  return error(ErrorCode::failed, "there are more than {} entities: address them in parts", recipients_max);
}

// A tell creates its entity, so a row of a table must not pass for an id.
Result<std::string> read_id_line(std::string_view line, bool is_first) {
  constexpr std::string_view punctuation = "\",;#`|";
  std::string plain;
  for (const char symbol : line.substr(0, 3 * SHOAL_ENTITY_ID_BYTES_MAX)) {
    const auto byte = static_cast<unsigned char>(symbol);
    const bool is_plain = byte > ' ' && byte < 0x7f && punctuation.find(symbol) == std::string_view::npos;
    plain += is_plain ? std::string(1, symbol) : fmt::format("%{:02X}", byte);
  }
  if (!line.starts_with(plain)) {
    return error(
        ErrorCode::failed,
        "put one id on each line, in ASCII, without quotes, columns or comments, and not as UTF-16. If this "
        "line is an id, percent-encode it: write it as {:.200}",
        plain);
  }
  if (is_first && (line == "id" || line == "ID" || line == "Id" || line.ends_with("_id")))
    return error(ErrorCode::failed, "'{}' looks like a header: remove it, or percent-encode its first letter",
                 line);
  std::string id = management::percent_decode_leniently(line);
  if (id.size() > SHOAL_ENTITY_ID_BYTES_MAX) return error(ErrorCode::failed, "the id exceeds 1,024 bytes");
  return id;
}

Result<RecipientIds> read_id_file(const std::string& file) {
  SHOAL_TRY(text, read_text_file(file == "-" ? "/dev/stdin" : file, id_file_bytes_max, FileKind::any));
  RecipientIds ids;
  std::string_view rest = text;
  for (std::size_t number = 1; !rest.empty(); ++number) {
    std::string_view line = rest.substr(0, rest.find_first_of("\r\n"));
    rest.remove_prefix(line.size());
    rest.remove_prefix(rest.starts_with("\r\n") ? 2 : std::min<std::size_t>(rest.size(), 1));
    line.remove_prefix(std::min(line.size(), line.find_first_not_of(" \t")));
    line = line.substr(0, line.find_last_not_of(" \t") + 1);
    if (line.empty()) continue;
    auto id = read_id_line(line, ids.empty());
    if (!id) return error(ErrorCode::failed, "nothing was sent: line {}: {}", number, id.error().message);
    ids.push_back(std::move(id).value());
    SHOAL_TRYV(check_recipient_count(ids));
  }
  return ids;
}

Result<RecipientIds> list_recipients(Client client, const std::string& type, const Recipients& recipients) {
  client.idempotency_key.clear();
  client.timeout = std::max<std::chrono::milliseconds>(client.timeout, recipient_page_timeout);
  LongTask task(client);
  task.set_resume_advice("nothing was sent");
  management::ListingRequest request;
  request.type = type;
  request.where = recipients.conditions;
  RecipientIds ids;
  SHOAL_TRYV(for_each_id_page(task, request, [&](const RecipientIds& page) {
    ids.insert(ids.end(), page.begin(), page.end());
    task.progress(fmt::format("found {} entities", ids.size()));
    return check_recipient_count(ids);
  }));
  return ids;
}

// A token that may only call cannot list the messages. The first tell checks the name in any case.
Result<void> check_message_name(Client client, const management::TellRequest& message) {
  client.idempotency_key.clear();
  const auto type = client.call(endpoints::list_messages, {message.type});
  if (!type && type.error().http_status == 404) return Error(type.error());
  if (!type) return success();
  std::string names;
  for (const management::MessageInfo& known : type.value().value.messages) {
    if (known.name == message.message) return success();
    names += (names.empty() ? "; it has: " : ", ") + known.name;
  }
  return error(ErrorCode::failed, "type {} has no message '{}'{}", message.type, message.message, names);
}

Exit preview_recipients(const Client& client, const RecipientIds& ids) {
  std::string text = fmt::format("preview: {} entities", ids.size());
  for (std::size_t index = 0; index < std::min(ids.size(), previewed_ids_max); ++index)
    text += (index == 0 ? ": " : " ") + management::percent_encode(ids[index]);
  text += ids.size() > previewed_ids_max ? " ...\n" : "\n";
  std::cout << client.in_format({text}, fmt::format(R"({{"dry_run":true,"entities":{}}})", ids.size())).page;
  return error(ErrorCode::failed, "nothing was sent: add --yes to do this");
}

// Each thread has a connection, and sends one tell at a time.
class ManyTells {
 public:
  ManyTells(const Client& client, const management::TellRequest& message, const RecipientIds& ids)
      : client_(client), message_(message), ids_(ids), task_(client) {}

  Exit run(std::size_t concurrency) {
    const std::string advice = fmt::format(
        "to send the message only where it has not taken effect, repeat the command with --key {}",
        shell_word(client_.idempotency_key));
    task_.set_resume_advice(advice);
    // The first tell goes alone, so that a wrong message or token is refused only once.
    if (!ids_.empty()) send(client_, ids_[next_++]);
    if (is_refused_) return error(cause_.code, "nothing was sent: {}", cause_.message);
    std::list<std::future<void>> senders;
    while (senders.size() < std::min(concurrency, ids_.size()))
      senders.push_back(std::async(std::launch::async, [this] { send_rest(); }));
    for (const std::future<void>& sender : senders) {
      while (sender.wait_for(std::chrono::milliseconds(100)) != std::future_status::ready) {
        const std::lock_guard lock(mutex_);
        if (task_.is_interrupted()) stop(error(ErrorCode::failed, "interrupted"));
        task_.progress(fmt::format("told {} of {} entities", told_.load(), ids_.size()));
      }
    }
    const std::size_t unconfirmed = ids_.size() - told_ - failed_;
    std::cout << client_
                     .in_format({fmt::format("{} told, {} failed, {} unconfirmed\n", told_.load(), failed_,
                                             unconfirmed)},
                                fmt::format(R"({{"told":{},"failed":{},"unconfirmed":{}}})", told_.load(),
                                            failed_, unconfirmed))
                     .page;
    if (failed_ + unconfirmed == 0) return process::exit_ok;
    return error(cause_.code, "{}\n{}", cause_.message, advice);
  }

 private:
  void send_rest() {
    Client own = client_;
    own.drop_connection();
    for (std::size_t index = next_++; index < ids_.size() && !is_stopped_; index = next_++)
      send(own, ids_[index]);
  }

  void send(const Client& client, const std::string& id) {
    management::TellRequest request = message_;
    request.id = id;
    const auto give_up_at = std::chrono::steady_clock::now() + LongTask::retry_period_default;
    for (bool is_retry = false; !is_stopped_; is_retry = true, task_.pause()) {
      const auto reply = client.call(endpoints::tell_entity, request);
      const unsigned status = reply ? 200 : reply.error().http_status;
      if (status != 0) has_answered_ = true;
      if (reply || status == 410) {  // 410: an earlier attempt has run
        ++told_;
        return;
      }
      const bool may_pass =
          status == 409 || status == 429 || LongTask::is_transient(reply.error(), has_answered_);
      const std::lock_guard lock(mutex_);
      if (status == 422 || status == 500) return note_failure(id, reply.error());
      if (task_.is_interrupted()) return stop(error(ErrorCode::failed, "interrupted"));
      is_refused_ = next_ == 1 && !is_retry && !may_pass && status >= 400 && status < 500;
      if (!may_pass || std::chrono::steady_clock::now() >= give_up_at)
        return stop(error(reply.error().code, "entity {}: {}", management::percent_encode(id),
                          reply.error().message));
      task_.progress("retrying: " + reply.error().message);
    }
  }

  // These two functions require the lock.
  void note_failure(const std::string& id, const CallError& failure) {
    ++failed_;
    const std::string shown = management::percent_encode(id);
    if (client_.format == Format::text) return report(fmt::format("entity {}: {}", shown, failure.message));
    std::cout << fmt::format(R"({{"id":"{}","status":{},"error":{}}})", shown, failure.http_status,
                             escaped(management::write_json(management::value_of(failure.message))))
              << '\n'
              << std::flush;
  }
  void stop(Error cause) {
    if (!is_stopped_.exchange(true)) cause_ = std::move(cause);
  }

  const Client& client_;
  const management::TellRequest& message_;
  const RecipientIds& ids_;
  LongTask task_;
  std::atomic<std::size_t> next_{0};
  std::atomic<std::size_t> told_{0};
  std::atomic<bool> has_answered_{false};
  std::atomic<bool> is_stopped_{false};
  std::mutex mutex_;  // guards the output, `task_` apart from its `pause`, and the members below
  std::size_t failed_ = 0;
  bool is_refused_ = false;  // the first tell has had no effect, and repeating it would not help
  Error cause_ =
      error(ErrorCode::failed, "some entities have rejected the message, or their turns have failed");
};

}  // namespace

Exit tell_many(Client client, const management::TellRequest& message, const Recipients& recipients) {
  client.keeps_connection = true;
  if (!recipients.is_confirmed) SHOAL_TRYV(check_message_name(client, message));
  SHOAL_TRY(ids, recipients.file.empty() ? list_recipients(client, message.type, recipients)
                                         : read_id_file(recipients.file));
  std::ranges::sort(ids);
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  if (!recipients.is_confirmed) return preview_recipients(client, ids);
  if (client.idempotency_key.empty()) {
    client.idempotency_key = fmt::format("tell-{:016x}", process::random_number());
    report(fmt::format("telling {} entities with --key {}", ids.size(), client.idempotency_key));
  }
  return ManyTells(client, message, ids).run(recipients.concurrency);
}

}  // namespace shoal::command

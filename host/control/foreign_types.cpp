#include "host/control/foreign_types.hpp"

#include <spdlog/spdlog.h>

#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "host/kafka/partitioner.hpp"
#include "host/management/percent.hpp"
#include "host/management/type_messages.hpp"

namespace shoal::control {

namespace {

constexpr std::chrono::milliseconds question_timeout{3'000};
constexpr std::chrono::milliseconds question_pause{200};

std::vector<cluster::Uid> owners_of(const sharding::HomeTable::Type& type) {
  std::set<cluster::Uid> owners;
  for (const sharding::Home& home : type.homes) {
    if (home.owner.exists()) owners.insert(home.owner.member);
  }
  return {owners.begin(), owners.end()};
}

Result<lanes::Catalogue::Entry> entry_of(const sharding::TypeShape& shape,
                                         const Result<management::MemberAnswer>& answer) {
  if (!answer) return answer.error();
  if (answer.value().status != 200) return error(ErrorCode::unavailable, "it does not have the type now");
  SHOAL_TRY(read, management::read_messages(answer.value().body));
  const kafka::Partitioner* way = kafka::find_partitioner(shape.partitioner);
  if (way == nullptr)
    return error(ErrorCode::refused, "this host does not know partitioner " + shape.partitioner);
  std::vector<modules::MessageType> messages;
  messages.reserve(read.size());
  for (const management::MessageInfo& one : read) messages.push_back({one.name, one.codec, one.flags});
  return lanes::Catalogue::Entry{std::make_shared<const modules::KnownType>(shape.name, messages),
                                 std::make_shared<lanes::Placement>(shape.shards, way->partition_of),
                                 shape.has_log()};
}

}  // namespace

void ForeignTypes::look(Clock::time_point now) {
  const auto view = shards_.view();
  if (!view) return;
  for (const auto& [number, type] : view->table->types()) {
    if (types_.find(type.shape.name) != nullptr) continue;
    std::unique_lock lock(mutex_);
    Question& question = questions_[type.shape.name];
    if (question.learnt == type.shape || now < question.due) continue;
    const std::vector<cluster::Uid> owners = owners_of(type);
    if (owners.empty()) continue;
    const management::MemberName home = name_in(*view, owners[question.count++ % owners.size()]);
    question.due = Clock::time_point::max();
    lock.unlock();
    shards_.call(home, {"GET", "/v1/types/" + management::percent_encode(type.shape.name)}, question_timeout,
                 [this, shape = type.shape, home](const auto& answer) { learn(shape, home, answer); });
  }
}

void ForeignTypes::learn(const sharding::TypeShape& shape, const management::MemberName& home,
                         const Result<management::MemberAnswer>& answer) {
  const Result<lanes::Catalogue::Entry> entry = entry_of(shape, answer);
  if (entry) {
    lanes_.make_known(entry.value());
    types_.add(entry.value());
    spdlog::info("type {} runs on other members; {} has told its messages", shape.name, home.text());
  }
  const std::lock_guard lock(mutex_);
  Question& question = questions_[shape.name];
  question.due = Clock::now() + question_pause;
  if (entry) question.learnt = shape;
  question.failure = entry ? "" : " (" + home.text() + ": " + entry.error().message + ")";
}

std::string ForeignTypes::trouble(const std::string& type) const {
  std::string text;
  const auto view = shards_.view();
  if (!view) return text;
  for (const auto& [number, of] : view->table->types()) {
    const std::string& name = of.shape.name;
    if ((!type.empty() && name != type) || types_.known(name) || owners_of(of).empty()) continue;
    text.append(text.empty() ? "" : "; ")
        .append("this host asks a home for the messages of type ")
        .append(name);
    const std::lock_guard lock(mutex_);
    if (const auto asked = questions_.find(name); asked != questions_.end()) text += asked->second.failure;
  }
  return text;
}

}  // namespace shoal::control

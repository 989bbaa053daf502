#pragma once
// A host for the tests of the routes: what it answers is set by the test, what it was asked is kept.

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/api/percent.hpp"
#include "host/http/router.hpp"
#include "tests/unit/host/http/all_routes.hpp"
#include "tests/unit/host/http/fake_activity.hpp"
#include "tests/unit/host/http/fake_application.hpp"
#include "tests/unit/host/http/fake_letters.hpp"
#include "tests/unit/host/http/fake_sources.hpp"

namespace shoal::management {

// A cluster of two members that never change; what it was asked is kept.
class FakeCluster : public ClusterApi {
 public:
  FakeCluster() {
    ClusterMember first{"10.0.0.1:25520", "first", 11, "Up", {"backend"}, true, {}};
    ClusterMember second{"10.0.0.2:25520", "second", UINT64_MAX, "Leaving", {}, false, {"10.0.0.1:25520"}};
    second.load = MemberLoad{12.5, 40, 1'048'576, 64, 7};
    shown.cluster = "test";
    shown.self = first;
    shown.members = {first, second};
    shown.leader = shown.oldest = first.address;
    shown.oldest_per_role = {{"backend", first.address}};
    page.events = {{3, 1'700'000'000'000, "MemberUp", first, ""},
                   {4, 1'700'000'000'001, "MemberRemoved", second, "Exiting"},
                   {5, 1'700'000'000'002, "LeaderChanged", {}, ""}};
    page.last = 5;
    page.missed = 2;
    explanation.node = "second";
    explanation.member = second;
    explanation.phi = 12.5;
    explanation.events = {page.events[1]};
    explanation.decisions = {{1'700'000'000'003,
                              "keep-majority",
                              false,
                              "down-unreachable",
                              {first, second},
                              {second.address},
                              {}}};
  }

  std::shared_ptr<const ClusterView> view() override { return std::make_shared<const ClusterView>(shown); }
  ClusterEventPage events(std::optional<std::uint64_t> after, std::size_t limit) override {
    events_after = after;
    events_limit = limit;
    if (is_quiet) return {{}, *after, 0};
    if (!is_followed) return page;
    // One event at a time, then an end.
    ClusterEventPage next;
    next.last = *after + 1;
    next.missed = next.last > page.events.size() ? 1 : 0;
    if (next.missed == 0) next.events = {page.events[*after]};
    return next;
  }
  ClusterEventPage initial_events() override { return {{page.events[0]}, 1, 0}; }
  void change_member(std::string node, MemberOperation operation, Callback<ClusterMember> done) override {
    changed_node = std::move(node);
    changed_to = operation;
    if (!result) return done(result.error());
    done(shown.members[1]);
  }
  void join(std::string address, Callback<void> done) override {
    joined = std::move(address);
    done(result);
  }
  void explain(std::string node, Callback<MemberExplanation> done) override {
    explained = std::move(node);
    if (!result) return done(result.error());
    done(explanation);
  }

  ClusterView shown;
  ClusterEventPage page;
  MemberExplanation explanation;
  Result<void> result = success();
  bool is_followed = false;
  bool is_quiet = false;  // nothing happens
  std::optional<std::uint64_t> events_after;
  std::size_t events_limit = 0;
  std::string changed_node;
  MemberOperation changed_to = MemberOperation::down;
  std::string joined;
  std::string explained;
};

// Alone, unless the test gives it members; those answer at once.
class FakeShards : public ShardsApi {
 public:
  Result<ShardTable> table(const std::string& type) override {
    table_type = type;
    return table_result;
  }
  void shards_here(const std::string&, Callback<std::vector<ShardHere>> done) override { done(here); }
  std::vector<ReaderHere> readers_here(const std::string&) override { return readers; }
  Result<std::vector<MessageInfo>> messages(const std::string&) override { return message_list; }
  Result<std::vector<MemberName>> members() override { return member_list; }
  Result<std::optional<MemberName>> other_home(const std::string&, const std::string&) override {
    if (moving_lookups-- > 0) return error(ErrorCode::unavailable, "the shard moves");
    return home;
  }
  Result<std::optional<MemberName>> other_home_of_shard(const std::string& type, std::uint32_t) override {
    return other_home(type, "");
  }
  void call(const MemberName& member, MemberRequest request, std::chrono::milliseconds timeout,
            Callback<MemberAnswer> done) override {
    called.push_back(std::move(request));
    call_timeout = timeout;
    done(answers.at(member.name));
  }
  CoordinatorApi* coordinator() override { return coordinator_api; }

  // The member is at NAME:1.
  MemberName add_member(const std::string& name, Result<MemberAnswer> answer) {
    answers.insert_or_assign(name, std::move(answer));
    return member_list.emplace_back(MemberName{member_list.size() + 1, name, name + ":1"});
  }

  CoordinatorApi* coordinator_api = nullptr;
  Result<ShardTable> table_result = ShardTable{};
  std::vector<ShardHere> here;
  std::vector<ReaderHere> readers;
  std::vector<MessageInfo> message_list;
  std::vector<MemberName> member_list;
  Result<std::optional<MemberName>> home = std::optional<MemberName>();
  std::map<std::string, Result<MemberAnswer>> answers;  // by name
  std::atomic<int> moving_lookups{0};                   // so many come before `home`

  std::string table_type;
  std::vector<MemberRequest> called;
  std::chrono::milliseconds call_timeout{0};
};

class FakeHost {
 public:
  FakeHost() { add_all_routes(routes, *this); }

  ActivityApi& activity() { return fake_activity; }
  PendingLettersApi& pending_letters() { return fake_letters; }
  SourcesApi& sources() { return fake_sources; }
  ApplicationApi& application() { return fake_application; }
  Result<ClusterApi*> cluster() {
    if (is_alone) return runs_alone();
    return &fake_cluster;
  }
  std::vector<Check> health() { return checks; }
  Status status() { return status_value; }
  void why(const std::string& about, Callback<Why> done) {
    if (about == "nothing") return done(error(ErrorCode::not_found, "did you mean something?"));
    done(Why{about, Why::Kind::cluster, "", {}, status_value.issues});
  }
  std::vector<ModuleInfo> modules() { return module_list; }

  void command_module(ModuleCommand command, Callback<ModuleAnswer> done) {
    loaded_path = command.path;
    module_commands.push_back(std::move(command));
    done(load_result);
  }

  // Answers at once, or keeps the callback for `wait_for_ask` where `keeps_asks` is set.
  void ask(EntityMessage message, Callback<Reply> done) {
    const std::lock_guard lock(mutex_);
    asked.push_back(std::move(message));
    if (keeps_asks) {
      kept_asks_.push_back(std::move(done));
      changed_.notify_all();
    } else if (!drops_asks) {
      done(ask_result);
    }
  }

  void tell(EntityMessage message, Callback<Reply> done) {
    told.push_back(std::move(message));
    done(tell_result);
  }

  void list_entities(std::string type, std::size_t limit, Callback<std::vector<std::string>> done) {
    listed_type = std::move(type);
    listed_limit = limit;
    done(list_result);
  }

  // Each id of `list_result` is in a shard of its own.
  void scan_entities(const ListingRequest&, const ListingCursor& cursor, Callback<std::string> done) {
    if (!list_result) return done(list_result.error());
    const auto count = static_cast<std::uint32_t>(list_result.value().size());
    if (cursor.shard >= count) return done(std::string("{\"next\":null}\n"));
    const std::string next =
        cursor.shard + 1 < count ? '"' + write_listing_cursor({count, cursor.shard + 1}) + '"' : "null";
    done("{\"id\":\"" + percent_encode(list_result.value()[cursor.shard]) +
         "\"}\n{\"entities\":1,\"next\":" + next + "}\n");
  }

  void describe_entity(std::string type, std::string id, Callback<EntityState> done) {
    described_type = std::move(type);
    described_id = std::move(id);
    if (!describe_result) return done(describe_result.error());
    done(EntityState{.state = describe_result.value(), .etag = "e1"});
  }

  // The entity has two rows, with the keys 01 and 02.
  void list_rows(RowsRequest request, Callback<RowsPage> done) {
    RowsPage page{request.type, request.id, {}, {}};
    if (request.from.empty()) page.rows.emplace_back(R"({"map":"m","key":1,"value":"a"})");
    if (page.rows.size() < request.limit) {
      page.rows.emplace_back(R"({"map":"m","key":2,"value":"b"})");
    } else {
      page.next = "02";
    }
    done(std::move(page));
  }

  void watch_entity(TurnsQuery, Callback<CapturedTurns> done) { done(CapturedTurns{}); }
  void entity_history(std::string type, std::string id, HistoryQuery query, Callback<EntityHistory> done) {
    history_type = std::move(type);
    history_id = std::move(id);
    history_queries.push_back(query);
    if (!history_result) return done(history_result.error());
    EntityHistory history;
    history.records = [records = history_result.value()] { return records; };
    history.next = std::exchange(history_next, std::nullopt);
    done(std::move(history));
  }

  void list_parked(std::string type, std::size_t limit, Callback<std::vector<ParkedEntity>> done) {
    listed_type = std::move(type);
    listed_limit = limit;
    done(parked_result);
  }

  void park_entity(std::string type, std::string id, Callback<void> done) {
    parked_entity = type + "/" + id;
    done(success());
  }

  void unpark_entity(std::string type, std::string id, Callback<void> done) {
    unparked_type = std::move(type);
    unparked_id = std::move(id);
    done(unpark_result);
  }

  void edit_entities(EditBatch batch, Callback<EditOutcomes> done) {
    edits = batch.edits;
    done(EditOutcomes{{batch.edits.size(), EditOutcome{EditStatus::changed}}});
  }

  void erase_entity(std::string type, std::string id, Callback<void> done) {
    erased = type + "/" + id;
    done(erase_result);
  }

  DeadLetterPage dead_letters(std::optional<std::uint64_t> after, std::size_t limit) {
    dead_letters_after = after;
    dead_letters_limit = limit;
    return std::exchange(dead_letter_page, DeadLetterPage{{}, dead_letter_page.last, 0});
  }

  Result<TypeDescription> describe_type(const std::string& type) {
    return TypeDescription{{type, fake_shards.message_list}};
  }
  void blockages(const Skip&, Callback<std::vector<Blockage>> done) { done(std::vector<Blockage>()); }
  void resume_type(const ResumeType& request, Callback<void> done) {
    resumed = request;
    done(success());
  }
  void pause_turns(std::chrono::milliseconds, Callback<void> done) { done(success()); }

  // The callbacks of `count` asks, once so many have come. Empty where they did not come in time.
  std::vector<Callback<Reply>> wait_for_asks(std::size_t count) {
    std::unique_lock lock(mutex_);
    const bool came =
        changed_.wait_for(lock, std::chrono::seconds(20), [&] { return kept_asks_.size() >= count; });
    return came ? std::exchange(kept_asks_, {}) : std::vector<Callback<Reply>>{};
  }

  FakeActivity fake_activity;
  FakeCluster fake_cluster;
  FakeShards fake_shards;
  FakeSources fake_sources;
  FakeLetters fake_letters;
  FakeApplication fake_application;
  RouteTable routes{fake_shards};
  bool is_alone = false;
  std::vector<Check> checks{{"broker", true, ""}};
  Status status_value;
  std::vector<ModuleInfo> module_list;
  Result<ModuleAnswer> load_result = ModuleAnswer{};  // of every command for a module
  Result<Reply> ask_result = Reply{SHOAL_STATUS_OK, SHOAL_CODEC_JSON, "{\"flights\":3}", ""};
  Result<Reply> tell_result = Reply{};
  Result<std::vector<std::string>> list_result = std::vector<std::string>{};
  Result<std::string> describe_result = std::string("{}");
  Result<std::vector<std::string>> history_result = std::vector<std::string>{};
  std::optional<std::uint64_t> history_next;  // of the next answer
  Result<std::vector<ParkedEntity>> parked_result = std::vector<ParkedEntity>{};
  Result<void> unpark_result = success();
  Result<void> erase_result = success();
  bool keeps_asks = false;
  bool drops_asks = false;

  std::string loaded_path;
  std::vector<ModuleCommand> module_commands;
  std::vector<EntityMessage> asked;
  std::vector<EntityMessage> told;
  std::string listed_type;
  std::size_t listed_limit = 0;
  std::string described_type;
  std::string described_id;
  std::string history_type;
  std::string history_id;
  std::vector<HistoryQuery> history_queries;
  std::string parked_entity;
  std::string unparked_type;
  std::string unparked_id;
  std::vector<Edit> edits;  // of the last batch
  std::string erased;       // TYPE/ID
  std::optional<std::uint64_t> dead_letters_after;
  std::size_t dead_letters_limit = 0;
  DeadLetterPage dead_letter_page;  // given once
  ResumeType resumed;

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<Callback<Reply>> kept_asks_;
};

}  // namespace shoal::management

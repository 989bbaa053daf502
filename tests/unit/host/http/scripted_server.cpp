// A management server whose host answers as the request says, for tests in other languages. Writes its port
// as a line to stdout and ends when stdin does. Its optional argument is a token file.
//
// A message, a type or a module's path named `fail-CODE` gets the error of that name, a message
// `reply-NUMBER` the reply with that status; everything else succeeds.

#include <algorithm>
#include <iostream>
#include <limits>
#include <map>
#include <string>
#include <utility>

#include "fake_activity.hpp"
#include "fake_application.hpp"
#include "fake_coordinator.hpp"
#include "fake_sources.hpp"
#include "host/http/server.hpp"
#include "tests/unit/host/http/all_routes.hpp"
#include "tests/unit/host/http/fake_letters.hpp"

namespace shoal::management {
namespace {

const std::map<std::string, ErrorCode> codes = {
    {"fail-failed", ErrorCode::failed},
    {"fail-invalid_argument", ErrorCode::invalid_argument},
    {"fail-bad_config", ErrorCode::bad_config},
    {"fail-not_found", ErrorCode::not_found},
    {"fail-already_exists", ErrorCode::already_exists},
    {"fail-unavailable", ErrorCode::unavailable},
    {"fail-overloaded", ErrorCode::overloaded},
    {"fail-deadline", ErrorCode::deadline},
    {"fail-refused", ErrorCode::refused},
    {"fail-unreachable", ErrorCode::unreachable},
};

template <class T>
Result<T> answer_to(const std::string& name, T value) {
  const auto found = codes.find(name);
  if (found == codes.end()) return value;
  return error(found->second, "as the test asked for");
}

ModuleInfo a_module(const std::string& path) {
  return {"aircraft", "1.0", "g++ 12", std::string(64, 'a'), path, 3, {"aircraft"}};
}

ModuleOverview an_overview() {
  ModuleOverview overview{"aircraft", ModuleOverview::Phase::stuck};
  overview.generations = {{"1.0", std::string(64, 'a'), 1, 9, 0}};
  overview.stuck = {{"aircraft", "N1", "it does not load"}};
  overview.members = {{"a", {std::string(64, 'a')}, ""}, {"b", {}, "it has no file"}};
  overview.unanswered = {"c"};
  return overview;
}

// More has happened at each poll.
Status a_status(std::uint64_t polls) {
  Status status;
  status.node = "host-1";
  status.version = "0.1.0";
  status.reasons = {"source flights: no broker answers"};
  status.replicas = {{"aircraft", true, 2, 40, 0.5, ""}};
  SourceStatus source;
  source.name = "flights";
  source.type = "aircraft";
  source.topics = {"flights"};
  source.state = "waiting";
  source.reason = "no broker answers";
  source.partitions = {{"flights", 0, {}, {}, {}, {}}, {"flights", 1, 1, 2, 3, 2}};
  status.sources = {source, source};
  status.sources[1].state = "running";
  status.sources[1].reason = "";
  status.sources[1].lag = 2;
  status.sources[0].in_total = status.sources[0].done_total = 1'000 * polls;
  status.sinks.push_back({"alerts", "out", 5, 3, 1, 1, 90});
  status.types.push_back({"aircraft", "flying", 2, 8, 12, 3});
  status.types.back().retrying_asks = {2, 7, 1.5, "HTTP status 503"};
  const StuckTurn stuck{"invoice", "a b", 3, "invoices", "1.0", 7};
  status.types.push_back({"invoice", "invoices", 3, 4, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0,
                          BlockingStatus{16, 2, 700, 9, 4'096, 61.5, {stuck}}});
  LaneStatus lane;
  lane.records_total = 30;
  lane.messages_total = 20;
  lane.message_dead_letters_total = 4;
  lane.inbox_bytes = 512;
  status.lanes = {lane, lane};
  status.lanes[1].lane = 1;
  status.lanes[1].turn_seconds = 7.5;
  status.lanes[1].stuck = StuckTurn{"aircraft", "a b", 3, "flying", "1.0", 7};
  status.message_dead_letters = {{"deadline", 3}};
  status.record_dead_letters = {{"undecodable", 2}};
  ClusterStatus cluster;
  cluster.view.cluster = "test";
  cluster.view.self = {"10.0.0.1:25520", "host-1", 7, "Up", {}, true, {}};
  cluster.view.members = {cluster.view.self};
  cluster.channels = {{"membership", 10, 20, 100, 200 * polls}};
  cluster.dropped = {{"stranger", 3}};
  status.cluster = cluster;
  status.sharding = ShardingStatus{"host-1", {{"open", 8}}, 0, 0, {{"first", 8}}};
  status.config.last_reload = {
      1'700'000'000'000, ReloadStatus::Outcome::applied, "", {"log.level"}, {"node.lanes"}};
  return status;
}

// A member named `fail-CODE` gets the error of that name.
class ScriptedCluster : public ClusterApi {
 public:
  std::shared_ptr<const ClusterView> view() override {
    ClusterView view;
    view.cluster = "test";
    view.self = a_member("Up");
    view.members = {a_member("Up"), a_member("Leaving")};
    view.members[1].address = "N1";
    view.members[1].is_reachable = false;
    view.members[1].observers = {view.self.address};
    view.leader = view.oldest = view.self.address;
    view.oldest_per_role = {{"backend", view.self.address}};
    return std::make_shared<const ClusterView>(view);
  }
  ClusterEventPage events(std::optional<std::uint64_t> after, std::size_t) override {
    const std::uint64_t missed = after && *after > 0 ? 1 : 0;
    return {{{1, 2, "MemberUp", a_member("Up"), ""}, {2, 2, "LeaderChanged", {}, ""}}, 2, missed};
  }
  ClusterEventPage initial_events() override {
    return {{{1, 2, "MemberUp", a_member("Up"), ""}, {1, 2, "LeaderChanged", {}, ""}}, 1, 0};
  }
  void change_member(std::string node, MemberOperation, Callback<ClusterMember> done) override {
    done(answer_to(node, a_member("Up")));
  }
  void join(std::string address, Callback<void> done) override {
    if (address == "go-alone") refusal = runs_alone();
    if (address == "go-later") refusal = error(ErrorCode::unavailable, "as the test asked for");
    const auto found = codes.find(address);
    if (found == codes.end()) return done(success());
    done(error(found->second, "as the test asked for"));
  }
  void explain(std::string node, Callback<MemberExplanation> done) override {
    MemberExplanation explanation;
    explanation.node = node;
    explanation.member = a_member("Up");
    explanation.events = events({}, 2).events;
    explanation.decisions = {
        {1, "keep-majority", false, "down-unreachable", {a_member("Up")}, {"N1"}, {"N2"}}};
    done(answer_to(node, explanation));
  }

  std::optional<Error> refusal;  // at the next poll

 private:
  static ClusterMember a_member(const std::string& status) {
    return {"10.0.0.1:25520", "m", 7, status, {"backend"}, true, {}};
  }
};

// A move to a host named `fail-CODE` makes the next request fail so.
class ScriptedCoordinator : public FakeCoordinator {
 public:
  void request(sharding::Request request, Callback<sharding::Reply> done) override {
    FakeCoordinator::request(std::move(request), std::move(done));
    const auto* move = std::get_if<sharding::MoveRequest>(&asked.back());
    const Result<int> next = answer_to(move == nullptr ? "" : move->host, 0);
    result = next ? Result<void>(success()) : next.error();
  }
};

// Applying the document `fail-CODE` makes the next request fail so.
class ScriptedApplication : public FakeApplication {
 public:
  void apply(ApplyApplication request, Callback<ApplicationPlan> done) override {
    const Result<int> next = answer_to(request.document, 0);
    FakeApplication::apply(std::move(request), std::move(done));
    if (!next) next_failure = next.error();
  }
};

// Alone. The table of all types is unavailable at every second poll.
class ScriptedShards : public ShardsApi {
 public:
  explicit ScriptedShards(ScriptedCluster& cluster) : cluster_(cluster) {}

  Result<ShardTable> table(const std::string& type) override {
    const MemberName home{0, "m", "10.0.0.1:25520"};
    const ShardTable shown{home,
                           {{"aircraft", 0, home, {}, 5, "first", "", "m"},
                            {"aircraft", 1, home, home, 5, "balance", ""},
                            {"aircraft", 2, {}, {}, 0, "", "nobody can"}},
                           {{"no_home", "a shard has no home"}}};
    return answer_to(type.empty() && ++polls_ % 2 == 0 ? "fail-unavailable" : type, shown);
  }
  void shards_here(const std::string&, Callback<std::vector<ShardHere>> done) override {
    done(std::vector<ShardHere>{{"aircraft", 0, "open", 6, 12}});
  }
  Result<std::vector<MessageInfo>> messages(const std::string& type) override {
    return answer_to(type, std::vector<MessageInfo>{{"flight", SHOAL_CODEC_JSON, 1}});
  }
  Result<std::vector<MemberName>> members() override {
    if (cluster_.refusal) return *std::exchange(cluster_.refusal, std::nullopt);
    return std::vector<MemberName>();
  }
  Result<std::optional<MemberName>> other_home(const std::string&, const std::string&) override {
    return std::optional<MemberName>();
  }
  Result<std::optional<MemberName>> other_home_of_shard(const std::string& type, std::uint32_t) override {
    return other_home(type, "");
  }
  void call(const MemberName&, MemberRequest, std::chrono::milliseconds,
            Callback<MemberAnswer> done) override {
    done(runs_alone());
  }
  CoordinatorApi* coordinator() override { return &coordinator_; }

 private:
  ScriptedCluster& cluster_;
  ScriptedCoordinator coordinator_;
  std::uint64_t polls_ = 0;
};

class ScriptedHost {
 public:
  ShardsApi& shards() { return shards_; }
  ActivityApi& activity() { return activity_; }
  PendingLettersApi& pending_letters() {
    letters_.outcome_of = [](const std::string& name) { return answer_to(name, 0); };
    return letters_;
  }
  SourcesApi& sources() { return sources_; }
  ApplicationApi& application() { return application_; }
  // None at the poll after `go-alone` or `go-later` was joined.
  Result<ClusterApi*> cluster() {
    if (cluster_.refusal) return *std::exchange(cluster_.refusal, std::nullopt);
    return &cluster_;
  }
  // Ready at every second poll.
  std::vector<Check> health() {
    is_ready_ = !is_ready_;
    return {{"modules", true, ""}, {"lanes", is_ready_, is_ready_ ? "" : "a turn hangs", Severity::fatal}};
  }
  Status status() { return a_status(++polls_); }
  void why(const std::string& about, Callback<Why> done) {
    HealthIssue late{"overloaded", "flights/1 is 9 s late", "its lane is busy", "add hosts", "shoal top"};
    late.lag_ms = 9'000;
    done(answer_to(about, Why{about, Why::Kind::partition, "", {{"home", "a"}}, {late}}));
  }
  std::vector<ModuleInfo> modules() { return {a_module("/m/a.so")}; }
  void command_module(ModuleCommand command, Callback<ModuleAnswer> done) {
    using Outcome = ModuleAnswer::Outcome;
    const bool is_unchanged = command.kind == ModuleCommand::Kind::show || command.path == "same";
    const Outcome outcome = is_unchanged            ? Outcome::unchanged
                            : command.path == "new" ? Outcome::created
                                                    : Outcome::accepted;
    done(answer_to(command.path + command.module, ModuleAnswer{outcome, an_overview()}));
  }
  void ask(EntityMessage message, Callback<Reply> done) {
    Reply reply{SHOAL_STATUS_OK, SHOAL_CODEC_JSON, "{\"flights\":3}", ""};
    if (message.message.starts_with("reply-")) {
      reply.status = static_cast<shoal_status>(std::stoul(message.message.substr(6)));
    }
    done(answer_to(message.message, reply));
  }
  void tell(EntityMessage message, Callback<Reply> done) { ask(std::move(message), std::move(done)); }
  void list_entities(std::string type, std::size_t limit, Callback<std::vector<std::string>> done) {
    std::vector<std::string> ids{"N1", "a b", "\xff"};
    ids.resize(std::min(ids.size(), limit));
    done(answer_to(type, ids));
  }
  void scan_entities(const ListingRequest& request, const ListingCursor&, Callback<std::string> done) {
    done(answer_to(request.type, std::string("{\"id\":\"N1\"}\n{\"next\":null,\"entities\":1}\n")));
  }
  void describe_entity(std::string type, std::string, Callback<EntityState> done) {
    done(answer_to(type, EntityState{.state = "{\"flights\": 3}",
                                     .etag = "e1",
                                     .reminders = {{"check", 5, 0}},
                                     .asks = {{"airport", "JFK", "slot", 1, "timeout"}},
                                     .queued = {{"tell", "flight"}}}));
  }

  void list_rows(RowsRequest request, Callback<RowsPage> done) {
    done(answer_to(request.type,
                   RowsPage{request.type, request.id, {R"({"map":"m","key":1,"value":2})"}, "02"}));
  }

  void watch_entity(TurnsQuery query, Callback<CapturedTurns> done) {
    const EntityTurn shown{
        .kind = "record", .record = TurnRecord{"t"}, .effects = {{"timer", "t", "", "", 1}}};
    const auto turn =
        std::make_shared<CapturedTurn>(CapturedTurn{1, shown, {"{}", 2}, {CapturedBody{}}, "[1]", "[2]"});
    done(answer_to(query.type, CapturedTurns{.next = {1, 1}, .turns = {turn}}));
  }

  void entity_history(std::string type, std::string, HistoryQuery query, Callback<EntityHistory> done) {
    EntityHistory history;
    history.records = [] {
      return std::vector<std::string>{
          R"({"shard": 3, "epoch": 1, "sequence": 8, "kind": "snapshot", "module_version": "1.0.0",
              "revision": 7, "state_version": 1, "state": {"base64": "/w=="}})",
          R"({"shard": 3, "epoch": 2, "sequence": 9, "kind": "turn", "time_ms": 5, "revision": 8,
              "module_version": "1.0.0", "events": [{"event": 0, "version": 1, "bytes": "e"}],
              "sources": [{"topic": "t", "partition": 3, "offset": 4, "finished_below": 4,
                           "timestamp_ms": 5}],
              "emits": [{"sink": "s", "key": null, "value": "v"}],
              "reminders": [{"name": "r", "due_ms": 6, "payload": ""}]})",
          R"({"shard": 3, "epoch": 2, "sequence": 12, "kind": "state", "time_ms": 5,
              "module_version": "1.0.0", "revision": 9, "state_version": 1, "state": "s",
              "batch_sources": [{"source": 7, "partition": 3, "first": 4, "last": 6}],
              "reminders": [{"name": "r", "cancelled": true}]})"};
    };
    if (query.limit == 1) history.next = 9;
    done(answer_to(type, history));
  }

  void list_parked(std::string type, std::size_t limit, Callback<std::vector<ParkedEntity>> done) {
    std::vector<ParkedEntity> parked{{"N1", 1'384'000'000'250, 3, "told so"}, {"a b", 0, 1, "\xff"}};
    parked.resize(std::min(parked.size(), limit));
    done(answer_to(type, parked));
  }
  DeadLetterPage dead_letters(std::optional<std::uint64_t>, std::size_t) {
    DeadLetter record{1, 2, "record", "key_missing", "\xff", "aircraft", "", "flight", 12, {}, {}};
    record.position = {"flights", 3, 4};
    DeadLetter ask{2, 2, "ask", "parked", "told so", "aircraft", "a b", "summary", 0, {}, {}};
    ask.sender = {"aircraft", "N1"};
    return {{record, ask}, 2, 0};
  }
  Result<TypeDescription> describe_type(const std::string& type) {
    return answer_to(type, TypeDescription{{type, {{"flight", SHOAL_CODEC_JSON}}}});
  }
  void pause_turns(std::chrono::milliseconds duration, Callback<void> done) {
    done(duration.count() == 504 ? error(ErrorCode::deadline, "as scripted") : Result<void>(success()));
  }
  void blockages(const Skip& request, Callback<std::vector<Blockage>> done) {
    unpark_entity(request.type, "", [done](const Result<void>& scripted) {
      if (!scripted) return done(scripted.error());
      done(std::vector<Blockage>{{"emits:0:7@a", "emits:0:7", "a", "an effect", "a cause"}});
    });
  }
  void resume_type(const ResumeType& request, Callback<void> done) {
    unpark_entity(request.type, "", std::move(done));
  }
  void park_entity(std::string type, std::string id, Callback<void> done) {
    unpark_entity(std::move(type), std::move(id), std::move(done));
  }
  void edit_entities(EditBatch batch, Callback<EditOutcomes> done) {
    if (codes.contains(batch.type)) return done(error(codes.at(batch.type), "as the test asked for"));
    const EditOutcome outcome{EditStatus::unchanged, "", "1", {{"a", "1", "2"}}};
    done(EditOutcomes{{batch.edits.size(), outcome}});
  }
  void erase_entity(std::string type, std::string id, Callback<void> done) {
    unpark_entity(std::move(type), std::move(id), std::move(done));
  }
  void unpark_entity(std::string type, std::string, Callback<void> done) {
    const auto found = codes.find(type);
    if (found == codes.end()) return done(success());
    done(error(found->second, "as the test asked for"));
  }

 private:
  ScriptedCluster cluster_;
  ScriptedShards shards_{cluster_};
  FakeActivity activity_;
  FakeSources sources_;
  FakeLetters letters_;
  ScriptedApplication application_;
  bool is_ready_ = false;
  std::uint64_t polls_ = 0;
};

int serve(const char* token_file) {
  ScriptedHost host;
  ServerOptions options;
  options.port = 0;
  if (token_file != nullptr) options.tokens = TokenFile::open(token_file).value();
  RouteTable routes(host.shards());
  add_all_routes(routes, host);
  const auto server = Server::start(options, routes);
  if (!server) {
    std::cerr << server.error().message << '\n';
    return 1;
  }
  std::cout << server.value().port() << std::endl;
  std::cin.ignore(std::numeric_limits<std::streamsize>::max());
  return 0;
}

}  // namespace
}  // namespace shoal::management

int main(int, char** arguments) { return shoal::management::serve(arguments[1]); }

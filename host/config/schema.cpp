#include "host/config/schema.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <type_traits>
#include <utility>

#include "host/config/cluster_values.hpp"
#include "host/config/collector_url.hpp"
#include "host/config/ingress_consistency.hpp"
#include "host/config/key_value.hpp"
#include "host/config/names.hpp"
#include "host/config/source_values.hpp"
#include "host/config/strategy_consistency.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::config {
namespace {

template <class T>
void put(T& slot, Parsed&& value) {
  if constexpr (std::is_integral_v<T> && !std::is_same_v<T, bool>) {
    const std::uint64_t number = std::get<std::uint64_t>(value);
    SHOAL_ASSERT(number <= std::numeric_limits<T>::max());
    slot = static_cast<T>(number);
  } else {
    slot = std::get<T>(std::move(value));
  }
}

template <class T>
void put(std::optional<T>& slot, Parsed&& value) {
  put(slot.emplace(), std::move(value));
}

void put(LostRecords& slot, Parsed&& value) {
  slot = std::get<std::string>(value) == "continue" ? LostRecords::skip : LostRecords::hold;
}

void put(std::optional<MisplacedRecords>& slot, Parsed&& value) {
  using enum MisplacedRecords;
  const std::string& text = std::get<std::string>(value);
  slot = text == "forward" ? forward : text == "refuse" ? refuse : hold;
}

void put(RecordTime& slot, Parsed&& value) {
  slot = std::get<std::string>(value) == "message" ? RecordTime::message : RecordTime::timestamp;
}

void put(LateRecords& slot, Parsed&& value) {
  slot = std::get<std::string>(value) == "run" ? LateRecords::run : LateRecords::refuse;
}

void put(IdlePartitions& slot, Parsed&& value) {
  slot = std::get<std::string>(value) == "exclude" ? IdlePartitions::exclude : IdlePartitions::clock;
}

void put(Durability& slot, Parsed&& value) {
  const std::string& text = std::get<std::string>(value);
  slot = text == "state" ? Durability::state : text == "events" ? Durability::events : Durability::none;
}

// store_in<&Target::config, &Config::node, &Node::lanes> puts a value into target.config->node.lanes.
template <auto element, auto member>
void store_in(const Target& target, Parsed&& value) {
  put((target.*element)->*member, std::move(value));
}

template <auto element, auto section, auto member>
void store_in(const Target& target, Parsed&& value) {
  put(((target.*element)->*section).*member, std::move(value));
}

void store_start(const Target& target, Parsed&& value) {
  const StartValue start = *read_start(std::get<std::string>(std::move(value)));
  target.source->start = start.start;
  target.source->start_time_ms = start.time_ms;
}

void store_offsets(const Target& target, Parsed&& value) {
  OffsetsValue offsets = *read_offsets(std::get<std::string>(std::move(value)));
  target.source->offsets = offsets.storage;
  target.source->offsets_module = std::move(offsets.module);
}

void store_listener(const Target& target, Parsed&& value) {
  target.source->listener = *read_listener(std::get<std::string>(std::move(value)));
}

void store_start_offsets(const Target& target, Parsed&& value) {
  for (const std::string& text : std::get<std::vector<std::string>>(value)) {
    target.source->start_offsets.push_back(*read_start_offset(text));
  }
}

void store_lateness(const Target& target, Parsed&& value) {
  target.source->time.lateness_ms = *read_time_span_ms(std::get<std::string>(value));
  target.source->has_lateness = true;
}

void store_idle_after(const Target& target, Parsed&& value) {
  target.source->time.idle_after_ms = read_time_span_ms(std::get<std::string>(value));
  target.source->has_idle_after = true;
}

void store_workers(const Target& target, Parsed&& value) {
  target.type->is_flow = std::holds_alternative<std::string>(value);
  if (!target.type->is_flow) put(target.type->workers, std::move(value));
}

void store_role_members(const Target& target, Parsed&& value) {
  for (const std::string& text : std::get<std::vector<std::string>>(value)) {
    target.config->cluster.role_members_min.push_back(*read_role_members(text));
  }
}

void store_strategy(const Target& target, Parsed&& value) {
  target.config->strategies[target.type->name].name = std::get<std::string>(std::move(value));
}

void store_strategy_config(const Target& target, Parsed&& value) {
  target.config->strategies[target.type->name].settings = json_members(std::get<ModuleTable>(value));
}

void copy_values(HostConfig& running, const HostConfig& next) { running.values = next.values; }

template <auto section, auto member>
void copy(HostConfig& running, const HostConfig& next) {
  (running.*section).*member = (next.*section).*member;
}

template <auto member>
constexpr auto copy_node = &copy<&Config::node, member>;
template <auto member>
constexpr auto copy_log = &copy<&Config::log, member>;
template <auto member>
constexpr auto copy_application = &copy<&Config::application_file, member>;

template <auto member>
constexpr auto to_node = &store_in<&Target::config, &Config::node, member>;
template <auto member>
constexpr auto to_ingress = &store_in<&Target::config, &Config::ingress, member>;
template <auto member>
constexpr auto to_tracing = &store_in<&Target::config, &Config::tracing, member>;
template <auto member>
constexpr auto to_log = &store_in<&Target::config, &Config::log, member>;
template <auto member>
constexpr auto to_kafka = &store_in<&Target::config, &Config::kafka, member>;
template <auto member>
constexpr auto to_cluster = &store_in<&Target::config, &Config::cluster, member>;
template <auto member>
constexpr auto to_sharding = &store_in<&Target::config, &Config::sharding, member>;
template <auto member>
constexpr auto to_journal = &store_in<&Target::config, &Config::journal, member>;
template <auto member>
constexpr auto to_application = &store_in<&Target::config, &Config::application_file, member>;
template <auto member>
constexpr auto to_module = &store_in<&Target::module, member>;
template <auto member>
constexpr auto to_type = &store_in<&Target::type, member>;
template <auto member>
constexpr auto to_source = &store_in<&Target::source, member>;
template <auto member>
constexpr auto to_sink = &store_in<&Target::sink, member>;

template <auto part, auto member>
constexpr Key encoding_key(std::string_view name, std::string_view doc, std::string_view literal = "\"\"") {
  return {.section = "sinks",
          .name = name,
          .literal = literal,
          .store = [](const Target& to, Parsed&& value) { put(to.sink->*part.*member, std::move(value)); },
          .effect = Effect::live,
          .doc = doc};
}

constexpr std::uint64_t day_ms = 24 * 60 * 60 * 1'000;
constexpr std::uint64_t latency_ms_max = 10'000;
constexpr std::uint64_t memory_bytes_max = std::uint64_t{1} << 50;
constexpr std::array<std::string_view, 2> authentications = {"none", "token"};
constexpr std::array<std::string_view, 4> log_levels = {"debug", "info", "warning", "error"};
constexpr std::array<std::string_view, 2> log_formats = {"text", "json"};
constexpr std::array<std::string_view, 3> failure_answers = {"stop", "restart", "park"};
constexpr std::array<std::string_view, 2> evictions = {"lru", "tinylfu"};
constexpr std::array<std::string_view, 2> memory_answers = {"keep", "passivate"};
constexpr std::array<std::string_view, 6> downing_strategies = {
    "auto", "journal", "keep-majority", "static-quorum", "keep-oldest", "down-all"};
constexpr std::array<std::string_view, 2> lone_oldest_answers = {"down", "keep"};
constexpr std::array<std::string_view, 2> unstable_answers = {"down-all", "wait"};
constexpr std::array<std::string_view, 2> assignments = {"shards", "group"};
constexpr std::array<std::string_view, 2> assignors = {"range", "cooperative-sticky"};
constexpr std::array<std::string_view, 2> lost_records_answers = {"hold", "continue"};
constexpr std::array<std::string_view, 3> misplaced_records_answers = {"forward", "hold", "refuse"};
constexpr std::array<std::string_view, 2> crashing_records_answers = {"retry", "refuse"};
constexpr std::array<std::string_view, 2> record_times = {"timestamp", "message"};
constexpr std::array<std::string_view, 3> sink_timestamps = {"auto", "event", "now"};
constexpr std::array<std::string_view, 2> idle_rules = {"clock", "exclude"};
constexpr std::array<std::string_view, 2> late_records_answers = {"refuse", "run"};
constexpr std::array<std::string_view, 11> partitioners = {
    "auto",      "murmur2",   "crc32",        "fnv1a",      "number",    "murmur2-int",
    "crc32-int", "fnv1a-int", "murmur2-long", "crc32-long", "fnv1a-long"};
constexpr std::array<std::string_view, 2> id_origins = {"key", "message"};
constexpr std::array<std::string_view, 2> renamed_topics_answers = {"refuse", "accept"};
constexpr std::array<std::string_view, 2> expiry_times = {"input", "clock"};
constexpr std::array<std::string_view, 2> overflow_answers = {"hold", "drop"};
constexpr std::array<std::string_view, 2> source_orders = {"timestamp", "arrival"};

constexpr std::array<std::string_view, 4> journal_modes = {"auto", "on", "gateway", "off"};
constexpr std::array<std::string_view, 2> journal_logs = {"file", "kafka"};
constexpr std::array<std::string_view, 2> state_stores = {"rocksdb", "memory"};
constexpr std::array<std::string_view, 3> durabilities = {"none", "state", "events"};
constexpr std::array<std::string_view, 1> worker_counts = {"partitions"};
constexpr std::array<std::string_view, 2> output_guarantees = {"at_least_once", "exactly_once"};

constexpr std::array<Section, 14> all_sections = {{
    {"node", SectionKind::table, "this host"},
    {"ingress", SectionKind::table, "the HTTP port for callers on other machines"},
    {"log", SectionKind::table, "the host's log, written to stderr"},
    {"tracing", SectionKind::table, "the export of spans to OpenTelemetry"},
    {"kafka", SectionKind::table, "the Kafka cluster of sources and sinks"},
    {"journal", SectionKind::table, "the shard logs"},
    {"cluster", SectionKind::table, "cluster membership"},
    {"sharding", SectionKind::table, "how shards move between the hosts of a cluster"},
    {"application", SectionKind::table, "how the application in this file becomes the cluster's"},
    {"values", SectionKind::free, "secrets and other values of this host, to which an application refers"},
    {"modules", SectionKind::list, "a shared library with entity types or strategies"},
    {"types", SectionKind::named, "settings of an entity type"},
    {"sources", SectionKind::list, "Kafka topics that feed an entity type"},
    {"sinks", SectionKind::list, "a Kafka topic that entities emit to"},
}};

constexpr Key integer(std::string_view section, decltype(Key::store) store, std::string_view name,
                      std::string_view literal, std::uint64_t min, std::uint64_t max, std::string_view unit,
                      std::string_view doc) {
  return Key{.section = section,
             .name = name,
             .kind = Kind::integer,
             .literal = literal,
             .min = min,
             .max = max,
             .unit = unit,
             .store = store,
             .doc = doc};
}

template <auto member>
constexpr Key node_integer(std::string_view name, std::string_view literal, std::uint64_t min,
                           std::uint64_t max, std::string_view unit, std::string_view doc) {
  return integer("node", to_node<member>, name, literal, min, max, unit, doc);
}

template <auto member>
constexpr Key live_node_integer(std::string_view name, std::string_view literal, std::uint64_t min,
                                std::uint64_t max, std::string_view unit, std::string_view doc) {
  Key key = node_integer<member>(name, literal, min, max, unit, doc);
  key.apply = copy_node<member>;
  return key;
}

template <auto member>
constexpr Key cluster_integer(std::string_view name, std::string_view literal, std::uint64_t min,
                              std::uint64_t max, std::string_view unit, std::string_view doc) {
  return integer("cluster", to_cluster<member>, name, literal, min, max, unit, doc);
}

template <auto member>
constexpr Key cluster_text(std::string_view name, std::string_view literal,
                           std::span<const std::string_view> choices, std::string_view doc) {
  return Key{.section = "cluster",
             .name = name,
             .literal = literal,
             .choices = choices,
             .store = to_cluster<member>,
             .doc = doc};
}

template <auto member>
constexpr Key ingress_file(std::string_view name, std::string_view doc) {
  return Key{.section = "ingress",
             .name = name,
             .kind = Kind::path,
             .default_rule = Default::absent,
             .store = to_ingress<member>,
             .doc = doc};
}

// Declares an integer key of a type. If `literal` is empty, the key has no default.
template <auto member>
constexpr Key type_integer(std::string_view name, std::string_view literal, std::uint64_t min,
                           std::uint64_t max, std::string_view unit, std::string_view doc) {
  Key key = integer("types", to_type<member>, name, literal, min, max, unit, doc);
  if (literal.empty()) key.default_rule = Default::absent;
  return key;
}

template <auto member>
constexpr Key live_type_integer(std::string_view name, std::string_view literal, std::uint64_t min,
                                std::uint64_t max, std::string_view unit, std::string_view doc) {
  Key key = type_integer<member>(name, literal, min, max, unit, doc);
  key.effect = Effect::live;
  return key;
}

constexpr Key tuning(Key key) {
  key.is_tuning = true;
  return key;
}

// Tables come last in their section, so that print-config can write a section's keys in this order.
constexpr std::array all_keys = {
    Key{.section = "node",
        .name = "name",
        .default_rule = Default::host_name,
        .problem = node_name_problem,
        .store = to_node<&Node::name>,
        .doc = "The host's name in logs and status."},
    Key{.section = "node",
        .name = "zone",
        .literal = "\"\"",
        .problem = element_name_or_empty_problem,
        .store = to_node<&Node::zone>,
        .doc = "The host's availability zone or rack; empty: none. Standbys are placed in other zones."},
    Key{.section = "node",
        .name = "data_dir",
        .kind = Kind::path,
        .literal = "\"shoal-data\"",
        .store = to_node<&Node::data_dir>,
        .doc = "The directory for this host's own files. Only one host can use it at a time."},
    Key{.section = "node",
        .name = "lanes",
        .kind = Kind::integer,
        .default_rule = Default::hardware_threads,
        .min = 1,
        .max = 1'024,
        .unit = "threads",
        .store = to_node<&Node::lanes>,
        .doc = "The number of worker threads that run entities."},
    Key{.section = "node",
        .name = "management_port",
        .kind = Kind::integer,
        .literal = "8558",
        .min = 0,
        .max = 65'535,
        .store = to_node<&Node::management_port>,
        .doc = "The HTTP port of the management API, on the loopback address; 0 picks a free port."},
    Key{.section = "node",
        .name = "management_auth",
        .literal = "\"none\"",
        .choices = authentications,
        .store = to_node<&Node::management_auth>,
        .doc = "Whether the management port requires a token from ingress.token_file."},
    Key{.section = "node",
        .name = "management_group",
        .literal = "\"\"",
        .store = to_node<&Node::management_group>,
        .doc = "A local group whose members may use a port without tokens, like the host's user and root."},
    live_node_integer<&Node::shutdown_grace_ms>("shutdown_grace", "\"20s\"", 0, day_ms, "ms",
                                                "How long a graceful shutdown may take before it is forced."),
    node_integer<&Node::latency_ms>(
        "latency", "\"50ms\"", 0, latency_ms_max, "ms",
        "How long records and outputs may wait to share requests to Kafka, or up to 200 ms if nobody awaits "
        "them. Asks never wait."),
    tuning(live_node_integer<&Node::lane_spin_us>(
        "lane_spin", "\"0s\"", 0, 1'000'000, "us",
        "How long an idle lane busy-polls for work before it sleeps.")),
    tuning(node_integer<&Node::tell_hold_ms>(
        "tell_hold", "\"1s\"", 0, day_ms, "ms",
        "How long back-pressure from a full lane or host blocks the entire sending lane.")),
    tuning(node_integer<&Node::turn_warning_ms>(
        "turn_warning", "\"5s\"", 0, day_ms, "ms",
        "A turn that runs longer is logged and makes the host unready; 0 disables the check.")),
    node_integer<&Node::turn_timeout_ms>("turn_timeout", "\"30s\"", 0, day_ms, "ms",
                                         "A turn that blocks its lane for this long ends the host, and "
                                         "counts as a crash; 0 disables the limit."),
    tuning(node_integer<&Node::progress_warning_ms>(
        "progress_warning", "\"1m\"", 100, day_ms, "ms",
        "The host becomes unhealthy if a partition or a reliable tell makes no progress for this long.")),
    tuning(node_integer<&Node::lag_warning_ms>(
        "lag_warning", "\"5s\"", 0, day_ms, "ms",
        "A partition is reported as late once a record has waited this long; 0 disables the warning.")),
    node_integer<&Node::memory_limit_bytes>(
        "memory_limit", "\"0MiB\"", 0, memory_bytes_max, "B",
        "The memory limit, which sizes all buffers; 0 uses the cgroup's limit, or the machine's memory."),
    tuning(node_integer<&Node::row_memory_percent>("row_memory_percent", "25", 1, 90, "percent",
                                                   "The share of the memory limit for rows and reminders. "
                                                   "Those that do not fit are evicted to the state store.")),
    tuning(node_integer<&Node::memory_shed_percent>(
        "memory_shed_percent", "80", 0, 100, "percent",
        "The memory usage at which the host limits the number of active entities; 0: never.")),
    tuning(node_integer<&Node::memory_shed_target_percent>(
        "memory_shed_target_percent", "75", 1, 100, "percent",
        "The memory usage below which the host raises that limit, and finally removes it.")),
    tuning(node_integer<&Node::memory_poll_ms>("memory_poll_interval", "\"50ms\"", 10, day_ms, "ms",
                                               "How often the host checks its memory usage.")),
    Key{.section = "node",
        .name = "module_directories",
        .kind = Kind::path_list,
        .literal = "[]",
        .store = to_node<&Node::module_directories>,
        .apply = copy_node<&Node::module_directories>,
        .doc = "The directories from which modules may be loaded at run time."},
    Key{.section = "node",
        .name = "accept_modules",
        .kind = Kind::boolean,
        .literal = "false",
        .store = to_node<&Node::accept_modules>,
        .doc = "Whether the host runs modules that an administrator uploads to the cluster."},
    Key{.section = "node",
        .name = "module_key_file",
        .kind = Kind::path,
        .default_rule = Default::absent,
        .store = to_node<&Node::module_key_file>,
        .doc =
            "The file with the secret that authenticates the application, its modules and the dead letters."},
    tuning(node_integer<&Node::module_load_timeout_ms>(
        "module_load_timeout", "\"30s\"", 1'000, day_ms, "ms",
        "How long the members may take to fetch and initialize a new module version, and to get it ready.")),
    tuning(node_integer<&Node::module_trial_ms>(
        "module_trial", "\"10m\"", 0, day_ms, "ms",
        "How long after a completed replacement crashes or failed turns of "
        "the new version cause a rollback.")),
    Key{.section = "ingress",
        .name = "bind",
        .literal = "\"\"",
        .problem = ingress_bind_problem,
        .store = to_ingress<&Ingress::bind>,
        .doc = "The IP:PORT on which the ingress listens; empty: no ingress."},
    Key{.section = "ingress",
        .name = "tls",
        .kind = Kind::boolean,
        .literal = "true",
        .store = to_ingress<&Ingress::tls>,
        .doc = "Whether the ingress uses TLS. Turn it off only behind a proxy that terminates TLS."},
    ingress_file<&Ingress::certificate_file>(
        "certificate_file", "The PEM file with the host's certificate, followed by the intermediate ones."),
    ingress_file<&Ingress::key_file>("key_file", "The PEM file with the certificate's private key."),
    ingress_file<&Ingress::token_file>("token_file", "The file with the accepted tokens and their rights."),
    Key{.section = "ingress",
        .name = "allowed_origins",
        .kind = Kind::text_list,
        .literal = "[]",
        .problem = origin_problem,
        .store = to_ingress<&Ingress::allowed_origins>,
        .doc = "The origins of the web pages that may call the ingress with a token."},
    tuning(integer("ingress", to_ingress<&Ingress::threads>, "threads", "1", 1, 64, "threads",
                   "The number of threads that serve the ingress's connections.")),
    tuning(integer("ingress", to_ingress<&Ingress::connections_max>, "connections_max", "10_000", 1,
                   1'000'000, "connections", "The maximum number of open connections.")),
    integer("ingress", to_ingress<&Ingress::drain_ms>, "drain_period", "\"5s\"", 0, day_ms, "ms",
            "How long the ingress keeps serving after SIGTERM, while /readyz already fails."),

    Key{.section = "log",
        .name = "level",
        .literal = "\"info\"",
        .choices = log_levels,
        .store = to_log<&Log::level>,
        .apply = copy_log<&Log::level>,
        .doc = "The minimum level that is logged."},
    Key{.section = "log",
        .name = "format",
        .literal = "\"text\"",
        .choices = log_formats,
        .store = to_log<&Log::format>,
        .apply = copy_log<&Log::format>,
        .doc = "The log format: plain text, or one JSON object per line."},

    Key{.section = "tracing",
        .name = "endpoint",
        .literal = "\"\"",
        .problem = collector_url_problem,
        .store = to_tracing<&Tracing::endpoint>,
        .doc = "The URL of the OTLP/HTTP collector; empty: no tracing."},
    Key{.section = "tracing",
        .name = "service_name",
        .literal = "\"shoal\"",
        .store = to_tracing<&Tracing::service_name>,
        .doc = "The attribute service.name of this host's spans."},
    Key{.section = "tracing",
        .name = "headers_file",
        .kind = Kind::path,
        .default_rule = Default::absent,
        .store = to_tracing<&Tracing::headers_file>,
        .doc = "A file with HTTP headers for the collector, one 'Name: value' per line."},
    Key{.section = "tracing",
        .name = "ca_file",
        .kind = Kind::path,
        .default_rule = Default::absent,
        .store = to_tracing<&Tracing::ca_file>,
        .doc = "The PEM file with the collector's certificate authority, instead of the system's."},
    tuning(integer("tracing", to_tracing<&Tracing::timeout_ms>, "timeout", "\"10s\"", 1, 600'000, "ms",
                   "The time limit for one request to the collector.")),
    tuning(integer("tracing", to_tracing<&Tracing::queue_spans_max>, "queue_spans_max", "8_192", 1, 262'144,
                   "spans", "The number of spans that each lane may queue. Further spans are dropped.")),
    tuning(integer("tracing", to_tracing<&Tracing::flush_ms>, "flush_timeout", "\"500ms\"", 0, 4'000, "ms",
                   "How long a stopping host may wait for its last spans to be exported.")),
    Key{.section = "kafka",
        .name = "bootstrap_servers",
        .literal = "\"\"",
        .problem = brokers_problem,
        .store = to_kafka<&Kafka::bootstrap_servers>,
        .doc = "The Kafka brokers, as HOST:PORT,HOST:PORT…; empty: no Kafka."},
    tuning(Key{.section = "kafka",
               .name = "transaction_interval",
               .kind = Kind::integer,
               .literal = "\"100ms\"",
               .min = 1,
               .max = 5'000,
               .unit = "ms",
               .store = to_kafka<&Kafka::transaction_interval_ms>,
               .doc = "The time between two Kafka transactions, for types with exactly-once output."}),
    Key{.section = "kafka",
        .name = "token_file",
        .kind = Kind::path,
        .default_rule = Default::absent,
        .store = to_kafka<&Kafka::token_file>,
        .doc = "A file with the OAUTHBEARER token, which another program renews."},
    Key{.section = "kafka",
        .name = "token_command",
        .kind = Kind::text_list,
        .literal = "[]",
        .store = to_kafka<&Kafka::token_command>,
        .doc = "A program and its arguments. It prints an OAUTHBEARER token, and is rerun to renew it."},
    Key{.section = "kafka",
        .name = "client",
        .kind = Kind::text_map,
        .literal = "{}",
        .holds_secrets = true,
        .store = to_kafka<&Kafka::client>,
        .doc = "Configuration properties that are passed to librdkafka."},

    Key{.section = "journal",
        .name = "mode",
        .literal = "\"auto\"",
        .choices = journal_modes,
        .store = to_journal<&Journal::mode>,
        .doc = "Whether the cluster has a journal, and whether this host accesses it."},
    Key{.section = "journal",
        .name = "log",
        .literal = "\"file\"",
        .choices = journal_logs,
        .store = to_journal<&Journal::log>,
        .doc = "Whether the shard logs are stored in files or in Kafka topics."},
    Key{.section = "journal",
        .name = "directory",
        .kind = Kind::path,
        .default_rule = Default::absent,
        .store = to_journal<&Journal::directory>,
        .doc = "The directory of the shard logs."},
    tuning(integer("journal", to_journal<&Journal::lease_ms>, "lease", "\"500ms\"", 100, 60'000, "ms",
                   "How long after its last write a durable shard may reply without writing to its log.")),
    tuning(integer("journal", to_journal<&Journal::checkpoint_mib>, "checkpoint_size", "\"4MiB\"", 1, 1'024,
                   "MiB", "How much log a durable shard writes between two checkpoints.")),
    tuning(integer("journal", to_journal<&Journal::turn_mib_max>, "turn_size_max", "\"16MiB\"", 1, 32, "MiB",
                   "The limit for a durable turn's state and effects together, and for a forwarded record.")),
    Key{.section = "journal",
        .name = "state_store",
        .literal = "\"rocksdb\"",
        .choices = state_stores,
        .store = to_journal<&Journal::state_store>,
        .doc = "Where the states of passivated durable entities, and evicted rows, are kept."},
    Key{.section = "journal",
        .name = "state_store_directory",
        .kind = Kind::path,
        .default_rule = Default::absent,
        .store = to_journal<&Journal::state_store_directory>,
        .doc = "The directory of the state store."},
    tuning(Key{
        .section = "journal",
        .name = "state_store_cache_size",
        .kind = Kind::integer,
        .default_rule = Default::absent,
        .min = 8,
        .max = 65'536,
        .unit = "MiB",
        .store = to_journal<&Journal::state_store_cache_mib>,
        .doc = "The memory for the state store's cache and write buffers; default: 8 to 16 % of the limit."}),
    Key{.section = "journal",
        .name = "kafka_topic_prefix",
        .literal = "\"shoal-journal-\"",
        .problem = topic_problem,
        .store = to_journal<&Journal::kafka_topic_prefix>,
        .doc = "The prefix of the names of the journal topics."},
    integer("journal", to_journal<&Journal::kafka_replication_factor>, "kafka_replication_factor", "0", 0,
            100, "replicas",
            "The replication factor of the topics that the host creates; 0 selects up to 3."),
    tuning(integer("journal", to_journal<&Journal::kafka_timeout_ms>, "kafka_timeout", "\"30s\"", 1'000,
                   600'000, "ms", "The timeout of a write to a journal topic.")),
    Key{.section = "cluster",
        .name = "bind",
        .literal = "\"\"",
        .problem = bind_problem,
        .store = to_cluster<&Cluster::bind>,
        .doc = "The address on which this host listens for other hosts: HOST:PORT."},
    Key{.section = "cluster",
        .name = "advertise",
        .literal = "\"\"",
        .problem = address_or_empty_problem,
        .store = to_cluster<&Cluster::advertise>,
        .doc = "The address at which other hosts reach this host: HOST:PORT; empty: the bound address."},
    Key{.section = "cluster",
        .name = "seeds",
        .kind = Kind::text_list,
        .literal = "[]",
        .problem = address_problem,
        .store = to_cluster<&Cluster::seeds>,
        .doc = "The addresses of the hosts to contact in order to join the cluster."},
    Key{.section = "cluster",
        .name = "name",
        .literal = "\"shoal\"",
        .problem = element_name_problem,
        .store = to_cluster<&Cluster::name>,
        .doc = "The cluster's name. Hosts with a different name cannot join."},
    Key{.section = "cluster",
        .name = "renamed_from",
        .literal = "\"\"",
        .problem = element_name_or_empty_problem,
        .store = to_cluster<&Cluster::renamed_from>,
        .doc = "The cluster's former name, whose journal it may take over."},
    Key{.section = "cluster",
        .name = "roles",
        .kind = Kind::text_list,
        .literal = "[]",
        .problem = element_name_problem,
        .store = to_cluster<&Cluster::roles>,
        .doc = "This host's roles, which types and the downing strategy can refer to."},
    Key{.section = "cluster",
        .name = "key_file",
        .kind = Kind::path,
        .default_rule = Default::absent,
        .store = to_cluster<&Cluster::key_file>,
        .doc = "The file with this host's key pair."},
    Key{.section = "cluster",
        .name = "allow_list",
        .kind = Kind::path,
        .default_rule = Default::absent,
        .store = to_cluster<&Cluster::allow_list>,
        .doc = "The file with the public keys of the hosts that may connect."},
    tuning(cluster_integer<&Cluster::spin_us>(
        "spin", "\"200us\"", 0, 1'000, "us",
        "How long the transport busy-polls for the next message before it sleeps.")),
    cluster_integer<&Cluster::members_min>(
        "members_min", "1", 1, 10'000, "members",
        "How many members must have joined before any of them becomes Up."),
    Key{.section = "cluster",
        .name = "role_members_min",
        .kind = Kind::text_list,
        .literal = "[]",
        .problem = role_members_problem,
        .store = store_role_members,
        .doc = "How many members of a role must have joined before any member becomes Up: \"ROLE=N\"."},
    tuning(cluster_integer<&Cluster::seed_timeout_ms>(
        "seed_timeout", "\"5s\"", 1, day_ms, "ms",
        "How long the first seed searches for an existing cluster before it forms a new one.")),
    tuning(cluster_integer<&Cluster::join_timeout_ms>(
        "join_timeout", "\"0s\"", 0, day_ms, "ms",
        "The host exits if it has not joined within this time; 0: it retries forever.")),
    tuning(cluster_integer<&Cluster::weakly_up_after_ms>(
        "weakly_up_after", "\"7s\"", 0, day_ms, "ms",
        "When a host that joins while a member is unreachable becomes WeaklyUp; 0: never.")),
    cluster_text<&Cluster::downing>("downing", "\"auto\"", downing_strategies,
                                    "The split-brain strategy: which side of a network partition survives."),
    cluster_integer<&Cluster::downing_stable_after_ms>(
        "downing_stable_after", "\"0s\"", 0, day_ms, "ms",
        "How long a member must be unreachable before it is downed; 0: 10 s for journal, else 20 s."),
    Key{.section = "cluster",
        .name = "downing_role",
        .literal = "\"\"",
        .problem = element_name_or_empty_problem,
        .store = to_cluster<&Cluster::downing_role>,
        .doc = "The split-brain strategy considers only members with this role; empty: all members."},
    cluster_integer<&Cluster::downing_quorum>("downing_quorum", "0", 0, 10'000, "members",
                                              "The quorum size of static-quorum."),
    tuning(cluster_text<&Cluster::downing_lone_oldest>(
        "downing_lone_oldest", "\"down\"", lone_oldest_answers,
        "Whether keep-oldest downs the oldest member if that is isolated from all others.")),
    tuning(cluster_text<&Cluster::downing_unstable>(
        "downing_unstable", "\"down-all\"", unstable_answers,
        "What happens if reachability keeps changing during a network partition.")),
    tuning(cluster_integer<&Cluster::downing_indirect_percent>(
        "downing_indirect_percent", "50", 1, 100, "percent",
        "All members are downed if at least this share of them is only indirectly connected.")),
    integer("sharding", to_sharding<&Sharding::moves_max>, "moves_max", "8", 1, 16'384, "shards",
            "The maximum number of shards that a rebalance moves concurrently."),
    tuning(integer("sharding", to_sharding<&Sharding::quiet_ms>, "quiet_period", "\"2s\"", 0, day_ms, "ms",
                   "How long a rebalance is delayed after the last membership change.")),
    integer("sharding", to_sharding<&Sharding::handover_timeout_ms>, "handover_timeout", "\"10s\"", 100,
            day_ms, "ms", "How long a host may take to close a shard during a handover."),
    tuning(integer("sharding", to_sharding<&Sharding::plan_interval_ms>, "plan_interval", "\"1m\"", 100,
                   day_ms, "ms", "How often a type's strategy is run when nothing else changes.")),
    tuning(integer("sharding", to_sharding<&Sharding::plan_timeout_ms>, "plan_timeout", "\"1s\"", 10, 60'000,
                   "ms", "How long a module's strategy may take to return a plan.")),
    tuning(integer("sharding", to_sharding<&Sharding::cooldown_ms>, "cooldown", "\"10m\"", 0, day_ms, "ms",
                   "How long a shard that has moved is excluded from rebalancing.")),
    tuning(integer(
        "sharding", to_sharding<&Sharding::warm_up_ms>, "warm_up_timeout", "\"1m\"", 0, day_ms, "ms",
        "How long a planned move waits for a new home that is not catching up with the log; 0: no warm-up.")),
    Key{.section = "application",
        .name = "version",
        .kind = Kind::integer,
        .literal = "0",
        .min = 0,
        .max = INT64_MAX,
        .store = to_application<&ApplicationFile::version>,
        .apply = copy_application<&ApplicationFile::version>,
        .doc = "The version of the application in this file. A cluster applies a higher one; 0: none."},
    Key{.section = "application",
        .name = "allow",
        .kind = Kind::text_list,
        .literal = "[]",
        .problem = consent_problem,
        .store = to_application<&ApplicationFile::allow>,
        .apply = copy_application<&ApplicationFile::allow>,
        .doc = "The consents for applying this file, as for the option `--allow` of `shoal apply`."},

    Key{.section = "values",
        .name = "NAME",
        .kind = Kind::host_value,
        .default_rule = Default::absent,
        .apply = copy_values,
        .doc = "What the reference `{ host = \"NAME\" }` stands for on this host."},

    Key{.section = "modules",
        .name = "path",
        .kind = Kind::path,
        .default_rule = Default::required,
        .store = to_module<&Module::path>,
        .effect = Effect::generation,
        .doc = "The path of the shared library."},
    Key{.section = "modules",
        .name = "sha256",
        .default_rule = Default::absent,
        .problem = sha256_problem,
        .effect = Effect::generation,
        .doc = "The hash of an uploaded module, which `shoal apply` sets. A host's file cannot have it."},
    Key{.section = "modules",
        .name = "role",
        .literal = "\"\"",
        .problem = element_name_or_empty_problem,
        .store = to_module<&Module::role>,
        .effect = Effect::live,
        .doc = "Only members with this role load the module; empty: every member."},
    Key{.section = "modules",
        .name = "config",
        .kind = Kind::json_table,
        .literal = "{}",
        .holds_secrets = true,
        .store = to_module<&Module::config>,
        .effect = Effect::generation,
        .doc = "The module's own settings."},

    Key{.section = "types",
        .name = "module",
        .literal = "\"\"",
        .store = to_type<&EntityType::module>,
        .effect = Effect::live,
        .doc = "The id of the module that must provide the type; empty: any."},
    Key{.section = "types",
        .name = "role",
        .literal = "\"\"",
        .problem = element_name_or_empty_problem,
        .store = to_type<&EntityType::role>,
        .effect = Effect::live,
        .doc = "Only members with this role run the type's shards; empty: any member."},
    live_type_integer<&EntityType::standbys>(
        "standbys", "0", 0, 16, "hosts",
        "How many other hosts keep reading each shard's log, so that they can take over at once."),
    Key{.section = "types",
        .name = "shards",
        .kind = Kind::integer,
        .default_rule = Default::absent,
        .min = 1,
        .max = 65'536,
        .unit = "shards",
        .store = to_type<&EntityType::shards>,
        .doc = "The number of shards, which a durable type changes only by an import. Without a source it is "
               "64, or 8 if "
               "replicated."},
    Key{.section = "types",
        .name = "workers",
        .kind = Kind::integer,
        .default_rule = Default::absent,
        .min = 1,
        .max = 16'384,
        .unit = "workers",
        .choices = worker_counts,
        .store = store_workers,
        .doc = "The number of entities that always run, each in its own shard. 1 makes a cluster singleton."},
    Key{.section = "types",
        .name = "local",
        .kind = Kind::boolean,
        .literal = "false",
        .store = to_type<&EntityType::local>,
        .doc = "Whether each host runs the type for itself, so that its messages never leave the host."},
    Key{.section = "types",
        .name = "partitioner",
        .literal = "\"auto\"",
        .choices = partitioners,
        .store = to_type<&EntityType::partitioner>,
        .doc = "The function that maps an entity id to a shard. It must match the producers of the type's "
               "topics."},
    Key{.section = "types",
        .name = "id_separator",
        .literal = "\"\"",
        .problem = id_separator_problem,
        .store = to_type<&EntityType::id_separator>,
        .doc =
            "Only the part of an id before the first separator determines its shard; empty: the whole id."},
    Key{.section = "types",
        .name = "durability",
        .default_rule = Default::absent,
        .choices = durabilities,
        .store = to_type<&EntityType::durability>,
        .doc = "What is persisted of the type's entities; default: its state or its events, if it has "
               "state or a source."},
    Key{.section = "types",
        .name = "renamed_from",
        .literal = "\"\"",
        .problem = type_name_or_empty_problem,
        .store = to_type<&EntityType::renamed_from>,
        .doc = "The first name of a renamed durable type, whose log it continues; empty: its own name."},
    Key{.section = "types",
        .name = "renamed_topics",
        .literal = "\"refuse\"",
        .choices = renamed_topics_answers,
        .store = to_type<&EntityType::renamed_topics>,
        .doc = "What happens if a durable type's journal was written for entirely different source topics."},
    Key{.section = "types",
        .name = "outputs",
        .literal = "\"at_least_once\"",
        .choices = output_guarantees,
        .store = to_type<&EntityType::outputs>,
        .doc = "How often a consumer sees each of the type's emits and dead letters, whatever crashes."},
    Key{.section = "types",
        .name = "source_order",
        .default_rule = Default::absent,
        .choices = source_orders,
        .store = to_type<&EntityType::source_order>,
        .doc =
            "The order of the records of several partitions; default: timestamp, but only within each topic "
            "if times come from messages."},
    Key{.section = "types",
        .name = "remember_entities",
        .kind = Kind::boolean,
        .literal = "false",
        .store = to_type<&EntityType::remember_entities>,
        .doc = "Whether entities are restarted automatically after a restart or a move of their shard."},
    tuning(type_integer<&EntityType::remembered_start_rate>(
        "remembered_start_rate", "10_000", 1, 1'000'000, "entities",
        "The maximum number of remembered entities that a host starts per second.")),
    Key{.section = "types",
        .name = "passivate_after",
        .literal = "\"never\"",
        .problem = duration_or_never_problem,
        .store = to_type<&EntityType::passivate_after>,
        .doc = "How long an entity may be idle before it is passivated."},
    Key{.section = "types",
        .name = "erase_after",
        .literal = "\"never\"",
        .problem = erase_after_problem,
        .store = to_type<&EntityType::erase_after>,
        .doc = "How long a durable entity may stay unchanged before it is erased."},
    Key{.section = "types",
        .name = "indexes",
        .kind = Kind::text_list,
        .literal = "[]",
        .problem = field_path_problem,
        .store = to_type<&EntityType::indexes>,
        .doc = "The fields of a durable type's state that are indexed, so that queries need not scan."},
    Key{.section = "types",
        .name = "erase_by",
        .literal = "\"input\"",
        .choices = expiry_times,
        .store = to_type<&EntityType::erase_by>,
        .doc =
            "Whether expiry waits for the input that may still reach an entity, or follows the clock alone."},
    Key{.section = "types",
        .name = "erase_within",
        .literal = "\"1d\"",
        .problem = erase_after_problem,
        .store = to_type<&EntityType::erase_within>,
        .doc = "How long the journal may keep the records of an erased entity."},
    type_integer<&EntityType::latency_ms>(
        "latency", "", 0, latency_ms_max,
        "ms", "Replaces node.latency for the type's commits, and for the fetches of its sources."),
    live_type_integer<&EntityType::active_entities_max>(
        "active_entities_max", "", 1, UINT32_MAX, "entities",
        "The maximum number of entities of the type that this host keeps in memory."),
    tuning(Key{
        .section = "types",
        .name = "eviction",
        .literal = "\"tinylfu\"",
        .choices = evictions,
        .store = to_type<&EntityType::eviction>,
        .doc = "The policy that selects the entities to passivate when active_entities_max is exceeded."}),
    Key{.section = "types",
        .name = "on_memory_pressure",
        .default_rule = Default::absent,
        .choices = memory_answers,
        .store = to_type<&EntityType::on_memory_pressure>,
        .doc = "Whether entities are passivated when memory is low; default: most durable types' are."},
    Key{.section = "types",
        .name = "stop_message",
        .literal = "\"\"",
        .store = to_type<&EntityType::stop_message>,
        .doc = "The message that an entity receives before it is passivated; empty: none."},
    tuning(type_integer<&EntityType::stop_timeout_ms>(
        "stop_timeout", "\"10s\"", 1, day_ms, "ms",
        "How long an entity may take to stop after its stop message.")),
    Key{.section = "types",
        .name = "on_failure",
        .literal = "\"stop\"",
        .choices = failure_answers,
        .store = to_type<&EntityType::on_failure>,
        .doc = "The supervision policy: what happens to an entity whose turn has failed."},
    tuning(type_integer<&EntityType::backoff_min_ms>(
        "backoff_min", "\"200ms\"", 1, day_ms, "ms",
        "The backoff before the first restart or retry of a turn. It doubles with each further one.")),
    tuning(type_integer<&EntityType::backoff_max_ms>("backoff_max", "\"30s\"", 1, day_ms, "ms",
                                                     "The maximum backoff before a restart or retry.")),
    type_integer<&EntityType::failures_max>(
        "failures_max", "0", 0, 1'000, "failures",
        "An entity is parked after this many failures within failure_window; 0: never."),
    type_integer<&EntityType::failure_window_ms>("failure_window", "\"1m\"", 1, day_ms, "ms",
                                                 "The time window in which failures are counted."),
    type_integer<&EntityType::rejections_max>(
        "rejections_max", "100", 0, 1'000'000, "dead letters",
        "A shard's circuit breaker opens after this many consecutive unintended dead letters; 0: never."),
    Key{.section = "types",
        .name = "parked",
        .kind = Kind::text_list,
        .literal = "[]",
        .problem = entity_id_problem,
        .store = to_type<&EntityType::parked>,
        .doc = "The ids of entities that are parked: their code never runs, and their messages are refused."},
    Key{.section = "types",
        .name = "replicated",
        .kind = Kind::boolean,
        .literal = "false",
        .store = to_type<&EntityType::replicated>,
        .doc = "Whether every host that reads the type keeps a copy of its entities in memory."},
    type_integer<&EntityType::replica_mib>("replica_size_max", "\"64MiB\"", 1, 16'384, "MiB",
                                           "The maximum size of a replicated type's ids and JSON states."),
    Key{.section = "types",
        .name = "reads",
        .kind = Kind::text_list,
        .literal = "[]",
        .problem = type_name_problem,
        .store = to_type<&EntityType::reads>,
        .doc = "The replicated types that the type's turns may read."},
    Key{.section = "types",
        .name = "change_message",
        .literal = "\"\"",
        .store = to_type<&EntityType::change_message>,
        .doc = "The message that notifies a worker of changes in the types that it reads; empty: none."},
    Key{.section = "types",
        .name = "upstream",
        .kind = Kind::text_list,
        .literal = "[]",
        .problem = type_name_problem,
        .store = to_type<&EntityType::upstream>,
        .doc = "The timed types whose tells the type processes on event time."},
    Key{.section = "types",
        .name = "publish",
        .literal = "\"\"",
        .store = to_type<&EntityType::publish>,
        .doc = "The sink to which a durable type emits every event, or every changed state; empty: none."},
    type_integer<&EntityType::request_window_ms>("request_window", "\"1m\"", 1, day_ms, "ms",
                                                 "How long requests are deduplicated by their ids. A durable "
                                                 "type keeps outside callers' keys for 24 hours."),
    tuning(type_integer<&EntityType::request_window_mib>(
        "request_window_memory", "\"256MiB\"", 1, 65'536, "MiB",
        "The memory per host for deduplicating the type's requests, including their replies.")),
    Key{.section = "types",
        .name = "dead_letter_topic",
        .default_rule = Default::absent,
        .problem = topic_or_empty_problem,
        .store = to_type<&EntityType::dead_letter_topic>,
        .doc = "The topic for reliable tells and replies that fail at the type's entities; empty: none."},
    Key{.section = "types",
        .name = "dead_letter_overflow",
        .literal = "\"hold\"",
        .choices = overflow_answers,
        .store = to_type<&EntityType::dead_letter_overflow>,
        .doc = "What happens when a shard's log holds 1,000 dead letters that have no topic."},
    type_integer<&EntityType::blocking_threads>("blocking_threads", "16", 1, 1'024, "threads",
                                                "The size of a blocking type's thread pool."),
    tuning(type_integer<&EntityType::blocking_warning_ms>(
        "blocking_warning", "\"1m\"", 0, day_ms, "ms",
        "A turn of a blocking type that runs longer is logged; 0 disables the check.")),
    Key{.section = "types",
        .name = "strategy",
        .literal = "\"least-shards\"",
        .problem = strategy_problem,
        .store = store_strategy,
        .effect = Effect::live,
        .doc = "The allocation strategy that assigns the type's shards to the members of a cluster."},
    Key{.section = "types",
        .name = "strategy_config",
        .kind = Kind::json_table,
        .literal = "{}",
        .store = store_strategy_config,
        .effect = Effect::live,
        .doc = "The strategy's settings."},
    Key{.section = "types",
        .name = "config",
        .kind = Kind::json_table,
        .literal = "{}",
        .holds_secrets = true,
        .store = to_type<&EntityType::config>,
        .effect = Effect::generation,
        .doc = "The type's own settings."},

    Key{.section = "sources",
        .name = "name",
        .default_rule = Default::required,
        .problem = element_name_problem,
        .store = to_source<&Source::name>,
        .doc = "The source's unique name, used in logs and status."},
    Key{.section = "sources",
        .name = "topics",
        .kind = Kind::text_list,
        .default_rule = Default::required,
        .problem = topic_or_pattern_problem,
        .store = to_source<&Source::topics>,
        .doc = "The topics to read. Unless the source forwards records, each needs one partition per shard."},
    tuning(Key{.section = "sources",
               .name = "topic_refresh_interval",
               .kind = Kind::integer,
               .literal = "\"5m\"",
               .min = 1'000,
               .max = day_ms,
               .unit = "ms",
               .store = to_source<&Source::topic_refresh_interval_ms>,
               .doc = "How often the host checks for new topics that match a pattern."}),
    Key{.section = "sources",
        .name = "partitions",
        .kind = Kind::integer_list,
        .literal = "[]",
        .min = 0,
        .max = 65'535,
        .store = to_source<&Source::partitions>,
        .doc = "The partitions to read from each topic; empty: all."},
    Key{.section = "sources",
        .name = "type",
        .default_rule = Default::required,
        .problem = type_name_problem,
        .store = to_source<&Source::type>,
        .doc = "The entity type that receives the records."},
    Key{.section = "sources",
        .name = "message",
        .default_rule = Default::required,
        .problem = empty_problem,
        .store = to_source<&Source::message>,
        .doc = "The message of the type that a record's value is decoded as."},
    Key{.section = "sources",
        .name = "id",
        .literal = "\"key\"",
        .choices = id_origins,
        .store = to_source<&Source::id>,
        .doc = "Where a record has the id of its entity: in its key, or in its message."},
    Key{.section = "sources",
        .name = "key_format",
        .literal = "\"string\"",
        .problem = type_name_problem,
        .store = to_source<&Source::key_format>,
        .doc = "How keys are serialized: string, int, long, uuid, json, or the name of a module's format."},
    Key{.section = "sources",
        .name = "offsets_name",
        .literal = "\"\"",
        .problem = element_name_or_empty_problem,
        .store = to_source<&Source::offsets_name>,
        .doc = "Gives the source its own offsets, so that one topic can feed a durable type twice."},
    Key{.section = "sources",
        .name = "format",
        .literal = "\"\"",
        .problem = [](std::string_view text) { return text.empty() ? text : type_name_problem(text); },
        .store = to_source<&Source::format>,
        .doc = "The format that converts a record's value to its message's codec; empty: none."},
    Key{.section = "sources",
        .name = "messages",
        .kind = Kind::text_map,
        .literal = "{}",
        .store = to_source<&Source::messages>,
        .doc = "The message for each record type that the format or the header names."},
    Key{.section = "sources",
        .name = "message_header",
        .literal = "\"\"",
        .store = to_source<&Source::message_header>,
        .doc = "The record header that names a record's type for `messages`, such as ce_type; empty: none."},
    Key{.section = "sources",
        .name = "group",
        .default_rule = Default::type_of_source,
        .problem = empty_problem,
        .store = to_source<&Source::group>,
        .doc = "The consumer group that stores the offsets."},
    Key{.section = "sources",
        .name = "assignment",
        .literal = "\"shards\"",
        .choices = assignments,
        .store = to_source<&Source::assignment>,
        .doc = "What decides which host reads a partition: its shard's home, or the consumer group."},
    Key{.section = "sources",
        .name = "assignor",
        .literal = "\"range\"",
        .choices = assignors,
        .store = to_source<&Source::assignor>,
        .doc = "How the consumer group divides the partitions among its members."},
    Key{.section = "sources",
        .name = "instance_id",
        .literal = "\"\"",
        .problem = instance_id_problem,
        .is_per_host = true,
        .store = to_source<&Source::instance_id>,
        .doc = "Makes the host a static member of the consumer group; empty: a dynamic member."},
    Key{.section = "sources",
        .name = "listener",
        .literal = "\"\"",
        .problem = listener_problem,
        .store = store_listener,
        .doc = "The module that is told of assigned, revoked and lost partitions: module:ID; empty: none."},
    Key{.section = "sources",
        .name = "offsets",
        .literal = "\"group\"",
        .problem = offsets_problem,
        .store = store_offsets,
        .doc = "Where the offsets are stored: group, none or module:ID."},
    Key{.section = "sources",
        .name = "start",
        .default_rule = Default::start_of_source,
        .problem = start_problem,
        .store = store_start,
        .doc = "Where to start reading."},
    Key{.section = "sources",
        .name = "start_offsets",
        .kind = Kind::text_list,
        .literal = "[]",
        .problem = start_offset_problem,
        .store = store_start_offsets,
        .doc = "Explicit start offsets, which apply at every start: \"TOPIC/PARTITION=OFFSET\"."},
    Key{.section = "sources",
        .name = "lost_records",
        .literal = "\"hold\"",
        .choices = lost_records_answers,
        .store = to_source<&Source::lost_records>,
        .doc = "What happens if records were deleted before they were read."},
    Key{.section = "sources",
        .name = "lost_journal",
        .literal = "\"hold\"",
        .choices = lost_records_answers,
        .store = to_source<&Source::lost_journal>,
        .doc = "What happens if the group has offsets but a durable type's journal has none."},
    Key{.section = "sources",
        .name = "misplaced_records",
        .default_rule = Default::absent,
        .choices = misplaced_records_answers,
        .store = to_source<&Source::misplaced_records>,
        .doc =
            "What happens to a record of another shard's entity; default: forward if that is possible, else "
            "hold."},
    Key{.section = "sources",
        .name = "crashing_records",
        .literal = "\"refuse\"",
        .choices = crashing_records_answers,
        .store = to_source<&Source::crashing_records>,
        .doc = "What happens to a record that has crashed a host."},
    Key{.section = "sources",
        .name = "time",
        .default_rule = Default::absent,
        .choices = record_times,
        .store = store_in<&Target::source, &Source::time, &SourceTime::kind>,
        .doc = "Where a record has its event time; with this key, the source's type runs on event time."},
    Key{.section = "sources",
        .name = "lateness",
        .default_rule = Default::absent,
        .problem = lateness_problem,
        .store = store_lateness,
        .doc =
            "How far a record's time may be behind the greatest time in its partition; required with time."},
    Key{.section = "sources",
        .name = "idle_after",
        .default_rule = Default::absent,
        .problem = idle_after_problem,
        .store = store_idle_after,
        .doc = "How long a silent partition holds back the watermark; required with time."},
    Key{.section = "sources",
        .name = "idle_partitions",
        .literal = "\"exclude\"",
        .choices = idle_rules,
        .store = store_in<&Target::source, &Source::time, &SourceTime::idle_partitions>,
        .doc = "Whether an idle partition's watermark follows the clock, or only the other partitions "
               "advance it."},
    Key{.section = "sources",
        .name = "late_records",
        .literal = "\"refuse\"",
        .choices = late_records_answers,
        .store = store_in<&Target::source, &Source::time, &SourceTime::late_records>,
        .doc = "What happens to a record that is further behind than lateness allows, and whose windows have "
               "closed."},
    Key{.section = "sources",
        .name = "dead_letter_topic",
        .default_rule = Default::absent,
        .problem = topic_or_empty_problem,
        .store = to_source<&Source::dead_letter_topic>,
        .doc =
            "The topic for rejected records; default: <topic>.dead-letters; empty: only count and log them."},
    tuning(Key{.section = "sources",
               .name = "commit_interval",
               .kind = Kind::integer,
               .literal = "\"1s\"",
               .min = 10,
               .max = day_ms,
               .unit = "ms",
               .store = to_source<&Source::commit_interval_ms>,
               .doc = "The maximum time between two offset commits."}),
    tuning(Key{.section = "sources",
               .name = "commit_records",
               .kind = Kind::integer,
               .literal = "100_000",
               .min = 1,
               .max = 1'000'000'000,
               .unit = "records",
               .store = to_source<&Source::commit_records>,
               .doc = "Offsets are committed early once this many records have been processed."}),
    tuning(
        Key{.section = "sources",
            .name = "in_flight_records_max",
            .kind = Kind::integer,
            .literal = "100_000",
            .min = 1,
            .max = 10'000'000,
            .unit = "records",
            .store = to_source<&Source::in_flight_records_max>,
            .doc = "The maximum number of records per partition that are consumed but not fully processed."}),
    Key{.section = "sinks",
        .name = "name",
        .default_rule = Default::required,
        .problem = element_name_problem,
        .store = to_sink<&Sink::name>,
        .effect = Effect::live,
        .doc = "The unique name by which entities refer to the sink."},
    Key{.section = "sinks",
        .name = "topic",
        .default_rule = Default::required,
        .problem = topic_problem,
        .store = to_sink<&Sink::topic>,
        .effect = Effect::live,
        .doc = "The topic to write to."},
    Key{.section = "sinks",
        .name = "timestamp",
        .literal = "\"auto\"",
        .choices = sink_timestamps,
        .store = to_sink<&Sink::timestamp>,
        .effect = Effect::live,
        .doc = "The timestamp of an emit that sets none: the turn's event time, or the present."},
    encoding_key<&Sink::value, &Sink::Encoding::format>(
        "format", "The format that converts emitted values; empty: none."),
    encoding_key<&Sink::value, &Sink::Encoding::subject>(
        "subject", "The subject of the values' schema; empty: the format's default, such as TOPIC-value."),
    encoding_key<&Sink::value, &Sink::Encoding::schema_file>(
        "schema_file", "The values' schema, relative to this file; empty: the subject's newest schema."),
    encoding_key<&Sink::value, &Sink::Encoding::schema>(
        "schema", "The content of `schema_file`, which Shoal fills in. If it is set, the file is not read."),
    encoding_key<&Sink::key, &Sink::Encoding::format>(
        "key_format", "How keys are written: string, int, long, uuid, or the name of a format.",
        "\"string\""),
    encoding_key<&Sink::key, &Sink::Encoding::subject>("key_subject", "Like `subject`, for the keys."),
    encoding_key<&Sink::key, &Sink::Encoding::schema_file>("key_schema_file",
                                                           "Like `schema_file`, for the keys."),
    encoding_key<&Sink::key, &Sink::Encoding::schema>("key_schema", "Like `schema`, for the keys."),
};

}  // namespace

std::span<const Section> sections() { return all_sections; }

std::span<const Key> keys() { return all_keys; }

const Section* find_section(std::string_view name) {
  const auto* found = std::ranges::find(all_sections, name, &Section::name);
  return found == all_sections.end() ? nullptr : found;
}

const Key* find_key(std::string_view section, std::string_view name) {
  const auto* found = std::ranges::find_if(
      all_keys, [&](const Key& key) { return key.section == section && key.name == name; });
  return found == all_keys.end() ? nullptr : found;
}

std::string_view section_of(Document::Kind kind) {
  constexpr std::array<std::string_view, 4> names = {"modules", "types", "sources", "sinks"};
  return names.at(static_cast<std::size_t>(kind));
}

std::string pattern(const Key& key) {
  const Section* section = find_section(key.section);
  const char* element = section->kind == SectionKind::list    ? "[]"
                        : section->kind == SectionKind::named ? ".NAME"
                                                              : "";
  return std::string{key.section} + element + "." + std::string{key.name};
}

}  // namespace shoal::config

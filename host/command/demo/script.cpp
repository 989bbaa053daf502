#include "host/command/demo/script.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <string>

#include "host/api/entities.hpp"
#include "host/api/health.hpp"
#include "host/kafka/feed/feed_progress.hpp"

namespace shoal::command::demo {
namespace {

using FlightCounts = std::map<std::string, std::uint64_t>;  // by tail number

constexpr double alert_delay_minutes = 180;

struct Expected {
  FlightCounts flights;
  std::map<std::string, double> longest_delays;  // in minutes, by the airports that have an alert
};

Result<Expected> read_flights(const std::filesystem::path& file, std::uint64_t records) {
  SHOAL_TRY(rows, kafka::CsvRows::open(file, flight_key_column));
  Expected expected;
  for (std::uint64_t index = 0; index < records; ++index) {
    SHOAL_TRY(record, rows->next());
    if (!record) return error(ErrorCode::failed, "{} has only {} rows", file.string(), index);
    if (!record->key) continue;
    ++expected.flights[std::string(*record->key)];
    const nlohmann::json flight = nlohmann::json::parse(record->json, nullptr, false);
    const auto delay = flight.find("arr_delay");
    if (delay == flight.end() || !delay->is_number() || delay->get<double>() < alert_delay_minutes) continue;
    double& longest = expected.longest_delays[flight.value("dest", "")];
    longest = std::max(longest, delay->get<double>());
  }
  return expected;
}

// Waits until no record is waiting and no alert is unacknowledged, as far as the hosts know. Returns the
// number of records that the running hosts have consumed.
Result<std::uint64_t> await_idle(DemoCluster& cluster) {
  std::uint64_t consumed = 0;
  SHOAL_TRYV(cluster.await("the end of the topic", [&]() -> Result<void> {
    consumed = 0;
    for (const DemoHost& host : cluster.hosts()) {
      SHOAL_TRY(status, host.client.call(endpoints::show_status, {}));
      bool is_idle = true;
      for (const management::SourceStatus& source : status.value.sources) {
        if (source.name != flights_topic) continue;
        is_idle = is_idle && source.lag == 0 && source.in_flight == 0;
        consumed += source.in_total;
      }
      for (const management::SinkStatus& sink : status.value.sinks) is_idle = is_idle && sink.in_flight == 0;
      if (!is_idle) return error(ErrorCode::unavailable, "host {} has unfinished records", host.name);
    }
    return success();
  }));
  return consumed;
}

struct Summary {
  std::uint64_t flights = 0;
  std::string json;
};

// Repeats the ask until the aircraft has at least `flights_min` flights, because the last records may still
// be on their way.
Result<Summary> ask_aircraft(DemoCluster& cluster, const DemoHost& host, const std::string& tailnum,
                             std::uint64_t flights_min = 0) {
  Summary summary;
  SHOAL_TRYV(cluster.await("aircraft " + tailnum, [&]() -> Result<void> {
    SHOAL_TRY(reply, host.client.call(endpoints::ask_entity, {{"aircraft", tailnum}, "summary"}));
    const nlohmann::json state = nlohmann::json::parse(reply.json, nullptr, false);
    const auto flights = state.find("flights");
    if (flights == state.end() || !flights->is_number_unsigned())
      return error(ErrorCode::failed, "it replied {}", reply.json);
    summary = {flights->get<std::uint64_t>(), reply.json};
    if (summary.flights >= flights_min) return success();
    return error(ErrorCode::unavailable, "it has counted {} of {} flights", summary.flights, flights_min);
  }));
  return summary;
}

// An interrupted run may have left records on the user's broker, which the aircraft have counted by now.
Result<FlightCounts> earlier_flights(DemoCluster& cluster, const FlightCounts& flights) {
  SHOAL_TRY(consumed, await_idle(cluster));
  FlightCounts earlier;
  if (consumed == 0) return earlier;
  for (const auto& [tailnum, count] : flights) {
    SHOAL_TRY(summary, ask_aircraft(cluster, cluster.hosts().front(), tailnum));
    earlier[tailnum] = summary.flights;
  }
  return earlier;
}

Result<void> await_flights(DemoCluster& cluster, std::uint64_t count,
                           const std::function<std::uint64_t()>& current) {
  return cluster.await("flights", [&]() -> Result<void> {
    if (current() >= count) return success();
    return error(ErrorCode::unavailable, "{} of {} have arrived", current(), count);
  });
}

// Asks at each host in turn.
Result<void> check_aircraft(DemoCluster& cluster, const FlightCounts& flights, FlightCounts earlier) {
  std::uint64_t total = 0;
  std::size_t asked = 0;
  for (const auto& [tailnum, count] : flights) {
    const std::uint64_t expected = earlier[tailnum] + count;
    const DemoHost& host = cluster.hosts()[asked++ % cluster.hosts().size()];
    SHOAL_TRY(summary, ask_aircraft(cluster, host, tailnum, expected));
    if (summary.flights != expected) {
      return error(ErrorCode::failed, "aircraft {} has counted {} flights instead of {}", tailnum,
                   summary.flights, expected);
    }
    total += count;
  }
  using kafka::with_thousands;
  cluster.say(fmt::format(
      "checked: {} aircraft have counted {} flights, none lost, none twice ({} rows have no tailnum)",
      with_thousands(flights.size()), with_thousands(total),
      with_thousands(*cluster.options().records - total)));
  return success();
}

// An airport may know a longer delay, from the alerts of an earlier run on the user's broker.
Result<void> check_airports(DemoCluster& cluster, const std::map<std::string, double>& longest_delays) {
  for (const auto& airport : longest_delays) {
    SHOAL_TRYV(cluster.await("airport " + airport.first, [&]() -> Result<void> {
      SHOAL_TRY(reply, cluster.hosts().back().client.call(endpoints::ask_entity,
                                                          {{"airport", airport.first}, "get"}));
      const nlohmann::json state = nlohmann::json::parse(reply.json, nullptr, false);
      const auto delay = state.find("longest_delay_minutes");
      if (delay != state.end() && delay->is_number() && delay->get<double>() >= airport.second)
        return success();
      return error(ErrorCode::unavailable, "it replied {}, but had a delay of {}", reply.json,
                   airport.second);
    }));
  }
  cluster.say(fmt::format("checked: {} airports know their longest delay", longest_delays.size()));
  return success();
}

Result<void> show_aircraft(DemoCluster& cluster, const DemoHost& host, const std::string& tailnum) {
  SHOAL_TRY(summary, ask_aircraft(cluster, host, tailnum));
  cluster.say(fmt::format("{}, asked at {}: {}", tailnum, host.name, summary.json));
  return success();
}

}  // namespace

Result<void> run_script(DemoCluster& cluster) {
  const std::uint64_t records = *cluster.options().records;
  const auto finished = [&cluster] { return cluster.progress().finished(); };
  SHOAL_TRY(expected, read_flights(cluster.flights_file(), records));
  SHOAL_TRY(earlier, earlier_flights(cluster, expected.flights));
  SHOAL_TRYV(cluster.start_feed());
  SHOAL_TRYV(await_flights(cluster, records * 15 / 100, finished));
  SHOAL_TRYV(cluster.replace_module());
  SHOAL_TRYV(cluster.add_pipeline());
  SHOAL_TRYV(await_flights(cluster, records * 30 / 100, finished));
  SHOAL_TRYV(cluster.kill_host());
  SHOAL_TRYV(cluster.add_host());
  SHOAL_TRYV(await_flights(cluster, records, [&cluster] { return cluster.flights_sent(); }));
  SHOAL_TRYV(await_idle(cluster));
  cluster.hide_status_line();
  SHOAL_TRYV(check_aircraft(cluster, expected.flights, std::move(earlier)));
  SHOAL_TRYV(check_airports(cluster, expected.longest_delays));
  // One aircraft had an ordinary January, and the other had the month's longest delay.
  SHOAL_TRYV(show_aircraft(cluster, cluster.hosts().front(), "N14228"));
  return show_aircraft(cluster, cluster.hosts().back(), "N384HA");
}

}  // namespace shoal::command::demo

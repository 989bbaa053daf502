// Cars report their speed. A `car` keeps its average, and raises an alert if the replicated `speed-model`
// says that it is speeding.

#include <cstdint>
#include <map>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Get {};

struct Limits {
  std::map<std::string, double> limits_kmh;  // by kind of road
  double tolerance_percent = 0;
  SHOAL_FIELDS(Limits, limits_kmh, tolerance_percent)
};

struct SpeedModel {
  std::map<std::string, double> limits_kmh;
  double tolerance_percent = 0;
  SHOAL_FIELDS(SpeedModel, limits_kmh, tolerance_percent)

  void on(shoal::Context& ctx, const Limits& limits) {
    limits_kmh = limits.limits_kmh;
    tolerance_percent = limits.tolerance_percent;
    ctx.reply(*this);
  }
};

struct Report {
  std::string road;
  double speed_kmh = 0;
  SHOAL_FIELDS(Report, road, speed_kmh)
};

struct Speeding {
  std::string road;
  double speed_kmh = 0;
  double limit_kmh = 0;
  SHOAL_FIELDS(Speeding, road, speed_kmh, limit_kmh)
};

struct Car {
  std::int64_t reports = 0;
  double average_kmh = 0;
  std::int64_t alerts = 0;
  SHOAL_FIELDS(Car, reports, average_kmh, alerts)

  void on(shoal::Context& ctx, const Report& report) {
    average_kmh += (report.speed_kmh - average_kmh) / static_cast<double>(++reports);
    const auto* model = ctx.read<Limits>("speed-model", "current");
    if (model == nullptr || !model->limits_kmh.contains(report.road)) return;
    const double limit_kmh = model->limits_kmh.at(report.road);
    if (report.speed_kmh <= limit_kmh * (1 + model->tolerance_percent / 100)) return;
    ++alerts;
    ctx.emit("speeding", ctx.id(), Speeding{report.road, report.speed_kmh, limit_kmh});
  }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(*this); }
};

}  // namespace

SHOAL_MODULE(
    "connected-car", "1.0.0",
    shoal::entity<Car>("car").on<Report, void>("report", shoal::json).on<Get, Car>("get", shoal::json),
    shoal::entity<SpeedModel>("speed-model").on<Limits, SpeedModel>("set", shoal::json))

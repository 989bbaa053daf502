// Predicts the arrival delay of each departed flight with an XGBoost model, and emits it to the sink
// `predictions`. The model comes from the module's bundle, or from the file that a record names.

#include <array>
#include <cstdint>
#include <limits>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "booster.hpp"
#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

// The columns of train.py, in the same order.
using Features = std::array<float, 5>;

struct Model {
  std::string name;
  model_serving::Booster booster;
};

// The current model of one generation on one host. A turn keeps the model that it has begun with.
class Models {
 public:
  explicit Models(const shoal::Config& config) {
    const std::string source = config.get<std::string>("model").value_or("bundle");
    follows_records_ = source == "record";
    if (follows_records_) {
      config.host().set_not_ready("no record has named a model yet");
    } else if (source == "bundle") {
      load("bundle", std::string(config.host().data_path("model.json")));
    } else {
      throw shoal::ConfigError(R"(config key 'model' must be "bundle" or "record")");
    }
  }

  bool follows_records() const { return follows_records_; }

  std::shared_ptr<const Model> current() const {
    const std::scoped_lock lock(mutex_);
    return current_;
  }

  // The former model serves until this one has made a prediction, and stays if this function throws.
  void load(std::string name, const std::string& path) {
    auto next = std::make_shared<const Model>(Model{std::move(name), model_serving::Booster(path)});
    next->booster.predict(Features{});
    const std::scoped_lock lock(mutex_);
    current_.swap(next);
  }

 private:
  bool follows_records_ = false;
  mutable std::mutex mutex_;
  std::shared_ptr<const Model> current_;
};

// The replicated entity `current` names the model's file, which all hosts can read.
struct Location {
  std::string path;
  SHOAL_FIELDS(Location, path)

  void on(shoal::Context&, const Location& next) { path = next.path; }
};

// Runs on every host, in a thread pool. After an exception, the host reports it and tries again.
struct Loader {
  static void on(shoal::Context& ctx, const shoal::Change& change) {
    auto& models = ctx.shared<Models>();
    const auto* location = ctx.read<Location>(change.type, "current");
    if (location == nullptr || !models.follows_records()) return;
    if (const auto model = models.current(); model && model->name == location->path) return;
    ctx.host().set_not_ready("loading " + location->path);
    try {
      models.load(location->path, location->path);
    } catch (const std::runtime_error& error) {
      const std::string reason = "cannot load " + location->path + ": " + error.what();
      ctx.host().set_not_ready(reason);
      throw std::runtime_error(reason);
    }
    ctx.host().set_ready();
  }
};

// Delays are in minutes, and null if the flight did not depart or did not arrive.
struct Flight {
  std::optional<float> dep_delay;
  std::optional<float> arr_delay;
  float distance = 0;
  float month = 0;
  float hour = 0;
  SHOAL_FIELDS(Flight, dep_delay, arr_delay, distance, month, hour)
};

struct Prediction {
  std::int64_t departure = 0;
  float arr_delay = 0;
  std::string_view model;
  SHOAL_FIELDS(Prediction, departure, arr_delay, model)
};

// One entity for each aircraft. Its state supplies a feature that the record lacks.
struct Forecast {
  std::int64_t departures = 0;
  std::optional<float> last_arr_delay;
  SHOAL_FIELDS(Forecast, departures, last_arr_delay)

  static shoal::Admission admit(const shoal::Record& record) {
    const std::string_view tailnum = record.key().value_or("");
    if (tailnum.empty() || tailnum == "NA")
      return shoal::Admission::dead_letter("the flight has no tail number");
    return shoal::Admission::accept();
  }

  void on(shoal::Context& ctx, const Flight& flight) {
    if (!flight.dep_delay) return;
    const auto model = ctx.shared<Models>().current();  // never null, because the module is ready
    const Features features{*flight.dep_delay, flight.distance, flight.month, flight.hour,
                            last_arr_delay.value_or(std::numeric_limits<float>::quiet_NaN())};
    ctx.emit("predictions", ctx.id(),
             Prediction{++departures, model->booster.predict(features), model->name});
    last_arr_delay = flight.arr_delay;
  }
};

}  // namespace

SHOAL_MODULE("model-serving", "1.0.0", shoal::shared<Models>(),
             shoal::entity<Location>("model").on<Location>("set", shoal::json),
             shoal::entity<Loader>("model-loader").on<shoal::Change>("changed", shoal::json).blocking(),
             shoal::entity<Forecast>("forecast").on<Flight>("flight", shoal::json))

#include "host/features/diagnostics/routes/metrics.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "host/api/json_codec.hpp"
#include "host/features/diagnostics/routes/module_metrics.hpp"
#include "shoal/abi/module.h"

namespace shoal::management {
namespace {

// These three metrics are not plain fields of the status.
MetricDescription build_info_metric() {
  return {"shoal_build_info", MetricType::gauge, "Always 1. The labels identify the build.",
          {"version", "abi"}, "Status",          {}};
}

MetricDescription record_latency_metric() {
  return {"shoal_record_latency_seconds",
          MetricType::histogram,
          "The time from reading a record's batch to the end of its turns. For a blocking type, it ends when "
          "the record is queued for the pool.",
          {"le"},
          "Source",
          {}};
}

MetricDescription turn_duration_metric() {
  return {"shoal_turn_duration_seconds",
          MetricType::histogram,
          "The duration of the handler's calls. At high rates it is estimated from a sample.",
          {"type", "message", "le"},
          "Turns",
          {}};
}

MetricValue sample_of(Value value) {
  if (value.kind() == Value::Kind::boolean) return value.boolean();
  if (value.kind() == Value::Kind::real) return value.real();
  if (value.type->min < 0) return static_cast<std::int64_t>(value.integer());
  return value.integer();
}

// Walks a described object, and groups the samples of its fields by metric.
class MetricCollector {
 public:
  // `catalog` adds an element to each empty container, so that the walk reaches every metric.
  enum class Mode : std::uint8_t { samples, catalog };

  struct Family {
    MetricDescription description;
    std::vector<std::pair<MetricLabels, MetricValue>> samples;
  };

  MetricCollector(Mode mode, Status& status) : mode_(mode) { visit_object(value_of(status), {}); }

  const std::vector<Family>& families() const { return families_; }

 private:
  void visit_object(Value object, MetricLabels labels) {
    Fields fields = object.fields();
    fields.all.insert(fields.all.end(), fields.metric_only.begin(), fields.metric_only.end());
    for (const Field& field : fields.all) {
      if (field.metric.label.empty()) continue;
      const bool is_string = field.value.kind() == Value::Kind::string;
      labels.emplace_back(field.metric.label, is_string ? field.value.string() : write_json(field));
    }
    for (const Field& field : fields.all) {
      MetricLabels inherited = labels;
      std::erase_if(inherited,
                    [&field](const auto& label) { return label.first == field.metric.omitted_label; });
      visit(field.value, field, fields, inherited);
    }
  }

  void visit(Value value, const Field& field, const Fields& owner, const MetricLabels& labels) {
    const Value::Kind kind = value.kind();
    if (kind == Value::Kind::object) return visit_object(value, labels);
    if (kind != Value::Kind::optional && kind != Value::Kind::list && kind != Value::Kind::map) {
      if (!field.metric.name.empty())
        family_of(field, owner, labels).samples.emplace_back(labels, sample_of(value));
      return;
    }
    if (mode_ == Mode::catalog && value.elements().empty()) value.add_element();
    for (const Element& element : value.elements()) {
      MetricLabels with_key = labels;
      if (kind == Value::Kind::map) with_key.emplace_back(field.metric.key_label, element.key);
      visit(element.value, field, owner, with_key);
    }
  }

  Family& family_of(const Field& field, const Fields& owner, const MetricLabels& labels) {
    const auto [entry, is_new] = indexes_.try_emplace(field.metric.name, families_.size());
    if (!is_new) return families_[entry->second];
    const MetricType type = field.metric.is_counter ? MetricType::counter : MetricType::gauge;
    MetricDescription description{field.metric.name,       type, field.description, {}, owner.schema_name,
                                  owner.schema_description};
    for (const auto& label : labels) description.labels.push_back(label.first);
    return families_.emplace_back(Family{std::move(description), {}});
  }

  Mode mode_;
  std::vector<Family> families_;
  std::map<std::string_view, std::size_t> indexes_;  // into `families_`, by name
};

void begin_family(MetricsText& text, const MetricDescription& metric) {
  text.family(metric.name, metric.type, metric.help);
}

void add_histogram(MetricsText& text, const MetricLabels& labels, const DurationHistogram& latency) {
  std::vector<MetricBucket> buckets;
  buckets.reserve(latency.buckets.size());
  for (const LatencyBucket& bucket : latency.buckets) buckets.push_back({bucket.bound_seconds, bucket.count});
  text.histogram(labels, buckets, latency.count, latency.sum_seconds);
}

}  // namespace

std::string metrics_page(Status status) {
  // A host without a state store reports an empty one.
  if (!status.state_store) status.state_store.emplace();
  MetricsText text;
  begin_family(text, build_info_metric());
  text.sample({{"version", status.version}, {"abi", std::to_string(SHOAL_ABI)}}, 1);
  const MetricCollector collector(MetricCollector::Mode::samples, status);
  for (const MetricCollector::Family& family : collector.families()) {
    begin_family(text, family.description);
    for (const auto& [labels, value] : family.samples) text.sample(labels, value);
  }
  begin_family(text, record_latency_metric());
  add_histogram(text, {}, status.record_latency);
  begin_family(text, turn_duration_metric());
  for (const MessageStatus& one : status.messages)
    add_histogram(text, {{"type", one.type}, {"message", one.message}}, one.durations);
  add_module_metrics(text, status);
  return text.text();
}

std::vector<MetricDescription> describe_metrics() {
  Status status;
  const MetricCollector collector(MetricCollector::Mode::catalog, status);
  std::vector<MetricDescription> all;
  for (const MetricCollector::Family& family : collector.families()) all.push_back(family.description);
  all.push_back(build_info_metric());
  all.push_back(record_latency_metric());
  all.push_back(turn_duration_metric());
  return all;
}

}  // namespace shoal::management

#include "host/features/diagnostics/routes/module_metrics.hpp"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <tuple>

#include <nlohmann/json.hpp>

#include "shoal/detail/names.hpp"

namespace shoal::management {
namespace {

using Labels = std::map<std::string, std::string>;

struct Sample {
  std::string suffix;
  Labels labels;
  MetricValue value;
};

struct Family {
  MetricType type = MetricType::untyped;
  std::string help;
  std::vector<Sample> samples;
};

using Families = std::map<std::string, Family>;

// If two modules give a name different types, the metric is untyped.
Family& family_of(Families& families, const std::string& name, MetricType type, const std::string& help) {
  Family& family = families.try_emplace("shoal_module_" + name, Family{type, help, {}}).first->second;
  if (family.type != type) family.type = MetricType::untyped;
  return family;
}

bool is_word(std::string_view text) {
  return std::ranges::all_of(text,
                             [](char c) { return detail::is_letter(c) || detail::is_digit(c) || c == '_'; });
}

bool is_label(const Labels::value_type& label) {
  return !label.first.empty() && !detail::is_digit(label.first.front()) && is_word(label.first);
}

// As in Prometheus, a conflicting label is renamed.
Labels with_origin(Labels labels, const std::string& module, std::uint64_t generation) {
  for (const auto& [name, value] : Labels{{"module", module}, {"generation", std::to_string(generation)}}) {
    if (labels.contains(name)) labels["exported_" + name] = labels[name];
    labels[name] = value;
  }
  return labels;
}

void add_published(Families& families, const PublishedMetrics& published) {
  using Samples = std::vector<std::tuple<std::string, Labels, std::string>>;
  std::vector<std::tuple<std::string, std::string, std::string, Samples>> document;
  try {
    nlohmann::json::parse(published.json()).get_to(document);
  } catch (const nlohmann::json::exception&) {
    return;
  }
  for (auto& [name, type_name, help, samples] : document) {
    if (!is_word(name)) continue;
    MetricType type = MetricType::untyped;
    for (const MetricType known : {MetricType::counter, MetricType::gauge, MetricType::histogram}) {
      if (type_name == name_of(known)) type = known;
    }
    Family& family = family_of(families, name, type, help);
    for (auto& [suffix, labels, value] : samples) {
      if (!is_word(suffix) || !std::ranges::all_of(labels, is_label)) continue;
      family.samples.push_back({std::move(suffix),
                                with_origin(std::move(labels), published.module, published.generation),
                                std::strtod(value.c_str(), nullptr)});
    }
  }
}

}  // namespace

void add_module_metrics(MetricsText& text, const Status& status) {
  Families families;
  for (const ModuleMetric& metric : status.module_metrics) {
    family_of(families, metric.name, metric.is_counter ? MetricType::counter : MetricType::gauge, metric.help)
        .samples.push_back({"", with_origin({}, metric.module, metric.generation), metric.value});
  }
  for (const PublishedMetrics& published : status.published_metrics) add_published(families, published);
  for (const auto& [name, family] : families) {
    text.family(name, family.type, family.help);
    for (const Sample& sample : family.samples) {
      MetricLabels labels(sample.labels.begin(), sample.labels.end());
      std::stable_partition(labels.begin(), labels.end(),
                            [](const auto& label) { return label.first == "module"; });
      text.line(sample.suffix, labels, sample.value);
    }
  }
}

}  // namespace shoal::management

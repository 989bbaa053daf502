#pragma once
// MetricsText writes metric families in Prometheus' text exposition format, version 0.0.4.
//
// See https://prometheus.io/docs/instrumenting/exposition_formats/#text-based-format for the format.

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::management {

inline constexpr std::string_view metrics_content_type = "text/plain; version=0.0.4; charset=utf-8";

enum class MetricType { counter, gauge, histogram, untyped };

// Labels are written in this order. A name must be valid in Prometheus; a value may be any text.
using MetricLabels = std::vector<std::pair<std::string_view, std::string>>;

// The value of a sample. An integer keeps every digit, and an empty optional produces no sample.
class MetricValue {
 public:
  template <std::integral Whole>
  MetricValue(Whole whole) : text_(std::to_string(whole)) {}
  MetricValue(double number);
  template <class Number>
  MetricValue(const std::optional<Number>& number) : MetricValue(number ? MetricValue(*number) : none()) {}

  bool is_known() const { return !text_.empty(); }
  const std::string& text() const { return text_; }

 private:
  MetricValue() = default;
  static MetricValue none() { return {}; }

  std::string text_;
};

// A cumulative bucket: the number of observations of at most `bound`. Bounds must ascend.
struct MetricBucket {
  double bound = 0;
  std::uint64_t count = 0;
};

std::string_view name_of(MetricType type);

class MetricsText {
 public:
  // Begins a family, to which the following samples belong. A family without samples is omitted.
  // Requires: the name has not been used before.
  void family(std::string_view name, MetricType type, std::string_view help);

  // Requires: the current family is not a histogram.
  void sample(const MetricLabels& labels, const MetricValue& value);
  // Requires: the current family is a histogram.
  void histogram(const MetricLabels& labels, const std::vector<MetricBucket>& buckets, std::uint64_t count,
                 double sum);
  // Adds a sample whose name is that of the current family plus `suffix`.
  void line(std::string_view suffix, const MetricLabels& labels, const MetricValue& value);

  const std::string& text() const { return text_; }

 private:
  std::string text_;
  std::string head_;  // the family's HELP and TYPE lines, buffered until its first sample
  std::string name_;
};

}  // namespace shoal::management

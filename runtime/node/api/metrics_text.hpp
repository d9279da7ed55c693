// Writes Prometheus' text format 0.0.4: families one after the other, each with its help, its type and its samples.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace weir {

class MetricsText {
 public:
  enum class Type : std::uint8_t { Counter, Gauge, Histogram };
  using Labels = std::vector<std::pair<std::string_view, std::string_view>>;
  struct Buckets {
    const std::vector<double>& bounds;         // the greatest value of each bucket but the last
    const std::vector<std::uint64_t>& counts;  // of values in each
    double sum = 0;                            // of the values
  };

  /// A summary has one sample for all tasks of a vertex: the greatest value of a gauge in seconds or of a ratio, and otherwise the sum.
  enum class Detail : std::uint8_t { Tasks, Summary };

  explicit MetricsText(Detail detail = Detail::Tasks) : detail_(detail) {}

  /// Samples that follow belong to it. A family without samples is left out.
  void family(std::string_view name, Type type, std::string_view help);
  void sample(const Labels& labels, double value) { write("", labels, value); }
  /// Of a histogram.
  void sample(Labels labels, const Buckets& buckets);

  std::string take();

 private:
  void write(std::string_view ending, const Labels& labels, double value);
  void end_family();

  Detail detail_;
  bool sums_ = true;
  std::vector<std::pair<std::string, double>> samples_;  // of the current family, by name and labels
  std::map<std::string, std::size_t> summarized_;        // their indexes
  std::string name_;
  std::string head_;  // of the current family
  std::string text_;
};

}  // namespace weir

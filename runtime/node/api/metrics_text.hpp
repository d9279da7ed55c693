// Writes Prometheus' text format 0.0.4: families one after the other, each with its help, its type and its samples.
#pragma once

#include <cstdint>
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

  /// Samples that follow belong to it. A family without samples is left out.
  void family(std::string_view name, Type type, std::string_view help);
  void sample(const Labels& labels, double value) { write("", labels, value); }
  /// Of a histogram.
  void sample(Labels labels, const Buckets& buckets);

  std::string take() { return std::move(text_); }

 private:
  void write(std::string_view ending, const Labels& labels, double value);

  std::string name_;
  std::string head_;  // of a family that has no sample yet
  std::string text_;
};

}  // namespace weir

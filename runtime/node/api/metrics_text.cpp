#include <weir/node/metrics_text.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include <weir/encoding/utf8.hpp>

namespace weir {
namespace {

/// Names of jobs and operators may hold anything, also bytes that are no UTF-8, for which a scrape would fail as a whole.
void append_escaped(std::string& out, std::string_view value) {
  for (const char c : value) {
    if (c == '\\') out += "\\\\";
    else if (c == '"') out += "\\\"";
    else if (c == '\n') out += "\\n";
    else if (static_cast<unsigned char>(c) >= ' ' && c != '\x7f') out += c;
    else out += '?';
  }
}

std::string as_utf8(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const auto [size, is_character] = utf8_prefix(text);
    out += is_character ? text.substr(0, size) : "?";
    text.remove_prefix(is_character ? size : 1);
  }
  return out;
}

std::string number_text(double value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value > 0 ? "+Inf" : "-Inf";
  std::array<char, 32> digits{};  // the shortest text of a double has at most 24
  const auto end = std::to_chars(digits.data(), digits.data() + digits.size(), value);
  return {digits.data(), end.ptr};
}

const char* text_of(MetricsText::Type type) {
  switch (type) {
    case MetricsText::Type::Counter: return "counter";
    case MetricsText::Type::Gauge: return "gauge";
    case MetricsText::Type::Histogram: return "histogram";
  }
  return "untyped";
}

}  // namespace

void MetricsText::family(std::string_view name, Type type, std::string_view help) {
  end_family();
  sums_ = type != Type::Gauge || !(name.ends_with("_seconds") || name.ends_with("_ratio"));
  name_ = name;
  head_ = "# HELP " + name_ + ' ' + std::string(help) + "\n# TYPE " + name_ + ' ' + text_of(type) + '\n';
}

void MetricsText::sample(Labels labels, const Buckets& buckets) {
  const std::size_t of_bound = labels.size();
  labels.emplace_back();
  double below = 0;  // each bucket has what the smaller ones have, too
  for (std::size_t i = 0; i < buckets.counts.size(); ++i) {
    const std::string bound = i < buckets.bounds.size() ? number_text(buckets.bounds[i]) : "+Inf";
    labels[of_bound] = {"le", bound};
    below += static_cast<double>(buckets.counts[i]);
    write("_bucket", labels, below);
  }
  labels.pop_back();
  write("_sum", labels, buckets.sum);
  write("_count", labels, below);
}

void MetricsText::write(std::string_view ending, const Labels& labels, double value) {
  std::string series = name_ + std::string(ending);
  char before = '{';
  for (const auto& [name, content] : labels) {
    if (detail_ == Detail::Summary && (name == "task" || name == "index")) continue;
    series.append(1, std::exchange(before, ',')).append(name).append("=\"");
    append_escaped(series, as_utf8(content));
    series += '"';
  }
  if (before == ',') series += '}';
  const std::size_t index = detail_ == Detail::Summary ? summarized_.try_emplace(series, samples_.size()).first->second : samples_.size();
  if (index == samples_.size()) samples_.emplace_back(std::move(series), value);
  else samples_[index].second = sums_ ? samples_[index].second + value : std::max(samples_[index].second, value);
}

void MetricsText::end_family() {
  if (!samples_.empty()) text_ += head_;
  for (const auto& [series, value] : std::exchange(samples_, {})) text_.append(series).append(" ").append(number_text(value)).append("\n");
  summarized_.clear();
}

std::string MetricsText::take() {
  end_family();
  return std::move(text_);
}

}  // namespace weir

#include <weir/node/metrics_text.hpp>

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
  text_ += std::exchange(head_, {});
  text_ += name_;
  text_ += ending;
  char before = '{';
  for (const auto& [name, content] : labels) {
    text_ += before;
    text_ += name;
    text_ += "=\"";
    append_escaped(text_, as_utf8(content));
    text_ += '"';
    before = ',';
  }
  if (before == ',') text_ += '}';
  text_ += ' ';
  text_ += number_text(value);
  text_ += '\n';
}

}  // namespace weir

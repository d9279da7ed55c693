#include <weir/rows/decimal_digits.hpp>

#include <algorithm>
#include <charconv>
#include <limits>

#include <weir/rows/characters.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::rows {

namespace {

std::string java_text_of_double(double number) {
  std::string text;
  append_real(text, number);
  return text;
}

}  // namespace

DecimalDigits::DecimalDigits(std::string_view number) : is_negative_(number.starts_with('-')) {
  const std::size_t mark = number.find_first_of("eE");
  if (mark != std::string_view::npos) {
    // Kept if the exponent is out of range.
    std::int32_t exponent = (number[mark + 1] == '-' ? -1 : 1) * std::numeric_limits<std::int32_t>::max();
    std::from_chars(number.data() + mark + (number[mark + 1] == '+' ? 2 : 1), number.data() + number.size(), exponent);
    scale_ = -std::int64_t{exponent};
  }
  number = number.substr(0, mark);
  if (const std::size_t point = number.find('.'); point != std::string_view::npos) scale_ += std::ssize(number.substr(point + 1));
  for (const char c : number) {
    if (characters::is_digit(c) && (c != '0' || !digits_.empty())) digits_ += c;
  }
  if (digits_.empty()) digits_ = '0';
}

DecimalDigits::DecimalDigits(double number) : DecimalDigits(java_text_of_double(number)) {}

void DecimalDigits::round(std::int64_t scale, Cut cut) {
  if (scale >= scale_) return;
  const std::int64_t kept = std::ssize(digits_) - (scale_ - scale);
  const bool goes_up = cut == Cut::HalfAwayFromZero && kept >= 0 && digits_[static_cast<std::size_t>(kept)] >= '5';
  digits_.resize(static_cast<std::size_t>(std::max<std::int64_t>(kept, 0)));
  scale_ = scale;
  if (goes_up) {
    auto digit = digits_.rbegin();
    for (; digit != digits_.rend() && *digit == '9'; ++digit) *digit = '0';
    if (digit == digits_.rend()) digits_.insert(digits_.begin(), '1');
    else ++*digit;
  }
  if (digits_.empty()) digits_ = '0';
}

double DecimalDigits::to_double() const {
  const std::string text = digits_ + 'e' + std::to_string(-scale_);
  double number = exponent() > 0 ? std::numeric_limits<double>::infinity() : 0;  // kept if the number is out of range
  std::from_chars(text.data(), text.data() + text.size(), number);
  return is_negative_ && !is_zero() ? -number : number;
}

void DecimalDigits::append_plain(std::string& out, std::int64_t least_scale) const {
  const auto append_zeros = [&](std::int64_t count) { out.append(static_cast<std::size_t>(std::max<std::int64_t>(count, 0)), '0'); };
  const auto whole = static_cast<std::size_t>(std::max<std::int64_t>(exponent() + 1, 0));
  out.append(sign()).append(digits_, 0, whole);
  append_zeros(whole == 0 ? 1 : is_zero() ? 0 : -scale_);
  if (std::max(scale_, least_scale) > 0) out += '.';
  append_zeros(-exponent() - 1);
  if (whole < digits_.size()) out.append(digits_, whole);
  append_zeros(least_scale - std::max<std::int64_t>(scale_, 0));
}

void DecimalDigits::append_as_java(std::string& out) const {
  if (scale_ >= 0 && exponent() >= -6) return append_plain(out);
  out.append(sign()).append(digits_, 0, 1).append(digits_.size() > 1 ? "." : "").append(digits_, 1);
  out.append(exponent() < 0 ? "E" : "E+").append(std::to_string(exponent()));
}

}  // namespace weir::rows

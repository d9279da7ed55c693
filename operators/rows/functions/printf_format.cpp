#include <weir/rows/printf_format.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <utility>

#include <weir/rows/characters.hpp>
#include <weir/rows/decimal_digits.hpp>
#include <weir/rows/prepared.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::rows {

namespace {

/// Literal text, and the conversion that follows it, if any.
struct PrintfPiece {
  std::string text = {};
  char letter = 0;
  std::size_t argument = 0;
  std::string flags = {};
  std::size_t width = 0;
  std::optional<std::size_t> precision = {};

  bool has(char flag) const { return flags.find(flag) != std::string::npos; }
};

/// Empty for a format that Java refuses.
using PrintfPieces = std::optional<std::vector<PrintfPiece>>;

std::optional<std::size_t> take_printf_number(std::string_view& format) {
  std::size_t number = 0;
  const auto [end, error] = std::from_chars(format.data(), format.data() + format.size(), number);
  if (error != std::errc()) return std::nullopt;
  family::check_size(number);
  format.remove_prefix(static_cast<std::size_t>(end - format.data()));
  return number;
}

bool is_valid_conversion(const PrintfPiece& piece) {
  const std::size_t kind = std::string_view("sSbB%nxXodfeE").find(piece.letter);
  if (kind == std::string_view::npos) return false;
  const std::string_view allowed = kind <= 4 ? "-" : kind == 5 ? "" : kind <= 8 ? "-0" : kind <= 10 ? "-0+ ,(" : "-0+ (";
  if (piece.flags.find_first_not_of(allowed) != std::string::npos || (piece.precision && kind >= 4 && kind <= 9)) return false;
  if (piece.has('-') || piece.has('0')) return piece.width > 0 && piece.has('-') != piece.has('0');
  return !piece.has('+') || !piece.has(' ');
}

PrintfPieces printf_pieces_of(std::string_view format) {
  const auto take = [&](std::size_t size) {
    const std::string_view taken = format.substr(0, size);
    format.remove_prefix(taken.size());
    return std::string(taken);
  };
  std::vector<PrintfPiece> pieces;
  for (std::size_t next_argument = 1;;) {
    PrintfPiece& piece = pieces.emplace_back(PrintfPiece{.text = take(format.find('%'))});
    if (take(1).empty()) return pieces;
    const bool has_index = format.substr(std::min(format.find_first_not_of("0123456789"), format.size())).starts_with('$');
    if (has_index) piece.argument = take_printf_number(format).value_or(0);
    if (has_index && (take(1).empty() || piece.argument == 0)) return std::nullopt;
    piece.flags = take(format.find_first_not_of("-#+ 0,(<"));
    piece.width = take_printf_number(format).value_or(0);
    if (format.starts_with('.')) {
      take(1);
      piece.precision = take_printf_number(format);
      if (!piece.precision) return std::nullopt;
    }
    if (format.empty()) return std::nullopt;
    piece.letter = take(1)[0];
    if (piece.has('#') || piece.has('<') || std::string_view("cCgGaAhHtT").find(piece.letter) != std::string_view::npos)
      throw ValueError("PRINTF does not support %" + piece.flags + piece.letter);
    if (!is_valid_conversion(piece)) return std::nullopt;
    if (!has_index && piece.letter != '%' && piece.letter != 'n') piece.argument = next_argument++;
  }
}

/// Adds the sign, and the commas and zeros that the flags ask for.
std::string printf_signed(std::string digits, bool is_negative, const PrintfPiece& piece) {
  const bool is_finite = digits != "Infinity";
  if (piece.has(',') && is_finite) {
    for (std::size_t at = std::min(digits.find('.'), digits.size()); at > 3;) digits.insert(at -= 3, 1, ',');
  }
  std::string sign = is_negative ? (piece.has('(') ? "(" : "-") : piece.has('+') ? "+" : piece.has(' ') ? " " : "";
  if (sign == "(") digits += ')';
  if (piece.has('0') && is_finite && sign.size() + digits.size() < piece.width) sign.resize(piece.width - digits.size(), '0');
  return sign + digits;
}

std::string printf_integer(std::int64_t value, TypeId type, const PrintfPiece& piece) {
  auto bits = static_cast<std::uint64_t>(value);
  if (piece.letter == 'd') return printf_signed(std::to_string(value < 0 ? 0 - bits : bits), value < 0, piece);
  if (type != TypeId::BigInt) bits &= type == TypeId::Int ? 0xffffffff : type == TypeId::SmallInt ? 0xffff : 0xff;
  std::array<char, 22> digits{};
  return printf_signed({digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), bits, piece.letter == 'o' ? 8 : 16).ptr},
                       false, piece);
}

std::string printf_real(double value, const PrintfPiece& piece) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return printf_signed("Infinity", value < 0, piece);
  const auto places = static_cast<std::int64_t>(piece.precision.value_or(6));
  const bool has_exponent = piece.letter != 'f';
  DecimalDigits digits(std::abs(value));
  digits.round(has_exponent && value != 0 ? places - digits.exponent() : places, DecimalDigits::Cut::HalfAwayFromZero);
  const std::int64_t exponent = has_exponent && value != 0 ? digits.exponent() : 0;
  digits.shift(-exponent);
  digits.round(places, DecimalDigits::Cut::TowardZero);
  std::string text;
  digits.append_plain(text, places);
  if (has_exponent)
    text.append(exponent < 0 ? "e-" : "e+").append(std::abs(exponent) < 10 ? "0" : "") += std::to_string(std::abs(exponent));
  return printf_signed(text, std::signbit(value), piece);
}

/// Empty for a value of another type than the conversion takes.
std::optional<std::string> printf_value(const PrintfPiece& piece, const Operand& operand, std::size_t row, const DataType& type) {
  const char letter = characters::lower(piece.letter);
  const Vector& vector = operand.vector();
  const std::size_t at = operand.at(row);
  std::string text;
  if (vector.is_null(at)) {
    text = letter == 'b' ? "false" : "null";
  } else if (letter == 'b' || (letter == 's' && type.id == TypeId::Boolean)) {
    text = type.id != TypeId::Boolean || vector.integer(at) != 0 ? "true" : "false";
  } else if (letter == 's') {
    append_value(text, vector, at, type, TimeZone());
  } else if (letter == 'f' || letter == 'e') {
    if (!type.is_real()) return std::nullopt;
    return printf_real(type.id == TypeId::Float ? vector.values<float>()[at] : vector.values<double>()[at], piece);
  } else {
    return type.is_integer() ? std::optional(printf_integer(static_cast<std::int64_t>(vector.integer(at)), type.id, piece)) : std::nullopt;
  }
  if (!piece.precision) return text;
  std::string cut;
  characters::append_utf16(cut, characters::to_utf16(text).substr(0, *piece.precision));
  return cut;
}

class PrintfKernel final : public Kernel {
 public:
  explicit PrintfKernel(const Expression& call) : formats_(call, 0, &printf_pieces_of) {}

  Vector run(const Operands& in) override {
    return family::built_by_row(in, [&](Vector& out, std::size_t row) {
      if (!in[0].is_null(row) && print(in, row)) out.push(Text(buffer_));
      else out.push_null();
    });
  }

 private:
  bool print(const Operands& in, std::size_t row) {
    const PrintfPieces& pieces = formats_[in.entries<Text>(0)[row]];
    if (!pieces) return false;
    buffer_.clear();
    for (const PrintfPiece& piece : *pieces) {
      buffer_ += piece.text;
      if (piece.letter == 0) continue;
      if (piece.argument >= in.count()) return false;
      std::optional<std::string> text = piece.letter == 'n' ? "\n" : "%";
      if (piece.letter != 'n' && piece.letter != '%')
        text = printf_value(piece, in[piece.argument], row, in.call().argument(piece.argument).type());
      if (!text) return false;
      if (characters::is_upper(piece.letter)) characters::append_upper(*text, std::exchange(*text, {}));  // may change the length
      const std::size_t padding = piece.width == 0 ? 0 : piece.width - std::min(piece.width, characters::to_utf16(*text).size());
      buffer_.append(piece.has('-') ? 0 : padding, ' ') += *text;
      family::check_size(buffer_.append(piece.has('-') ? padding : 0, ' ').size());
    }
    return true;
  }

  Prepared<PrintfPieces> formats_;
  std::string buffer_;
};

}  // namespace

Expression bind_printf(Call& call) {
  call.count(1, Expression::kLargest).take(0, TypeId::VarChar);
  for (std::size_t i = 1; i < call.size(); ++i) {
    const DataType& type = call.type(i);
    if (!type.is_text() && !type.is_number() && type.id != TypeId::Boolean && type.id != TypeId::Null)
      call.refuse(i, "a string, a number or a boolean");
  }
  return family::or_null(call, TypeId::VarChar);
}

KernelPtr printf_kernel(const Expression& call) { return std::make_unique<PrintfKernel>(call); }

}  // namespace weir::rows

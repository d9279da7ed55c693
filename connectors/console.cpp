#include <weir/connectors/console.hpp>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstring>

#include <weir/base/error_details.hpp>
#include <weir/base/terminal.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/message_format.hpp>
#include <weir/dataflow/wait_scope.hpp>
#include <weir/record/logical_value.hpp>

namespace weir {
namespace {

constexpr std::string_view kGap = "  ";  // between columns

/// How many places a text takes, taking each code point of UTF-8 for one.
std::size_t places(std::string_view text) {
  return static_cast<std::size_t>(std::count_if(text.begin(), text.end(), [](char c) {
    return (static_cast<unsigned char>(c) & 0xC0) != 0x80;
  }));
}

}  // namespace

namespace detail {

std::string rounded(double number) {
  constexpr std::size_t kReadable = 8;  // characters that need no rounding
  constexpr int kDigits = 6;
  constexpr int kCents = 2;  // digits behind the point that stay however large the number is
  std::array<char, 64> text{};
  const auto print = [&](auto... format) { return std::to_chars(text.data(), text.data() + text.size(), number, format...).ptr; };
  const double size = std::abs(number);
  const bool plain = size >= 1e-9 && size < 1e21;  // beyond these the zeros are too many to count
  char* end = plain ? print(std::chars_format::fixed) : print();
  if (static_cast<std::size_t>(end - text.data()) <= kReadable) return {text.data(), end};
  if (!plain) return {text.data(), print(std::chars_format::scientific, kDigits - 1)};
  const int exponent = static_cast<int>(std::floor(std::log10(size)));
  const int whole = size < 1e-4 ? exponent + 1 : std::max(1, exponent + 1);
  end = print(std::chars_format::fixed, std::max(kCents, kDigits - whole));
  std::string_view shown(text.data(), static_cast<std::size_t>(end - text.data()));
  if (shown.find('.') != std::string_view::npos) {
    shown = shown.substr(0, shown.find_last_not_of('0') + 1);
    if (shown.ends_with('.')) shown.remove_suffix(1);
  }
  return std::string(shown);
}

std::string in_one_line(std::string_view text) {
  return with_controls_shown(text, [](std::string& out, char control) {
    if (control == '\n') out += "\\n";
    else if (control == '\t') out += "\\t";
    else show_as_code(out, control);
  });
}

namespace {

/// The double with the digits that a float is printed with: widening it would show digits that nobody wrote.
double as_printed(float number) {
  std::array<char, 32> text{};
  double wide = number;
  std::from_chars(text.data(), std::to_chars(text.data(), text.data() + text.size(), number).ptr, wide);
  return wide;
}

TableCell table_cell(const ValueType& type, const void* value, TimeStyle times) {
  TableCell cell;
  switch (type.kind) {
    case Kind::Optional: type.each(value, [&](const void* inner) { cell = table_cell(*type.element, inner, times); }); return cell;
    case Kind::Text: return {in_one_line(type.text(value))};
    case Kind::Time: append_time(cell.text, load<EventTime>(value), times); return cell;
    case Kind::Duration: return {to_text(load<Duration>(value)), TableCell::Align::Right};
    case Kind::Float32: return {rounded(as_printed(load<float>(value))), TableCell::Align::Right};
    case Kind::Float64: return {rounded(load<double>(value)), TableCell::Align::Right};
    case Kind::Decimal64:
    case Kind::Decimal128: cell.align = TableCell::Align::Right; [[fallthrough]];
    case Kind::Date:
    case Kind::TimeOfDay:
    case Kind::Timestamp: append_bare(cell.text, type, value, times); return cell;
    default: break;
  }
  if (const auto symbol = symbol_of(type, value)) return {std::string(*symbol)};
  append_json(cell.text, type, value, times);
  if (type.kind >= Kind::Int8 && type.kind <= Kind::UInt64) cell.align = TableCell::Align::Right;
  return cell;
}

}  // namespace

std::vector<std::string> column_names(const ValueType& type) {
  std::vector<std::string> names;
  if (type.kind != Kind::Record) return names;
  for (const ValuePart& part : type.parts) names.emplace_back(part.name);
  return names;
}

TableRow table_row(const ValueType& type, const void* record, TimeStyle times) {
  if (type.kind != Kind::Record && type.kind != Kind::Tuple) return {table_cell(type, record, times)};
  TableRow row;
  for (const ValuePart& part : type.parts) row.push_back(table_cell(*part.type, part.of(record), times));
  return row;
}

namespace {

class TablePrinter final : public ConsolePrinter {
 public:
  TablePrinter(const Console& console, const ValueType& type)
      : screen_(console.screen), type_(type), times_(console.times), names_(column_names(type)) {}

  void add(const void* record) override { rows_.push_back(table_row(type_, record, times_)); }
  void print() override {
    screen_->print(names_, rows_);
    rows_.clear();
  }

 private:
  std::shared_ptr<ConsoleScreen> screen_;  // with the description and the printers of all tasks
  const ValueType& type_;
  TimeStyle times_;
  std::vector<std::string> names_;
  std::vector<TableRow> rows_;
};

/// Prints CSV or JSON.
class LinePrinter final : public ConsolePrinter {
 public:
  LinePrinter(const Console& console, const ValueType& record)
      : screen_(console.screen),
        csv_(console.style == ConsoleStyle::Json ? std::nullopt : std::optional(with_notation({.times = console.times}, console.notation))),
        type_(notated(record, console.notation)),
        times_(console.notation.times.value_or(console.times)),
        header_(csv_ ? csv_header(*type_, *csv_) : "") {}

  void add(const void* record) override {
    if (csv_) return append_csv(lines_, *type_, record, *csv_);
    append_json(lines_, *type_, record, times_);
    lines_ += '\n';
  }
  void print() override {
    screen_->print(header_, lines_);
    lines_.clear();
  }

 private:
  std::shared_ptr<ConsoleScreen> screen_;  // with the description and the printers of all tasks
  std::optional<CsvOptions> csv_;          // empty for JSON
  std::shared_ptr<const ValueType> type_;  // has no other owner
  TimeStyle times_;
  std::string header_;
  std::string lines_;
};

}  // namespace

std::shared_ptr<ConsoleScreen> standard_screen() { return std::make_shared<ConsoleScreen>(); }

std::unique_ptr<ConsolePrinter> console_printer(const Console& console, const ValueType& type, FitsCsv fits) {
  if (console.style == ConsoleStyle::Table) return std::make_unique<TablePrinter>(console, type);
  if (console.style == ConsoleStyle::Csv && fits == FitsCsv::No)
    throw Failure("the records cannot be written as csv: CSV has columns for plain fields only; write json");
  return std::make_unique<LinePrinter>(console, type);
}

}  // namespace detail

void ConsoleScreen::print(std::string_view header, std::string_view lines) {
  const WaitScope waiting(SleepCause::Server);  // for whoever reads the console
  const std::lock_guard lock(mutex_);
  if (!std::exchange(begun_, true)) write(header);
  write(lines);
}

void ConsoleScreen::print(const std::vector<std::string>& names,
                          const std::vector<TableRow>& rows) {
  const WaitScope waiting(SleepCause::Server);
  const std::lock_guard lock(mutex_);
  for (const TableRow& row : rows) widen(row);
  std::string text;
  if (!std::exchange(begun_, true) && !names.empty()) {
    TableRow head;
    for (std::size_t i = 0; i < names.size(); ++i) {
      head.push_back({names[i], rows.empty() ? TableCell::Align::Left : rows.front()[i].align});
    }
    widen(head);
    append_line(text, head);
    for (std::size_t i = 0; i < head.size(); ++i) head[i].text = std::string(widths_[i], '-');
    append_line(text, head);
  }
  for (const TableRow& row : rows) append_line(text, row);
  write(text);
}

void ConsoleScreen::widen(const TableRow& row) {
  widths_.resize(std::max(widths_.size(), row.size()));
  for (std::size_t i = 0; i < row.size(); ++i)
    widths_[i] = std::max(widths_[i], places(row[i].text));
}

void ConsoleScreen::append_line(std::string& text, const TableRow& row) const {
  for (std::size_t i = 0; i < row.size(); ++i) {
    const std::string blanks(widths_[i] - places(row[i].text), ' ');
    if (i > 0) text += kGap;
    if (row[i].align == TableCell::Align::Right) text += blanks;
    text += row[i].text;
    if (row[i].align == TableCell::Align::Left && i + 1 < row.size()) text += blanks;
  }
  text += '\n';
}

void ConsoleScreen::write(std::string_view text) {
  const std::string shown = is_terminal(out_) ? lines_for_terminal(text) : std::string();
  if (!shown.empty()) text = shown;
  flockfile(out_);  // the progress line must not come between pieces of a line
  const bool written = (text.empty() || std::fwrite(text.data(), 1, text.size(), out_) == text.size()) && std::fflush(out_) == 0;
  const int code = errno;
  funlockfile(out_);
  if (!written) throw Failure(std::string("cannot write to the console: ") + std::strerror(code), system_error_details(code));
}

}  // namespace weir

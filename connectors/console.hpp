// People want to see results: stream.sink("report", Console{}) prints them to standard output, as a table, or as CSV or
// JSON lines for other programs.
//
//   origin  departures  mean_delay        named records: a column per field, the names once, above the first rows
//   ------  ----------  ----------        pairs and tuples: a column per part; all others: one column
//   ATL           1042      12.339        numbers to the right, fractions rounded for reading
//
// Columns are as wide as what they have held so far. Values that are lists, maps or records are shown as JSON.
//
// Guarantee: at least once. Rows are printed as they come, and again when a restart produces them again. Lines of tasks side
// by side do not mix; their order is free.
#pragma once

#include <cstdio>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include <weir/base/make_as.hpp>
#include <weir/connectors/row_format.hpp>
#include <weir/dataflow/sink_writer.hpp>

namespace weir {

enum class ConsoleStyle : std::uint8_t { Table, Csv, Json };

/// The cells of one row, and on which side each is filled up.
struct TableCell {
  enum class Align : std::uint8_t { Left, Right };
  std::string text;
  Align align = Align::Left;
};
using TableRow = std::vector<TableCell>;

/// An output stream that several tasks print to. Any thread. Throws Failure when it cannot be written.
class ConsoleScreen {
 public:
  explicit ConsoleScreen(std::FILE* out = stdout) : out_(out) {}

  /// Whole lines, with `header` above the first ones ever printed.
  void print(std::string_view header, std::string_view lines);
  /// Aligned; `names` may be empty.
  void print(const std::vector<std::string>& names, const std::vector<TableRow>& rows);

 private:
  void write(std::string_view text);
  void widen(const TableRow& row);
  void append_line(std::string& text, const TableRow& row) const;

  std::mutex mutex_;
  std::FILE* out_;
  bool begun_ = false;
  std::vector<std::size_t> widths_;
};

namespace detail {

/// A number for people: plain digits, with a fraction that is rounded to six digits in all but keeps the cents.
std::string rounded(double number);
/// Text in one line: control characters as \n, \t, \xNN.
std::string in_one_line(std::string_view text);

/// The names of the columns, if they have any.
std::vector<std::string> column_names(const ValueType& type);
TableRow table_row(const ValueType& type, const void* record, TimeStyle times);

}  // namespace detail

// These two print records of one type, for sinks of your own. Console does the same with less to compile.
template <class T>
class TableWriter final : public SinkWriter<T> {
 public:
  TableWriter(std::shared_ptr<ConsoleScreen> screen, TimeStyle times)
      : screen_(std::move(screen)), times_(times) {}

  void write(Batch<T>& batch) override {
    std::vector<TableRow> rows;
    rows.reserve(batch.records.size());
    for (const T& record : batch.records) rows.push_back(detail::table_row(value_type<T>(), &record, times_));
    screen_->print(names_, rows);
  }

 private:
  std::shared_ptr<ConsoleScreen> screen_;  // with the description and the writers of all tasks
  TimeStyle times_;
  std::vector<std::string> names_ = detail::column_names(value_type<T>());
};

template <class F>
class LineWriter final : public SinkWriter<typename F::Record> {
 public:
  LineWriter(F format, std::shared_ptr<ConsoleScreen> screen)
      : format_(std::move(format)), screen_(std::move(screen)) {}

  void write(Batch<typename F::Record>& batch) override {
    std::string lines;
    for (const auto& record : batch.records) format_.append(lines, record);
    screen_->print(format_.header(), lines);
  }

 private:
  F format_;
  std::shared_ptr<ConsoleScreen> screen_;  // with the description and the writers of all tasks
};

struct Console;

/// Prints records of one type as a Console says. It knows the type by its table, so that a program need not compile it. One thread.
class ConsolePrinter {
 public:
  virtual ~ConsolePrinter() = default;
  virtual void add(const void* record) = 0;
  /// Prints what was added since the last call.
  virtual void print() = 0;
};

namespace detail {

/// A new screen on standard output.
std::shared_ptr<ConsoleScreen> standard_screen();

enum class FitsCsv : std::uint8_t { No, Yes };

/// Throws Failure when the records cannot be written in the console's style.
std::unique_ptr<ConsolePrinter> console_printer(const Console& console, const ValueType& type, FitsCsv fits);

}  // namespace detail

template <class T>
class ConsoleWriter final : public SinkWriter<T> {
 public:
  explicit ConsoleWriter(const Console& console)
      : printer_(detail::console_printer(console, value_type<T>(), detail::fits_csv<T>() ? detail::FitsCsv::Yes : detail::FitsCsv::No)) {}

  void write(Batch<T>& batch) override {
    for (std::size_t i = 0; i < batch.records.size(); ++i) printer_->add(&batch.records[i]);
    printer_->print();
  }

 private:
  std::unique_ptr<ConsolePrinter> printer_;
};

struct Console {
  ConsoleStyle style = ConsoleStyle::Table;
  TimeStyle times = TimeStyle::Iso;
  std::shared_ptr<ConsoleScreen> screen = detail::standard_screen();  // with the writers of all tasks
  Notation notation = {};                                             // of CSV and JSON; see notation.hpp

  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return make_as<SinkWriter<T>, ConsoleWriter<T>>(*this);
  }
};

}  // namespace weir

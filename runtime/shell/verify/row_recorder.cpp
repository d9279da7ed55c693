#include <weir/shell/row_recorder.hpp>

#include <algorithm>
#include <cmath>
#include <utility>

#include <weir/base/hex.hpp>
#include <weir/base/text.hpp>
#include <weir/rows/value_text.hpp>
#include <weir/tables/column_encoder.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::shell {
namespace {

Int128 timestamp_nanos(const rows::Vector& vector, std::size_t row) {
  return vector.integer(row) * (vector.storage() == rows::Storage::Int64 ? 1'000'000 : 1);
}

/// Returns the nearest multiple of 10^digits. A half is rounded away from zero.
Int128 rounded_to_power(Int128 value, int digits) {
  Int128 unit = 1;
  for (int i = 0; i < digits; ++i) unit *= 10;
  return (value + (value < 0 ? -unit : unit) / 2) / unit * unit;
}

/// Writes values so that two texts are equal exactly if the values are: strings are quoted, and the entries of maps are sorted.
class ComparedValueWriter {
 public:
  void append(std::string& out, const rows::Vector& vector, std::size_t row, const rows::DataType& type, const ColumnStorage& storage) {
    if (vector.is_null(row)) out += "NULL";
    else if (type.is_nested()) append_nested(out, vector, row, type, storage);
    else if (type.is_text()) append_string(out, vector.values<Text>()[row].view(), storage);
    else if (type.id == rows::TypeId::Bytes) out.append("x'").append(hex_text(vector.values<Text>()[row].view())).append("'");
    else if (type.is_real() && number_at(vector, row, type) == 0) out += "0.0";  // some stores drop the sign
    else if (type.is_timestamp()) append_timestamp(out, timestamp_nanos(vector, row), type, storage);
    else if (type.id == rows::TypeId::Decimal && storage.digits < type.scale) append_decimal(out, vector.integer(row), type, storage);
    else rows::append_value(out, vector, row, type, clock_);
  }

  /// Times count in seconds.
  static double number_at(const rows::Vector& vector, std::size_t row, const rows::DataType& type) {
    if (type.id == rows::TypeId::Float) return vector.values<float>()[row];
    if (type.id == rows::TypeId::Double) return vector.values<double>()[row];
    if (type.is_timestamp()) return static_cast<double>(timestamp_nanos(vector, row)) / 1e9;
    return static_cast<double>(vector.integer(row)) / std::pow(10.0, type.id == rows::TypeId::Time ? 3 : type.scale);
  }

 private:
  static void append_string(std::string& out, std::string_view text, const ColumnStorage& storage) {
    if (storage.pads) text = text.substr(0, text.find_last_not_of(' ') + 1);
    if (storage.blank_is_null && text.find_first_not_of(' ') == std::string_view::npos) {
      out += "NULL";
      return;
    }
    out += '\'';
    for (const char c : text) out.append(c == '\'' ? 2 : 1, c);
    out += '\'';
  }

  static void append_timestamp(std::string& out, Int128 nanos, const rows::DataType& type, const ColumnStorage& storage) {
    constexpr int kNanoDigits = 9;
    const int digits = std::min(type.precision, storage.digits);
    if (digits < type.precision && !storage.truncates) nanos = rounded_to_power(nanos, kNanoDigits - digits);
    rows::append_timestamp(out, rows::TimestampValue::of_nanos(nanos), digits);
    if (type.id == rows::TypeId::TimestampLtz) out += 'Z';
  }

  void append_decimal(std::string& out, Int128 units, const rows::DataType& type, const ColumnStorage& storage) {
    rows::Vector rounded(type);
    rounded.push_integer(rounded_to_power(units, type.scale - storage.digits));
    rows::append_value(out, rounded, 0, type, clock_);
  }

  void append_nested(std::string& out, const rows::Vector& vector, std::size_t row, const rows::DataType& type,
                     const ColumnStorage& storage) {
    std::vector<std::string> parts;
    if (type.id == rows::TypeId::Row) {
      for (std::size_t i = 0; i < type.fields.size(); ++i) append(parts.emplace_back(), vector.child(i), row, type.fields[i].type, storage);
    } else {
      for (auto i = vector.begin_of(row); i < vector.end_of(row); ++i)
        append(parts.emplace_back(), vector.child(), i, type.element(), storage);
    }
    if (type.id == rows::TypeId::Map || type.id == rows::TypeId::Multiset) std::ranges::sort(parts);
    out += type.id == rows::TypeId::Row ? "(" + joined(parts, ", ") + ")" : "[" + joined(parts, ", ") + "]";
  }

  const rows::TimeZone utc_;
  rows::ZoneClock clock_{utc_};
};

class RecordingWriter final : public rows::RowWriter {
 public:
  RecordingWriter(RowRecording recording, RecordedRows& recorded) : recording_(std::move(recording)), recorded_(recorded) {}

  void open(OperatorContext& context) override {
    if (recording_.format_of) formats_.emplace(*recording_.format_of, context);
    if (recording_.key_of) keys_.emplace(*recording_.key_of, *repeated_message_key(*recording_.key_of), "");
  }

  void write(rows::RowBatch& batch) override {
    const rows::Vectors columns = formats_ ? formats_->apply(batch.columns, batch.size()) : batch.columns;
    if (keys_) keys_->bind(batch);
    std::vector<ComparedRow> compared(batch.size());
    for (std::size_t row = 0; row < batch.size(); ++row) {
      using enum ComparedRow::Change;
      const bool adds = batch.sign(row) > 0;
      compared[row].change = recording_.by_key ? (adds ? Upsert : Delete) : (adds ? Insert : Retract);
      compared[row].time = time_of(batch, columns, row);
      for (std::size_t i = 0; i < recording_.columns.size(); ++i)
        add_value(compared[row], recording_.columns[i], *columns[i], row, batch.row_type->fields()[i].type);
      if (recording_.message_key != ComparedColumn::Role::Excluded)
        add_message_key(compared[row], keys_ ? keys_->encode(row) : rows::bytes_or_none(*columns.back(), row));
    }
    recorded_.add(compared);
  }

 private:
  EventTime time_of(const rows::RowBatch& batch, const rows::Vectors& columns, std::size_t row) const {
    if (!recording_.window_column) return batch.times[row];
    const rows::Vector& bound = *columns[*recording_.window_column];
    return bound.is_null(row) ? EventTime::min() : EventTime{rows::TimestampValue::of_nanos(timestamp_nanos(bound, row)).ms};
  }

  void add_value(ComparedRow& to, const ComparedColumn& column, const rows::Vector& vector, std::size_t row, const rows::DataType& type) {
    using enum ComparedColumn::Role;
    if (column.role == Excluded) return;
    if (column.role == Number) {
      const double number = vector.is_null(row) ? NAN : ComparedValueWriter::number_at(vector, row, type);
      to.numbers.push_back(std::isfinite(number) ? number : 0);
      if (std::isfinite(number)) return;
    }
    std::string& text = column.role == Identity ? to.identity : to.values;
    text.append(text.empty() ? "" : ", ").append(column.name).append("=");
    values_.append(text, vector, row, type, column.storage);
  }

  void add_message_key(ComparedRow& to, messaging::Bytes key) const {
    std::string& text = recording_.message_key == ComparedColumn::Role::Identity ? to.identity : to.values;
    text.append(text.empty() ? "" : ", ").append(kMessageKeyColumn).append("=");
    if (!key) text += "NULL";
    else if (std::ranges::all_of(*key, [](char c) { return c >= ' ' && c <= '~'; })) text.append("'").append(*key).append("'");
    else text.append("x'").append(hex_text(*key)).append("'");
  }

  const RowRecording recording_;
  RecordedRows& recorded_;
  std::optional<FormatRoundTrip> formats_;
  std::optional<rows::ColumnEncoder> keys_;
  ComparedValueWriter values_;
};

class DiscardingWriter final : public rows::RowWriter {
 public:
  void write(rows::RowBatch& /*batch*/) override {}
};

}  // namespace

void RecordedRows::add(std::vector<ComparedRow>& rows) {
  const std::lock_guard lock(mutex_);
  for (ComparedRow& row : rows) {
    row.is_recent = is_recent_;
    spool_.add(row);
  }
  rows.clear();
}

GraphNode recording_sink(const std::string& name, RowRecording recording, RecordedRows& recorded) {
  return rows::sink_node(name,
                         [recording = std::move(recording), &recorded] { return std::make_unique<RecordingWriter>(recording, recorded); });
}

GraphNode discarding_sink(const std::string& name) {
  return rows::sink_node(name, [] { return std::make_unique<DiscardingWriter>(); });
}

}  // namespace weir::shell

#include <weir/bridge/conversions.hpp>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/record_columns.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::bridge {
namespace {

class RecordsToRows final : public ContextOperator {
 public:
  RecordsToRows(BridgedStream stream, const rows::TableSpec& table, rows::ReadPlan plan)
      : stream_(std::move(stream)),
        plan_(std::move(plan)),
        key_(table.primary_key),
        parts_(rows::column_parts(*stream_.type.row)),
        fields_(rows::columns_of_record(*stream_.type.row)) {}

  bool opens_ahead() const override { return true; }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    stream_.type.list_rows(*batch, rows_);
    auto out = std::make_unique<rows::RowBatch>(plan_.type);
    out->origin = batch->origin;
    if (stream_.type.is_changelog) keep_present_rows(*batch, *out);
    else out->times = std::move(batch->times);
    rows::Vectors converted(parts_.size() + 1);
    out->columns.reserve(plan_.columns.size());
    for (const rows::FieldPath& path : plan_.columns) {
      const std::uint32_t index = path.front();
      const bool is_time = index == parts_.size() || fields_[index].name == stream_.event_time;
      if (!converted[index]) converted[index] = rows::share(is_time ? time_column(index, *out) : column(index, rows_));
      out->columns.push_back(rows::field_at(converted[index], path));
    }
    context().emit(0, std::move(out));
  }

 private:
  rows::Vector column(std::size_t index, std::span<const void* const> records) const {
    rows::Vector values(fields_[index].type);
    rows::append_record_column(parts_[index], records, values);
    return values;
  }

  /// Among upserts, the old row of an update is left out unless the key changes.
  void keep_present_rows(const AnyBatch& changes, rows::RowBatch& out) {
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      const bool is_old = i % 2 == 0;
      if (is_old && !key_.empty() && has_one_key(std::span(rows_).subspan(i, 2))) rows_[i] = nullptr;
      if (rows_[i] == nullptr) continue;
      out.signs.push_back(is_old ? -1 : 1);
      out.times.push_back(changes.times[i / 2]);
    }
    std::erase(rows_, nullptr);
  }

  bool has_one_key(std::span<const void* const> sides) const {
    return sides[0] != nullptr && sides[1] != nullptr && std::ranges::all_of(key_, [&](std::uint32_t index) {
             const rows::Vector both = column(index, sides);
             return rows::compare(both, 0, both, 1) == 0;
           });
  }

  /// The watermarks say nothing about a field that lags behind the event time, so windows would silently drop its rows.
  rows::Vector time_column(std::size_t index, const rows::RowBatch& out) const {
    rows::Vector times(rows::Storage::Int64, out.size());
    const auto values = times.edit<std::int64_t>();
    std::ranges::transform(out.times, values.begin(), &EventTime::ms);
    if (std::ranges::count(out.times, EventTime::min()) > 0) refuse("a record has no event time; call event_time() on the stream");
    if (index == parts_.size()) return times;
    const rows::Vector field = column(index, rows_);
    const bool is_fine = field.storage() == rows::Storage::Int128;
    if (!is_fine && !field.has_nulls() && std::ranges::equal(field.values<std::int64_t>(), values)) return times;
    for (std::size_t row = 0; row < values.size(); ++row) {
      const std::int64_t own = is_fine ? Timestamp::from_nanos(field.integer(row)).event_time().ms : field.values<std::int64_t>()[row];
      if (field.is_null(row) || (own < values[row] && out.sign(row) > 0))
        refuse("field '" + stream_.event_time +
               "' is not the stream's event time; name the field that event_time() reads, or a new column");
      values[row] = own;
    }
    return times;
  }

  [[noreturn]] void refuse(const std::string& reason) const { throw PermanentFailure("table '" + stream_.name + "': " + reason); }

  const BridgedStream stream_;
  const rows::ReadPlan plan_;
  const rows::ColumnList key_;
  const std::vector<ValuePart> parts_;
  const rows::Fields fields_;
  std::vector<const void*> rows_;  // of the current batch
};

}  // namespace

OperatorFactory records_to_rows(const BridgedStream& stream, const rows::TableSpec& table, const rows::ReadPlan& plan) {
  if (stream.type.is_changelog && table.columns.size() > rows::column_parts(*stream.type.row).size())
    throw PermanentFailure("table '" + stream.name + "': the event time of changes must be a field, since a retraction repeats its row");
  return [=] { return std::make_unique<RecordsToRows>(stream, table, plan); };
}

}  // namespace weir::bridge

#include <weir/bridge/conversions.hpp>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/value_filler.hpp>

namespace weir::bridge {
namespace {

/// A type without parts takes the first column.
bool takes_whole_row(const ValueType& type) { return type.kind == Kind::Record || type.kind == Kind::Tuple; }

rows::ValueFiller filler_of_query(const BridgedStream& stream, const rows::Fields& columns) {
  const ValueType& row = *stream.type.row;
  const std::string query = "query '" + stream.name + "'";
  if (takes_whole_row(row)) return {row, rows::DataType::row(columns), query + ": field ", ""};
  if (std::ranges::any_of(columns.begin() + 1, columns.end(), [&](const rows::Field& more) { return more.name != stream.event_time; }))
    throw PermanentFailure(query + " has several columns, so its type must be a record or a tuple");
  return {row, columns.front().type, query + ": the value of ", columns.front().name};
}

class RowsToRecords final : public ContextOperator {
 public:
  RowsToRecords(const BridgedStream& stream, const rows::WritePlan& plan)
      : type_(stream.type), filler_(filler_of_query(stream, plan.type->fields())), key_(plan.key) {
    const rows::Fields& columns = plan.type->fields();
    if (const auto time = std::ranges::find(columns, stream.event_time, &rows::Field::name); time != columns.end())
      time_ = time - columns.begin();
  }

  bool opens_ahead() const override { return true; }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    const rows::RowBatch& in = rows::rows_of(*batch);
    const rows::VectorPtr values =
        takes_whole_row(*type_.row) ? rows::share(rows::Vector::rows_of(in.columns, in.size())) : in.columns.front();
    BatchPtr out = type_.batches->make();
    out->origin = in.origin;
    if (type_.is_changelog) {
      fill_changes(in, *values, *out);
    } else {
      filler_.fill_all(*values, type_.add_records(*out, in.size()), type_.record_bytes);
      out->times.assign(in.size(), EventTime::min());
      for (std::size_t row = 0; time_ && row < in.size(); ++row) out->times[row] = time_of(in, row);
    }
    context().emit(0, std::move(out));
  }

 private:
  EventTime time_of(const rows::RowBatch& in, std::size_t row) const {
    return !time_ || in.column(*time_).is_null(row) ? EventTime::min() : EventTime{in.column(*time_).values<std::int64_t>()[row]};
  }

  /// A Change keeps its key, so without a known key an update stays a removal and an insertion.
  bool completes_update(const rows::RowBatch& in, std::size_t row) const {
    const auto stays = [&](std::uint32_t column) { return rows::compare(in.column(column), row - 1, in.column(column), row) == 0; };
    return row > 0 && in.sign(row - 1) < 0 && in.sign(row) > 0 && !key_.empty() && std::ranges::all_of(key_, stays);
  }

  void fill_changes(const rows::RowBatch& in, const rows::Vector& values, AnyBatch& out) const {
    std::vector<std::size_t> changes(in.size());
    for (std::size_t row = 0; row < in.size(); ++row) {
      if (!completes_update(in, row)) out.times.emplace_back();
      out.times.back() = time_of(in, row);
      changes[row] = out.times.size() - 1;
    }
    std::byte* const first = type_.add_records(out, out.times.size());
    for (std::size_t row = 0; row < in.size(); ++row)
      filler_.fill(values, row, type_.add_side(first + changes[row] * type_.record_bytes, in.sign(row)));
  }

  detail::BridgedType type_;
  rows::ValueFiller filler_;
  rows::ColumnList key_;
  std::optional<std::size_t> time_;
};

}  // namespace

OperatorFactory rows_to_records(const BridgedStream& stream, const rows::WritePlan& plan) {
  if (plan.changes != rows::RowChanges::Appends && !stream.type.is_changelog)
    throw PermanentFailure("query '" + stream.name + "' updates its rows; read it with query<weir::Change<T>>()");
  return [prototype = RowsToRecords(stream, plan)] { return std::make_unique<RowsToRecords>(prototype); };
}

}  // namespace weir::bridge

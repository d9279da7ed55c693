#include <weir/mysql/record_scan.hpp>

#include <weir/base/parse_whole.hpp>
#include <weir/connectors/connector_terms.hpp>
#include <weir/mysql/captured_batch.hpp>
#include <weir/mysql/field_text.hpp>

namespace weir::mysql::cdc {
namespace {

/// Adapts a text to the forms that tuple_parser() reads.
std::optional<std::string> text_for_field(std::string_view text, const Column& column, const ValuePart& field) {
  const Kind kind = field.type->kind == Kind::Optional ? field.type->element->kind : field.type->kind;
  if (column.type == "bit")
    return kind == Kind::List ? bytes_of_bits(text) : std::to_string(parse_whole<std::uint64_t>(text, 2).value_or(0));
  if (kind != Kind::Date && kind != Kind::Time && kind != Kind::Timestamp) return std::string(text);
  if (column.type == "year") return std::string(text) + "-01-01";
  return text.find("-00") != std::string_view::npos && !column.is_text() ? std::nullopt : std::optional<std::string>(text);
}

class RecordOutput final : public ScanOutput {
 public:
  RecordOutput(const RecordScan& scan, const RecordTypes& types, OperatorContext& context)
      : types_(types),
        fails_(scan.errors.rows == BadRows::Fail),
        parse_(tuple_parser(*types.row, {})),
        bad_rows_(scan.table, scan.errors, context) {}

  void add(const CapturedChange& change, AnyBatch& batch) override {
    if (change.action == DatabaseAction::Update && change.group.shape->changes_key(change.before, change.after)) {
      add({change.group, DatabaseAction::Delete, change.before, {}}, batch);
      return add({change.group, DatabaseAction::Insert, {}, change.after}, batch);
    }
    ++count_;
    const ValueType& type = *types_.records->element;
    types_.records->add(types_.records_of(batch), [&](void* record) {
      return types_.are_events ? fill_event(record, type.parts, change) : fill_change(record, type.parts, change).has_value();
    });
  }

  void finish(AnyBatch* /*batch*/) override { bad_rows_.flush(); }

 private:
  bool fill_event(void* event, const std::vector<ValuePart>& fields, const CapturedChange& change) {
    const auto action = fill_change(fields[1].of(event), fields[1].type->parts, change);
    if (!action) return false;
    store(fields[0].of(event), *action);
    *static_cast<EventTime*>(fields[2].of(event)) = change.group.time;
    *static_cast<std::string*>(fields[3].of(event)) = change.group.transaction;
    *static_cast<std::string*>(fields[4].of(event)) = change.group.shape->name.database;
    *static_cast<std::string*>(fields[5].of(event)) = change.group.shape->name.table;
    return true;
  }

  /// An update from a bad row to a valid one becomes an insert, and the reverse becomes a delete.
  std::optional<MySqlAction> fill_change(void* record, const std::vector<ValuePart>& sides, const CapturedChange& change) {
    if (change.action == DatabaseAction::Truncate) return MySqlAction::Truncate;
    const auto fill_side = [&](std::size_t side, std::string_view row) {
      return !row.empty() && sides[side].type->add(sides[side].of(record), [&](void* fields) {
        const auto wrong = parse_(tuple_of(row, *change.group.shape), fields);
        if (wrong && (side == 1 || fails_ || change.after.empty())) reject(change.group.shape->name, *wrong);
        return !wrong;
      });
    };
    const bool has_after = fill_side(1, change.after);
    if (fill_side(0, change.before)) return has_after ? MySqlAction::Update : MySqlAction::Delete;
    if (!has_after) return std::nullopt;
    return change.action == DatabaseAction::Read ? MySqlAction::Snapshot : MySqlAction::Insert;
  }

  const relational::Tuple& tuple_of(std::string_view row, const RowShape& shape) {
    unpack_into(values_, row);
    tuple_.assign(shape.targets.size(), std::nullopt);
    for (std::size_t field = 0; field < tuple_.size(); ++field) {
      if (const auto at = shape.targets[field]; at && values_[*at].is_present())
        tuple_[field] = text_for_field(values_[*at].text, shape.columns[*at], types_.row->parts[field]);
    }
    return tuple_;
  }

  void reject(const TableName& table, const std::string& wrong) {
    bad_rows_.handle({.text = relational::text_of(tuple_)},
                     {table.text() + ": " + wrong, count_, 1, false, false, term::of_unreadable_row()});
  }

  const RecordTypes types_;
  const bool fails_;
  const relational::ParseTuple parse_;
  BadRowHandler bad_rows_;
  std::uint64_t count_ = 0;
  std::vector<databases::PackedValue> values_;
  relational::Tuple tuple_;
};

}  // namespace

Scan& add_scan(CaptureOptions& options, const RecordScan& scan, const RecordTypes& types) {
  const NamePattern database = scan.database.empty() ? NamePattern::literal(options.server.database) : NamePattern::parse(scan.database);
  return options.scans.emplace_back(
      Scan{.name = databases::table_id(database.text(), scan.table),
           .database = database,
           .table = NamePattern::parse(scan.table),
           .columns = relational::column_names(*types.row, "MySQL"),
           .skips_snapshot = options.start.skips_snapshot(),
           .reads_events = types.are_events,
           .chunk_rows = scan.chunk_rows,
           .port = options.scans.empty() ? 0 : BadRowHandler::kPort + static_cast<std::uint32_t>(options.scans.size()),
           .type = types.batch,
           .make_output = [scan, types](OperatorContext& context) { return std::make_unique<RecordOutput>(scan, types, context); }});
}

}  // namespace weir::mysql::cdc

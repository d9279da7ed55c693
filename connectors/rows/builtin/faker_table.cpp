// The connector 'faker', with the options of flink-faker. A scanned row depends only on its position, and a looked-up row on its key.
#include <algorithm>
#include <deque>
#include <utility>

#include <weir/base/mapped.hpp>
#include <weir/connectors/faker.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/rows/row_keys.hpp>
#include <weir/tables/builtin_tables.hpp>
#include <weir/tables/connector_advice.hpp>
#include <weir/tables/faker_field.hpp>
#include <weir/tables/fixed_splits.hpp>
#include <weir/tables/picked_columns.hpp>

namespace weir::rows {
namespace {

/// Throws TableError.
std::vector<FakerField> faker_fields_of(const TableSpec& table) {
  const auto field_of = [&](const TableColumn& column) { return FakerField(table.options, "fields." + column.name + ".", column.type); };
  std::vector<FakerField> fields = mapped(table.columns, field_of);
  for (const std::uint32_t column : physical_columns(table)) fields[column].require_expressions();
  return fields;
}

FakerSchedule::Options faker_schedule_of(const TableOptions& options) {
  const auto count = options.integer("number-of-rows");
  return {count == -1 ? std::nullopt : count, static_cast<double>(*options.integer("rows-per-second")), options.integer("seed")};
}

/// Collects generated rows as the columns that a query reads.
class FakedRows {
 public:
  FakedRows(const TableSpec& table, const std::vector<FieldPath>& paths)
      : fields_(faker_fields_of(table)),
        picked_(paths, {}, 0),
        columns_(fields_of(table, physical_columns(table)), mapped(picked_.columns(), [](std::uint32_t i) { return FieldPath{i}; })) {
    for (const std::uint32_t i : picked_.columns())
      writers_.emplace_back(hash_bytes(table.columns[i].name), fields_[i].writer(*columns_.root().part(i)));
  }

  /// Returns the approximate size of the row in bytes.
  std::size_t add(std::uint64_t seed, EventTime now) {
    const std::size_t row = columns_.begin_row();
    std::size_t bytes = 0;
    for (const auto& [name_hash, write] : writers_) {
      FakerContext context{RandomBits(hash_join(seed, name_hash)), now};
      bytes += write(context, row);
    }
    columns_.keep_row();
    return bytes;
  }
  std::size_t size() const { return columns_.size(); }
  Vectors take() { return picked_.pick(columns_.take()); }

 private:
  const std::vector<FakerField> fields_;
  const PickedColumns picked_;
  ReadColumns columns_;
  std::vector<std::pair<std::uint64_t, FakerField::Writer>> writers_;
};

class FakerReader final : public AnySplitReader {
 public:
  FakerReader(const TableSpec& table, const ReadPlan& plan, const FakerSchedule& schedule)
      : rows_(table, plan.columns), schedule_(schedule) {}

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    constexpr std::size_t kFullBatchBytes = 1 << 20;
    std::size_t bytes = 0;
    const ReadResult result = schedule_.generate([&](FakerContext& context) {
      bytes += rows_.add(context.random.next(), context.now);
      return rows_.size() < max_records && bytes < kFullBatchBytes;
    });
    if (const std::size_t size = rows_.size(); size > 0) fill_batch(batch, rows_.take(), size);
    return result;
  }
  SplitPosition position() const override { return schedule_.position(); }
  SplitLag split_lag() const override { return schedule_.lag(); }

 private:
  FakedRows rows_;
  FakerSchedule schedule_;
};

/// Finds one row for every key.
class FakerLookup final : public TableLookup {
 public:
  FakerLookup(const TableSpec& table, const LookupPlan& plan)
      : rows_(table, plan.columns), plan_(plan), seed_(hash_bytes(table.options.text("seed").value_or(table.name))) {}

  void open(OperatorContext& context) override { context_ = &context; }

  void ask(Vectors keys, std::size_t size) override {
    std::vector<std::uint64_t> hashes;
    hash_rows(keys, size, hashes);
    Answer& answer = answers_.emplace_back();
    RowNumbers found;
    for (std::uint32_t row = 0; row < size; ++row) {
      if (std::ranges::none_of(keys, [&](const VectorPtr& key) { return key->is_null(row); })) {
        rows_.add(hash_join(seed_, hashes[row]), {wall_time(*context_).ms});
        found.push_back(row);
      }
      answer.ends.push_back(static_cast<std::uint32_t>(found.size()));
    }
    answer.columns = rows_.take();
    for (std::size_t i = 0; i < plan_.columns.size(); ++i) {
      const FieldPath& path = plan_.columns[i];
      if (const auto key = index_among(plan_.key, path.front())) answer.columns[i] = gather(*field_at(keys[*key], path), found);
    }
  }

  std::optional<Answer> answer() override {
    if (answers_.empty()) return std::nullopt;
    Answer oldest = std::move(answers_.front());
    answers_.pop_front();
    return oldest;
  }

 private:
  FakedRows rows_;
  const LookupPlan plan_;
  const std::uint64_t seed_;
  OperatorContext* context_ = nullptr;
  std::deque<Answer> answers_;
};

class FakerConnector final : public TableConnector {
 public:
  OptionRules options(const TableSpec& table) const override {
    OptionRules rules{unvalidated_options("")};
    for (const TableColumn& column : table.columns) FakerField::add_rules(rules, "fields." + column.name + ".", column.type);
    return rules;
  }

  SourceProperties reading(const TableSpec& table) const override {
    const bool upserts = table.options.is("changelog.mode", "upsert");
    if (upserts && table.primary_key.empty()) table.options.refuse("changelog.mode", "can be 'upsert' only with a PRIMARY KEY");
    if (table.columns.empty()) throw TableError("the connector 'faker' needs a column that is not computed");
    const bool bounded = faker_schedule_of(table.options).count.has_value();
    faker_fields_of(table);
    return {.changes = upserts ? RowChanges::Upserts : RowChanges::Appends, .bounded = bounded, .has_lookup = true};
  }

  void check_trial(const TableSpec& /*table*/) const override {}
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override {
    FakerSchedule::Options schedule = faker_schedule_of(table.options);
    schedule.records_per_second = slower_rate(schedule.records_per_second, plan.rows_per_second);
    const auto open = [=](const std::string& /*split*/, const SplitPosition& from, OperatorContext& context) {
      return std::make_unique<FakerReader>(table, plan, FakerSchedule(schedule, from, context));
    };
    GraphNode node = fixed_splits_node({plan.type, numbered_splits(1), open});
    node.rereadable = false;  // a second reader would start at another time
    return node;
  }

  LookupFactory lookup(const TableSpec& table, const LookupPlan& plan) const override {
    return [=] { return std::make_unique<FakerLookup>(table, plan); };
  }
};

}  // namespace

TableConnectorPtr faker_connector() { return std::make_shared<FakerConnector>(); }

}  // namespace weir::rows

// Rows that are made up. A sequence goes by the row's number, so it has each value once whatever happens; random values are drawn again when
// a job is resumed.
#include <algorithm>
#include <limits>
#include <map>
#include <random>
#include <utility>

#include <weir/connectors/generator.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/tables/builtin_tables.hpp>
#include <weir/tables/field_generator.hpp>
#include <weir/tables/fixed_splits.hpp>
#include <weir/tables/table_statistics.hpp>

namespace weir::rows {
namespace {

std::string prefix_of_field(const TableColumn& column) { return "fields." + column.name + "."; }

struct Generating {
  explicit Generating(const TableSpec& table) : zone(table.zone) {
    constexpr std::int64_t kMost = std::numeric_limits<std::int64_t>::max();
    constexpr double kRateOfOneTask = 1e6;  // rows a second; up to there one split keeps the rows in order
    constexpr std::uint32_t kManySplits = 24;
    rows = table.options.integer("number-of-rows");
    rate = static_cast<double>(*table.options.integer("rows-per-second"));
    splits = rate > kRateOfOneTask ? kManySplits : 1;
    for (const TableColumn& column : table.columns) {
      const auto size = fields.emplace_back(table.options, prefix_of_field(column), column.type).size();
      if (size) rows = std::min(rows.value_or(kMost), *size);
    }
  }

  std::vector<FieldGenerator> fields;
  std::optional<std::int64_t> rows;  // empty: without end
  double rate = 0;                   // of all splits
  std::uint32_t splits = 1;
  TimeZone zone;
};

class DatagenReader final : public AnySplitReader {
 public:
  DatagenReader(Generating generating, const ReadPlan& plan, std::uint32_t split, const SplitPosition& from, OperatorContext& context)
      : generating_(std::move(generating)),
        columns_(plan.columns),
        context_(context),
        schedule_(slower_rate(generating_.rate / generating_.splits, plan.rows_per_second), context.now()),
        random_(std::uint64_t{std::random_device()()} << 32),
        split_(split),
        first_(from.offset),
        made_(from.offset) {
    use_monotonic_clock(context);
    if (made_ > 0 && position() != from)
      throw PermanentFailure("'rows-per-second' of " + context.name() +
                             " has crossed 1000000, which changes how its rows are divided among splits; set it back or start over");
  }

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    const ProcessingTime now = context_.now();
    const std::int64_t size = rows_of_split();
    const std::int64_t until = std::min(size, first_ + schedule_.due_by(now));
    const std::size_t count = std::min(max_records, static_cast<std::size_t>(std::max<std::int64_t>(until - made_, 0)));
    const std::int64_t wall_ms = wall_time(context_).ms;
    const FieldGenerator::Rows wanted{count, position().record, generating_.splits, wall_ms, generating_.zone.to_local(wall_ms)};
    std::map<std::uint32_t, VectorPtr> made;
    Vectors columns;
    for (const FieldPath& path : columns_) {
      VectorPtr& column = made[path.front()];
      if (!column) column = share(generating_.fields[path.front()].make(wanted, random_));
      columns.push_back(field_at(column, path));
    }
    fill_batch(batch, std::move(columns), count);
    made_ += static_cast<std::int64_t>(count);
    if (made_ >= size) return ReadResult::end();
    return made_ < until ? ReadResult::more() : ReadResult::wait_for(schedule_.wait_for(made_ - first_, now));
  }
  SplitPosition position() const override { return {made_, split_ + made_ * generating_.splits}; }
  SplitLag split_lag() const override { return schedule_.lag(made_ - first_, rows_of_split() - first_, context_.now()); }

 private:
  std::int64_t rows_of_split() const {
    const std::int64_t rows = generating_.rows.value_or(std::numeric_limits<std::int64_t>::max());
    return rows > split_ ? (rows - split_ - 1) / generating_.splits + 1 : 0;
  }

  const Generating generating_;
  const std::vector<FieldPath> columns_;
  OperatorContext& context_;
  const EmissionSchedule schedule_;
  RandomBits random_;
  const std::int64_t split_;
  const std::int64_t first_;  // that the schedule begins with
  std::int64_t made_;
};

class DatagenConnector final : public TableConnector {
 public:
  OptionRules options(const TableSpec& table) const override {
    OptionRules rules;
    for (const TableColumn& column : table.columns)
      FieldGenerator::add_rules(rules, prefix_of_field(column), column.type, FieldGenerator::Level::Column);
    return rules;
  }

  SourceProperties reading(const TableSpec& table) const override { return {.bounded = Generating(table).rows.has_value()}; }

  std::shared_ptr<const TableStatistics> statistics(const TableSpec& table) const override {
    const Generating generating(table);
    if (!generating.rows) return nullptr;
    const auto of_field = [&](const FieldGenerator& field) { return field.statistics(*generating.rows); };
    return std::make_shared<TableStatistics>(TableStatistics{static_cast<double>(*generating.rows), mapped(generating.fields, of_field)});
  }

  void check_trial(const TableSpec& /*table*/) const override {}
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override {
    const Generating generating(table);
    const auto open = [generating, plan](const std::string& split, const SplitPosition& from, OperatorContext& context) {
      return std::make_unique<DatagenReader>(generating, plan, static_cast<std::uint32_t>(std::stoul(split)), from, context);
    };
    GraphNode node = fixed_splits_node({plan.type, numbered_splits(generating.splits), open, generating.splits});
    node.rereadable = false;
    return node;
  }
};

}  // namespace

TableConnectorPtr datagen_connector() { return std::make_shared<DatagenConnector>(); }

}  // namespace weir::rows

#include "sim/sql/result_table.hpp"

#include <memory>
#include <sstream>
#include <vector>

#include <weir/rows/value_text.hpp>
#include <weir/tables/keyed_tables.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::sim {

struct StagedChanges {
  CheckpointId checkpoint = 0;
  std::uint32_t task = 0;
  std::string changes;
};
WEIR_RECORD(StagedChanges, checkpoint, task, changes);

namespace {

class ResultWriter final : public rows::RowWriter {
 public:
  /// `marks` are the characters for a retraction and for an added row.
  ResultWriter(ResultTable& table, std::string_view marks) : table_(table), marks_(marks) {}

  void open(OperatorContext& context) override {
    task_ = context.task();
    staged_ = &context.state().list<StagedChanges>("staged", ChunkKind::Split);
  }
  void write(rows::RowBatch& batch) override {
    const rows::Fields& fields = batch.row_type->fields();
    for (std::size_t row = 0; row < batch.size(); ++row) {
      changes_ += marks_[batch.sign(row) < 0 ? 0 : 1];
      for (std::size_t i = 0; i < fields.size(); ++i) {
        // Times are milliseconds, as in the input and in the models.
        const bool is_time = fields[i].type.id == rows::TypeId::Timestamp || fields[i].type.id == rows::TypeId::TimestampLtz;
        const rows::DataType type = is_time ? rows::DataType::of(rows::TypeId::BigInt) : fields[i].type;
        rows::append_value(changes_, batch.column(i), row, type, zone_);
        changes_ += i + 1 < fields.size() ? ',' : '\n';
      }
    }
  }
  void before_snapshot(CheckpointId checkpoint) override {
    if (!changes_.empty()) staged_->push_back({checkpoint, task_, std::exchange(changes_, {})});
  }
  void on_complete(CheckpointId checkpoint) override {
    const auto is_covered = [&](const StagedChanges& staged) { return staged.checkpoint <= checkpoint; };
    for (const StagedChanges& staged : *staged_) {
      if (is_covered(staged)) table_.publish(staged.checkpoint, staged.task, staged.changes);
    }
    std::erase_if(*staged_, is_covered);
  }

 private:
  ResultTable& table_;
  const std::string_view marks_;
  const rows::TimeZone zone_ = {};
  std::uint32_t task_ = 0;
  std::vector<StagedChanges>* staged_ = nullptr;
  std::string changes_;
};

class ResultConnector final : public rows::TableConnector {
 public:
  explicit ResultConnector(ResultTable& table) : table_(table) {}

  rows::SinkProperties writing(const rows::TableSpec& /*table*/) const override { return {.takes = rows::RowChanges::Changes}; }
  GraphNode sink(const rows::TableSpec& /*table*/, const rows::WritePlan& plan) const override {
    return rows::sink_node(plan.name, [&table = table_] { return std::make_unique<ResultWriter>(table, "-+"); });
  }

 private:
  ResultTable& table_;
};

/// The key is the first column. Bounded input must not cause a deletion, nor any input of a table that is named `growing`.
class KeyedConnector final : public rows::TableConnector {
 public:
  KeyedConnector(ResultTable& table, rows::KeyedTarget target) : table_(table), target_(std::move(target)) {}

  rows::SinkProperties writing(const rows::TableSpec& /*table*/) const override { return {.takes = rows::RowChanges::Upserts}; }
  GraphNode sink(const rows::TableSpec& spec, const rows::WritePlan& plan) const override {
    const std::string_view marks = plan.updates->bounded || spec.name == "growing" ? "!=" : "x=";
    GraphNode node = rows::sink_node(plan.name, [&table = table_, marks] { return std::make_unique<ResultWriter>(table, marks); });
    node.starts_task = true;
    return rows::keyed_sink(std::move(node), spec, plan, target_);
  }

 private:
  ResultTable& table_;
  const rows::KeyedTarget target_;
};

}  // namespace

rows::TableConnectors ResultTable::connectors() {
  rows::TableConnectors connectors = rows::builtin_connectors();
  connectors.by_name["print"] = std::make_shared<ResultConnector>(*this);
  connectors.by_name["keyed"] = std::make_shared<KeyedConnector>(*this, rows::KeyedTarget());
  connectors.by_name["keyed-at-once"] = std::make_shared<KeyedConnector>(*this, rows::KeyedTarget{.publishes_at_once = true});
  return connectors;
}

void ResultTable::publish(CheckpointId checkpoint, std::uint32_t task, const std::string& changes) {
  const std::string& known = published_.try_emplace({checkpoint, task}, changes).first->second;
  WEIR_CHECK(known == changes, "a checkpoint was published twice, with different rows:", checkpoint, task);
}

RowCounts ResultTable::take() {
  RowCounts counts;
  for (const auto& [transaction, changes] : std::exchange(published_, {})) {
    std::istringstream lines(changes);
    for (std::string line; std::getline(lines, line);) {
      const char mark = line.front();
      WEIR_CHECK(mark != '!', "a keyed sink received a needless deletion:", line);
      if (mark == 'x' || mark == '=') {
        const std::string key = line.substr(1, line.find(','));
        if (const auto old = counts.lower_bound(key); old != counts.end() && old->first.starts_with(key)) counts.erase(old);
      }
      if (mark != 'x') counts[line.substr(1)] += mark == '-' ? -1 : 1;
    }
  }
  std::erase_if(counts, [](const auto& entry) { return entry.second == 0; });
  return counts;
}

}  // namespace weir::sim

#include <weir/rows/listed_rows.hpp>

#include <algorithm>

#include <weir/operators/source.hpp>
#include <weir/rows/evaluator.hpp>

namespace weir::rows {
namespace {

struct RowList {
  std::vector<Expressions> rows;
  RowTypePtr type;
};
using RowListPtr = std::shared_ptr<const RowList>;  // owned by the factory, its sources and their readers

class RowListReader final : public AnySplitReader {
 public:
  RowListReader(RowListPtr list, const SplitPosition& from, const OperatorContext& context)
      : list_(std::move(list)), next_(std::min(static_cast<std::size_t>(from.offset), list_->rows.size())), context_(context) {}

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    const std::size_t count = std::min(max_records, list_->rows.size() - next_);
    std::vector<Vector> columns = vectors_for(list_->type->fields());
    for (const std::size_t end = next_ + count; next_ < end; ++next_) {
      for (std::size_t column = 0; column < columns.size(); ++column) append(list_->rows[next_][column], columns[column]);
    }
    list_->type->append(*make_batch(list_->type, share(std::move(columns)), count), batch);
    return next_ == list_->rows.size() ? ReadResult::end() : ReadResult::more();
  }

  SplitPosition position() const override { return {static_cast<std::int64_t>(next_), static_cast<std::int64_t>(next_) + 1}; }

 private:
  void append(const Expression& value, Vector& column) const {
    if (value.is_constant()) return value.value().append_to(column);
    Evaluator evaluator({value});
    evaluator.open(context_);
    column.append(*evaluator.evaluate({}, 1).front());
  }

  RowListPtr list_;
  std::size_t next_;
  const OperatorContext& context_;
};

class RowListSource final : public AnySource {
 public:
  explicit RowListSource(RowListPtr list) : list_(std::move(list)) {}

  std::vector<std::string> discover() override { return {"VALUES"}; }
  const RecordType& any_type() const override { return *list_->type; }
  std::unique_ptr<AnySplitReader> open_any(const std::string&, const SplitPosition& from, OperatorContext& context) override {
    return std::make_unique<RowListReader>(list_, from, context);
  }

 private:
  RowListPtr list_;
};

}  // namespace

GraphNode listed_rows(std::vector<Expressions> rows, RowTypePtr type) {
  const auto list = std::make_shared<const RowList>(RowList{std::move(rows), std::move(type)});
  GraphNode node;
  node.kind = GraphNode::Kind::Source;
  node.make = [list] { return std::make_unique<ReadSplits>(std::make_unique<RowListSource>(list)); };
  node.parallelism = 1;
  node.times = GraphNode::Times::None;
  node.rereadable = true;
  return node;
}

}  // namespace weir::rows

#include <weir/tables/fixed_splits.hpp>

#include <utility>

namespace weir::rows {
namespace {

class FixedSplitsSource final : public AnySource {
 public:
  explicit FixedSplitsSource(FixedSplits splits) : splits_(std::move(splits)) {}

  void check_start(const StartCheck& check) override {
    if (splits_.check_input && check.kind == StartCheck::Kind::Fresh) splits_.check_input();
  }
  std::vector<std::string> discover() override { return splits_.names; }
  std::size_t concurrent_splits() const override { return splits_.concurrent; }
  const RecordType& any_type() const override { return *splits_.type; }
  std::unique_ptr<AnySplitReader> open_any(const std::string& split, const SplitPosition& from, OperatorContext& context) override {
    return splits_.open(split, from, context);
  }

 private:
  const FixedSplits splits_;
};

}  // namespace

std::vector<std::string> numbered_splits(std::size_t count) {
  std::vector<std::string> names;
  while (names.size() < count) names.push_back(std::to_string(names.size()));
  return names;
}

GraphNode fixed_splits_node(FixedSplits splits) {
  GraphNode node = source_node([splits = std::move(splits)] { return std::make_unique<FixedSplitsSource>(splits); });
  node.rereadable = true;
  return node;
}

}  // namespace weir::rows

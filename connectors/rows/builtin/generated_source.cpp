#include <weir/tables/generated_source.hpp>

#include <utility>

namespace weir::rows {
namespace {

class GeneratedSource final : public AnySource {
 public:
  GeneratedSource(RowTypePtr type, std::uint32_t splits, OpenGenerated open)
      : type_(std::move(type)), splits_(splits), open_(std::move(open)) {}

  std::vector<std::string> discover() override {
    std::vector<std::string> names;
    names.reserve(splits_);
    for (std::uint32_t split = 0; split < splits_; ++split) names.push_back(std::to_string(split));
    return names;
  }
  std::size_t concurrent_splits() const override { return splits_; }
  const RecordType& any_type() const override { return *type_; }
  std::unique_ptr<AnySplitReader> open_any(const std::string& split, const SplitPosition& from, OperatorContext& context) override {
    return open_(static_cast<std::uint32_t>(std::stoul(split)), from, context);
  }

 private:
  RowTypePtr type_;
  std::uint32_t splits_;
  OpenGenerated open_;
};

}  // namespace

GraphNode generated_source(RowTypePtr type, std::uint32_t splits, OpenGenerated open) {
  GraphNode node = source_node(
      [type = std::move(type), splits, open = std::move(open)] { return std::make_unique<GeneratedSource>(type, splits, open); });
  node.rereadable = true;
  return node;
}

}  // namespace weir::rows

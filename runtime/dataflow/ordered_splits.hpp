// For an AnySource whose splits can be consecutive pieces of one stream, such as the files of a changelog.
#pragma once

#include <weir/dataflow/source.hpp>

namespace weir {

class OrderedSplits {
 public:
  virtual ~OrderedSplits() = default;

  /// If true, one task reads all splits, one after another, in the order of their names; numbers in names compare by value. A split that
  /// waits for its turn holds back the watermark.
  virtual bool reads_in_order() const = 0;
};

inline bool reads_in_order(const AnySource& source) {
  const auto* ordered = dynamic_cast<const OrderedSplits*>(&source);
  return ordered != nullptr && ordered->reads_in_order();
}

}  // namespace weir

#include <weir/dataflow/followed_splits.hpp>

namespace weir {

std::vector<FoundSplit> FollowedSplits::beside(const std::vector<std::string>& /*names*/) { return {}; }
std::vector<RotatedSplit> FollowedSplits::rotated_since(std::int64_t /*born_ns*/) { return {}; }

}  // namespace weir

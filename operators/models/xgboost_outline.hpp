// XGBoost does not validate the files that it loads: it silently mispredicts with a model from a later release, and a wrong index in a tree
// makes it read out of bounds. Weir therefore reads the file first, in one pass and one tree at a time, checks every index, and keeps a
// summary. The format is described in XGBoost's "Introduction to Model IO", and is encoded as JSON or UBJSON.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace weir {

/// The categories of a feature with their codes, which models hold from XGBoost 3.1 on. Both are empty for other features.
struct XgboostCategories {
  std::map<std::string, std::uint32_t> texts;
  std::map<std::int64_t, std::uint32_t> integers;
};

struct XgboostOutline {
  std::array<std::int64_t, 3> release = {};  // the XGBoost release that saved the model
  std::string booster;
  std::string objective;
  std::size_t features = 0;
  std::vector<std::string> feature_names;     // empty: it has none
  std::vector<XgboostCategories> categories;  // of each feature, or empty
  /// The number of boosting rounds used to predict, or 0 for all. A scikit-learn estimator that stopped early uses those up to its best.
  std::int64_t rounds = 0;
};

/// Throws Failure if the model is corrupt, or was saved by a later release than `library`.
XgboostOutline outline_xgboost_model(std::string_view bytes, const std::array<std::int64_t, 3>& library);

}  // namespace weir

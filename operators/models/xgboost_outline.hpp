// XGBoost trusts the file that it loads: it reads a model of a later release without a word and predicts wrongly, and a wrong index in a
// tree makes it read anywhere. So Weir reads the file first, in one pass and a tree at a time, checks every index, and keeps what it needs
// to know. The format is that of XGBoost's "Introduction to Model IO", as JSON or UBJSON.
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
  std::array<std::int64_t, 3> release = {};  // that saved it
  std::string booster;
  std::string objective;
  std::size_t features = 0;
  std::vector<std::string> feature_names;     // empty: it has none
  std::vector<XgboostCategories> categories;  // of each feature, or empty
  /// With how many rounds it predicts; 0: all. An estimator for scikit-learn that has stopped early uses those up to its best one.
  std::int64_t rounds = 0;
};

/// Throws Failure for what is damaged, and for a model that a later release than `library` has saved.
XgboostOutline outline_xgboost_model(std::string_view bytes, const std::array<std::int64_t, 3>& library);

}  // namespace weir

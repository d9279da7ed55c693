#include <weir/operators/xgboost_outline.hpp>

#include <algorithm>

#include <nlohmann/json.hpp>

#include <weir/base/parse_whole.hpp>
#include <weir/base/result.hpp>

namespace weir {
namespace {

using Indexes = std::vector<std::int64_t>;

constexpr std::size_t kDeepestNesting = 16;               // a model has 9 levels
constexpr std::int64_t kMostFeaturesOrOutputs = 1 << 24;  // XGBoost allocates by these numbers, and by the codes of categories

[[noreturn]] void refuse_damaged(const std::string& what) { throw Failure("it is damaged, or not an XGBoost model: " + what); }

bool all_within(const Indexes& indexes, std::int64_t least, std::int64_t end) {
  return std::ranges::all_of(indexes, [&](std::int64_t index) { return index >= least && index < end; });
}

/// Values by the key that is nearest above them. Reals are only counted, as zeros.
struct KeyedValues {
  std::map<std::string, Indexes> numbers;
  std::map<std::string, std::vector<std::string>> texts;

  std::string text(const std::string& key) { return texts[key].empty() ? "" : texts[key].back(); }

  /// XGBoost writes its parameters as strings.
  std::int64_t parameter(const std::string& key, std::int64_t fallback) {
    if (texts[key].empty()) return fallback;
    const std::int64_t number = parse_whole<std::int64_t>(texts[key].back()).value_or(-1);
    if (number < 0 || number > INT32_MAX) refuse_damaged("'" + key + "' is not a count");
    return number;
  }
};

/// Checks that each reachable node is reached exactly once, from the parent that it names.
bool is_tree(KeyedValues& tree) {
  const Indexes& left = tree.numbers["left_children"];
  const Indexes& right = tree.numbers["right_children"];
  const Indexes& parents = tree.numbers["parents"];
  const auto nodes = std::ssize(left);
  if (nodes == 0 || tree.parameter("num_nodes", 0) != nodes) return false;
  for (const char* key : {"right_children", "parents", "split_indices", "split_conditions", "default_left"}) {
    if (std::ssize(tree.numbers[key]) != nodes) return false;
  }
  if (!std::all_of(parents.begin() + 1, parents.end(), [&](std::int64_t parent) { return parent >= 0 && parent < nodes; })) return false;
  const std::int64_t leaf_size = tree.parameter("size_leaf_vector", 1);
  const auto leaf_weights = std::ssize(tree.numbers["leaf_weights"]);
  std::vector<bool> reached(left.size());
  for (std::vector<std::size_t> due{0}; !due.empty();) {
    const std::size_t node = due.back();
    due.pop_back();
    if (left[node] == -1) {
      // A vector leaf stores its index into the weights in place of its right child.
      if (leaf_size > 1 && leaf_weights > 0 && (right[node] < 0 || right[node] >= leaf_weights / leaf_size)) return false;
      continue;
    }
    if (right[node] - 1 != left[node] && leaf_size <= 1) return false;  // prediction relies on it
    for (const std::int64_t child : {left[node], right[node]}) {
      const auto at = static_cast<std::size_t>(child);
      if (child <= 0 || child >= nodes || reached[at] || parents[at] != static_cast<std::int64_t>(node)) return false;
      reached[at] = true;
      due.push_back(at);
    }
  }
  return true;
}

bool has_sound_categories(KeyedValues& tree) {
  const Indexes& types = tree.numbers["split_type"];
  const Indexes& begins = tree.numbers["categories_segments"];
  const Indexes& sizes = tree.numbers["categories_sizes"];
  const Indexes& codes = tree.numbers["categories"];
  if (!types.empty() && types.size() != tree.numbers["left_children"].size()) return false;
  Indexes nodes;
  for (std::size_t node = 0; node < types.size(); ++node) {
    if (types[node] != 0) nodes.push_back(static_cast<std::int64_t>(node));
  }
  if (nodes != tree.numbers["categories_nodes"] || begins.size() != nodes.size() || sizes.size() != nodes.size()) return false;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (begins[i] < 0 || sizes[i] <= 0 || sizes[i] > std::ssize(codes) - begins[i]) return false;
  }
  return all_within(types, 0, 2) && all_within(codes, 0, kMostFeaturesOrOutputs);
}

XgboostCategories categories_of(KeyedValues& feature) {
  XgboostCategories categories;
  const Indexes& ends = feature.numbers["offsets"];
  const Indexes& values = feature.numbers["values"];
  if (!std::ranges::is_sorted(ends) || !all_within(ends, 0, std::ssize(values) + 1))
    refuse_damaged("the categories of a feature are invalid");
  for (std::uint32_t code = 0; code + 1 < ends.size(); ++code) {
    std::string text;
    for (std::int64_t at = ends[code]; at < ends[code + 1]; ++at) text += static_cast<char>(values[static_cast<std::size_t>(at)]);
    categories.texts.emplace(std::move(text), code);
  }
  // XGBoost 3.1 and 3.2 count the characters of a category where they should count bytes, and store the wrong ones.
  const bool plain = ends.empty() || all_within(values, 0, 128);
  if (!plain) throw Failure("it has categories with non-ASCII characters, which XGBoost stores wrongly; train it on their codes");
  for (std::uint32_t code = 0; ends.empty() && code < values.size(); ++code) categories.integers.emplace(values[code], code);
  return categories;
}

/// A SAX handler for nlohmann's parsers that validates the model and collects its XgboostOutline.
class OutlineReader {
 public:
  explicit OutlineReader(std::size_t bytes) : values_left_(bytes) {}

  bool null() { return number_integer(0); }
  bool boolean(bool value) { return number_integer(value ? 1 : 0); }
  bool number_unsigned(std::uint64_t value) { return number_integer(static_cast<std::int64_t>(value)); }
  bool number_float(double /*value*/, const std::string& /*text*/) { return number_integer(0); }
  bool number_integer(std::int64_t value) {
    if (values_left_-- == 0) refuse_damaged("a list is longer than the file");
    if (numbers_ == nullptr) numbers_ = &values().numbers[current_key()];
    numbers_->push_back(value);
    return true;
  }
  bool string(std::string& text) {
    values().texts[current_key()].push_back(std::move(text));
    return true;
  }
  bool binary(nlohmann::json::binary_t& /*bytes*/) { return true; }
  bool key(std::string& key) {
    keys_.back() = std::move(key);
    numbers_ = nullptr;
    return true;
  }
  bool start_array(std::size_t /*size*/) { return descend(); }
  bool end_array() { return --depth_, true; }
  bool start_object(std::size_t /*size*/) {
    if (item_level_ == 0 && (current_key() == "trees" || current_key() == "enc")) item_level_ = keys_.size();
    keys_.emplace_back();
    return descend();
  }
  bool end_object() {
    keys_.pop_back();
    numbers_ = nullptr;
    if (keys_.size() == item_level_) end_item();
    return end_array();
  }
  bool parse_error(std::size_t position, const std::string& /*token*/, const nlohmann::json::exception& /*error*/) {
    refuse_damaged("it cannot be read at byte " + std::to_string(position));
  }

  XgboostOutline finish(const std::array<std::int64_t, 3>& library) && {
    const Indexes& release = model_.numbers["version"];
    if (release.size() != 3) refuse_damaged("it has no XGBoost version; save it with save_model()");
    std::ranges::copy(release, outline_.release.begin());
    const auto name = [](const auto& numbers) { return std::to_string(numbers[0]) + "." + std::to_string(numbers[1]); };
    if (std::pair(release[0], release[1]) > std::pair(library[0], library[1])) {
      throw Failure("it was saved by XGBoost " + name(release) + ", but the installed library is " + name(library) +
                    ", which may predict wrongly with it; run `pip install 'xgboost-cpu>=" + name(release) + "'`, and restart the job");
    }
    outline_.booster = model_.text("gradient_booster/name");
    outline_.objective = model_.text("objective/name");
    outline_.features = static_cast<std::size_t>(model_.parameter("num_feature", 0));
    outline_.feature_names = model_.texts["feature_names"];
    if (!model_.texts["scikit_learn"].empty() && outline_.booster != "gblinear")
      outline_.rounds = model_.parameter("best_iteration", -1) + 1;
    check_counts();
    for (KeyedValues& feature : features_) outline_.categories.push_back(categories_of(feature));
    return std::move(outline_);
  }

 private:
  KeyedValues& values() { return item_level_ == 0 ? model_ : item_; }
  /// Several objects have a "name".
  std::string current_key() const { return keys_.back() == "name" && keys_.size() > 1 ? keys_[keys_.size() - 2] + "/name" : keys_.back(); }
  bool descend() {
    if (++depth_ > kDeepestNesting) refuse_damaged("it is nested too deeply");
    return true;
  }

  void end_item() {
    item_level_ = 0;
    KeyedValues item = std::exchange(item_, {});
    if (keys_.back() == "enc") return features_.push_back(std::move(item));
    const bool sound = is_tree(item) && has_sound_categories(item) && item.numbers["id"] == Indexes{trees_};
    if (!sound && !unsound_tree_) unsound_tree_ = trees_;  // reported after the version check, since the layout may have changed
    ++trees_;
    if (!sound) return;
    leaf_sizes_.push_back(item.parameter("size_leaf_vector", 1));
    for (std::size_t node = 0; node < item.numbers["left_children"].size(); ++node) {
      if (item.numbers["left_children"][node] != -1)
        split_features_ = std::max(split_features_, index_of(item.numbers["split_indices"][node]));
    }
  }
  static std::uint64_t index_of(std::int64_t number) { return static_cast<std::uint64_t>(number); }

  void check_counts() {
    const auto features = static_cast<std::int64_t>(outline_.features);
    const std::int64_t outputs = std::max(model_.parameter("num_class", 0), model_.parameter("num_target", 1));
    if (unsound_tree_) refuse_damaged("the nodes of tree " + std::to_string(*unsound_tree_) + " are inconsistent");
    if (!all_within({features, outputs}, 1, kMostFeaturesOrOutputs)) refuse_damaged("its number of features or outputs is out of range");
    for (const std::size_t count : {outline_.feature_names.size(), features_.size()}) {
      if (count != 0 && count != outline_.features) refuse_damaged("its feature descriptions do not match its number of features");
    }
    if (outline_.booster == "gblinear") {
      if (std::ssize(model_.numbers["weights"]) != (features + 1) * outputs) refuse_damaged("it has the wrong number of weights");
      return;
    }
    if (split_features_ >= outline_.features) refuse_damaged("a tree uses a feature that the model does not have");
    const Indexes& groups = model_.numbers["tree_info"];
    const Indexes& rounds = model_.numbers["iteration_indptr"];
    const bool counted = model_.parameter("num_trees", 0) == trees_ && std::ssize(groups) == trees_ &&
                         (outline_.booster != "dart" || std::ssize(model_.numbers["weight_drop"]) == trees_);
    const bool grouped = all_within(groups, 0, outputs) && std::ranges::is_sorted(rounds) && all_within(rounds, 0, trees_ + 1) &&
                         std::ranges::all_of(leaf_sizes_, [&](std::int64_t size) { return size <= 1 || size == outputs; });
    if (!counted || !grouped) refuse_damaged("its list of trees is inconsistent");
  }

  std::size_t values_left_;  // UBJSON has lists whose values take no bytes
  std::size_t depth_ = 0;
  std::vector<std::string> keys_{""};  // of the objects that are open
  std::size_t item_level_ = 0;         // how many keys lie above the tree or the feature that is being read; 0: none is
  Indexes* numbers_ = nullptr;         // of the current key
  KeyedValues model_;
  KeyedValues item_;
  std::vector<KeyedValues> features_;
  std::int64_t trees_ = 0;
  std::optional<std::int64_t> unsound_tree_;
  std::uint64_t split_features_ = 0;  // the largest feature index that a tree uses
  Indexes leaf_sizes_;
  XgboostOutline outline_;
};

/// XGBoost writes NaN and Infinity, which JSON lacks. The outline needs no reals, so they become a number of the same length.
std::string as_strict_json(std::string_view bytes) {
  std::string json(bytes);
  bool quoted = false;
  for (std::size_t at = 0; at < json.size(); ++at) {
    if (json[at] == '"') quoted = !quoted;
    else if (quoted) at += json[at] == '\\' ? 1 : 0;
    else if (json[at] == 'N' && json.compare(at, 3, "NaN") == 0) json.replace(at, 3, "0.0");
    else if (json[at] == 'I' && json.compare(at, 8, "Infinity") == 0) json.replace(at, 8, "0.000000");
  }
  return json;
}

}  // namespace

XgboostOutline outline_xgboost_model(std::string_view bytes, const std::array<std::int64_t, 3>& library) {
  using Format = nlohmann::json::input_format_t;
  const bool binary = bytes.size() > 1 && std::string_view("iUIlL").find(bytes[1]) != std::string_view::npos;  // the length of a key
  const std::string json = binary ? "" : as_strict_json(bytes);
  const std::string_view read = binary ? bytes : json;
  OutlineReader reader(bytes.size());
  nlohmann::json::sax_parse(read.begin(), read.end(), &reader, binary ? Format::ubjson : Format::json);
  return std::move(reader).finish(library);
}

}  // namespace weir

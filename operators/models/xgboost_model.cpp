#include <weir/operators/xgboost_model.hpp>

#include <algorithm>
#include <bit>
#include <limits>
#include <mutex>
#include <numeric>
#include <span>

#include <weir/base/result.hpp>
#include <weir/operators/model_binding.hpp>
#include <weir/operators/model_library.hpp>
#include <weir/operators/xgboost_outline.hpp>

namespace weir {
namespace {

constexpr float kMissingFeature = std::numeric_limits<float>::quiet_NaN();

/// The functions of XGBoost's C interface that Weir calls, as declared in c_api.h since release 1.4. They return 0 on success.
struct Xgboost {
  using Handle = void*;
  using Size = std::uint64_t;

  static const Xgboost& get() {
    static const Xgboost loaded;
    return loaded;
  }

  std::array<std::int64_t, 3> release() const {
    std::array<int, 3> numbers{};
    library.function<void(int*, int*, int*)>("XGBoostVersion")(numbers.data(), &numbers[1], &numbers[2]);
    return {numbers[0], numbers[1], numbers[2]};
  }

  void check(int status) const {
    if (status == 0) return;
    std::string message = last_error();
    message.erase(std::min(message.find("\nStack trace"), message.size()));
    if (message.starts_with('[')) message.erase(0, message.find(": ") + 2);  // the time, and a line of its source
    std::ranges::replace(message, '\n', ' ');
    throw Failure("XGBoost reports: " + message);
  }

  template <class Signature>
  void find(Signature*& function, const char* name) {
    function = library.function<Signature>(name);
  }

  ModelLibrary library{{.title = "XGBoost",
                        .variable = "WEIR_XGBOOST_LIBRARY",
                        .wheel = "xgboost-cpu",
                        .folder = "xgboost/lib",
                        .file = "libxgboost.so",
                        .soname = "libxgboost.so.0"}};
  const char* (*last_error)() = nullptr;
  int (*create)(const Handle* matrices, Size count, Handle* booster) = nullptr;
  int (*free_booster)(Handle booster) = nullptr;
  int (*set)(Handle booster, const char* name, const char* value) = nullptr;
  int (*load)(Handle booster, const void* bytes, Size size) = nullptr;
  int (*predict_array)(Handle booster, const char* array, const char* json, Handle proxy, const Size** shape, Size* dimensions,
                       const float** results) = nullptr;
  int (*create_matrix)(const float* values, Size rows, Size columns, float missing, Handle* matrix, int threads) = nullptr;
  int (*free_matrix)(Handle matrix) = nullptr;
  int (*predict_matrix)(Handle booster, Handle matrix, const char* json, const Size** shape, Size* dimensions,
                        const float** results) = nullptr;

  Xgboost() {
    find(last_error, "XGBGetLastError");
    find(create, "XGBoosterCreate");
    find(free_booster, "XGBoosterFree");
    find(set, "XGBoosterSetParam");
    find(load, "XGBoosterLoadModelFromBuffer");
    find(predict_array, "XGBoosterPredictFromDense");
    find(create_matrix, "XGDMatrixCreateFromMat_omp");
    find(free_matrix, "XGDMatrixFree");
    find(predict_matrix, "XGBoosterPredictFromDMatrix");
  }
};

using XgboostObject = std::unique_ptr<void, int (*)(void*)>;

XgboostObject load_booster(std::string_view bytes) {
  const Xgboost& xgboost = Xgboost::get();
  Xgboost::Handle handle = nullptr;
  xgboost.check(xgboost.create(nullptr, 0, &handle));
  XgboostObject booster(handle, xgboost.free_booster);
  xgboost.check(xgboost.set(handle, "nthread", "1"));
  // XGBoost distinguishes the two formats by the second byte, and expects JSON to be null-terminated.
  const std::string text(bytes.substr(bytes.find('{')));
  xgboost.check(xgboost.load(handle, text.c_str(), text.size()));
  xgboost.check(xgboost.set(handle, "nthread", "1"));
  return booster;
}

/// The columns in the order of the features.
std::vector<std::size_t> bind_features(const XgboostOutline& outline, const std::vector<ModelColumn>& columns) {
  const bool lists = std::ranges::count(columns, ModelColumn::Shape::List, &ModelColumn::shape) > 0;
  std::vector<std::size_t> bound;
  if (outline.feature_names.empty() || (lists && columns.size() == 1)) {
    if (!lists && columns.size() != outline.features) {
      throw Failure("the model takes " + std::to_string(outline.features) + " features, but is given " + std::to_string(columns.size()) +
                    " columns: " + names_of(columns));
    }
    bound.resize(columns.size());
    std::iota(bound.begin(), bound.end(), 0);
    return bound;
  }
  for (const std::string& name : outline.feature_names) {
    const auto column = find_model_column(columns, name);
    if (!column) throw Failure("the model's feature '" + name + "' is not among the columns " + names_of(columns));
    if (columns[*column].shape != ModelColumn::Shape::One) throw Failure("the model's feature '" + name + "' is one value, not an array");
    bound.push_back(*column);
  }
  return bound;
}

void check_feature(const ModelColumn& column, const XgboostCategories& categories) {
  const bool coded = !categories.texts.empty() || !categories.integers.empty();
  const ModelColumn::Kind wanted = categories.texts.empty() ? ModelColumn::Kind::Integer : ModelColumn::Kind::Text;
  if (coded ? column.kind == wanted && column.shape == ModelColumn::Shape::One : column.kind != ModelColumn::Kind::Text) return;
  throw Failure("the column '" + column.name + "' holds " + plural_of(column.kind) + ", but the model takes " +
                (coded ? "categories that are " + plural_of(wanted) : "numbers") + " there");
}

class XgboostModel final : public Model {
 public:
  XgboostModel(std::string_view bytes, const ModelSignature& signature)
      : outline_(outline_xgboost_model(bytes, Xgboost::get().release())),
        columns_(signature.outputs),
        features_(bind_features(outline_, signature.inputs)),
        booster_(load_booster(bytes)) {
    outline_.categories.resize(std::max(features_.size(), outline_.categories.size()));
    for (std::size_t i = 0; i < outline_.categories.size(); ++i)
      check_feature(signature.inputs[features_[std::min(i, features_.size() - 1)]], outline_.categories[i]);
    if (signature.nulls == ModelNulls::Skip) strict_ = features_;
    width_ = predict(std::vector<float>(outline_.features, kMissingFeature), 1).size();
    outputs_ = bind_model_outputs(columns_, declared_outputs());
  }

  ModelScores score(const ModelRows& rows) const override {
    ModelScores scores{{}, std::vector<ModelValues>(columns_.size())};
    std::vector<float> matrix;
    for (const std::uint32_t row : scorable_rows(rows, strict_)) {
      if (add_row(rows, row, matrix)) scores.rows.push_back(row);
      else matrix.resize(scores.rows.size() * outline_.features);
    }
    if (scores.rows.empty()) return scores;
    const std::vector<float> predicted = predict(matrix, scores.rows.size());
    if (predicted.size() != scores.rows.size() * width_) throw Failure("XGBoost returned a number of results that does not match the rows");
    for (std::size_t column = 0; column < columns_.size(); ++column) {
      ModelValues& to = scores.columns[column];
      for (std::size_t row = 0; row < scores.rows.size(); ++row) {
        add_result(std::span(predicted).subspan(row * width_, width_), column, to);
        if (columns_[column].shape != ModelColumn::Shape::One) to.ends.push_back(static_cast<std::uint32_t>(to.size()));
      }
    }
    return scores;
  }

 private:
  static constexpr std::size_t kLabel = 1;
  static constexpr std::size_t kProbabilities = 2;

  bool is_softprob() const { return outline_.objective == "multi:softprob"; }

  std::vector<ModelOutput> declared_outputs() const {
    std::vector<ModelOutput> outputs{{"prediction", ModelColumn::Kind::Real, width_}};
    const bool probable = is_softprob() || outline_.objective == "binary:logistic";
    if (probable || outline_.objective == "multi:softmax" || outline_.objective == "binary:hinge")
      outputs.push_back({"label", ModelColumn::Kind::Integer, is_softprob() ? 1 : width_});
    if (probable) outputs.push_back({"probabilities", ModelColumn::Kind::Real, std::max<std::size_t>(width_, 2)});
    return outputs;
  }

  /// False for a row with a category that the model has never seen.
  bool add_row(const ModelRows& rows, std::uint32_t row, std::vector<float>& matrix) const {
    const std::size_t before = matrix.size();
    for (std::size_t i = 0; i < features_.size(); ++i) {
      const ModelValues& values = rows.columns[features_[i]];
      const XgboostCategories& categories = outline_.categories[i];
      const auto add_code = [&](const auto& codes, const auto& category) {
        const auto found = codes.find(category);
        if (found != codes.end()) matrix.push_back(static_cast<float>(found->second));
        return found != codes.end();
      };
      for (std::size_t at = values.begin_of(row); at < values.end_of(row); ++at) {
        if (values.is_absent(at)) matrix.push_back(kMissingFeature);
        else if (!values.reals.empty()) matrix.push_back(static_cast<float>(values.reals[at]));
        else if (values.texts.empty() && categories.integers.empty()) matrix.push_back(static_cast<float>(values.integers[at]));
        else if (!(values.texts.empty() ? add_code(categories.integers, values.integers[at])
                                        : add_code(categories.texts, values.texts[at])))
          return false;
      }
    }
    if (matrix.size() - before == outline_.features) return true;
    throw Failure("the model takes " + std::to_string(outline_.features) + " features, but a row has " +
                  std::to_string(matrix.size() - before));
  }

  void add_result(std::span<const float> predicted, std::size_t column, ModelValues& to) const {
    const auto add = [&](float value) {
      if (columns_[column].kind == ModelColumn::Kind::Real) to.reals.push_back(value);
      else to.integers.push_back(static_cast<std::int64_t>(value));
    };
    const bool label = outputs_[column] == kLabel;
    if (label && is_softprob()) return add(static_cast<float>(std::ranges::max_element(predicted) - predicted.begin()));
    if (outputs_[column] == kProbabilities && width_ == 1) add(1 - predicted.front());
    const bool rounds = label && outline_.objective == "binary:logistic";
    for (const float value : predicted) add(rounds ? static_cast<float>(value > 0.5F) : value);
  }

  std::vector<float> predict(const std::vector<float>& matrix, std::size_t rows) const {
    const Xgboost& xgboost = Xgboost::get();
    const std::string request = R"({"type":0,"training":false,"iteration_begin":0,"iteration_end":)" + std::to_string(outline_.rounds) +
                                R"(,"missing":NaN,"strict_shape":true,"cache_id":0})";
    const Xgboost::Size* shape = nullptr;
    Xgboost::Size dimensions = 0;
    const float* results = nullptr;  // owned by the library, and valid until this thread's next call
    if (outline_.booster == "gblinear") {
      const std::lock_guard lock(linear_);
      Xgboost::Handle handle = nullptr;
      xgboost.check(xgboost.create_matrix(matrix.data(), rows, outline_.features, kMissingFeature, &handle, 1));
      const XgboostObject owned(handle, xgboost.free_matrix);
      xgboost.check(xgboost.predict_matrix(booster_.get(), handle, request.c_str(), &shape, &dimensions, &results));
      return {results, results + shape[0] * shape[1]};
    }
    // NumPy's array interface.
    const std::string array = R"({"version":3,"typestr":"<f4","data":[)" + std::to_string(std::bit_cast<std::uintptr_t>(matrix.data())) +
                              R"(,true],"shape":[)" + std::to_string(rows) + "," + std::to_string(outline_.features) + "]}";
    xgboost.check(xgboost.predict_array(booster_.get(), array.c_str(), request.c_str(), nullptr, &shape, &dimensions, &results));
    return {results, results + shape[0] * shape[1]};
  }

  XgboostOutline outline_;
  std::vector<ModelColumn> columns_;   // the output columns
  std::vector<std::size_t> features_;  // the column index of each feature
  XgboostObject booster_;
  std::vector<std::size_t> strict_;   // columns in which a NULL skips the row
  std::size_t width_ = 0;             // values per prediction
  std::vector<std::size_t> outputs_;  // the output of each column
  mutable std::mutex linear_;         // a linear booster does not accept arrays, and is not thread-safe
};

}  // namespace

std::unique_ptr<Model> load_xgboost_model(std::string_view bytes, const ModelSignature& signature) {
  return std::make_unique<XgboostModel>(bytes, signature);
}

}  // namespace weir

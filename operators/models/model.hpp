// A model that was trained elsewhere maps columns to columns. This is what all formats have in common: the columns that a job gives and
// wants, their values for a batch, and a loaded model that is bound to them. It knows no tasks, and no state.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace weir {

/// A column that goes into a model, or comes out of it. A value.
struct ModelColumn {
  enum class Kind : std::uint8_t { Real, Integer, Text };  // booleans are integers
  /// Of a row: one value, a list of them, or, only in outputs, a value for each class of a classifier.
  enum class Shape : std::uint8_t { One, List, ByClass };

  std::string name;
  Kind kind = Kind::Real;
  Shape shape = Shape::One;
  Kind class_kind = Kind::Text;  // of ByClass
};

/// A column's values for the rows of a batch, in the vector of its kind. A value.
struct ModelValues {
  std::vector<double> reals;
  std::vector<std::int64_t> integers;
  std::vector<std::string> texts;
  std::vector<std::uint32_t> ends;   // unless the shape is One: where the values of each row end
  std::vector<std::uint8_t> absent;  // of inputs: 1 for each value that is NULL, and has a placeholder; may end at the last 1
  std::vector<std::string> classes;  // of ByClass: the same for all rows; integers as their digits

  std::size_t size() const { return reals.size() + integers.size() + texts.size(); }
  std::size_t begin_of(std::size_t row) const { return ends.empty() ? row : row == 0 ? 0 : ends[row - 1]; }
  std::size_t end_of(std::size_t row) const { return ends.empty() ? row + 1 : ends[row]; }
  bool is_absent(std::size_t value) const { return value < absent.size() && absent[value] != 0; }
  /// Says that the value which was added last is NULL.
  void mark_absent();
};

/// Rows for a model.
struct ModelRows {
  std::size_t size = 0;
  std::vector<ModelValues> columns = {};
  std::vector<std::uint8_t> skipped = {};  // 1 for each row that cannot be scored, such as one whose list is NULL; empty: none

  void skip(std::size_t row);
};

/// What a model makes of rows.
struct ModelScores {
  std::vector<std::uint32_t> rows = {};   // that were scored, ascending
  std::vector<ModelValues> columns = {};  // for those rows alone
};

enum class ModelFormat : std::uint8_t { Any, Onnx, Xgboost };

/// What becomes of a row with an input that is NULL.
enum class ModelNulls : std::uint8_t {
  Usual,    // Missing for XGBoost, Skip for ONNX
  Skip,     // it gets no prediction
  Missing,  // the model sees NaN, or an empty text; a tensor of integers has no such value, so its rows are skipped
};

/// What a job expects of each version of a model. A value.
struct ModelSignature {
  std::vector<ModelColumn> inputs = {};
  std::vector<ModelColumn> outputs = {};
  ModelFormat format = ModelFormat::Any;
  ModelNulls nulls = ModelNulls::Usual;
};

/// Any threads may score at once. Each computes by itself, without threads of the library.
class Model {
 public:
  virtual ~Model() = default;

  /// Throws Failure when the library refuses the rows, or when they or its results do not have the sizes of the signature.
  virtual ModelScores score(const ModelRows& rows) const = 0;
};

/// No larger model is taken: its bytes are in memory and in checkpoints.
inline constexpr std::uint64_t kLargestModelBytes = std::uint64_t{1} << 30;

/// Of ONNX, or of XGBoost's JSON or UBJSON. Throws Failure when the bytes are no such model, when it does not fit the signature or the
/// library, and when the library is not installed.
std::unique_ptr<Model> load_model(std::string_view bytes, const ModelSignature& signature);

/// The bytes of a regular file of up to kLargestModelBytes. Throws Failure.
std::string read_model_file(const std::string& path);

}  // namespace weir

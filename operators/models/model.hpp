// A pretrained model maps input columns to output columns. This header has the types that all model formats share: column descriptions,
// column values for a batch, and a loaded model that is bound to the columns. It does not depend on tasks or state.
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
  /// What a row holds: one value, a list of values, or (outputs only) one value per class of a classifier.
  enum class Shape : std::uint8_t { One, List, ByClass };

  std::string name;
  Kind kind = Kind::Real;
  Shape shape = Shape::One;
  Kind class_kind = Kind::Text;  // only for ByClass
};

/// A column's values for the rows of a batch, in the vector of its kind. A value.
struct ModelValues {
  std::vector<double> reals;
  std::vector<std::int64_t> integers;
  std::vector<std::string> texts;
  std::vector<std::uint32_t> ends;   // unless the shape is One: where the values of each row end
  std::vector<std::uint8_t> absent;  // inputs only: 1 for each NULL value, which has a placeholder; may end at the last 1
  std::vector<std::string> classes;  // ByClass only: the same for all rows; integers are written as digits

  std::size_t size() const { return reals.size() + integers.size() + texts.size(); }
  std::size_t begin_of(std::size_t row) const { return ends.empty() ? row : row == 0 ? 0 : ends[row - 1]; }
  std::size_t end_of(std::size_t row) const { return ends.empty() ? row + 1 : ends[row]; }
  bool is_absent(std::size_t value) const { return value < absent.size() && absent[value] != 0; }
  /// Marks the last added value as NULL.
  void mark_absent();
};

/// Rows for a model.
struct ModelRows {
  std::size_t size = 0;
  std::vector<ModelValues> columns = {};
  std::vector<std::uint8_t> skipped = {};  // 1 for each row that cannot be scored, such as one whose list is NULL; empty: none

  void skip(std::size_t row);
};

/// The results of a model for a batch.
struct ModelScores {
  std::vector<std::uint32_t> rows = {};   // the indexes of the scored rows, ascending
  std::vector<ModelValues> columns = {};  // for those rows alone
};

enum class ModelFormat : std::uint8_t { Any, Onnx, Xgboost };

/// How a row with a NULL input is handled.
enum class ModelNulls : std::uint8_t {
  Usual,    // Missing for XGBoost, Skip for ONNX
  Skip,     // it gets no prediction
  Missing,  // the model sees NaN or an empty string; rows with a NULL for an integer tensor are skipped
};

/// What a job expects of each version of a model. A value.
struct ModelSignature {
  std::vector<ModelColumn> inputs = {};
  std::vector<ModelColumn> outputs = {};
  ModelFormat format = ModelFormat::Any;
  ModelNulls nulls = ModelNulls::Usual;
};

/// A loaded model. Several threads may score concurrently. Scoring runs on the calling thread, not on threads of the library.
class Model {
 public:
  virtual ~Model() = default;

  /// Throws Failure when the library refuses the rows, or when they or its results do not have the sizes of the signature.
  virtual ModelScores score(const ModelRows& rows) const = 0;
};

/// The size limit for a model, whose bytes are kept in memory and in checkpoints.
inline constexpr std::uint64_t kLargestModelBytes = std::uint64_t{1} << 30;

/// Loads an ONNX model, or an XGBoost model in JSON or UBJSON. Throws Failure if the bytes are not such a model, if the model does not
/// match the signature or the library version, or if the library is not installed.
std::unique_ptr<Model> load_model(std::string_view bytes, const ModelSignature& signature);

/// The bytes of a regular file of up to kLargestModelBytes. Throws Failure.
std::string read_model_file(const std::string& path);

}  // namespace weir

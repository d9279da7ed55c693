// Converts columns to the inputs of learners, and their predictions back to columns. The planner casts numbers to DOUBLE, so a feature is a
// DOUBLE, a BOOLEAN or a string. An id or a class is a string, an integer or a BOOLEAN. Not thread-safe.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include <weir/operators/learners.hpp>
#include <weir/rows/vector.hpp>

namespace weir::rows {

/// Reads the features and labels of a batch. Borrows the columns.
class LearnerInput {
 public:
  /// `label` is null where there is none.
  LearnerInput(std::span<const VectorPtr> features, const Vector* label) : features_(features), label_(label) {}

  /// These reuse the memory of their second argument.
  void read(std::size_t row, learning::Features& features) const;
  void read(std::size_t row, learning::Interaction& interaction) const;
  void read(std::size_t row, double& value) const;

  /// Returns nullopt for NULL. Without a label column, a numeric label is 1, which stands for a click. A number that represents a boolean
  /// must be 0, 1 or NaN (no label); any other throws PermanentFailure.
  template <class Label>
  std::optional<Label> label(std::size_t row) const;

 private:
  std::span<const VectorPtr> features_;
  const Vector* label_;
};

template <>
std::optional<learning::NoLabel> LearnerInput::label(std::size_t row) const;
template <>
std::optional<double> LearnerInput::label(std::size_t row) const;
template <>
std::optional<bool> LearnerInput::label(std::size_t row) const;
template <>
std::optional<std::string> LearnerInput::label(std::size_t row) const;

/// The columns that a learner adds, given the types of its features and then its label.
Fields fields_added_by(const learning::StandardScaler&, const std::vector<DataType>& arguments);
Fields fields_added_by(const learning::LinearRegression&, const std::vector<DataType>& arguments);
Fields fields_added_by(const learning::LogisticRegression&, const std::vector<DataType>& arguments);
Fields fields_added_by(const learning::KMeans&, const std::vector<DataType>& arguments);
Fields fields_added_by(const learning::HoeffdingTree&, const std::vector<DataType>& arguments);
Fields fields_added_by(const learning::HalfSpaceTrees&, const std::vector<DataType>& arguments);
Fields fields_added_by(const learning::Adwin&, const std::vector<DataType>& arguments);
Fields fields_added_by(const learning::MatrixFactorization&, const std::vector<DataType>& arguments);

/// Appends a prediction to the vectors of those columns.
void push_prediction(const learning::StandardScaler&, const std::vector<double>& scaled, std::span<Vector> out);
void push_prediction(const learning::LinearRegression&, double value, std::span<Vector> out);
void push_prediction(const learning::LogisticRegression&, double probability, std::span<Vector> out);
void push_prediction(const learning::KMeans&, const std::optional<learning::Cluster>& cluster, std::span<Vector> out);
void push_prediction(const learning::HoeffdingTree&, const learning::Classification& classification, std::span<Vector> out);
void push_prediction(const learning::HalfSpaceTrees&, const std::optional<double>& score, std::span<Vector> out);
void push_prediction(const learning::Adwin&, const learning::Drift& drift, std::span<Vector> out);
void push_prediction(const learning::MatrixFactorization&, const learning::Recommendation& recommendation, std::span<Vector> out);

}  // namespace weir::rows

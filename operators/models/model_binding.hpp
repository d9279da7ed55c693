// The rules that map a model's named and typed inputs and outputs to the columns of a job. They are the same for all formats. On a mismatch
// the functions throw Failure with a message that describes both sides.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/operators/model.hpp>

namespace weir {

/// An output as a model declares it.
struct ModelOutput {
  std::string name;
  std::optional<ModelColumn::Kind> kind = {};        // absent: no column can hold it
  std::optional<std::size_t> width = {};             // values of a row; absent: known only when it runs
  std::optional<ModelColumn::Kind> class_kind = {};  // set for an output that names its classes
};

/// Returns the column with this name, or else the only column whose name matches case-insensitively.
std::optional<std::size_t> find_model_column(const std::vector<ModelColumn>& columns, const std::string& name);

/// Returns each column's output index: the output with the same name, or else the first unclaimed output of the same kind.
std::vector<std::size_t> bind_model_outputs(const std::vector<ModelColumn>& columns, const std::vector<ModelOutput>& outputs);

/// Throws unless the column can hold `width` values per row.
void check_model_width(const ModelColumn& column, const std::string& output, std::size_t width);

/// The rows that are not skipped, and have no NULL in the columns that `strict` lists.
std::vector<std::uint32_t> scorable_rows(const ModelRows& rows, const std::vector<std::size_t>& strict);

/// "real numbers", "integers", "strings".
std::string plural_of(ModelColumn::Kind kind);
/// "a, b, c"
std::string names_of(const std::vector<ModelColumn>& columns);

}  // namespace weir

// A model has names and types of its own for what goes in and comes out. These rules say which of a job's columns each stands for, alike
// for all formats. Functions throw Failure, with both sides in the message.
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
  std::optional<ModelColumn::Kind> class_kind = {};  // of an output that names its classes
};

/// The column of this name, or else the only one that has it in another case.
std::optional<std::size_t> find_model_column(const std::vector<ModelColumn>& columns, const std::string& name);

/// For each column, the number of its output: the one of its name, or else the first of its kind that no other column has.
std::vector<std::size_t> bind_model_outputs(const std::vector<ModelColumn>& columns, const std::vector<ModelOutput>& outputs);

/// Throws unless so many values of a row fit the column.
void check_model_width(const ModelColumn& column, const std::string& output, std::size_t width);

/// The rows that are not skipped, and have no NULL in the columns that `strict` lists.
std::vector<std::uint32_t> scorable_rows(const ModelRows& rows, const std::vector<std::size_t>& strict);

/// "real numbers", "integers", "texts".
std::string plural_of(ModelColumn::Kind kind);
/// "a, b, c"
std::string names_of(const std::vector<ModelColumn>& columns);

}  // namespace weir

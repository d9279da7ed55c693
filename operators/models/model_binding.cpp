#include <weir/operators/model_binding.hpp>

#include <algorithm>

#include <strings.h>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>

namespace weir {
namespace {

std::string outputs_text(const std::vector<ModelOutput>& outputs) {
  std::vector<std::string> texts;
  for (const ModelOutput& output : outputs) {
    std::string& text = texts.emplace_back(output.name + " (");
    if (output.width.value_or(1) > 1) text += std::to_string(*output.width) + " ";
    text += output.kind ? plural_of(*output.kind) : "an unsupported type";
    text += output.class_kind ? " by class)" : ")";
  }
  return joined(texts, ", ");
}

void check_model_output(const ModelColumn& column, const ModelOutput& output) {
  const std::string both = "the column '" + column.name + "' cannot hold the model's output " + outputs_text({output});
  const bool widens = column.kind == ModelColumn::Kind::Real && output.kind == ModelColumn::Kind::Integer;
  if (output.kind != column.kind && !widens) throw Failure(both + ", because the column holds " + plural_of(column.kind));
  if (column.shape == ModelColumn::Shape::ByClass) {
    if (!output.class_kind) throw Failure(both + ", which names no classes; make the column an array");
    if (output.class_kind == ModelColumn::Kind::Text && column.class_kind != ModelColumn::Kind::Text)
      throw Failure(both + ", whose classes are strings");
  }
  if (output.width) check_model_width(column, output.name, *output.width);
}

}  // namespace

std::optional<std::size_t> find_model_column(const std::vector<ModelColumn>& columns, const std::string& name) {
  std::vector<std::size_t> similar;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (columns[i].name == name) return i;
    if (::strcasecmp(columns[i].name.c_str(), name.c_str()) == 0) similar.push_back(i);
  }
  return similar.size() == 1 ? std::optional(similar.front()) : std::nullopt;
}

std::vector<std::size_t> bind_model_outputs(const std::vector<ModelColumn>& columns, const std::vector<ModelOutput>& outputs) {
  const std::size_t unbound = outputs.size();
  std::vector<std::size_t> bound(columns.size(), unbound);
  for (std::size_t output = 0; output < outputs.size(); ++output) {
    if (const auto column = find_model_column(columns, outputs[output].name)) bound[*column] = output;
  }
  for (std::size_t column = 0; column < columns.size(); ++column) {
    for (std::size_t output = 0; output < outputs.size() && bound[column] == unbound; ++output) {
      const bool misleads = outputs[output].name == "prediction" && ::strcasecmp(columns[column].name.c_str(), "probabilities") == 0;
      if (!misleads && outputs[output].kind == columns[column].kind && std::ranges::count(bound, output) == 0) bound[column] = output;
    }
    if (bound[column] == unbound) {
      throw Failure("the model has no output for the column '" + columns[column].name + "', which holds " +
                    plural_of(columns[column].kind) + "; its outputs are " + outputs_text(outputs));
    }
    check_model_output(columns[column], outputs[bound[column]]);
  }
  return bound;
}

void check_model_width(const ModelColumn& column, const std::string& output, std::size_t width) {
  if (column.shape != ModelColumn::Shape::One || width == 1) return;
  throw Failure("the column '" + column.name + "' holds one value, but the model's output '" + output + "' has " + std::to_string(width) +
                " per row; make the column an array");
}

std::vector<std::uint32_t> scorable_rows(const ModelRows& rows, const std::vector<std::size_t>& strict) {
  std::vector<std::uint8_t> skipped = rows.skipped;
  skipped.resize(rows.size);
  for (const std::size_t column : strict) {
    const ModelValues& values = rows.columns[column];
    if (values.absent.empty()) continue;
    for (std::size_t row = 0; row < rows.size; ++row) {
      for (std::size_t at = values.begin_of(row); at < values.end_of(row); ++at) skipped[row] |= values.is_absent(at) ? 1 : 0;
    }
  }
  std::vector<std::uint32_t> kept;
  kept.reserve(rows.size);
  for (std::uint32_t row = 0; row < rows.size; ++row) {
    if (skipped[row] == 0) kept.push_back(row);
  }
  return kept;
}

std::string plural_of(ModelColumn::Kind kind) {
  return kind == ModelColumn::Kind::Real ? "real numbers" : kind == ModelColumn::Kind::Integer ? "integers" : "strings";
}

std::string names_of(const std::vector<ModelColumn>& columns) { return joined(mapped(columns, &ModelColumn::name), ", "); }

}  // namespace weir

#include <weir/operators/onnx_model.hpp>

#include <algorithm>
#include <limits>
#include <numeric>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/operators/model_binding.hpp>
#include <weir/operators/onnx_session.hpp>

namespace weir {
namespace {

using onnx::Port;
using ColumnNumbers = std::vector<std::size_t>;
using RowSpan = std::span<const std::uint32_t>;

constexpr std::int64_t kMostFixedRows = 65536;  // the limit for a fixed batch size, to which batches are padded

std::string inputs_text(const std::vector<Port>& inputs) {
  const auto text_of = [](const Port& input) {
    const std::string count = input.open_sizes() == 0 && input.fixed_width() != 1 ? std::to_string(input.fixed_width()) + " " : "";
    return input.name + " (" + count + plural_of(*kind_of(input.element)) + ")";
  };
  return joined(mapped(inputs, text_of), ", ");
}

bool is_list(const ModelColumn& column) { return column.shape == ModelColumn::Shape::List; }

/// Matches inputs to columns by name, or returns nothing if no name matches. A single wide input may share a column's name by chance.
std::vector<ColumnNumbers> feeds_by_name(const std::vector<Port>& inputs, const std::vector<ModelColumn>& columns) {
  if (std::ranges::none_of(inputs, [&](const Port& input) { return find_model_column(columns, input.name).has_value(); })) return {};
  std::vector<ColumnNumbers> feeds;
  for (const Port& input : inputs) {
    const auto column = find_model_column(columns, input.name);
    if (!column) throw Failure("the model's input '" + input.name + "' is not among the columns " + names_of(columns));
    if (inputs.size() == 1 && !is_list(columns[*column]) && (input.open_sizes() > 0 || input.fixed_width() != 1)) return {};
    feeds.push_back({*column});
  }
  return feeds;
}

std::vector<ColumnNumbers> feeds_in_order(const std::vector<Port>& inputs, const std::vector<ModelColumn>& columns) {
  std::vector<ColumnNumbers> feeds;
  std::size_t next = 0;
  for (const Port& input : inputs) {
    std::size_t count = columns.size() - next;
    if (&input != &inputs.back() && count > 0) count = std::min(count, is_list(columns[next]) ? 1 : input.fixed_width());
    ColumnNumbers& feed = feeds.emplace_back(count);
    std::iota(feed.begin(), feed.end(), next);
    next += count;
  }
  return feeds;
}

/// Whether an input accepts `width` values per row.
bool takes_width(const Port& input, std::size_t width) {
  return input.open_sizes() == 0 ? width == input.fixed_width() : width % input.fixed_width() == 0;
}

std::vector<ColumnNumbers> bind_inputs(const std::vector<Port>& inputs, const std::vector<ModelColumn>& columns) {
  if (inputs.empty()) throw Failure("the model has no inputs");
  for (const Port& input : inputs) {
    const std::string its = "the model's input '" + input.name + "' ";
    if (input.form != Port::Form::Tensor || !kind_of(input.element))
      throw Failure(its + "is not a tensor of float, double, bool, string or integers up to int64");
    if (input.open_sizes() > 1 || input.fixed_width() == 0) throw Failure(its + "may have only one dynamic dimension besides the rows");
  }
  std::vector<ColumnNumbers> feeds = feeds_by_name(inputs, columns);
  if (feeds.empty()) feeds = feeds_in_order(inputs, columns);
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    const bool lists = std::ranges::any_of(feeds[i], [&](std::size_t column) { return is_list(columns[column]); });
    if (feeds[i].empty() || (!lists && !takes_width(inputs[i], feeds[i].size()))) {
      throw Failure("the model takes " + inputs_text(inputs) + ", but is given " + std::to_string(columns.size()) +
                    " columns: " + names_of(columns));
    }
    const ModelColumn::Kind wanted = *kind_of(inputs[i].element);
    for (const std::size_t number : feeds[i]) {
      const ModelColumn& column = columns[number];
      if (column.kind == wanted || (column.kind == ModelColumn::Kind::Integer && wanted == ModelColumn::Kind::Real)) continue;
      throw Failure("the model's input '" + inputs[i].name + "' takes " + plural_of(wanted) + ", and the column '" + column.name +
                    "' holds " + plural_of(column.kind));
    }
  }
  return feeds;
}

std::vector<ModelOutput> outputs_of(const std::vector<Port>& ports) {
  std::vector<ModelOutput> outputs;
  for (const Port& port : ports) {
    ModelOutput& output = outputs.emplace_back(ModelOutput{port.name, kind_of(port.element), {}, kind_of(port.key)});
    // Converters often declare one value for a row where there are more, but never more where there is one.
    if (port.form == Port::Form::Tensor && port.open_sizes() == 0 && port.fixed_width() > 1) output.width = port.fixed_width();
  }
  return outputs;
}

/// Returns the fixed batch size of the inputs, or 0 if they accept any size.
std::size_t fixed_rows_of(const std::vector<Port>& inputs) {
  std::int64_t rows = 0;
  for (const Port& input : inputs) rows = std::max(rows, input.shape.empty() ? 0 : input.shape.front());
  if (rows > kMostFixedRows)
    throw Failure("the model takes " + std::to_string(rows) + " rows at a time; export it with a dynamic batch size");
  return static_cast<std::size_t>(rows);
}

/// Appends values to the vector of a kind. Integers may become reals.
void append_values(const ModelValues& from, std::size_t begin, std::size_t end, ModelColumn::Kind kind, ModelValues& to) {
  for (std::size_t at = begin; at < end; ++at) {
    if (kind == ModelColumn::Kind::Text) to.texts.push_back(from.texts[at]);
    else if (kind == ModelColumn::Kind::Integer) to.integers.push_back(from.integers[at]);
    else if (from.is_absent(at)) to.reals.push_back(std::numeric_limits<double>::quiet_NaN());
    else to.reals.push_back(from.reals.empty() ? static_cast<double>(from.integers[at]) : from.reals[at]);
  }
}

class OnnxModel final : public Model {
 public:
  OnnxModel(std::string_view bytes, const ModelSignature& signature)
      : session_(bytes),
        columns_(signature.outputs),
        feeds_(bind_inputs(session_.inputs(), signature.inputs)),
        outputs_(bind_model_outputs(columns_, outputs_of(session_.outputs()))),
        fixed_rows_(fixed_rows_of(session_.inputs())) {
    for (std::size_t i = 0; i < feeds_.size(); ++i) {
      const bool has_missing =
          signature.nulls == ModelNulls::Missing && kind_of(session_.inputs()[i].element) != ModelColumn::Kind::Integer;
      for (const std::size_t column : feeds_[i]) {
        if (!has_missing) strict_.push_back(column);
        if (is_list(signature.inputs[column])) lists_.push_back(column);
      }
    }
  }

  ModelScores score(const ModelRows& rows) const override {
    ModelScores scores{scorable_rows(rows, strict_), std::vector<ModelValues>(columns_.size())};
    for (RowSpan rest = scores.rows; !rest.empty();) {
      const std::size_t count = rows_for_one_run(rows, rest);
      run(rows, rest.first(count), scores.columns);
      rest = rest.subspan(count);
    }
    return scores;
  }

 private:
  /// Returns how many of the next rows fit in one run: all rows of a tensor must have the same length.
  std::size_t rows_for_one_run(const ModelRows& rows, RowSpan rest) const {
    std::size_t count = fixed_rows_ > 0 ? std::min(fixed_rows_, rest.size()) : rest.size();
    for (const std::size_t column : lists_) {
      const auto length = [&values = rows.columns[column]](std::uint32_t row) { return values.end_of(row) - values.begin_of(row); };
      std::size_t alike = 1;
      while (alike < count && length(rest[alike]) == length(rest.front())) ++alike;
      count = alike;
    }
    return count;
  }

  void run(const ModelRows& rows, RowSpan some, std::vector<ModelValues>& results) const {
    const std::size_t filled = std::max(fixed_rows_, some.size());
    std::vector<onnx::Owned> tensors;
    tensors.reserve(feeds_.size());
    for (std::size_t input = 0; input < feeds_.size(); ++input) tensors.push_back(tensor_of(input, rows, some, filled));
    const std::vector<onnx::Owned> made = session_.run(tensors, outputs_);
    for (std::size_t column = 0; column < made.size(); ++column) {
      const Port& port = session_.outputs()[outputs_[column]];
      const std::vector<ModelValues> parts = parts_of(port, made[column].get());
      std::size_t width = 0;
      for (const ModelValues& part : parts) {
        if (part.size() % filled != 0) {
          throw Failure("the model's output '" + port.name + "' does not have the same number of values for each row: it has " +
                        std::to_string(part.size()) + " values for " + std::to_string(filled));
        }
        width += part.size() / filled;
      }
      check_model_width(columns_[column], port.name, width);
      ModelValues& to = results[column];
      for (std::size_t row = 0; row < some.size(); ++row) {
        for (const ModelValues& part : parts) {
          const std::size_t each = part.size() / filled;
          append_values(part, row * each, (row + 1) * each, columns_[column].kind, to);
        }
        if (columns_[column].shape != ModelColumn::Shape::One) to.ends.push_back(static_cast<std::uint32_t>(to.size()));
      }
      if (port.form == Port::Form::Maps) to.classes = parts.front().classes;
    }
  }

  /// Builds a tensor of `filled` rows, padding it with copies of the last row.
  onnx::Owned tensor_of(std::size_t input, const ModelRows& rows, RowSpan some, std::size_t filled) const {
    const Port& port = session_.inputs()[input];
    const ModelColumn::Kind kind = *kind_of(port.element);
    ModelValues values;
    for (std::size_t i = 0; i < filled; ++i) {
      const std::uint32_t row = some[std::min(i, some.size() - 1)];
      for (const std::size_t column : feeds_[input]) {
        const ModelValues& from = rows.columns[column];
        append_values(from, from.begin_of(row), from.end_of(row), kind, values);
      }
    }
    const std::size_t width = values.size() / filled;
    if (!takes_width(port, width)) throw Failure("the model takes " + inputs_text({port}) + ", but a row has " + std::to_string(width));
    std::vector<std::int64_t> shape = port.shape.empty() ? std::vector<std::int64_t>{-1, -1} : port.shape;
    shape.front() = static_cast<std::int64_t>(filled);
    std::ranges::replace_if(shape, [](std::int64_t size) { return size < 0; }, static_cast<std::int64_t>(width / port.fixed_width()));
    return onnx::make_tensor(port, shape, values);
  }

  /// Each part has values for all rows, row by row.
  static std::vector<ModelValues> parts_of(const Port& port, onnx::Object value) {
    std::vector<ModelValues> parts(port.form == Port::Form::Tensors ? onnx::part_count(value) : 1);
    if (port.form == Port::Form::Maps) parts.front() = values_by_class(port, value);
    else if (port.form == Port::Form::Tensor) read_tensor(value, port.element, parts.front());
    else
      for (std::size_t i = 0; i < parts.size(); ++i) read_tensor(onnx::part_of(value, i).get(), port.element, parts[i]);
    return parts;
  }

  static ModelValues values_by_class(const Port& port, onnx::Object maps) {
    ModelValues values;
    const std::size_t count = onnx::part_count(maps);
    for (std::size_t row = 0; row < count; ++row) {
      const onnx::Owned map = onnx::part_of(maps, row);
      read_tensor(onnx::part_of(map.get(), 1).get(), port.element, values);
      if (row > 0) continue;
      ModelValues keys;
      read_tensor(onnx::part_of(map.get(), 0).get(), port.key, keys);
      values.classes = std::move(keys.texts);
      for (const std::int64_t key : keys.integers) values.classes.push_back(std::to_string(key));
    }
    if (values.size() != count * values.classes.size())
      throw Failure("the rows of the model's output '" + port.name + "' differ in classes");
    return values;
  }

  onnx::Session session_;
  std::vector<ModelColumn> columns_;  // the output columns
  std::vector<ColumnNumbers> feeds_;  // the columns of each input
  std::vector<std::size_t> outputs_;  // the output of each column
  std::size_t fixed_rows_;
  ColumnNumbers strict_;  // the columns in which a NULL skips the row
  ColumnNumbers lists_;
};

}  // namespace

std::unique_ptr<Model> load_onnx_model(std::string_view bytes, const ModelSignature& signature) {
  return std::make_unique<OnnxModel>(bytes, signature);
}

}  // namespace weir

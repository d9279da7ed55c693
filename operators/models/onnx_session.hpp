// An ONNX Runtime session: the names and types of a model's inputs and outputs, and tensor conversion. Functions throw Failure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <weir/operators/model.hpp>
#include <weir/operators/onnx_runtime.hpp>

namespace weir::onnx {

/// An input or an output.
struct Port {
  enum class Form : std::uint8_t {
    Tensor,
    Maps,     // one for each row, from classes to numbers: what ZipMap makes
    Tensors,  // one for each target of a classifier that has several
    Other,
  };

  std::string name;
  Form form = Form::Other;
  Element element = Element::Other;
  Element key = Element::Other;          // only for Maps
  std::vector<std::int64_t> shape = {};  // only for a Tensor: rows first; negative for a dynamic size; empty if unknown

  /// Returns the product of the fixed dimensions, excluding the row dimension.
  std::size_t fixed_width() const;
  /// Returns the number of dynamic dimensions, excluding the row dimension.
  std::size_t open_sizes() const;
};

/// Returns nullopt for an element type that no column can hold.
std::optional<ModelColumn::Kind> kind_of(Element element);

/// Several threads may run a session concurrently.
class Session {
 public:
  explicit Session(std::string_view bytes);

  const std::vector<Port>& inputs() const { return inputs_; }
  const std::vector<Port>& outputs() const { return outputs_; }

  /// Runs the model with one value per input, and returns the outputs whose indexes are in `wanted`.
  std::vector<Owned> run(const std::vector<Owned>& values, const std::vector<std::size_t>& wanted) const;

 private:
  Owned session_;
  std::vector<Port> inputs_;
  std::vector<Port> outputs_;
};

/// The values in the order of the tensor, in the vector of the port's kind. Throws for an integer that the port's type cannot hold.
Owned make_tensor(const Port& port, std::span<const std::int64_t> shape, const ModelValues& values);
/// Adds all values of a tensor to the vector of their kind.
void read_tensor(Object tensor, Element element, ModelValues& to);

/// Returns the length of a sequence. A map has two parts: its keys and its values.
std::size_t part_count(Object value);
Owned part_of(Object value, std::size_t number);

}  // namespace weir::onnx

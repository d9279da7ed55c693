// An ONNX model in ONNX Runtime, with the names and types of what goes in and comes out, and its tensors. Functions throw Failure.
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
  Element key = Element::Other;          // of Maps
  std::vector<std::int64_t> shape = {};  // of a Tensor: rows first; negative where any size goes; empty: unknown

  /// The product of the sizes that are given, without the rows.
  std::size_t fixed_width() const;
  /// How many sizes are not given, without the rows.
  std::size_t open_sizes() const;
};

/// Absent for what no column holds.
std::optional<ModelColumn::Kind> kind_of(Element element);

/// Any threads may run it at once.
class Session {
 public:
  explicit Session(std::string_view bytes);

  const std::vector<Port>& inputs() const { return inputs_; }
  const std::vector<Port>& outputs() const { return outputs_; }

  /// With a value for each input, for the outputs of these numbers.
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

/// Of a sequence; a map has its keys and its values.
std::size_t part_count(Object value);
Owned part_of(Object value, std::size_t number);

}  // namespace weir::onnx

#include <weir/state/compact_parts.hpp>

#include <utility>

namespace weir {
namespace {

auto shape_of_part(auto& part) { return std::tie(part.groups, part.kind, part.is_inherited, part.table, part.schema); }

void append_part_field(std::string& bytes, std::uint64_t number) {
  for (; number >= 0x80; number >>= 7) bytes.push_back(static_cast<char>(number | 0x80));
  bytes.push_back(static_cast<char>(number));
}

std::uint64_t take_part_field(std::string_view& bytes) {
  for (std::uint64_t number = 0, shift = 0;; shift += 7) {
    const std::uint64_t byte = static_cast<unsigned char>(bytes.front());
    bytes.remove_prefix(1);
    number |= (byte & 0x7f) << shift;
    if (byte < 0x80) return number;
  }
}

}  // namespace

void CompactParts::append(const PartReference& part, std::string& parts) {
  if (shapes_.empty() || shapes_[last_] != shape_of_part(part)) {
    const auto [found, is_new] = numbers_.try_emplace(shape_of_part(part), shapes_.size());
    if (is_new) shapes_.push_back(found->first);
    last_ = found->second;
  }
  append_part_field(parts, last_);
  append_part_field(parts, part.chunk.checkpoint);
  for (const std::uint32_t field : {part.chunk.operator_index, part.chunk.task, part.chunk.sequence, part.rows})
    append_part_field(parts, field);
  append_part_field(parts, part.bytes);
}

void CompactParts::for_each(std::string_view parts, const std::function<void(const PartReference&)>& visit) const {
  PartReference part;
  for (std::uint64_t previous = shapes_.size(); !parts.empty();) {
    if (const std::uint64_t shape = take_part_field(parts); std::exchange(previous, shape) != shape) shape_of_part(part) = shapes_[shape];
    part.chunk.checkpoint = take_part_field(parts);
    for (std::uint32_t* field : {&part.chunk.operator_index, &part.chunk.task, &part.chunk.sequence, &part.rows})
      *field = static_cast<std::uint32_t>(take_part_field(parts));
    part.bytes = take_part_field(parts);
    visit(part);
  }
}

}  // namespace weir

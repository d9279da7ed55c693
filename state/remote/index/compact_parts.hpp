// A PartReference takes about 200 bytes with its strings. This codec stores one in about 13, for use in memory only: the fields that many
// parts have in common are kept once, as a shape. Equal sequences of parts have equal encodings. One thread at a time.
//
//   parts := { shape checkpoint operator task sequence rows bytes }      varints
#pragma once

#include <functional>
#include <map>
#include <tuple>

#include <weir/state/manifest.hpp>

namespace weir {

class CompactParts {
 public:
  void append(const PartReference& part, std::string& parts);
  void for_each(std::string_view parts, const std::function<void(const PartReference&)>& visit) const;

 private:
  using Shape = std::tuple<KeyGroupRange, ChunkKind, bool, std::string, std::string>;

  std::map<Shape, std::size_t> numbers_;
  std::vector<Shape> shapes_;
  std::size_t last_ = 0;  // the next part probably has this shape too
};

}  // namespace weir

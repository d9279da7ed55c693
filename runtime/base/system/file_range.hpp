// A range of bytes in an open file. A value.
#pragma once

#include <cstdint>
#include <memory>

#include <weir/base/descriptor.hpp>

namespace weir {

struct FileRange {
  std::shared_ptr<const Descriptor> file;  // owned by all its ranges
  std::uint64_t offset = 0;
  std::uint64_t bytes = 0;
};

}  // namespace weir

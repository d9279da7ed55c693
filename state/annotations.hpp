// An annotation is a table that describes other state, such as the time to live with which its entries were written. It is not part of the
// operator's state schema, and is dropped silently if nothing declares it. Its name begins with kOnlyOnDisk, because earlier releases
// ignore such tables too, and so can restore a checkpoint that has annotations.
#pragma once

#include <string>
#include <string_view>

namespace weir {

inline constexpr std::string_view kAnnotationPrefix = "~disk about ";

inline std::string annotation_name(const std::string& subject) { return std::string(kAnnotationPrefix) + subject; }
inline bool is_annotation(const std::string& table) { return table.starts_with(kAnnotationPrefix); }

}  // namespace weir

// The part of file_schema.hpp for JSON. A member whose values are of several kinds, or always null, is a STRING, which accepts any value.
#pragma once

#include <weir/tables/file_schema.hpp>

namespace weir::rows {

/// Takes the format's options without their prefix. Throws Failure for a row that would fail the source.
Fields infer_json_fields(const TableOptions& options, const std::vector<std::string>& files);

}  // namespace weir::rows

// The part of file_schema.hpp for CSV files with a header. The first file with rows determines the delimiter of all.
#pragma once

#include <weir/tables/file_schema.hpp>

namespace weir::rows {

/// Takes the format's options without their prefix. Throws Failure.
FileSchema infer_csv_schema(TableOptions options, const std::vector<std::string>& files);

}  // namespace weir::rows

// A source finds the header of a CSV file by the names of its declared columns. Without them, the header and the delimiter have to be
// recognized by the shape of the first rows. Spreadsheets and reports write:
//
//   file := ("sep=" delimiter)? (title | blank)* header row*        titles and blank rows may be padded with delimiters
//
// The functions take the format's options without their prefix, and throw Failure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <weir/tables/table_options.hpp>

namespace weir::rows {

struct DetectedHeader {
  std::vector<std::string> names;
  std::uint64_t line = 0;
  TableOptions::Values options = {};  // that the file needs, of those that are not given; without their prefix
  std::vector<std::string> warnings = {};
};

/// Nothing if the file has only blank rows.
std::optional<DetectedHeader> detect_csv_header(const std::string& file, const TableOptions& options);

}  // namespace weir::rows

// Infers the columns of a table of local files from a sample. The sample is listed, decompressed, decoded and parsed by the code that
// the source uses, so the source reads what was inferred. It rejects later values that do not fit.
#pragma once

#include <string>
#include <vector>

#include <weir/rows/data_type.hpp>
#include <weir/tables/table_options.hpp>

namespace weir::rows {

struct FileSchema {
  Fields fields = {};
  TableOptions::Values options = {};       // that the table needs in addition to its own, such as a detected delimiter
  std::vector<std::string> warnings = {};  // about guesses, and about data that will not be read
};

/// The first local files that a table of the connector 'filesystem' reads. Throws Failure.
std::vector<std::string> files_to_sample(const TableOptions& options);

/// Finds no fields if there are no rows, or if the format is neither JSON nor CSV with a header. Throws Failure.
FileSchema infer_file_schema(const TableOptions& options, const std::vector<std::string>& files);

}  // namespace weir::rows

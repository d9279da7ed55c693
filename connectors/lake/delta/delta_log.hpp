// Commits to a Delta table. The README in this folder describes the design, and the conformance with Delta's protocol.
#pragma once

#include <weir/lake/table_log.hpp>

namespace weir::lake {

std::unique_ptr<TableLog> delta_log(std::unique_ptr<TableFolder> folder, DeclaredProperties declared = {});

}  // namespace weir::lake

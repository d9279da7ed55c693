#include <weir/connectors/scan_fault.hpp>

#include <weir/base/error_codes.hpp>

namespace weir::databases {

SharedErrorDetails of_table(const std::string& table, const std::string& column, const SharedErrorDetails& details) {
  if (table.empty() || !details->code.empty()) return details;
  ErrorDetails extended = *details;
  extended.code = error_codes::kSourceTableFault;
  extended.subject = table;
  extended.path = column;
  return extended;
}

}  // namespace weir::databases

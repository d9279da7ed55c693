#include <weir/tables/table_advice.hpp>

#include <weir/base/error_details.hpp>

namespace weir::rows {

std::string in_table_terms(const Failure& failure) { return in_sql_terms({failure.what(), failure.details()}).message; }

void fail_with_table_advice(const Failure& failure) {
  const Error error = in_sql_terms({failure.what(), failure.details()});
  if (error.message == failure.what()) throw;
  if (dynamic_cast<const PermanentFailure*>(&failure) != nullptr) throw PermanentFailure(error);
  throw Failure(error);
}

}  // namespace weir::rows

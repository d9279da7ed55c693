// The two stateless operators between typed records and rows. Watermarks pass through both.
#pragma once

#include <weir/bridge/bridged_type.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::bridge {

/// A table or a query of a Sql.
struct BridgedStream {
  std::string name;
  detail::BridgedType type;
  std::string event_time;  // a column, or empty
};

/// Converts only the fields that the plan reads.
OperatorFactory records_to_rows(const BridgedStream& stream, const rows::TableSpec& table, const rows::ReadPlan& plan);
/// Throws PermanentFailure if the rows do not fit the records.
OperatorFactory rows_to_records(const BridgedStream& stream, const rows::WritePlan& plan);

}  // namespace weir::bridge

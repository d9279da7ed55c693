// Finds the views of a dataflow that a failure affects: those that depend on the failed operator, or on the table or column of a shared source
// that is at fault. A view that reads such a view is affected even if it does not use the columns whose computation has failed. Pure.
#pragma once

#include <set>
#include <string>

#include <weir/base/error_details.hpp>
#include <weir/sql/script.hpp>
#include <weir/sql/sink.hpp>

namespace weir::shell {

/// Returns the key that the view has in the catalog.
std::string key_of_view(const sql::Sink& view);

/// Returns their keys. There are none if the failure is not that of an operator.
std::set<std::string> views_affected_by(const sql::ScriptJob& job, const ErrorDetails& failure);

}  // namespace weir::shell

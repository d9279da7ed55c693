// The functions that take a table. Each is defined in a file of its own, and throws SqlError.
#pragma once

#include <weir/sql/function_call.hpp>

namespace weir::sql {

RelationPtr bind_python(FunctionCall& call);

}  // namespace weir::sql

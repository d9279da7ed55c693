// PYTHON, by which the package `weir` calls the functions of a job.
#include <weir/sql/table_functions.hpp>

namespace weir::sql {

RelationPtr bind_python(FunctionCall& call) { throw SqlError(call.place(), "PYTHON calls a function of a job that is written in Python"); }

}  // namespace weir::sql

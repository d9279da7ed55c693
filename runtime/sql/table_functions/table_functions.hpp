// The binders of the built-in table functions. They throw SqlError.
#pragma once

#include <string_view>
#include <vector>

#include <weir/sql/function_call.hpp>

namespace weir::sql {

struct TableFunctionBinder {
  std::string_view name;
  RelationPtr (*bind)(FunctionCall&);
};

TableFunctionBinder find_table_function(const syntax::From& from, const ExpressionContext& context);

std::vector<TableFunctionBinder> learner_binders();
RelationPtr bind_ml_predict(FunctionCall& call);
RelationPtr bind_python(FunctionCall& call);
RelationPtr bind_to_changelog(FunctionCall& call);
RelationPtr bind_from_changelog(FunctionCall& call);
RelationPtr bind_with_watermark(FunctionCall& call);
RelationPtr bind_with_primary_key(FunctionCall& call);

}  // namespace weir::sql

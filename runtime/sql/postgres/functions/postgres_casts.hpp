// The casts of the PostgreSQL port. They extend postgres_cast() to the tagged types, and to PostgreSQL's input and output rules. The
// functions throw rows::CallError.
#pragma once

#include <weir/sql/expression_binder.hpp>
#include <weir/sql/postgres_types.hpp>

namespace weir::sql::of_postgres {

rows::Expression converted(const rows::Expression& value, const syntax::TypeName& name, const ExpressionContext& context);

inline rows::Expression converted(const rows::Expression& value, Oid type, const ExpressionContext& context) {
  return converted(value, type_name_of(type), context);
}

}  // namespace weir::sql::of_postgres

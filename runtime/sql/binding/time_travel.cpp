#include <weir/sql/time_travel.hpp>

#include <weir/rows/calls.hpp>
#include <weir/rows/simplify.hpp>
#include <weir/sql/block_scope.hpp>
#include <weir/sql/values.hpp>

namespace weir::sql {
namespace {

EventTime bind_constant_instant(QueryBinder& binder, const syntax::Expr& written) {
  Block nothing{one_row(written.location)};
  Expression time = binder.bind(written, nothing, "FOR SYSTEM_TIME AS OF");
  if (time.type().is_timestamp()) {
    time = rows::simplify(rows::cast_to(time, rows::DataType::of(rows::TypeId::TimestampLtz, 3), binder.session()));
    if (time.is_constant() && !time.is_null()) return EventTime{static_cast<std::int64_t>(time.value().integer())};
  }
  throw SqlError(written.location, "time travel needs a constant timestamp, such as TIMESTAMP '2026-01-31 12:00:00'");
}

}  // namespace

bool is_time_travel(const syntax::From& from) {
  return from.as_of && !any_part(*from.as_of, [](const syntax::Expr& part) {
           return part.kind == syntax::Expr::Kind::Name || (part.kind == syntax::Expr::Kind::Call && part.text == "PROCTIME");
         });
}

syntax::Hint time_travel_hint(QueryBinder& binder, const syntax::From& from, const CatalogEntry* table) {
  const Location& location = from.as_of->location;
  const auto has_connector = [&](std::string_view name) {
    return table != nullptr && std::ranges::any_of(table->table.options, [&](const syntax::Option& option) {
             return option.key.text == "connector" && option.value.text == name;
           });
  };
  const bool is_delta = has_connector("delta");
  if (!is_delta && !has_connector("iceberg")) {
    throw SqlError(location, "only a Delta or Iceberg table can be read as of a constant time; for " + syntax::text_of(from.path) +
                                 ", FOR SYSTEM_TIME AS OF needs a time attribute of the left side of a join");
  }
  const EventTime time = bind_constant_instant(binder, *from.as_of);
  const syntax::Option option{{is_delta ? "timestampAsOf" : "as-of-timestamp", location},
                              {is_delta ? weir::to_text(time) : std::to_string(time.ms), location}};
  return {.name = {"OPTIONS", location}, .options = {option}};
}

}  // namespace weir::sql

// PostgreSQL's functions of the session and the system catalog. A function that reads the catalog becomes a lookup in a constant MAP.
#include <weir/base/version.hpp>
#include <weir/sql/postgres_casts.hpp>
#include <weir/sql/postgres_input.hpp>
#include <weir/sql/postgres_routine.hpp>
#include <weir/sql/setting_definitions.hpp>
#include <weir/sql/system_catalog.hpp>

namespace weir::sql::of_postgres {
namespace {

constexpr const char* kSessionSettings = "the settings of a session";

Expression looked_up(const Expression& key, Datums entries, Oid value_type) {
  const DataType key_type = DataType::of(key.type().is_text() ? VarChar : BigInt);
  const Expression map = Expression::constant(Datum::of_parts(std::move(entries)), DataType::map(key_type, data_type_of(value_type)));
  return make_call("ITEM", {map, cast_to(key, key_type, {})}, {});
}

Expression bind_is_visible(const Expressions& arguments, const ExpressionContext& context) {
  const auto entry = [](const SystemObject& object) { return Datum::of_parts({datum(object.oid), datum(object.is_visible)}); };
  return looked_up(arguments[0], mapped(system_objects(oids::kRegclass, *context.postgres), entry), oids::kBool);
}

/// to_regclass and similar functions. They ignore case unless a name matches exactly, as the names in a query do.
template <Oid Type>
Expression bind_object_id(const Expressions& arguments, const ExpressionContext& context) {
  const std::vector<SystemObject> objects = system_objects(Type, *context.postgres);
  Datums entries;
  for (const bool folds : {false, true}) {
    for (const SystemObject& object : objects) {
      const std::string name = folds ? ascii::lowercase(object.name) : object.name;
      entries.push_back(Datum::of_parts({datum(object.schema + '.' + name), datum(object.oid)}));
      if (object.is_visible) entries.push_back(Datum::of_parts({datum(name), datum(object.oid)}));
    }
  }
  return looked_up(expand("array_to_string(parse_ident(a), '.')", arguments, context), std::move(entries), Type);
}

Expression bind_object_name(const Expressions& arguments, const ExpressionContext& context) {
  const Oid type = postgres_oid(arguments[0].type());
  if (type == oids::kRegtype) return expand("format_type(a, NULL)", arguments, context);
  const auto entry = [](const SystemObject& object) {
    return Datum::of_parts({datum(object.oid), datum((object.is_visible ? "" : object.schema + '.') + postgres_identifier(object.name))});
  };
  const Expression name = looked_up(arguments[0], mapped(system_objects(type, *context.postgres), entry), oids::kText);
  return expand("CASE a::int8 WHEN 0 THEN '-' ELSE coalesce(b, a::int8::text) END", {arguments[0], name}, context);
}

Datum type_id(const Arguments& in) {
  const std::string name = split_identifier(in.text(0)).back();
  const std::optional<Oid> oid = postgres_type_named(name.substr(0, name.find('(')));
  return oid ? datum(*oid) : Datum();
}

Datum format_type(const Arguments& in) {
  if (in[0].is_null()) return {};
  return datum(postgres_type_text(static_cast<Oid>(in.integer(0)), in[1].is_null() ? -1 : static_cast<std::int32_t>(in.integer(1))));
}

Expression bind_current_setting(const Expressions& arguments, const ExpressionContext& context) {
  context.postgres->require_session(kSessionSettings);
  const auto entry = [](const auto& setting) { return Datum::of_parts({datum(setting.first), datum(setting.second)}); };
  Expression value =
      looked_up(make_call("LOWER", {arguments[0]}, {}), mapped(setting_values(context.postgres->order.settings), entry), oids::kText);
  const auto name = sql::constant_text(arguments[0]);
  if (name && value.is_null() && !arguments.back().is_true())
    throw CallError(sqlstate::kUndefinedObject, "there is no setting '" + std::string(*name) + "'");
  return value;
}

Expression bind_set_config(const Expressions& arguments, const ExpressionContext& context) {
  context.postgres->require_session(kSessionSettings);
  if (!std::ranges::all_of(arguments, &Expression::is_constant))
    throw CallError(sqlstate::kFeatureNotSupported, "Weir supports only constants in set_config");
  context.postgres->assignments.push_back({ascii::lowercase(sql::constant_text(arguments[0]).value_or("")),
                                           std::optional<std::string>(sql::constant_text(arguments[1])), arguments[2].is_true()});
  return arguments[1];
}

Expression bind_current_schemas(const Expressions& arguments, const ExpressionContext& context) {
  context.postgres->require_session(kSessionSettings);
  const std::vector<std::string>& path = context.postgres->search_path;
  Datums names;
  if (arguments[0].is_true() && std::ranges::count(path, "pg_catalog") == 0) names.push_back(datum("pg_catalog"));
  for (const std::string& schema : path) names.push_back(datum(schema));
  return Expression::constant(Datum::of_parts(std::move(names)), type_called("_name"));
}

Expression bind_typeof(const Expressions& arguments, const ExpressionContext& context) {
  return Expression::constant(datum(postgres_column_type(arguments[0].type(), context.postgres->dialect()).oid), type_called("regtype"));
}

Datum size_pretty(const Arguments& in) {
  constexpr std::int64_t kNextUnitFrom = 10'240;
  constexpr std::array kUnits = {" bytes", " kB", " MB", " GB", " TB", " PB"};
  Int128 halves = in[0].integer() * 2;
  const auto rounded = [&] { return static_cast<std::int64_t>((halves + (halves < 0 ? -1 : 1)) / 2); };
  std::size_t unit = 0;
  for (; rounded() / kNextUnitFrom != 0; ++unit) halves /= 1024;
  return datum(std::to_string(rounded()) + kUnits.at(unit));
}

Datum server_version(const Arguments& /*in*/) {
  return datum("PostgreSQL " + setting_values({}).at("server_version") + " protocol, Weir " + std::string(kVersion));
}

constexpr Routine kCatalogRoutines[] = {
    {"version", "", "text", &server_version},
    {"current_database current_catalog", "", "'weir'::name"},
    {"current_user session_user current_role user", "", "current_setting('session_authorization')::name"},
    {"current_schema", "", "(current_schemas(false))[1]"},
    {"current_schemas", "bool", &bind_current_schemas},
    {"current_setting", "text bool?", &bind_current_setting},
    {"set_config", "text text bool", &bind_set_config},
    {"pg_backend_pid", "", "current_setting('weir.session_id')::int"},
    {"pg_encoding_to_char pg_client_encoding getdatabaseencoding", "int4?", "'UTF8'::name"},
    {"pg_is_in_recovery pg_is_other_temp_schema pg_relation_is_publishable", "any?", "false"},
    {"pg_my_temp_schema", "", "0::oid"},
    {"pg_advisory_unlock_all", "", "''"},
    {"pg_typeof", "any", &bind_typeof},
    {"format_type", "oid int4", "text", &format_type, kSeesNulls},
    {"parse_ident", "text", "_text", [](const Arguments& in) { return datums(split_identifier(in.text(0))); }},
    {"to_regclass", "text", &bind_object_id<oids::kRegclass>},
    {"to_regnamespace", "text", &bind_object_id<oids::kRegnamespace>},
    {"to_regproc", "text", &bind_object_id<oids::kRegproc>},
    {"to_regrole", "text", &bind_object_id<oids::kRegrole>},
    {"to_regtype", "text", "regtype", &type_id},
    {"$object_name", "any", &bind_object_name},
    {"pg_get_userbyid", "oid", "(parse_ident(a::regrole::text))[1]::name"},
    {"pg_table_is_visible", "oid", &bind_is_visible},
    {"pg_type_is_visible pg_function_is_visible pg_collation_is_visible", "oid", "a = a"},
    {"pg_size_pretty", "int8", "text", &size_pretty},

    // Every role can read every view, and none can write to one.
    {"has_table_privilege has_any_column_privilege has_schema_privilege has_database_privilege", "any text", "b ~* 'select|usage|connect'"},
    {"has_table_privilege has_any_column_privilege has_schema_privilege has_database_privilege has_column_privilege", "any any text",
     "has_table_privilege(b, c)"},
    {"has_column_privilege", "any any any text", "has_table_privilege(b, d)"},
    {"pg_has_role", "any any any?", "false"},

    // The catalog has no sizes, comments or definitions.
    {"pg_table_size pg_relation_size pg_total_relation_size pg_indexes_size pg_database_size", "any text?", "NULL::int8"},
    {"obj_description shobj_description", "oid text?", "NULL::text"},
    {"col_description", "oid int4", "NULL::text"},
    {"pg_get_expr", "text oid bool?", "a"},
    {"pg_get_indexdef", "oid int4? bool?", "NULL::text"},
    {"pg_get_serial_sequence", "text text", "NULL::text"},
    {"pg_get_viewdef pg_get_constraintdef pg_get_ruledef pg_get_triggerdef pg_get_partkeydef pg_get_functiondef pg_get_function_result "
     "pg_get_function_arguments pg_get_function_identity_arguments pg_get_function_sqlbody pg_get_statisticsobjdef_columns "
     "pg_tablespace_location",
     "regclass bool?", "NULL::text"},
    {"pg_partition_ancestors", "regclass", "'{}'::regclass[]"},
};

}  // namespace

std::span<const Routine> catalog_routines() { return kCatalogRoutines; }

}  // namespace weir::sql::of_postgres

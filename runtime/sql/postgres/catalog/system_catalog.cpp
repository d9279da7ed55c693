#include <weir/sql/system_catalog.hpp>

#include <algorithm>
#include <set>

#include <weir/rows/characters.hpp>
#include <weir/sql/postgres_input.hpp>
#include <weir/sql/postgres_output.hpp>
#include <weir/sql/postgres_routine.hpp>
#include <weir/sql/setting_definitions.hpp>
#include <weir/sql/values.hpp>

namespace weir::sql {
namespace {

/// The values of a row that differ from the defaults, in text format.
using SystemRow = std::map<std::string_view, std::string>;
using SystemRows = std::vector<SystemRow>;

constexpr Oid kOwnerRole = 10;

/// Below 2^31, since some clients store an OID in a signed integer.
Oid hashed_oid(const std::string& name) {
  constexpr Oid kFirstUserOid = 16'384;
  return kFirstUserOid + rows::characters::java_hash(name) * 2'654'435'761U % 2'000'000'000;
}

Oid schema_oid(const std::string& name) { return name == "pg_catalog" ? 11 : name == "public" ? 2200 : hashed_oid(name); }

std::vector<PostgresRelation> numbered_relations(const PostgresContext& context) {
  std::vector<PostgresRelation> relations = context.relations();
  const std::string listed_as = ascii::lowercase(setting_values(context.order.settings).at("weir.list_materialized_as"));
  const char kind = listed_as == "tables" ? 'r' : listed_as == "views" || context.order.is_legacy ? 'v' : 'm';
  std::set<Oid> taken;
  for (PostgresRelation& relation : relations) {
    relation.oid = hashed_oid(relation.schema + '.' + relation.name);
    while (!taken.insert(relation.oid).second) ++relation.oid;
    if (relation.kind == 'm') relation.kind = kind;
  }
  return relations;
}

std::vector<SystemObject> relation_objects(const PostgresContext& context) {
  const std::vector<PostgresRelation> relations = numbered_relations(context);
  std::map<std::string, Oid> visible;
  for (const std::string& schema : context.search_path) {
    for (const PostgresRelation& relation : relations) {
      if (relation.schema == schema || "job_" + std::to_string(relation.job) == schema) visible.emplace(relation.name, relation.oid);
    }
  }
  std::vector<SystemObject> objects = mapped(relations, [&](const PostgresRelation& relation) {
    return SystemObject{relation.oid, relation.name, relation.schema, visible[relation.name] == relation.oid};
  });
  for (const SystemTable& table : system_tables()) {
    if (table.oid != 0) objects.push_back({table.oid, std::string(table.name), "pg_catalog"});
  }
  return objects;
}

/// The name of a type's input, output, receive or send function. Some drivers choose their codecs by it.
std::string io_function(std::string_view type, std::string_view suffix) {
  constexpr std::string_view kWithUnderscore = " array date time timestamp timestamptz interval numeric json jsonb uuid ";
  const std::string name(type);
  return name + (kWithUnderscore.find(' ' + name + ' ') == std::string_view::npos ? "" : "_") + std::string(suffix);
}

std::vector<SystemObject> function_objects() {
  std::vector<std::string_view> types = mapped(postgres_types(), &PostgresType::name);
  types.emplace_back("array");
  std::vector<SystemObject> objects;
  for (const std::string_view type : types) {
    for (const char* suffix : {"in", "out", "recv", "send"})
      objects.push_back({hashed_oid(io_function(type, suffix)), io_function(type, suffix), "pg_catalog"});
  }
  return objects;
}

SystemRows type_rows() {
  SystemRows all;
  const auto add = [&](std::string_view functions, SystemRow row) {
    for (const auto& [column, suffix] : {std::pair("typinput", "in"), {"typoutput", "out"}, {"typreceive", "recv"}, {"typsend", "send"}})
      row[column] = std::to_string(hashed_oid(io_function(functions, suffix)));
    all.push_back(std::move(row));
  };
  for (const PostgresType& type : postgres_types()) {
    const std::string name(type.name);
    const std::string oid = std::to_string(type.oid);
    const std::string array = std::to_string(type.array_oid);
    add(name,
        {{"oid", oid}, {"typname", name}, {"typlen", std::to_string(type.bytes)}, {"typcategory", {type.category}}, {"typarray", array}});
    add("array", {{"oid", array}, {"typname", '_' + name}, {"typelem", oid}});
  }
  return all;
}

SystemRows attribute_rows(const PostgresContext& context) {
  SystemRows all;
  for (const PostgresRelation& relation : numbered_relations(context)) {
    int number = 0;
    for (const rows::Field& field : relation.fields) {
      const PostgresColumnType type = postgres_column_type(field.type, context.dialect());
      all.push_back({{"attrelid", std::to_string(relation.oid)},
                     {"attname", field.name},
                     {"attnum", std::to_string(++number)},
                     {"atttypid", std::to_string(type.oid)},
                     {"atttypmod", std::to_string(type.modifier)},
                     {"attlen", std::to_string(type.bytes)},
                     {"attstorage", type.bytes < 0 ? "x" : "p"},
                     {"attndims", find_postgres_type(type.oid)->oid == type.oid ? "0" : "1"},
                     {"attnotnull", field.type.nullable ? "f" : "t"}});
    }
  }
  return all;
}

/// In the legacy dialect, a materialized view is owned by its job.
SystemObject relation_owner(const PostgresRelation& relation, const PostgresContext& context) {
  const std::string job = "job " + std::to_string(relation.job);
  return context.order.is_legacy && relation.job != 0 ? SystemObject{hashed_oid(job), job} : SystemObject{kOwnerRole, "weir"};
}

SystemRow relation_row(const PostgresRelation& relation, const PostgresContext& context) {
  return {{"oid", std::to_string(relation.oid)},
          {"relname", relation.name},
          {"relnamespace", std::to_string(schema_oid(relation.schema))},
          {"relowner", std::to_string(relation_owner(relation, context).oid)},
          {"relkind", {relation.kind}},
          {"relnatts", std::to_string(relation.fields.size())},
          {"job", std::to_string(relation.job)}};
}

SystemRows setting_rows(const PostgresContext& context) {
  const std::map<std::string, std::string> values = setting_values(context.order.settings);
  return mapped(setting_definitions(), [&](const SettingDefinition& setting) {
    return SystemRow{{"name", std::string(setting.name)},
                     {"setting", values.at(ascii::lowercase(setting.name))},
                     {"context", setting.allowed.empty() ? "internal" : "user"},
                     {"boot_val", std::string(setting.default_value)}};
  });
}

SystemRows contents_of(std::string_view table, const PostgresContext& context) {
  const auto objects = [&](Oid type, std::string_view column) {
    return mapped(system_objects(type, context),
                  [&](const SystemObject& object) { return SystemRow{{"oid", std::to_string(object.oid)}, {column, object.name}}; });
  };
  if (table == "pg_class" || table == "weir_relations")
    return mapped(numbered_relations(context), [&](const PostgresRelation& relation) { return relation_row(relation, context); });
  if (table == "pg_attribute") return attribute_rows(context);
  if (table == "pg_type") return type_rows();
  if (table == "pg_settings") return setting_rows(context);
  if (table == "pg_namespace") return objects(oids::kRegnamespace, "nspname");
  if (table == "pg_proc") return objects(oids::kRegproc, "proname");
  if (table == "pg_roles") {
    SystemRows roles = objects(oids::kRegrole, "rolname");
    roles.back().insert({{"rolcanlogin", "t"}, {"rolsuper", setting_values(context.order.settings).at("is_superuser")}});
    return roles;
  }
  if (table == "pg_am")
    return {{{"oid", "2"}, {"amname", "heap"}, {"amtype", "t"}}, {{"oid", "403"}, {"amname", "btree"}, {"amtype", "i"}}};
  if (table == "pg_get_keywords")
    return mapped(of_postgres::words_in(postgres_keywords()), [](std::string_view word) { return SystemRow{{"word", std::string(word)}}; });
  return SystemRows(table == "pg_database" || table == "pg_tablespace" || table == "pg_collation" ? 1 : 0);
}

Expression system_value(std::string_view text, const rows::DataType& type) {
  return Expression::constant(type.is_text() ? rows::Datum::of_text(text) : postgres_value(text, type, {}), type);
}

}  // namespace

std::vector<SystemObject> system_objects(Oid reference_type, const PostgresContext& context) {
  context.require_session("the system catalog");
  if (reference_type == oids::kRegclass) return relation_objects(context);
  if (reference_type == oids::kRegproc) return function_objects();
  if (reference_type == oids::kRegrole) {
    const std::string user = setting_values(context.order.settings).at("session_authorization");
    std::vector<SystemObject> roles = {{kOwnerRole, "weir"}};
    for (const PostgresRelation& relation : context.relations()) {
      const SystemObject owner = relation_owner(relation, context);
      if (std::ranges::count(roles, owner.oid, &SystemObject::oid) == 0) roles.insert(roles.begin(), owner);
    }
    if (user != "weir") roles.push_back({hashed_oid(user), user});
    return roles;
  }
  std::set<std::string> schemas = {"pg_catalog", "information_schema", "public"};
  for (const PostgresRelation& relation : context.relations()) schemas.insert(relation.schema);
  return mapped(schemas, [](const std::string& name) { return SystemObject{schema_oid(name), name}; });
}

const SystemTable* find_system_table(const syntax::Path& path, const PostgresContext& context) {
  if (path.size() > 3 || (path.size() == 3 && !equal_but_for_case(path[0].text, "weir"))) return nullptr;
  const auto find = [&](const std::string& schema) -> const SystemTable* {
    const std::span<const SystemTable> tables = system_tables();
    const std::string name = (schema == "pg_catalog" ? "" : schema + '.') + ascii::lowercase(path.back().text);
    const auto found = std::ranges::find(tables, name, &SystemTable::name);
    return found == tables.end() ? nullptr : &*found;
  };
  if (path.size() > 1) return find(ascii::lowercase(path[path.size() - 2].text));
  const SystemTable* const table = find("pg_catalog");
  return table == nullptr && std::ranges::count(context.search_path, "information_schema") > 0 ? find("information_schema") : table;
}

RelationPtr system_table_rows(const SystemTable& table, const PostgresContext& context, const Location& location) {
  rows::Fields fields;
  Expressions defaults;
  rows::DataType type;
  for (const std::string_view column : of_postgres::words_in(table.definition)) {
    const std::size_t equals = column.find('=');
    if (const std::size_t colon = column.find(':'); colon != std::string_view::npos)
      type = of_postgres::type_called(column.substr(0, equals).substr(colon + 1));
    fields.push_back({std::string(column.substr(0, column.find_first_of(":="))), type});
    if (equals != std::string_view::npos) defaults.push_back(system_value(column.substr(equals + 1), type));
    else defaults.push_back(type.is_number() || type.id == rows::TypeId::Boolean ? system_value("0", type) : rows::null_of(type));
  }
  const auto values_of = [&](const SystemRow& row) {
    Expressions values = defaults;
    for (std::size_t i = 0; i < fields.size(); ++i) {
      if (const auto given = row.find(fields[i].name); given != row.end()) values[i] = system_value(given->second, fields[i].type);
    }
    return values;
  };
  return listed_values(fields, mapped(contents_of(table.name, context), values_of), location);
}

std::vector<std::string> split_identifier(std::string_view text) {
  std::vector<std::string> names(1);
  bool is_quoted = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (is_quoted && text.substr(at, 2) == "\"\"") names.back() += text[at++];
    else if (text[at] == '"') is_quoted = !is_quoted;
    else if (text[at] == '.' && !is_quoted) names.emplace_back();
    else names.back() += is_quoted ? text[at] : ascii::lower(text[at]);
  }
  return names;
}

}  // namespace weir::sql

#include <weir/sql/scope.hpp>

#include <algorithm>
#include <set>
#include <utility>

#include <weir/rows/calls.hpp>

namespace weir::sql {
namespace {

enum class NameCase : std::uint8_t { Counts, Ignored };

bool is_same_name(const std::string& a, const std::string& b, NameCase name_case) {
  return name_case == NameCase::Counts ? a == b : equal_but_for_case(a, b);
}

/// Whether the first `count` names of the path are the last ones of the table's.
bool names_table(const syntax::Path& path, std::size_t count, const std::vector<std::string>& table, NameCase name_case) {
  if (count > table.size()) return false;
  for (std::size_t i = 0; i < count; ++i) {
    if (!is_same_name(path[i].text, table[table.size() - count + i], name_case)) return false;
  }
  return true;
}

template <class Matches>
const NamedColumn* only_column(const Scope& scope, const syntax::Name& name, const Matches& matches) {
  const NamedColumn* found = nullptr;
  for (const NamedColumn& column : scope.columns) {
    if (!matches(column)) continue;
    if (found != nullptr) {
      const auto full = [](const NamedColumn& one) { return (one.table.empty() ? "" : one.table.back() + ".") + one.name; };
      throw SqlError(
          sqlstate::kAmbiguousColumn, name.location,
          "'" + name.text + "' is ambiguous: it may mean " + full(*found) + " or " + full(column) + "; qualify it with its table");
    }
    found = &column;
  }
  return found;
}

/// Searches the fields of these columns breadth-first.
std::optional<Expression> only_field(const std::vector<const NamedColumn*>& columns, const syntax::Name& name) {
  using NamedValues = std::vector<std::pair<std::string, Expression>>;
  NamedValues level;
  for (const NamedColumn* column : columns)
    level.emplace_back((column->table.empty() ? "" : column->table.back() + ".") + column->name, column->value);
  while (!level.empty()) {
    NamedValues found;
    for (const auto& [path, value] : std::exchange(level, {})) {
      for (std::size_t i = 0; value.type().id == rows::TypeId::Row && i < value.type().fields.size(); ++i) {
        const rows::Field& field = value.type().fields[i];
        (field.name == name.text ? found : level).emplace_back(path + "." + field.name, rows::field_of(value, i));
      }
    }
    if (found.size() > 1) {
      throw SqlError(
          sqlstate::kAmbiguousColumn, name.location,
          "'" + name.text + "' is ambiguous: it may mean " + found[0].first + " or " + found[1].first + "; qualify it with its column");
    }
    if (!found.empty()) return found.front().second;
  }
  return std::nullopt;
}

}  // namespace

Scope Scope::of(const Relation& relation, const std::string& alias) {
  Scope scope;
  for (std::uint32_t i = 0; i < relation.width(); ++i) {
    scope.columns.push_back(
        {alias.empty() ? std::vector<std::string>() : std::vector{alias}, relation.columns()[i].name, relation.column(i)});
  }
  return scope;
}

Scope Scope::joined(const Scope& left, const Scope& right, std::size_t left_width, const Attributes& joined, const Location& location) {
  Scope both;
  const auto add = [&](NamedColumn column, std::size_t first) {
    column.value = rows::rewrite(column.value, [&](const Expression& part) -> std::optional<Expression> {
      if (!part.is_column() || part.index() + first >= joined.size()) return std::nullopt;
      const auto index = static_cast<std::uint32_t>(part.index() + first);
      return Expression::column(index, joined[index].type, std::string(part.name()));
    });
    both.columns.push_back(std::move(column));
  };
  std::set<std::vector<std::string>> tables;
  for (const NamedColumn& column : left.columns) {
    if (!column.table.empty()) tables.insert(column.table);
    add(column, 0);
  }
  for (const NamedColumn& column : right.columns) {
    if (tables.contains(column.table))
      throw SqlError(sqlstate::kDuplicateAlias, location, "two tables are named " + column.table.back() + "; give one an alias");
    add(column, left_width);
  }
  return both;
}

std::optional<Scope::Found> Scope::find(const syntax::Path& path) const {
  for (const NameCase name_case : {NameCase::Counts, NameCase::Ignored}) {
    for (std::size_t tables = path.size(); tables-- > 0;) {
      const NamedColumn* column = only_column(*this, path[tables], [&](const NamedColumn& one) {
        return (tables > 0 || !one.needs_table) && is_same_name(path[tables].text, one.name, name_case) &&
               names_table(path, tables, one.table, name_case);
      });
      if (column != nullptr) return Found{column, tables + 1};
    }
  }
  if (path.empty()) return std::nullopt;
  const std::size_t names = std::min<std::size_t>(path.size(), 2);
  const NamedColumn* column = only_column(*this, path[names - 1], [&](const NamedColumn& one) {
    if (path.size() == 1) return one.is_function_value && names_table(path, 1, one.table, NameCase::Counts);
    return one.inner_table == path[0].text && one.name == path[1].text;
  });
  return column == nullptr ? std::nullopt : std::optional(Found{column, names, names == 2});
}

std::optional<ExpressionScope::Resolved> Scope::find_field(const syntax::Path& path) const {
  for (syntax::Path table = path; !table.empty();) {
    table.pop_back();
    if (const auto field = only_field(star(table), path[table.size()])) return ExpressionScope::Resolved{*field, table.size() + 1};
  }
  return std::nullopt;
}

void Scope::fail_unknown(const syntax::Path& path) const {
  std::vector<std::string> names;
  for (std::size_t tables = path.size() - 1; tables > 0; --tables) {
    const syntax::Path table(path.begin(), path.begin() + static_cast<std::ptrdiff_t>(tables));
    for (const NamedColumn* column : star(table)) names.push_back(column->name);
    if (names.empty()) continue;
    const syntax::Name& name = path[tables];
    throw SqlError(sqlstate::kUndefinedColumn, name.location,
                   syntax::text_of(table) + " has no column '" + name.text + "'" + did_you_mean(name.text, names));
  }
  std::set<std::string> tables;
  for (const NamedColumn& column : columns) {
    names.push_back(column.name);
    tables.insert(column.table.empty() ? "" : column.table.back());
  }
  const syntax::Name& name = path.front();
  std::string message = tables.size() == 1 && !tables.begin()->empty() ? *tables.begin() + " has no column '" : "there is no column '";
  if (path.size() > 1) {
    message = "there is no table or column '";
    names.insert(names.begin(), tables.begin(), tables.end());
  }
  throw SqlError(path.size() > 1 ? sqlstate::kUndefinedTable : sqlstate::kUndefinedColumn, name.location,
                 message + name.text + "'" + did_you_mean(name.text, names));
}

std::vector<const NamedColumn*> Scope::star(const syntax::Path& table) const {
  std::vector<const NamedColumn*> found;
  for (const NameCase name_case : {NameCase::Counts, NameCase::Ignored}) {
    for (const NamedColumn& column : columns) {
      if (table.empty() ? !column.needs_table : names_table(table, table.size(), column.table, name_case)) found.push_back(&column);
    }
    if (!found.empty()) break;
  }
  return found;
}

}  // namespace weir::sql

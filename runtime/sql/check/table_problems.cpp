#include <weir/sql/table_problems.hpp>

#include <algorithm>

#include <weir/base/error_codes.hpp>
#include <weir/sql/named_relations.hpp>
#include <weir/sql/table_definition.hpp>

namespace weir::sql {
namespace {

class TableProbe {
 public:
  /// Throws SqlError for an invalid column.
  TableProbe(const CatalogEntry& table, std::vector<syntax::Option> options, const rows::TableConnectors& connectors)
      : table_(table), options_(std::move(options)), connectors_(connectors), spec_(describe_table(table, {})) {
    for (const auto& [key, value] : options_) values_[key.text] = value.text;
  }

  /// Without an access, only the connector, the formats and the keys are checked.
  std::vector<SqlError> run(std::optional<TableAccess> access, const Location& use) && {
    for (bool again = true; again;) {
      Location location = table_.name.location;
      try {
        spec_.options = rows::TableOptions(values_);
        const rows::ConnectedTable connected(spec_, connectors_);
        location = use;
        if (access == TableAccess::Read) connected.reading();
        if (access == TableAccess::Write) connected.writing();
        again = false;
      } catch (const rows::TableError& error) {
        if (!is_consequence(error)) report(error, location);
        again = remove_cause(error.about);
      }
    }
    if (!errors_.empty()) check_formats();
    return std::move(errors_);
  }

 private:
  static bool selects_format(const std::string& key) {
    return key == "format" || key == "key.format" || key == "value.format" || key == "format.type";
  }

  void report(const rows::TableError& error, const Location& otherwise) {
    try {
      fail_table(table_, options_, error, otherwise);
    } catch (const SqlError& located) {
      errors_.push_back(located);
    }
  }

  /// Once the table has been changed, an error counts only if it is about another part of what the user wrote.
  bool is_consequence(const rows::TableError& error) const {
    if (errors_.empty()) return false;
    const auto is_involved = [&](const std::string& key) {
      if (!error.about.column.empty() && selects_format(key)) return true;  // types and metadata depend on the format
      return key == error.about.option || std::ranges::count(error.about.related, key) > 0;
    };
    return (error.about.column.empty() && !values_.contains(error.about.option)) || std::ranges::any_of(removed_, is_involved);
  }

  /// Returns false if nothing more can be checked.
  bool remove_cause(const rows::TableError::About& about) {
    const auto is_cause = [&](const rows::TableColumn& column) { return column.metadata && column.name == about.column; };
    if (const auto column = std::ranges::find_if(spec_.columns, is_cause); column != spec_.columns.end()) {
      *column = {column->name, column->type};
      return true;
    }
    const std::string& key = about.option;
    // These three decide which other options the table may have.
    if (key == "connector" || key == "path" || key == "url" || !values_.contains(key) || !removed_.insert(key).second) return false;
    if (selects_format(key)) replace_format(key);
    else values_.erase(key);
    return true;
  }

  void replace_format(const std::string& key) {
    std::vector<std::string> formats = rows::option_table_names(rows::OptionTable::Kind::Format);
    formats.push_back(values_[key]);
    for (const std::string& format : formats) {
      const std::string prefix = key.substr(0, key.rfind("format")) + format + ".";
      std::erase_if(values_, [&](const auto& option) { return option.first.starts_with(prefix); });
    }
    values_[key] = "json";
  }

  /// An unknown format is worth reporting even if the connector is unknown too.
  void check_formats() {
    for (const auto& [key, value] : values_) {
      try {
        if (selects_format(key)) rows::selected_format_rules({{key, "", rows::OptionType::Format}}, rows::TableOptions(values_));
      } catch (const rows::TableError& error) {
        report(error, table_.name.location);
      }
    }
  }

  const CatalogEntry& table_;
  const std::vector<syntax::Option> options_;
  const rows::TableConnectors& connectors_;
  rows::TableSpec spec_;
  rows::TableOptions::Values values_;
  std::set<std::string> removed_;
  std::vector<SqlError> errors_;
};

std::vector<SqlError> key_problems(const syntax::Statement& create, const rows::TableConnectors& connectors) {
  const CatalogEntry table{.name = create.name.back()};
  std::vector<syntax::Option> options = create.table.options;
  std::erase_if(options, [](const syntax::Option& option) { return option.key.text.starts_with("fields."); });  // these name columns
  std::vector<SqlError> errors = TableProbe(table, options, connectors).run(std::nullopt, table.name.location);
  std::erase_if(errors, [&](const SqlError& error) { return error.location().begin == table.name.location.begin; });
  return errors;
}

}  // namespace

bool names_connector(const syntax::TableDefinition& table) {
  return std::ranges::any_of(table.options,
                             [](const auto& option) { return option.key.text == "connector" || option.key.text == "connector.type"; });
}

std::vector<SqlError> table_problems(const CatalogEntry& table, const References::Table& use, const rows::TableConnectors& connectors) {
  std::vector<syntax::Option> options = table.table.options;
  for (const syntax::Hint& hint : *use.hints) {
    if (hint.name.text == "OPTIONS") options.insert(options.end(), hint.options.begin(), hint.options.end());
  }
  return TableProbe(table, std::move(options), connectors).run(use.access, location_of(*use.path));
}

std::vector<SqlError> definition_problems(const syntax::Statement& create, const rows::TableConnectors& connectors) {
  if (!names_connector(create.table)) return {};
  if (create.table.columns.empty() || create.query || !create.like.empty()) return key_problems(create, connectors);
  try {
    const CatalogEntry table{.name = create.name.back(), .table = checked_definition(create.table)};
    auto reading = table_problems(table, {&create.name, &create.hints, TableAccess::Read}, connectors);
    const auto writing = table_problems(table, {&create.name, &create.hints, TableAccess::Write}, connectors);
    const auto is_one_way = [](const SqlError& error) { return error.is(error_codes::kOneWayConnector); };
    if (std::ranges::any_of(writing, is_one_way)) return reading;
    return std::ranges::any_of(reading, is_one_way) || writing.size() < reading.size() ? writing : reading;
  } catch (const SqlError&) {
    return key_problems(create, connectors);
  }
}

}  // namespace weir::sql

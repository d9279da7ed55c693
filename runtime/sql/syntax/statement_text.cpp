// Statements as SQL.
#include <weir/sql/syntax_text.hpp>

#include <array>

namespace weir::sql::syntax {
namespace {

std::string comment_text(const std::string& comment) { return comment.empty() ? "" : " COMMENT " + quoted_text(comment); }

/// The result begins with a space, or is empty.
std::string elements_text(const TableDefinition& table) {
  std::string text = clause_of(", ", table.columns);
  if (table.watermark) text += ", WATERMARK FOR " + text_of(table.watermark->column) + " AS " + text_of(table.watermark->value);
  if (!table.primary_key.empty()) text += table.key_name.text.empty() ? "," : ", CONSTRAINT " + text_of(table.key_name);
  text += clause_of(" PRIMARY KEY (", table.primary_key, ") NOT ENFORCED");
  return text.empty() ? text : " (" + text.substr(2) + ")";
}

/// `TEMPORARY TABLE IF EXISTS name`
std::string object_text(const Statement& s, const char* condition) {
  constexpr std::array<const char*, 6> kObjects = {"TABLE ", "VIEW ", "FUNCTION ", "DATABASE ", "CATALOG ", "MODEL "};
  return std::string(s.temporary ? "TEMPORARY " : "") + (s.system ? "SYSTEM " : "") + (s.materialized ? "MATERIALIZED " : "") +
         kObjects[static_cast<std::size_t>(s.object)] + (s.if_exists ? condition : "") + text_of(s.name);
}

std::string create_text(const Statement& s) {
  std::string text = (s.must_replace ? "REPLACE " : s.or_replace ? "CREATE OR REPLACE " : "CREATE ") + object_text(s, "IF NOT EXISTS ");
  if (s.kind == Statement::Kind::CreateFunction) {
    if (s.body) return text + "(" + list_of(s.table.columns) + ") AS " + text_of(*s.body);
    std::string files;
    for (const Name& file : s.columns)
      files.append(files.empty() ? " USING " : ", ")
          .append(s.language.text == "PYTHON" || s.language.text == "CPP" ? "ARTIFACT " : "JAR ")
          .append(quoted_text(file.text));
    return text + " AS " + quoted_text(s.argument.text) + (s.language.text.empty() ? "" : " LANGUAGE " + s.language.text) + files +
           clause_of(" WITH (", s.table.options, ")");
  }
  if (s.kind == Statement::Kind::CreateModel) {
    return text + clause_of(" INPUT (", s.model_inputs, ")") + clause_of(" OUTPUT (", s.table.columns, ")") +
           comment_text(s.table.comment) + clause_of(" WITH (", s.table.options, ")");
  }
  text += clause_of(" (", s.columns, ")") + elements_text(s.table) + comment_text(s.table.comment) +
          clause_of(" PARTITIONED BY (", s.table.partitioned_by, ")") + clause_of(" WITH (", s.table.options, ")");
  if (s.query) return text + " AS " + text_of(*s.query);
  if (s.like.empty()) return text;
  std::string rules;
  if (s.is_mirror()) {
    for (const LikeRule& rule : s.like_rules) rules += " " + rule.how.text + " TABLE " + quoted_text(rule.what.text);
    return text + " AS DATABASE " + text_of(s.like) + rules + text_of(s.hints);
  }
  for (const LikeRule& rule : s.like_rules) rules += " " + rule.how.text + " " + rule.what.text;
  return text + " LIKE " + text_of(s.like) + (rules.empty() ? "" : " (" + rules.substr(1) + ")");
}

std::string insert_text(const Statement& s) {
  std::string partition;
  for (const Item& item : s.partition) partition += ", " + text_of(item.alias) + " = " + text_of(item.value);
  return (s.overwrite ? "INSERT OVERWRITE " : "INSERT INTO ") + text_of(s.name) + text_of(s.hints) +
         (partition.empty() ? "" : " PARTITION (" + partition.substr(2) + ")") + clause_of(" (", s.columns, ")") + " " + text_of(*s.query) +
         (s.argument.text.empty() ? "" : " ON CONFLICT DO " + s.argument.text);
}

std::string show_text(const Statement& s) {
  std::string text = "SHOW " + s.argument.text;
  if (!s.name.empty()) text += (s.argument.text.starts_with("CREATE") ? " " : " FROM ") + text_of(s.name);
  if (!s.body) return text;
  const Expr& like = s.body->is_call("NOT") ? s.body->arguments[0] : *s.body;
  return text + (s.body->is_call("NOT") ? " NOT " : " ") + like.text + " " + text_of(like.arguments[0]);
}

}  // namespace

std::string text_of(const Column& column) {
  std::string text =
      text_of(column.name) + " " + (column.kind == Column::Kind::Computed ? "AS " + text_of(column.value) : text_of(column.type));
  if (column.kind == Column::Kind::Metadata) {
    text += " METADATA" + (column.metadata_key.text == column.name.text ? "" : " FROM " + quoted_text(column.metadata_key.text));
  }
  text += (column.is_virtual ? " VIRTUAL" : "") + comment_text(column.comment);
  if (!column.after) return text;
  return text + (column.after->text.empty() ? " FIRST" : " AFTER " + text_of(*column.after));
}

std::string text_of(const Statement& statement) {
  using Kind = Statement::Kind;
  const Statement& s = statement;
  const std::string alter = "ALTER " + object_text(s, "IF EXISTS ");
  std::string list;
  switch (s.kind) {
    case Kind::Select: return text_of(*s.query);
    case Kind::Insert: return insert_text(s);
    case Kind::StatementSet:
      for (const Statement& insert : s.statements) list += text_of(insert) + "; ";
      return "EXECUTE STATEMENT SET BEGIN " + list + "END";
    case Kind::Explain: return "EXPLAIN " + text_of(s.statements[0]);
    case Kind::CreateTable:
    case Kind::CreateView:
    case Kind::CreateFunction:
    case Kind::CreateModel:
    case Kind::CreateDatabase:
    case Kind::CreateCatalog: return create_text(s);
    case Kind::Drop: return "DROP " + object_text(s, "IF EXISTS ") + (s.cascade ? " CASCADE" : "");
    case Kind::Rename: return alter + " RENAME TO " + text_of(s.like);
    case Kind::SetOptions: return alter + " SET (" + list_of(s.table.options) + ")";
    case Kind::ResetOptions:
      for (const Name& key : s.columns) list += (list.empty() ? "" : ", ") + quoted_text(key.text);
      return alter + " RESET (" + list + ")";
    case Kind::AddToTable: return alter + " ADD" + elements_text(s.table);
    case Kind::ModifyTable: return alter + " MODIFY" + elements_text(s.table);
    case Kind::DropFromTable:
      if (!s.table.key_name.text.empty()) return alter + " DROP CONSTRAINT " + text_of(s.table.key_name);
      return alter + " DROP " + s.argument.text + clause_of("(", s.columns, ")");
    case Kind::RenameColumn: return alter + " RENAME " + text_of(s.columns[0]) + " TO " + text_of(s.columns[1]);
    case Kind::AlterView: return alter + " AS " + text_of(*s.query);
    case Kind::Use: return (s.object == Statement::Object::Catalog ? "USE CATALOG " : "USE ") + text_of(s.name);
    case Kind::Set: return "SET" + clause_of(" ", s.table.options);
    case Kind::Reset: return s.argument.text.empty() ? "RESET" : "RESET " + quoted_text(s.argument.text);
    case Kind::Show: return show_text(s);
    case Kind::Describe: return (s.object == Statement::Object::Model ? "DESCRIBE MODEL " : "DESCRIBE ") + text_of(s.name);
    case Kind::AddJar: return "ADD JAR " + quoted_text(s.argument.text);
    case Kind::RemoveJar: return "REMOVE JAR " + quoted_text(s.argument.text);
    case Kind::ExecuteView: return "EXECUTE MATERIALIZED VIEW " + text_of(s.name);
    case Kind::Ignored: return s.argument.text;
  }
  return "";
}

}  // namespace weir::sql::syntax

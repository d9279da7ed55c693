// The definition of a stored materialized view. Its header is in the syntax of scripts. Its query stays as it was written, because the
// header's setting 'dialect' decides how it is parsed:
//
//   definition := CREATE MATERIALIZED VIEW name [(columns)] [COMMENT text] [WITH (settings)] AS query
//
// A definition without that setting, as releases up to 0.21 stored it, follows Flink and has `$${NAME}` for the text `${NAME}`.
// The functions throw SqlError.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include <weir/sql/catalog.hpp>
#include <weir/sql/script_settings.hpp>
#include <weir/sql/token_cursor.hpp>

namespace weir::sql {

inline constexpr const char* kDialectSetting = "dialect";
inline constexpr const char* kFlinkDialect = "flink";
inline constexpr const char* kHttpDialect = "weir";  // of queries over HTTP
inline constexpr const char* kLegacyDialect = "legacy";
inline constexpr const char* kPostgresDialect = "postgres";

inline constexpr const char* kDataflowSetting = "dataflow";
inline constexpr const char* kSharedDataflow = "shared";
inline constexpr const char* kOwnDataflow = "own";

using ViewSettings = std::vector<syntax::Option>;

/// Returns an empty string if the setting is absent.
std::string setting_of(const ViewSettings& settings, std::string_view key);
void assign_setting(ViewSettings& settings, const syntax::Option& option);

/// Parses what follows MATERIALIZED VIEW in a CREATE, or in an ALTER if `view.must_replace` is set. The text of the query becomes
/// `view.argument`, and is not parsed.
void parse_view_header(TokenCursor& cursor, syntax::Statement& view);
/// Parses the header of a stored definition.
syntax::Statement parse_view_header(ScriptText& definition);
std::string text_of_view(const syntax::Statement& header);

/// Parses the query of a header, whose text it appends to `texts` under this name.
CatalogEntry entry_of_view(const syntax::Statement& header, std::deque<ScriptText>& texts, const std::string& text_name);
Placeholders placeholders_of_view(const ViewSettings& settings);
Grammar grammar_of_view(const ViewSettings& settings);

/// The result has no PostgresContext.
ScriptSettings script_settings_of(const ViewSettings& settings);
/// Returns the SET statements for the settings that apply to a whole job.
std::string job_settings_text(const ViewSettings& settings);
/// False if the view asks for a job of its own, or has a setting that would affect other views.
bool may_share_job(const ViewSettings& settings);
/// Whether it joins other views unasked. The views of releases up to 0.21 do not.
bool joins_dataflow(const ViewSettings& settings);

}  // namespace weir::sql

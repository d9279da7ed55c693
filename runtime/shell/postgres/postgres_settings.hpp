// The statements that concern a session and read no view: BEGIN, SET and the like.
#pragma once

#include <optional>
#include <string>

#include <weir/rows/view_rows.hpp>
#include <weir/sql/view_query.hpp>

namespace weir::shell {

struct SessionSettings {
  sql::Reading reading = sql::Reading::Checkpoint;  // 'read'
  Duration time_limit = rows::kLongestQuery;        // statement_timeout
};

/// The tag with which the protocol reports such a statement; empty for a query.
std::optional<std::string> session_tag(const std::string& statement);

/// What the settings are after such a statement. Throws Failure for one that asks for other rows than Weir gives.
SessionSettings settings_after(const std::string& statement, SessionSettings settings, const SessionSettings& at_start);

}  // namespace weir::shell

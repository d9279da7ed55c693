// Hints for Flink users about what to use in place of a feature that Weir lacks. An empty result means that there is no hint.
#pragma once

#include <string>
#include <string_view>

namespace weir::sql {

/// `keywords` are those that begin the statement, in capitals.
std::string alternative_to_statement(std::string_view keywords);
std::string alternative_to_catalog(std::string_view type);

}  // namespace weir::sql

// The formats behind make_format(). Each gets its options without their prefix.
#pragma once

#include <weir/tables/table_format.hpp>

namespace weir::rows {

OptionRules json_format_options();
TableFormatPtr json_format(const TableOptions& options);

OptionRules debezium_format_options();
TableFormatPtr debezium_format(const TableOptions& options);

/// The options of both Canal and Maxwell.
OptionRules mysql_changelog_options();
TableFormatPtr canal_format(const TableOptions& options);
TableFormatPtr maxwell_format(const TableOptions& options);

OptionRules csv_format_options();
TableFormatPtr csv_format(const TableOptions& options);

OptionRules raw_format_options();
TableFormatPtr raw_format(const TableOptions& options);

}  // namespace weir::rows

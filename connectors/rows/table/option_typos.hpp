// Any key is a valid table property, and any text is a valid path, so a typo in them cannot be an error. These functions recognize likely
// typos, and return the text of a notice.
#pragma once

#include <weir/tables/table_options.hpp>

namespace weir::rows {

/// For a property in a catalog that the connector does not receive, although it matches or nearly matches one of its options.
std::optional<std::string> unused_property(const std::string& key, const OptionRules& rules);
/// For a path such as s3:/bucket, which names a local directory.
std::optional<std::string> misspelled_url(std::string_view path);
/// For the paths and properties among a connector's options.
std::vector<OptionNotice> likely_typos(const TableOptions& options, const OptionRules& rules);

}  // namespace weir::rows

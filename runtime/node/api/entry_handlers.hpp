// The leader's side of the stored entries and the catalog. Only nodes can reach these paths, and their bodies are not JSON:
//
//   GET  entries   the caller's revision, in decimal  ->  the encoded entries, or 204 if the caller has them
//   POST entries   an encoded ChangeEntries           ->  the encoded entries
//   GET  catalog                                      ->  a list of links (graph/catalog_links.hpp)
#pragma once

#include <weir/node/api_handlers.hpp>

namespace weir {

inline constexpr const char* kEntriesPath = "/internal/entries";
inline constexpr const char* kCatalogLinksPath = "/internal/catalog";
inline constexpr const char* kEntriesNeedUpgrade = "the catalog and named tokens require Weir 0.18 or later on every node, but ";

namespace handlers {
LeaderHandler get_entries, change_entries, get_catalog_links;
}

}  // namespace weir

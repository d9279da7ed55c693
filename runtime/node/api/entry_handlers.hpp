// The leader's side of the stored entries and the catalog. Only nodes can reach these paths, and their bodies are not JSON:
//
//   GET  entries   the caller's revision, in decimal  ->  the encoded entries, or 204 if the caller has them
//   POST entries   an encoded ChangeEntries           ->  the encoded entries
//   POST drops     an encoded DropObjects             ->  the encoded entries, or 404 if a node may not know that command
//   GET  catalog                                      ->  a list of links (graph/catalog_links.hpp)
#pragma once

#include <weir/node/api_handlers.hpp>

namespace weir {

inline constexpr const char* kEntriesPath = "/internal/entries";
inline constexpr const char* kDropsPath = "/internal/drops";
inline constexpr const char* kCatalogLinksPath = "/internal/catalog";
inline constexpr const char* kEntriesNeedUpgrade = "the catalog and named tokens require Weir 0.18 or later on every node, but ";

namespace handlers {
LeaderHandler get_entries, change_entries, drop_objects, get_catalog_links;
}

}  // namespace weir

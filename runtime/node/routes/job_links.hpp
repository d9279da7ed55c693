// Copies the catalog links of a script's bundle into the hidden option of its job, where the replicated state checks them
// (coordination/catalog_rules.hpp). A cluster that may still contain nodes of Weir 0.17 gets no links until a job needs them.
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include <weir/node/entry_store.hpp>

namespace weir {

/// Returns the options to add to a submission or an upgrade with this bundle. `entries` may be null.
Result<std::map<std::string, std::string>, EntryError> link_options(const std::filesystem::path& bundle, EntryStore* entries);

}  // namespace weir

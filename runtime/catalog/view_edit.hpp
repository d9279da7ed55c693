// A CREATE, ALTER or DROP of a stored materialized view that has been planned, but has not taken effect. A value.
#pragma once

#include <map>
#include <string>
#include <vector>

#include <weir/graph/catalog_links.hpp>

namespace weir::shell {

struct ViewEdit {
  CatalogObject view;               // with its new definition, which is empty for a DROP
  std::string old_definition = {};  // empty for a new view

  // These are as in sql::DefinitionPlan.
  std::map<std::string, std::string> settings = {};
  std::string script = {};
  std::vector<std::string> query_notices = {};
  bool reads_topic = false;

  bool creates() const { return old_definition.empty(); }
  bool drops() const { return view.definition.empty(); }
};

using ViewEdits = std::vector<ViewEdit>;

}  // namespace weir::shell

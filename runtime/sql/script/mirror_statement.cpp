#include <weir/sql/mirror_statement.hpp>

#include <algorithm>

#include <weir/sql/external_catalog.hpp>
#include <weir/tables/mirror_graph.hpp>

namespace weir::sql {
namespace {

rows::MirrorSpec::Side mirror_side(const syntax::Path& path, const std::vector<syntax::Option>& options, const Catalog& catalog) {
  if (path.size() > 2) throw SqlError(location_of(path), "expected a database or catalog.database here");
  rows::MirrorSpec::Side side{path.size() == 2 ? path[0].text : catalog.current().catalog, path.back().text, std::nullopt, {}};
  for (const auto& [key, value] : options) side.options.set(key.text, value.text);
  return side;
}

std::vector<syntax::Option> capture_options_of(const syntax::Statement& create) {
  std::vector<syntax::Option> options;
  for (const syntax::Hint& hint : create.hints) {
    if (hint.name.text != "OPTIONS") throw SqlError(hint.name.location, "a mirror takes only the hint OPTIONS");
    options.insert(options.end(), hint.options.begin(), hint.options.end());
  }
  return options;
}

rows::MirrorSpec mirror_spec_of(const syntax::Statement& create, const Catalog& catalog) {
  constexpr const char* kAnyTable = "mirror";
  rows::MirrorSpec spec{
      mirror_side(create.like, capture_options_of(create), catalog), mirror_side(create.name, create.table.options, catalog), {}, {}, {}};
  for (const auto& [how, pattern] : create.like_rules) {
    try {
      rows::check_table_pattern(pattern.text);
    } catch (const std::exception& error) {
      throw SqlError(pattern.location, error.what());
    }
    (how.text == "INCLUDING" ? spec.including : spec.excluding) = pattern.text;
  }
  const ExternalCatalog* const source = catalog.external(spec.source.catalog);
  if (source == nullptr || source->options().text("type") != "jdbc")
    throw SqlError(location_of(create.like),
                   "the source must be a database of a JDBC catalog; see CREATE CATALOG ... WITH ('type' = 'jdbc')");
  spec.source.connection = source->table_options(spec.source.database, kAnyTable);
  if (spec.target.options.has("connector")) {
    if (spec.target.options.text("connector") != "kafka")
      spec.target.options.refuse("connector", "must be 'kafka'; to mirror into a database, name one of a JDBC or Iceberg catalog instead");
    return spec;
  }
  const ExternalCatalog* const target = catalog.external(spec.target.catalog);
  if (target == nullptr)
    throw SqlError(location_of(create.name),
                   "the target must be a database of a JDBC or Iceberg catalog, or have WITH ('connector' = 'kafka', ...)");
  if (target->table_options(spec.target.database, kAnyTable).text("url") == spec.source.connection->text("url"))
    throw SqlError(location_of(create.name), "a database cannot be mirrored into itself");
  spec.target.connection = target->table_options(target->default_database(), kAnyTable);
  return spec;
}

Location location_of_mirror_option(const syntax::Statement& create, const std::string& key) {
  for (const auto& options : {create.table.options, capture_options_of(create)}) {
    const auto found = std::ranges::find(options, key, [](const syntax::Option& option) { return option.key.text; });
    if (found != options.end()) return found->key.location;
  }
  return create.location;
}

}  // namespace

PlannedMirror plan_mirror(const syntax::Statement& create, const Catalog& catalog, const Options* options, std::size_t number) {
  try {
    rows::MirrorSpec spec = mirror_spec_of(create, catalog);
    spec.live_option = "schema-change-behavior" + (number == 1 ? "" : "-" + std::to_string(number));
    rows::MirrorGraph made = rows::mirror_graph(spec, options != nullptr ? *options : Options());
    const std::string text = "Mirror into " + spec.target.name() + ", with the live option " + spec.live_option + "\n  Changes of " +
                             spec.source.name() + ", tables '" + spec.including + (spec.excluding.empty() ? "" : "' except '") +
                             spec.excluding + "'\n";
    PlannedMirror mirror{std::move(made.graph), text, {}, create.location};
    for (const auto& [option, message] : made.notices) mirror.notices.push_back({location_of_mirror_option(create, option), message});
    return mirror;
  } catch (const rows::TableError& error) {
    throw SqlError(location_of_mirror_option(create, error.about.option), error.what(), error.details());
  }
}

void append_mirror(PlannedJob& job, const PlannedMirror& mirror) {
  JobGraph& graph = job.graph;
  if (std::ranges::count(graph.nodes, mirror.graph.nodes.front().name, &GraphNode::name) > 0)
    throw SqlError(mirror.location, "the job already mirrors this source into this target; combine the patterns, as in 'a|b'");
  const auto first = static_cast<NodeId>(graph.nodes.size());
  graph.nodes.insert(graph.nodes.end(), mirror.graph.nodes.begin(), mirror.graph.nodes.end());
  for (GraphEdge edge : mirror.graph.edges) {
    edge.from += first;
    edge.to += first;
    graph.edges.push_back(std::move(edge));
  }
  job.text += mirror.text;
}

}  // namespace weir::sql

#include <weir/tables/mirror_graph.hpp>

#include <algorithm>
#include <array>
#include <mutex>

#include <weir/operators/sink.hpp>
#include <weir/rows/regex.hpp>
#include <weir/tables/database_sink.hpp>
#include <weir/tables/database_source.hpp>
#include <weir/tables/table_modules.hpp>

namespace weir::rows {
namespace {

Regex whole_table_pattern(const std::string& pattern) { return Regex("(?s)\\A(?:" + pattern + ")\\z"); }

databases::TableFilter mirrored_tables(const MirrorSpec& spec) {
  struct Patterns {
    explicit Patterns(const MirrorSpec& of) : including(whole_table_pattern(of.including)), excluding(whole_table_pattern(of.excluding)) {}

    Regex including;
    Regex excluding;
    std::mutex mutex;
  };
  return [patterns = std::make_shared<Patterns>(spec)](std::string_view schema, std::string_view name) {
    const std::string qualified = std::string(schema).append(".").append(name);
    const auto matches = [&](Regex& pattern) { return pattern.find(name) || (!schema.empty() && pattern.find(qualified)); };
    const std::scoped_lock lock(patterns->mutex);
    return matches(patterns->including) && !matches(patterns->excluding);
  };
}

bool is_iceberg_side(const MirrorSpec::Side& side) { return side.connection && side.connection->text("connector") == "iceberg"; }

/// The CDC connector of a database, or the connector kafka or iceberg. Its module has the entry points.
const OptionTable& connector_of_side(const MirrorSpec::Side& side) {
  const char* name = !side.connection                                                   ? "kafka"
                     : is_iceberg_side(side)                                            ? "iceberg"
                     : side.connection->required("url").starts_with("jdbc:postgresql:") ? "postgres-cdc"
                                                                                        : "mysql-cdc";
  return *find_option_table(OptionTable::Kind::Connector, name);
}

template <class Entry>
Entry& mirror_entry(const MirrorSpec::Side& side, std::string_view suffix) {
  const ConnectorFolder& folder = *connector_of_side(side).folder;
  return *reinterpret_cast<Entry*>(module_function(folder, suffix, "", "the connector for '" + side.name() + "'"));
}

TableOptions with_connector_rules(TableOptions connection) {
  const TableConnectors modules{.by_name = {}, .load = load_connector};
  return ConnectedTable({.name = "", .columns = {}, .options = std::move(connection)}, modules).spec().options;
}

/// The catalog and the statement take the place of the connector's options for the server and the table.
std::vector<OptionNotice> apply_capture_rules(MirrorSpec& spec) {
  constexpr std::array<std::string_view, 7> kReplaced{"hostname",      "port",        "username",  "password",
                                                      "database-name", "schema-name", "table-name"};
  const OptionTable& connector = connector_of_side(spec.source);
  OptionRules rules = connector.rules;
  std::erase_if(rules, [&](const OptionRule& rule) { return std::ranges::count(kReplaced, rule.key) > 0; });
  return spec.source.options.apply(std::move(rules), connector.name);
}

MirrorPolicy mirror_policy_of(const MirrorSpec& spec, const Options& job_options) {
  constexpr std::string_view kBehavior = "schema.change.behavior";
  const TableOptions& options = spec.target.options;
  if (options.is(kBehavior, "ignore"))
    options.refuse(kBehavior, "is not supported as 'ignore', which would lose the values of new columns; use 'lenient'");
  const auto behavior = options.is(kBehavior, "try_evolve") ? SchemaChangeBehavior::Evolve
                                                            : static_cast<SchemaChangeBehavior>(options.choice(kBehavior).value());
  MirrorPolicy policy{.schema_changes = {job_options, spec.live_option, behavior}};
  policy.table_errors = static_cast<TableErrors>(options.choice("table-errors").value());
  if (!spec.target.connection) return policy;
  policy.existing_rows = static_cast<ExistingRows>(options.choice("sink.existing-rows").value());
  policy.invalid_values = static_cast<InvalidValues>(options.choice("sink.invalid-values").value());
  if (options.is("sink.truncated-rows", "keep")) policy.truncated_rows = TruncatedRows::Keep;
  return policy;
}

MirrorSourceOptions mirror_source_options(const MirrorSpec::Side& target, const DatabaseWrite& write) {
  const TableOptions& options = target.options;
  MirrorSourceOptions source{.table_errors = write.policy.table_errors};
  if (target.connection) mirror_entry<DatabaseTargetEntry>(target, "database_target")(write, source);
  source.copy_wait = options.duration("copy.wait");
  if (!target.connection) return source;
  source.verify_every = options.duration("verify.interval");
  source.verify_repairs = options.enabled("verify.repair");
  source.verified_rows_per_s = static_cast<double>(options.integer("verify.rows-per-second").value());
  if (source.verify_repairs && !source.verify_every) options.refuse("verify.repair", "needs 'verify.interval'");
  return source;
}

GraphNode mirror_sink_node(const MirrorSpec::Side& target, const DatabaseWrite& write) {
  MirrorFactory factory;
  mirror_entry<DatabaseSinkEntry>(target, "database_sink")(write, factory);
  GraphNode node;
  node.kind = GraphNode::Kind::Sink;
  node.make = [factory] { return std::make_unique<WriteSink<DatabaseChange>>(factory()); };
  node.starts_task = true;
  node.commit_group = "";
  return node;
}

}  // namespace

void check_table_pattern(const std::string& pattern) {
  if (!Regex(pattern).is_valid() || !whole_table_pattern(pattern).is_valid())
    throw TableError("this is not a valid regular expression; write 'orders|customers' or 'order_.*', for example");
}

MirrorGraph mirror_graph(MirrorSpec spec, const Options& job_options) {
  MirrorGraph made{.graph = {}, .notices = apply_capture_rules(spec)};
  const char* const group = !spec.target.connection ? "mirror-kafka" : is_iceberg_side(spec.target) ? "mirror-iceberg" : "mirror-database";
  for (OptionNotice& notice : spec.target.options.apply(option_group(group), "mirror")) made.notices.push_back(std::move(notice));

  const MirrorSpec::Side& target = spec.target;
  const DatabaseWrite write{target.connection ? with_connector_rules(*target.connection) : TableOptions(), target.database, target.options,
                            mirror_policy_of(spec, job_options)};
  GraphNode source;
  const DatabaseScan scan{with_connector_rules(spec.source.connection.value()), spec.source.database, spec.source.options,
                          mirrored_tables(spec), mirror_source_options(target, write)};
  mirror_entry<DatabaseSourceEntry>(spec.source, "database_source")(scan, source);
  source.transactional = true;
  GraphNode sink = mirror_sink_node(target, write);
  const std::string name = spec.source.name() + "-to-" + spec.target.name();
  source.name = name + "/source";
  sink.name = name + "/sink";
  made.graph.nodes = {std::move(source), std::move(sink)};
  for (GraphNode& node : made.graph.nodes) node.parallelism = node.most_parallelism = 1;
  made.graph.edges.push_back({.from = 0, .to = 1, .routing = forward_routing(), .type = &record_type<DatabaseChange>()});
  return made;
}

}  // namespace weir::rows

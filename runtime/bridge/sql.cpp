#include <weir/bridge/sql.hpp>

#include <weir/base/text.hpp>
#include <weir/bridge/pipeline_script.hpp>
#include <weir/rows/record_types.hpp>
#include <weir/sql/syntax_text.hpp>

namespace weir {
namespace {

using sql::syntax::quoted_name;

bridge::PipelineScript& script_of(JobGraph& graph) {
  if (!graph.script) graph.script = std::make_shared<bridge::PipelineScript>();
  return dynamic_cast<bridge::PipelineScript&>(*graph.script);
}

std::string table_definition(const std::string& name, const ValueType& row, const SqlTableOptions& options) {
  rows::Fields columns = rows::columns_of_record(row);
  if (!options.event_time.empty()) {
    const rows::Field time{options.event_time, rows::scalar_type_of(Kind::Time, {})};
    const auto field = std::ranges::find(columns, time.name, &rows::Field::name);
    if (field == columns.end()) columns.push_back(time);
    else if (field->type.is_timestamp()) *field = time;
    else throw Failure("table '" + name + "': field '" + time.name + "' is not a time; give event_time the name of a new column instead");
  }
  auto items = mapped(columns, [](const rows::Field& column) { return quoted_name(column.name) + " " + rows::to_text(column.type); });
  if (!options.event_time.empty()) items.push_back("WATERMARK FOR " + quoted_name(options.event_time) + " AS SOURCE_WATERMARK()");
  if (!options.primary_key.empty())
    items.push_back("PRIMARY KEY (" + joined(mapped(options.primary_key, quoted_name), ", ") + ") NOT ENFORCED");
  return "CREATE TEMPORARY TABLE " + quoted_name(name) + " (" + joined(items, ", ") + ")";
}

}  // namespace

Sql::Sql(JobGraph& graph) : SqlFunctions(script_of(graph).functions()), graph_(&graph) {}

void Sql::execute(const std::string& statements) { script_of(*graph_).append(statements); }

void Sql::add_table(const std::string& name, const StreamBase& stream, const detail::BridgedType& type, const SqlTableOptions& options) {
  if (!options.event_time.empty()) require_event_time(stream, "table '" + name + "'");
  if (!options.primary_key.empty() && !type.is_changelog)
    throw Failure("table '" + name + "': only a stream of Change<T> can have a primary key");
  execute(table_definition(name, *type.row, options) + " WITH ('connector' = 'stream'" +
          (type.is_changelog ? ", 'changelog' = 'true')" : ")"));
  const GraphEdge edge{.from = stream.node(), .port = stream.port(), .routing = stream.routing(), .type = type.batches};
  script_of(*graph_).streams().add_input({name, type, options.event_time}, edge, graph_->nodes[stream.node()]);
}

NodeId Sql::add_query(const std::string& name, const std::string& select, const detail::BridgedType& type, const SqlQueryOptions& options) {
  if (name.empty()) throw Failure("a query has no name; name it: sql.query<T>(\"name\", \"SELECT ...\")");
  execute("CREATE TABLE " + quoted_name(name) + " WITH ('connector' = 'stream') AS\n" + select);
  const NodeId node = add_node(*graph_, GraphNode::Kind::Operator, "query", {name}, {});
  graph_->nodes[node].times = options.event_time.empty() ? GraphNode::Times::None : GraphNode::Times::Given;
  script_of(*graph_).streams().add_output({name, type, options.event_time}, node);
  return node;
}

}  // namespace weir

#include <weir/bridge/stream_connector.hpp>

#include <weir/sql/job_relations.hpp>
#include <weir/sql/sink.hpp>

namespace weir::bridge {
namespace {

/// Takes the place of a node's factory until splice(). The script of an earlier version is planned without its streams, and never runs.
template <class TablePlan>
struct PlannedEnd {
  rows::TableSpec table;
  TablePlan plan;
  std::unique_ptr<Operator> operator()() const { throw PermanentFailure("this query cannot read the stream '" + table.name + "'"); }
};

/// Operators that were added behind a query did not know its parallelism. Rebalancing would reorder its changes.
void pass_parallelism_on(JobGraph& graph, NodeId from) {
  for (const GraphEdge& edge : graph.edges) {
    GraphNode& reader = graph.nodes[edge.to];
    if (edge.from != from || edge.routing.kind != Routing::Kind::Forward || !graph.nodes[from].parallelism || reader.parallelism) continue;
    if (std::ranges::count(graph.edges, edge.to, &GraphEdge::to) > 1) continue;
    reader.parallelism = graph.nodes[from].parallelism;
    if (!reader.most_parallelism) reader.most_parallelism = graph.nodes[from].most_parallelism;
    pass_parallelism_on(graph, edge.to);
  }
}

}  // namespace

void StreamConnector::require_free(const std::string& name) const {
  if (inputs_.contains(name) || outputs_.contains(name)) throw Failure("two tables or queries have the name '" + name + "'");
}

void StreamConnector::add_input(const BridgedStream& stream, const GraphEdge& edge, const GraphNode& sender) {
  require_free(stream.name);
  inputs_.emplace(stream.name, Input{stream, edge, edge.routing.kind == Routing::Kind::Forward ? sender.parallelism : std::nullopt});
}

void StreamConnector::add_output(const BridgedStream& stream, NodeId node) {
  require_free(stream.name);
  outputs_.emplace(stream.name, Output{stream, node});
}

rows::SourceProperties StreamConnector::reading(const rows::TableSpec& table) const {
  if (!table.primary_key.empty()) return {.changes = rows::RowChanges::Upserts, .is_stream = true};
  return {.changes = table.options.enabled("changelog") ? rows::RowChanges::Changes : rows::RowChanges::Appends, .is_stream = true};
}

GraphNode StreamConnector::source(const rows::TableSpec& table, const rows::ReadPlan& plan) const {
  const auto input = inputs_.find(table.name);
  return {.name = {},
          .kind = GraphNode::Kind::Source,
          .parallelism = input == inputs_.end() ? std::nullopt : input->second.parallelism,
          .make = PlannedEnd<rows::ReadPlan>{table, plan}};
}

GraphNode StreamConnector::sink(const rows::TableSpec& table, const rows::WritePlan& plan) const {
  return {.name = plan.name, .kind = GraphNode::Kind::Sink, .parallelism = {}, .make = PlannedEnd<rows::WritePlan>{table, plan}};
}

NodeId StreamConnector::place(GraphNode node, JobGraph& pipeline) const {
  if (const auto* written = node.make.target<PlannedEnd<rows::WritePlan>>()) {
    const auto output = outputs_.find(written->table.name);
    if (output == outputs_.end() || pipeline.nodes[output->second.node].make)
      throw Failure("INSERT cannot write to the stream '" + written->table.name + "'; use query() to get the rows as a stream");
    GraphNode& query = pipeline.nodes[output->second.node];
    query.make = rows_to_records(output->second.stream, written->plan);
    query.parallelism = node.parallelism;
    query.most_parallelism = node.most_parallelism;
    query.times = GraphNode::Times::Passed;
    query.accumulates = false;
    return output->second.node;
  }
  const auto id = static_cast<NodeId>(pipeline.nodes.size());
  if (const auto* read = node.make.target<PlannedEnd<rows::ReadPlan>>()) {
    const auto input = inputs_.find(read->table.name);
    if (input == inputs_.end()) throw Failure("'" + read->table.name + "' was not declared by table(); to reuse a query, make it a view");
    GraphEdge& edge = pipeline.edges.emplace_back(input->second.edge);
    edge.to = id;
    edge.inherits_key_order = input->second.stream.type.is_changelog && edge.routing.kind == Routing::Kind::Forward;
    node.make = records_to_rows(input->second.stream, read->table, read->plan);
    node.kind = GraphNode::Kind::Operator;
    node.name += "/rows";
  }
  node.rereadable = node.rereadable && !node.reads.empty();  // the source of a server would commit its offsets in a shadow run
  pipeline.nodes.push_back(std::move(node));
  return id;
}

void StreamConnector::check_event_times(const sql::PlannedJob& job) const {
  for (const sql::RelationPtr& sink : job.relations->sinks) {
    const auto output = outputs_.find(dynamic_cast<const sql::Sink&>(*sink).name());
    if (output == outputs_.end() || output->second.stream.event_time.empty()) continue;
    const std::string& name = output->second.stream.event_time;
    const rows::Fields& columns = dynamic_cast<const sql::Sink&>(*sink).table().fields;
    const auto index = static_cast<std::size_t>(std::ranges::find(columns, name, &rows::Field::name) - columns.begin());
    if (index == columns.size() || sink->input().columns()[index].time != sql::TimeKind::Event ||
        columns[index].type.storage() != rows::Storage::Int64)
      throw Failure("query '" + output->first + "': '" + name +
                    "' is not an event-time attribute of its result; select a column with a watermark, or window_time");
  }
}

void StreamConnector::splice(JobGraph planned, const sql::PlannedJob& job, JobGraph& pipeline) const {
  check_event_times(job);
  std::vector<NodeId> ids;
  ids.reserve(planned.nodes.size());
  for (GraphNode& node : planned.nodes) ids.push_back(place(std::move(node), pipeline));
  for (GraphEdge& edge : planned.edges) {
    edge.from = ids[edge.from];
    edge.to = ids[edge.to];
    pipeline.edges.push_back(std::move(edge));
  }
  for (const auto& [name, input] : inputs_) {
    if (std::ranges::count(pipeline.edges, input.edge.from, &GraphEdge::from) == 0)
      throw Failure("no statement reads the table '" + name + "', and its stream has no other consumer");
  }
  for (const auto& [name, output] : outputs_) pass_parallelism_on(pipeline, output.node);
  if (planned.whole_transactions != WholeTransactions::Auto) pipeline.whole_transactions = planned.whole_transactions;
}

}  // namespace weir::bridge

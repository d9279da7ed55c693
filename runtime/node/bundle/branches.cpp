#include <weir/node/branches.hpp>

#include <algorithm>
#include <filesystem>

#include <weir/base/address.hpp>
#include <weir/connectors/batch_json.hpp>
#include <weir/connectors/row_file.hpp>
#include <weir/connectors/socket_sink.hpp>
#include <weir/node/output_files.hpp>
#include <weir/operators/sink.hpp>

namespace weir {
namespace {

constexpr std::string_view kTcp = "tcp://";

class AsJson final : public ContextOperator {
 public:
  void process(BatchPtr batch, std::uint32_t) override {
    auto lines = std::make_unique<Batch<std::string>>();
    lines->records.own() = json_of_batch(*batch, batch->size());
    lines->times = std::move(batch->times);
    context().emit(0, std::move(lines));
  }
};

class Drop final : public ContextOperator {
 public:
  void process(BatchPtr, std::uint32_t) override {}
};

/// The branch is a task of its own, so that the stream's tasks stay what they are.
void attach(JobGraph& graph, const std::string& sink, const std::string& stream) {
  const auto is_stream = [&](const GraphEdge& edge) { return edge.port == 0 && graph.nodes[edge.from].name == stream; };
  const auto read = std::ranges::find_if(graph.edges, is_stream);
  if (read == graph.edges.end()) throw Failure("the job has no stream '" + stream + "' for " + sink + "; detach it or change the stream");
  GraphEdge edge{.from = read->from, .routing = global_routing(), .type = read->type};
  edge.to = add_node(graph, GraphNode::Kind::Operator, "json", {.name = "JSON for " + sink, .parallelism = 1},
                     [] { return std::make_unique<AsJson>(); });
  graph.edges.push_back(edge);
  const Stream<std::string> lines(graph, edge.to, 0);
  if (!sink.starts_with(kTcp)) return lines.sink(sink, RowFile{sink, RowFormat::Text});
  const Address to = parse_address(sink.substr(kTcp.size())).or_throw();
  lines.sink(sink, SocketSink{.host = to.host, .port = to.port, .format = RowFormat::Text, .while_away = WhileAway::Drop},
             {.parallelism = 1});
}

}  // namespace

Result<void> check_new_branch(const std::string& sink) {
  if (sink.starts_with(kTcp)) {
    const auto address = parse_address(sink.substr(kTcp.size()));
    return address ? Result<void>() : address.error();
  }
  const std::filesystem::path file(sink);
  if (!file.is_absolute() || !file.has_filename())
    return Error{"a sink must be the absolute path of a file, or tcp://HOST:PORT, not '" + sink + "'"};
  std::error_code ignored;  // the sink finds out
  if (std::filesystem::exists(file, ignored)) return Error{sink + " already exists; specify a file that does not exist yet"};
  return {};
}

Plan replanned(const Plan& first, const PlanOptions& options, const std::map<std::string, std::string>& branches) {
  JobGraph graph = first.written();
  for (const auto& [sink, stream] : branches) attach(graph, sink, stream);
  if (!branches.empty()) output_files(graph);  // refuses those that the job reads or writes itself
  Plan plan = Plan::make(std::move(graph), options);
  plan.live = first.live;
  plan.state = first.state;
  return plan;
}

void make_shadow(JobGraph& graph) {
  for (GraphNode& node : graph.nodes) {
    if (node.kind == GraphNode::Kind::Source && !node.rereadable && node.reads.empty()) {
      throw Failure("a shadow run would take records of source '" + node.name + "' away from the job; upgrade without --shadow");
    }
    if (node.kind == GraphNode::Kind::Sink) node.make = [] { return std::make_unique<Drop>(); };
  }
}

JsonOfBatch json_of_taps() { return json_of_batch; }

}  // namespace weir

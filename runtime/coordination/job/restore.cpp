#include <weir/coordination/restore.hpp>

#include <algorithm>
#include <charconv>
#include <memory>
#include <optional>
#include <set>

#include <weir/coordination/deal_rows.hpp>
#include <weir/coordination/shared_source_state.hpp>
#include <weir/dataflow/backfill_names.hpp>
#include <weir/dataflow/fragments.hpp>
#include <weir/dataflow/in_flight.hpp>
#include <weir/dataflow/state_effects.hpp>
#include <weir/graph/inserted_operators.hpp>
#include <weir/graph/key_order.hpp>
#include <weir/graph/trial_sinks.hpp>
#include <weir/state/annotations.hpp>
#include <weir/state/replicated_table.hpp>

namespace weir {
namespace {

StateChunk copy(const StateChunk& chunk) { return {chunk.table, chunk.kind, chunk.schema, chunk.block.copy()}; }

/// "in:<edge>:<sender>:<receiver>" taken apart.
struct ChannelLabel {
  enum class Place : std::uint8_t { Dealt, Receiver, Sender };  // oldest first
  Place place = Place::Receiver;
  std::string edge;
  std::uint32_t sender = 0;
  std::uint32_t receiver = 0;
};

std::optional<ChannelLabel> parse_label(std::string_view text) {
  const auto take_number = [&]() -> std::optional<std::uint32_t> {
    const std::size_t colon = text.rfind(':');
    if (colon == std::string_view::npos) return std::nullopt;
    std::uint32_t number = 0;
    const auto digits = text.substr(colon + 1);
    if (std::from_chars(digits.data(), digits.data() + digits.size(), number).ec != std::errc{}) return std::nullopt;
    text = text.substr(0, colon);
    return number;
  };
  ChannelLabel label;
  const auto receiver = take_number();
  const auto sender = take_number();
  if (!receiver || !sender) return std::nullopt;
  label.receiver = *receiver;
  label.sender = *sender;
  if (text.starts_with("dealt:")) label.place = ChannelLabel::Place::Dealt;
  else if (text.starts_with("out:")) label.place = ChannelLabel::Place::Sender;
  else if (!text.starts_with("in:")) return std::nullopt;
  label.edge = text.substr(text.find(':') + 1);
  return label;
}

bool has_records_of_unknown_keys(const StoredTask& task) {
  return std::ranges::any_of(task.chunks, [&](const StateChunk& chunk) {
    return chunk.block.rows > 0 &&
           std::ranges::count(task.chunks, annotation_name(kUnknownKeysSubject + chunk.table), &StateChunk::table) > 0;
  });
}

void add_fragment(BatchPtr fragment, std::vector<Element>& batches) {
  AnyBatch* last = batches.empty() ? nullptr : std::get<BatchPtr>(batches.back()).get();
  if (last != nullptr && last->size() < kFragmentRecords && can_merge(*last, *fragment)) merge_batch(*fragment, *last);
  else batches.emplace_back(std::move(fragment));
}

class Restorer {
 public:
  Restorer(const Plan& plan, const StoredJob& stored, const SharedSourceState& sources)
      : plan_(plan), stored_(stored), sources_(sources), unchanged_(same_parallelism()), tasks_(plan.tasks.size()) {}

  std::vector<RestoredTask> run() {
    check();
    for (const PlanEdge& edge : plan_.edges) check_key_order(edge);
    for (std::uint32_t number = 0; number < plan_.tasks.size(); ++number) {
      const TaskWiring& wiring = plan_.tasks[number];
      tasks_[number].inputs.resize(wiring.senders.size());
      tasks_[number].dealt.resize(wiring.senders.size());
      for (const NodeId node : plan_.vertices[wiring.vertex].nodes) tasks_[number].nodes.push_back(state_of(node, wiring));
    }
    using enum ChannelLabel::Place;
    for (const ChannelLabel::Place place : {Dealt, Receiver, Sender}) restore_in_flight(place);
    return std::move(tasks_);
  }

 private:
  void check() const {
    for (const auto& [name, op] : stored_.operators) refuse_state_of_trial(name, plan_.graph);
    if (!stored_.operators.empty() && stored_.key_groups != plan_.options.key_groups) {
      throw Failure("the checkpoint has " + std::to_string(stored_.key_groups) + " key groups and the job " +
                    std::to_string(plan_.options.key_groups) + "; a job's number of key groups cannot be changed");
    }
    const std::set<std::string> names = node_names(plan_.graph);
    for (const auto& [name, op] : stored_.operators) {
      const bool has_state = std::any_of(op.tasks.begin(), op.tasks.end(), [](const StoredTask& task) {
        return std::any_of(task.chunks.begin(), task.chunks.end(), [](const StateChunk& chunk) {
          return chunk.kind != ChunkKind::InFlight && chunk.table != kTaskTable && !is_annotation(chunk.table) && chunk.block.rows > 0;
        });
      });
      if (has_state && !names.contains(name) && !dropped(name) && !sources_.was_shared(name) && backfill::change_of(name) == 0) {
        throw Failure(std::string("the checkpoint has state of an operator '")
                          .append(name)
                          .append("' that the job lacks; give an operator that name, or drop the state with --drop-state '")
                          .append(name)
                          .append("'"),
                      unclaimed_state_details(name));
      }
    }
  }

  /// See key_order.hpp. A single task gets all records, in the order of each earlier task.
  void check_key_order(const PlanEdge& edge) const {
    const GraphEdge& input = plan_.graph_edge(edge);
    if (!feeds_calls_of_unknown_keys(plan_.graph, input)) return;
    const std::uint32_t before = old_parallelism(input.to);
    const std::uint32_t now = plan_.vertices[edge.to].parallelism;
    const std::string& name = plan_.graph.nodes[input.to].name;
    if (before == 0 || now == before || now == 1 || std::ranges::none_of(stored_.operators.at(name).tasks, has_records_of_unknown_keys))
      return;
    throw PermanentFailure("operator '" + name +
                           "' cannot be rescaled now: the checkpoint has pending calls whose records no longer contain their key, "
                           "so newer records could overtake them; keep its parallelism of " +
                           std::to_string(before) +
                           " until the calls are answered, call key_by(...).stream() directly before it, or set Order::Completion");
  }

  bool dropped(const std::string& name) const {
    const auto& all = plan_.options.drop_state;
    return std::find(all.begin(), all.end(), name) != all.end();
  }

  /// Whether every operator runs as the checkpoint's did: only then is what a single task knew of time still true.
  bool same_parallelism() const {
    if (stored_.operators.size() != plan_.graph.nodes.size()) return false;
    return std::all_of(plan_.vertices.begin(), plan_.vertices.end(), [&](const Vertex& vertex) {
      return std::all_of(vertex.nodes.begin(), vertex.nodes.end(),
                         [&](NodeId node) { return runs_as_before(node, static_cast<std::uint32_t>(&vertex - plan_.vertices.data())); });
    });
  }

  /// As many tasks, with the same keys.
  bool runs_as_before(NodeId node, std::uint32_t vertex) const {
    const KeyRanges ranges = plan_.ranges(vertex);
    if (old_parallelism(node) != ranges.tasks) return false;
    const StoredOperator& op = stored_.operators.at(plan_.graph.nodes[node].name);
    return !op.scattered && std::ranges::all_of(op.tasks, [&](const StoredTask& task) {
      return task.is_inherited || old_groups(op, task) == ranges.of(task.task);
    });
  }

  KeyGroupRange old_groups(const StoredOperator& op, const StoredTask& task) const {
    return task.groups.value_or(groups_of_task(task.task, op.parallelism, stored_.key_groups));
  }

  std::vector<StateChunk> state_of(NodeId node, const TaskWiring& wiring) {
    std::vector<StateChunk> chunks;
    const auto found = stored_.operators.find(sources_.stored_name(node));
    if (found == stored_.operators.end()) return chunks;
    const StoredOperator& op = found->second;
    const bool head = plan_.vertices[wiring.vertex].nodes.front() == node;
    const std::uint32_t parallelism = plan_.vertices[wiring.vertex].parallelism;
    const KeyRanges ranges = plan_.ranges(wiring.vertex);
    const KeyGroupRange mine = ranges.of(wiring.index);
    for (const StoredTask& task : op.tasks) {
      const KeyGroupRange theirs = old_groups(op, task);
      const bool overlaps = op.scattered || (theirs.first < mine.end && mine.first < theirs.end);
      for (const StateChunk& chunk : task.chunks) {
        if (chunk.kind == ChunkKind::InFlight) continue;
        if (chunk.table == kTaskTable && (!head || (unchanged_ && task.task != wiring.index))) continue;
        const bool keyed = is_keyed(chunk.kind) && !is_replicated(chunk.table);
        const bool kept = chunk.kind == ChunkKind::Split && op.parallelism == parallelism;
        if ((keyed && !overlaps) || (kept && task.task != wiring.index)) continue;
        if (keyed && (op.scattered || parallelism > op.parallelism)) {
          chunks.push_back(share_of(wiring.index, ranges, chunk));
          continue;
        }
        chunks.push_back(copy(chunk));
        if (kept) chunks.back().kind = ChunkKind::Own;
      }
    }
    return chunks;
  }

  /// What a new task gets of a chunk of which others get something too. To be asked for once.
  StateChunk share_of(std::uint32_t task, const KeyRanges& ranges, const StateChunk& chunk) {
    const auto [dealt, first] = dealt_.try_emplace(&chunk);
    if (first) dealt->second = deal_rows(chunk, ranges);
    return dealt->second.empty() ? copy(chunk) : std::move(dealt->second[task]);
  }

  void restore_in_flight(ChannelLabel::Place place) {
    for (const auto& [name, op] : stored_.operators) {
      for (const StoredTask& task : op.tasks) {
        for (const StateChunk& chunk : task.chunks) {
          if (chunk.kind != ChunkKind::InFlight || chunk.table == kInconsistentMark) continue;
          auto label = parse_label(chunk.table);
          if (!label) throw Failure("the checkpoint is corrupt: '" + chunk.table + "' names no channel");
          if (label->place != place) continue;
          label->edge = current_label(label->edge);
          restore_element(*label, chunk);
        }
      }
    }
  }

  std::string current_label(const std::string& stored) const {
    if (std::ranges::count(plan_.labels, stored) > 0) return stored;
    for (std::size_t edge = 0; edge < plan_.labels.size(); ++edge) {
      if (label_before_insertion(plan_, edge) == stored) return plan_.labels[edge];
    }
    return stored;
  }

  void restore_element(const ChannelLabel& label, const StateChunk& chunk) {
    if (!unchanged_ && is_watermark(chunk)) return;
    const auto found =
        std::find_if(plan_.edges.begin(), plan_.edges.end(), [&](const PlanEdge& edge) { return plan_.label(edge) == label.edge; });
    if (found == plan_.edges.end()) return restore_fused(label, chunk);
    const PlanEdge& edge = *found;
    const GraphEdge& graph_edge = plan_.graph_edge(edge);
    Element element = in_flight_element(chunk, *graph_edge.type);
    if (unchanged_ && label.place != ChannelLabel::Place::Dealt) {
      const ChannelEnd end = channel(edge, label.sender, label.receiver);
      tasks_[end.task].inputs[end.channel].push_back(std::move(element));
    } else if (runs_as_before(graph_edge.to, edge.to)) {
      deal(edge, label.receiver, take_batch(element));
    } else {
      reroute(edge, label.sender % plan_.vertices[edge.from].parallelism, take_batch(element));
    }
  }

  void deal(const PlanEdge& edge, std::uint32_t receiver, BatchPtr batch) {
    const ChannelEnd end = channel(edge, edge.one_to_one ? receiver : 0, receiver);
    tasks_[end.task].inputs[end.channel].emplace_back(std::move(batch));
    ++tasks_[end.task].dealt[end.channel];
  }

  /// The edge is inside a task now: its records go to the operator behind it.
  void restore_fused(const ChannelLabel& label, const StateChunk& chunk) {
    for (std::uint32_t i = 0; i < plan_.graph.edges.size(); ++i) {
      const GraphEdge& edge = plan_.graph.edges[i];
      if (plan_.label({i, 0, 0, true}) != label.edge) continue;
      for (std::uint32_t vertex = 0; vertex < plan_.vertices.size(); ++vertex) {
        if (std::ranges::count(plan_.vertices[vertex].nodes, edge.to) > 0) return give_to_chained(edge, vertex, label.sender, chunk);
      }
    }
    if (backfill::is_hidden_edge(label.edge)) return;  // its backfill was cancelled
    throw Failure("the checkpoint has records in flight on '" + label.edge +
                  "', which the job lacks; resume with the same job, or from a savepoint");
  }

  /// After a rescale, the records follow their key or their split, as the state of their operator and the later records do.
  void give_to_chained(const GraphEdge& edge, std::uint32_t vertex, std::uint32_t sender, const StateChunk& chunk) {
    const KeyRanges ranges = plan_.ranges(vertex);
    const std::vector<NodeId>& chain = plan_.vertices[vertex].nodes;
    const auto node = static_cast<std::size_t>(std::ranges::find(chain, edge.to) - chain.begin());
    const auto give = [&](std::uint64_t task, StateChunk part) {
      tasks_[plan_.first_task(vertex) + task % ranges.tasks].nodes[node].push_back(std::move(part));
    };
    if (is_watermark(chunk) || (!edge.key_routing && runs_as_before(edge.to, vertex))) return give(sender, copy(chunk));
    Element element = in_flight_element(chunk, *edge.type);
    const BatchPtr batch = take_batch(element);
    if (!edge.key_routing) return give(batch->origin.split_number.value_or(sender), copy(chunk));
    std::vector<std::uint32_t> targets;
    edge.key_routing->partitioner({1, ranges.tasks, ranges.groups, ranges.cuts})(0)->route(*batch, ranges.tasks, targets);
    std::vector<BatchPtr> parts(ranges.tasks);
    batch->type().scatter(*batch, targets, parts);
    for (std::uint32_t task = 0; task < ranges.tasks; ++task) {
      if (parts[task]->size() > 0) give(task, in_flight_chunk(chunk.table, std::move(parts[task])));
    }
  }

  void reroute(const PlanEdge& edge, std::uint32_t sender, BatchPtr batch) {
    const std::uint32_t receivers = plan_.vertices[edge.to].parallelism;
    const GraphEdge& graph_edge = plan_.graph_edge(edge);
    if (edge.one_to_one && !graph_edge.key_routing) {
      const auto receiver = static_cast<std::uint32_t>(batch->origin.split_number.value_or(sender) % receivers);
      return deal(edge, receiver, std::move(batch));
    }
    auto& partitioner = partitioners_[{&edge, sender}];
    if (!partitioner && edge.one_to_one)
      partitioner = graph_edge.key_routing->partitioner({1, receivers, plan_.options.key_groups, plan_.ranges(edge.to).cuts})(0);
    if (!partitioner) partitioner = graph_edge.routing.partitioner(plan_.shape(edge))(sender);
    if (partitioner->broadcasts()) {
      for (std::uint32_t receiver = 0; receiver < receivers; ++receiver) {
        deal(edge, receiver, batch->type().copy(*batch));
      }
      return;
    }
    if (const auto whole = partitioner->whole(receivers)) {
      return deal(edge, *whole, std::move(batch));
    }
    std::vector<std::uint32_t> targets;
    partitioner->route(*batch, receivers, targets);
    std::vector<BatchPtr> parts(receivers);
    batch->type().scatter(*batch, targets, parts);
    for (std::uint32_t receiver = 0; receiver < receivers; ++receiver) {
      if (parts[receiver]->size() > 0) deal(edge, receiver, std::move(parts[receiver]));
    }
  }

  std::uint32_t old_parallelism(NodeId node) const {
    const auto found = stored_.operators.find(plan_.graph.nodes[node].name);
    return found == stored_.operators.end() ? 0 : found->second.parallelism;
  }

  /// The receiving end.
  ChannelEnd channel(const PlanEdge& edge, std::uint32_t sender, std::uint32_t receiver) const {
    const auto number = static_cast<std::uint32_t>(&edge - plan_.edges.data());
    if (receiver < plan_.vertices[edge.to].parallelism &&
        (edge.one_to_one ? sender == receiver : sender < plan_.vertices[edge.from].parallelism)) {
      const TaskWiring& wiring = plan_.tasks[plan_.first_task(edge.from) + sender];
      const auto output = static_cast<std::size_t>(std::ranges::find(wiring.output_edges, number) - wiring.output_edges.begin());
      return wiring.receivers[output][edge.one_to_one ? 0 : receiver];
    }
    throw Failure("the checkpoint is corrupt: channel " + std::to_string(sender) + " to " + std::to_string(receiver) + " of '" +
                  plan_.label(edge) + "' does not exist");
  }

  const Plan& plan_;
  const StoredJob& stored_;
  const SharedSourceState& sources_;
  const bool unchanged_;
  std::vector<RestoredTask> tasks_;
  std::map<const StateChunk*, std::vector<StateChunk>> dealt_;                                      // by new task
  std::map<std::pair<const PlanEdge*, std::uint32_t>, std::unique_ptr<Partitioner>> partitioners_;  // by edge and sender
};

}  // namespace

void StoredJob::add(const std::string& operator_name, const PartReference& part, Columns rows) {
  std::vector<StoredTask>& tasks = operators.at(operator_name).tasks;
  StateChunk chunk{part.table, part.kind, part.schema, std::move(rows)};
  auto own = std::ranges::partition_point(tasks, &StoredTask::is_inherited);
  if (part.is_inherited) {
    if (own == tasks.begin() || std::prev(own)->groups != part.groups)
      own = std::next(tasks.insert(own, {part.chunk.task, {}, part.groups, true}));
    return std::prev(own)->chunks.push_back(owned_rows(chunk, {part.groups, key_groups}));
  }
  own = std::ranges::find(own, tasks.end(), part.chunk.task, &StoredTask::task);
  if (own == tasks.end()) own = tasks.insert(own, {part.chunk.task, {}, part.groups});
  own->chunks.push_back(std::move(chunk));
}

std::vector<RestoredTask> restore_tasks(const Plan& plan, const StoredJob& stored) {
  return restore_piece(plan, stored, SharedSourceState(plan.graph, stored));
}

std::vector<RestoredTask> restore_piece(const Plan& plan, const StoredJob& piece, const SharedSourceState& sources) {
  return Restorer(plan, piece, sources).run();
}

void combine_inputs(RestoredTask& restored, const TaskWiring& planned, const Wiring& wiring, std::uint32_t task) {
  const TaskWiring& wired = wiring.ends[task];
  auto inputs = std::exchange(restored.inputs, std::vector<std::vector<Element>>(wired.senders.size()));
  const auto repartitioned = std::exchange(restored.dealt, std::vector<std::size_t>(wired.senders.size()));
  const auto first_channel = [](const TaskWiring& of, std::uint32_t edge) {
    return static_cast<std::size_t>(std::ranges::lower_bound(of.input_edges, edge) - of.input_edges.begin());
  };
  for (std::size_t from = 0; from < inputs.size(); ++from) {
    if (inputs[from].empty()) continue;
    const std::size_t first = first_channel(wired, planned.input_edges[from]);
    if (!wiring.is_combiner(wired.senders[first].task)) {
      const std::size_t to = first + from - first_channel(planned, planned.input_edges[from]);
      restored.inputs[to] = std::move(inputs[from]);
      restored.dealt[to] = repartitioned[from];
      continue;
    }
    for (Element& element : inputs[from]) {
      if (is_batch(element)) add_fragment(take_batch(element), restored.inputs[first]);
    }
    restored.dealt[first] = restored.inputs[first].size();
  }
}

void restore_inputs(RestoredTask& restored, std::vector<TaskInput>& inputs) {
  for (std::size_t i = 0; i < restored.inputs.size(); ++i) {
    inputs[i].restored = std::move(restored.inputs[i]);
    inputs[i].dealt = restored.dealt[i];
  }
}

}  // namespace weir

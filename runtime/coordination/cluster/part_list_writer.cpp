#include <weir/coordination/part_list_writer.hpp>

#include <algorithm>
#include <utility>

#include <weir/dataflow/backfill_names.hpp>
#include <weir/state/part_list.hpp>

namespace weir {
namespace {

/// The leader reads the table names of unkeyed parts. Of in-flight records it only needs to know whether they belong to a backfill.
bool can_share_list(const PartReference& one, const PartReference& other) {
  if (one.kind != other.kind) return false;
  if (one.kind != ChunkKind::InFlight) return one.table == other.table;
  return backfill::is_hidden_edge(one.table) == backfill::is_hidden_edge(other.table);
}

}  // namespace

/// Builds the lists and the report of one checkpoint.
class PartListWriter::Builder {
 public:
  using Parts = std::vector<PartReference>;

  Builder(const PartListTerms& terms, std::size_t fanout, SnapshotMode mode) : terms_(terms), fanout_(fanout) {
    written_.stored.mode = mode;
  }

  /// Returns the runs that are open afterwards. A run continues exactly when PartChains keeps its table's chain.
  std::map<std::string, Run> add_operator(const Parts& parts, std::map<std::string, Run> runs) {
    std::map<std::string, Parts> tables;
    Parts unkeyed;
    for (const PartReference& part : parts)
      (is_keyed(part.kind) || is_chain_mark(part.kind) ? tables[part.table] : unkeyed).push_back(part);
    std::map<std::string, Run> open;
    const bool is_delta = written_.stored.mode == SnapshotMode::Delta;
    for (auto& [table, added] : tables) {
      auto earlier = runs.extract(table);
      const bool is_on_disk = std::ranges::any_of(added, is_chain_mark, &PartReference::kind);
      const bool continues = earlier && (is_on_disk ? std::ranges::count(added, ChunkKind::Continues, &PartReference::kind) > 0 : is_delta);
      Run run = continues ? std::move(earlier.mapped()) : Run();
      if (!is_on_disk) std::ranges::stable_partition(added, [](const PartReference& part) { return part.kind == ChunkKind::Tombstones; });
      run = add_table(std::move(run), added);
      open[table] = is_on_disk || continues ? std::move(run) : Run();  // the leader weighs a base in memory against its deltas
    }
    if (is_delta) open.merge(runs);
    add_unkeyed(unkeyed);
    return open;
  }

  Written finish() && { return std::move(written_); }

 private:
  Run add_table(Run run, const Parts& parts) {
    Parts added;
    for (const PartReference& part : parts) {
      if (is_keyed(part.kind)) {
        added.push_back(part);
        continue;
      }
      if (part.kind != ChunkKind::Continues) extended(std::exchange(run, {}), std::exchange(added, {}));
      report(part);
    }
    return extended(std::move(run), added);
  }

  void add_unkeyed(const Parts& parts) {
    for (auto first = parts.begin(); first != parts.end();) {
      const auto end = std::find_if(first, parts.end(), [&](const PartReference& part) { return !can_share_list(*first, part); });
      extended({}, {first, end});
      first = end;
    }
  }

  /// Appends parts to a run, and reports them or the run's new list.
  Run extended(Run run, std::span<const PartReference> added) {
    if (added.empty()) return run;
    if (run.levels.empty() && run.reported.size() + added.size() <= terms_.most_direct_parts) {
      for (const PartReference& part : added) report(run.reported.emplace_back(part));
      return run;
    }
    if (run.levels.empty()) run.levels.push_back(run.reported);
    run.levels.front().insert(run.levels.front().end(), added.begin(), added.end());
    Parts members;
    for (std::size_t level = 0; level < run.levels.size(); ++level) {
      const Parts entries = std::move(run.levels[level]);
      std::span<const PartReference> rest = entries;
      if (rest.size() > fanout_) run.levels.resize(std::max(run.levels.size(), level + 2));
      for (; rest.size() > fanout_; rest = rest.subspan(fanout_)) run.levels[level + 1].push_back(write_list(rest.first(fanout_)));
      run.levels[level].assign(rest.begin(), rest.end());
      members.insert(members.begin(), rest.begin(), rest.end());
    }
    for (const PartReference& part : run.reported) written_.stored.replaced.emplace(part.chunk, part.bytes);
    run.reported = {write_list(members)};
    report(run.reported.front());
    return run;
  }

  PartReference write_list(std::span<const PartReference> members) {
    PartReference list = members.back();
    list.chunk.checkpoint = terms_.checkpoint;
    list.chunk.sequence = kPartListBit | static_cast<std::uint32_t>(written_.lists.size());
    if (is_keyed(list.kind)) list.kind = ChunkKind::Entries;
    list.schema.clear();
    list.rows = static_cast<std::uint32_t>(count_parts(members));
    list.bytes = 0;
    for (const PartReference& member : members) list.bytes += member.bytes;
    written_.lists.push_back({list.chunk, encode_part_list(members)});
    return list;
  }

  void report(const PartReference& part) { written_.stored.parts[part.chunk.operator_index].push_back(part); }

  const PartListTerms& terms_;
  std::size_t fanout_;
  Written written_;
};

PartListWriter::Written PartListWriter::write(const PartListTerms& terms, const StoredParts& stored) {
  std::erase_if(checkpoints_,
                [&](const auto& earlier) { return earlier.first != terms.extends || earlier.second.keepers != terms.keepers; });
  OpenRuns open = checkpoints_.empty() ? OpenRuns{terms.keepers, {}} : checkpoints_.begin()->second;
  if (stored.mode == SnapshotMode::Full) std::erase_if(open.runs, [&](const auto& runs) { return !stored.parts.contains(runs.first); });
  Builder builder(terms, fanout_, stored.mode);
  for (const auto& [node, parts] : stored.parts) open.runs[node] = builder.add_operator(parts, std::move(open.runs[node]));
  checkpoints_[terms.checkpoint] = std::move(open);
  return std::move(builder).finish();
}

}  // namespace weir

#include <weir/sql/missing_snapshots.hpp>

#include <algorithm>

#include <weir/sql/optimiser.hpp>
#include <weir/sql/scan.hpp>
#include <weir/sql/sink.hpp>

namespace weir::sql {
namespace {

bool lacks_snapshot(const RelationPtr& relation) {
  const auto* scan = dynamic_cast<const Scan*>(relation.get());
  return scan != nullptr && scan->table().reading.skips_snapshot && !scan->properties().append_only();
}

std::string about_missing_snapshot(const Scan& scan, const Relation& holder, const Sink& sink) {
  const std::string& table = scan.table().table.connected.spec().name;
  const std::string start = "table '" + table + "' is read without a snapshot, ";
  if (&holder == &sink) {
    return start + "so the deletion of an earlier row never reaches '" + sink.name() + "'; declare the PRIMARY KEY of '" + table +
           "' and use it as the key of '" + sink.name() + "'";
  }
  return start + "but the state of `" + holder.describe().text + "` needs its earlier rows to update the existing rows of '" + sink.name() +
         "'; fill an empty target with 'scan.startup.mode' = 'initial'";
}

}  // namespace

MissingSnapshots find_missing_snapshots(const Relations& sinks) {
  MissingSnapshots missing;
  for (const RelationPtr& root : sinks) {
    const auto& sink = dynamic_cast<const Sink&>(*root);
    if (sink.table().is_view || sink.table().key.empty() || sink.table().writing.takes_any) continue;
    const Relations relations = inputs_first({root});
    if (std::ranges::none_of(relations, lacks_snapshot)) continue;
    for (const RelationPtr& holder : relations) {
      if (!holder->needs_earlier_rows()) continue;
      for (const RelationPtr& input : inputs_first({holder})) {
        if (lacks_snapshot(input))
          missing.try_emplace(input.get(), about_missing_snapshot(dynamic_cast<const Scan&>(*input), *holder, sink));
      }
    }
  }
  return missing;
}

}  // namespace weir::sql

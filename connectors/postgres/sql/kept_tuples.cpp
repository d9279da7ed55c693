#include <weir/postgres_tables/kept_tuples.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/connectors/packed_row.hpp>
#include <weir/postgres/capture_session.hpp>

namespace weir::rows {
namespace {

using postgres::Captured;
using postgres::CaptureStep;

std::string packed_tuple(const std::optional<postgres::Tuple>& tuple) {
  std::string row;
  if (!tuple) return row;
  for (const std::optional<std::string>& value : *tuple) {
    if (value) databases::pack_text(row, *value);
    else databases::pack_null(row);
  }
  return row;
}

std::optional<postgres::Tuple> unpacked_tuple(std::string_view row) {
  if (row.empty()) return std::nullopt;
  const auto text_of = [](const databases::PackedValue& value) {
    return value.is_present() ? std::optional<std::string>(value.text) : std::nullopt;
  };
  return mapped(databases::unpack(row), text_of);
}

std::set<std::string> scans_without_limit(const postgres::CaptureOptions& options) {
  std::set<std::string> names;
  for (const postgres::CapturedTable& table : options.tables) {
    if (table.keeping == databases::RowKeeping::Always) names.insert(table.scan);
  }
  return names;
}

}  // namespace

KeptTuples::KeptTuples(const postgres::CaptureOptions& options, const postgres::SlotProgress& progress, OperatorState& state)
    : options_(options), progress_(progress), kept_(state, scans_without_limit(options)) {}

void KeptTuples::start() {
  kept_.start();
  kept_.forget_if([&](const KeptHeader& header) {
    const std::optional<std::size_t> index = index_of(header);
    return !index || !progress_[*index].begun() || !(header.removed || progress_[*index].keeps_rows);
  });
  for (std::size_t index = 0; index < progress_.size(); ++index) {
    if (KeptTable* table = kept_.find({progress_[index].scan, progress_[index].name})) table->reshape(layout_of(index));
  }
}

void KeptTuples::on_step(const CaptureStep& step, const std::function<EventTime()>& now) {
  const postgres::CaptureProgress& table = progress_[step.table];
  if (std::holds_alternative<CaptureStep::Unkept>(step.what)) {
    kept_.forget_if([&](const KeptHeader& header) { return header.scan == table.scan && header.table == table.name; });
  } else if (step.removes_all_rows()) {
    const auto* logged = std::get_if<CaptureStep::Logged>(&step.what);
    if (KeptTable* kept = kept_.find({table.scan, table.name})) kept->remove_all(logged != nullptr ? logged->transaction.committed : now());
  } else if (!std::holds_alternative<CaptureStep::Checked>(step.what)) {
    return;
  }
  open_.erase(step.table);
}

/// Without REPLICA IDENTITY FULL, an old row has only the key, and the scan's consumers need no more.
std::optional<Captured> KeptTuples::apply(const Captured& captured) {
  const std::size_t index = captured.step.table;
  OpenTable& table = open_[index];
  if (table.rows == nullptr)
    table = {&kept_.open({progress_[index].scan, progress_[index].name}, layout_of(index)), declared(index).identity};
  const std::string before = packed_tuple(captured.before);
  const std::string kept = table.rows->apply(before, packed_tuple(captured.after));
  if (kept == before || table.identity == PostgresIdentity::Key) return std::nullopt;
  return Captured{captured.step, unpacked_tuple(kept), captured.after};
}

std::vector<Captured> KeptTuples::retract_some() {
  std::vector<Captured> deletions;
  KeptTable* const table = kept_.retracting();
  if (table == nullptr) return deletions;
  const KeptHeader& header = table->header();
  const CaptureStep step{index_of(header).value(),
                         CaptureStep::Logged{{}, {.committed = header.removed.value_or(EventTime())}, PostgresAction::Delete}};
  table->retract(kRetractedRowsPerBatch, [&](std::string_view row) { deletions.push_back({step, unpacked_tuple(row)}); });
  return deletions;
}

const postgres::CapturedTable& KeptTuples::declared(std::size_t index) const {
  return options_.tables[postgres::declaration_of(options_, progress_[index]).value()];
}

/// Nothing if the job no longer reads the table.
std::optional<std::size_t> KeptTuples::index_of(const KeptHeader& header) const {
  const auto found =
      std::ranges::find_if(progress_, [&](const auto& table) { return table.scan == header.scan && table.name == header.table; });
  if (found == progress_.end() || !postgres::declaration_of(options_, *found)) return std::nullopt;
  return static_cast<std::size_t>(found - progress_.begin());
}

/// Two rows can share a deferrable key for a while, so whole rows are counted instead, if the log has them.
KeptLayout KeptTuples::layout_of(std::size_t index) const {
  const postgres::TableShape& shape = progress_[index].shape;
  KeptLayout layout;
  for (const ValuePart& field : declared(index).row->parts) {
    const std::string name(field.name);
    if (std::ranges::count(shape.key, name, &postgres::KeyColumn::name) > 0)
      layout.key.push_back(static_cast<std::uint32_t>(layout.columns.size()));
    layout.columns.push_back({name});
  }
  if (layout.key.size() < shape.key.size() || (shape.deferrable_key && declared(index).identity == PostgresIdentity::Full))
    layout.key.clear();
  return layout;
}

}  // namespace weir::rows

#include <weir/postgres/table_capture.hpp>

#include <algorithm>

#include <weir/connectors/warning.hpp>
#include <weir/postgres/capture.hpp>

namespace weir::postgres {

/// Earlier releases stored one table for a source: without the name of its scan, and at first without its own, which the split had.
void TableCapture::upgrade(CaptureProgress& table) const {
  if (table.name.empty()) table.name = *split();
  if (!table.scan.empty()) return;
  const std::vector<CapturedTable>& tables = options().tables;
  const auto may_be_reader = [&](const CapturedTable& declared) { return declared.pattern || declared.name == table.name; };
  if (std::ranges::count_if(tables, may_be_reader) > 1) {
    throw PermanentFailure("the state of table '" + table.name + "' is from an earlier release, and the script now has several tables " +
                           "that may read it; resume the job with its previous script first, and then upgrade it");
  }
  const auto found = std::ranges::find_if(tables, may_be_reader);
  table.scan = (found == tables.end() ? tables.front() : *found).scan;
}

/// Puts the stored tables in the order of the options. Those that are no longer read follow.
SlotProgress TableCapture::arrange(SlotProgress stored) {
  if (stored.size() == 1) upgrade(stored.front());
  std::erase_if(stored, [](const CaptureProgress& table) { return !table.begun(); });
  std::map<std::optional<std::size_t>, SlotProgress> by_declaration;
  for (CaptureProgress& table : stored) by_declaration[declaration_of(options(), table)].push_back(std::move(table));
  SlotProgress arranged;
  for (std::size_t index = 0; const CapturedTable& declared : options().tables) {
    SlotProgress& own = by_declaration[index++];
    if (own.empty() && !declared.pattern) {
      own.emplace_back().name = declared.name;
      own.back().scan = declared.scan;
    }
    for (CaptureProgress& table : own) {
      review_keeping(table, declared);
      add_maker(arranged.emplace_back(std::move(table)));
    }
  }
  for (CaptureProgress& table : by_declaration[std::nullopt]) {
    if (std::ranges::count(arranged, table.name, &CaptureProgress::name) == 0)
      warn(context().name(),
           "table '" + table.name + "' is no longer read; drop it from publication '" + options().publication_name() + "'");
    arranged.push_back(std::move(table));
  }
  return arranged;
}

/// Operators that an upgrade has added may not have seen the kept rows, so they must not get a retraction without the new column.
void TableCapture::review_keeping(CaptureProgress& table, const CapturedTable& declared) const {
  table.keeps_rows = declared.keeping != databases::RowKeeping::Never && (table.keeps_rows || !table.begun());
  const auto was_unread = [&](const ValuePart& field) {
    const ColumnShape* column = table.shape.column(std::string(field.name));
    return column != nullptr && column->unread;
  };
  if (!table.keeps_rows || std::ranges::none_of(declared.row->parts, was_unread)) return;
  table.keeps_rows = false;
  warn(context().name(), databases::no_longer_kept(table.name, "has rows that were read with fewer columns"));
}

void TableCapture::add_maker(const CaptureProgress& table) {
  CapturedTable captured = options().tables[declarations_.emplace_back(declaration_of(options(), table).value())];
  captured.name = table.name;
  makers_.emplace_back(captured, options().errors, context()).use_key(table.shape.key);
}

std::function<void()> TableCapture::reader(CaptureSession& session, LogPlaces& places) const {
  return [capture = Capture(session, places)]() mutable { capture.run(); };
}

/// True when the last of the tables that start now has got its place. A checkpoint must not be awaited inside a transaction.
bool TableCapture::completes_start(const CaptureStep& step) const {
  const auto starts_now = [&](std::size_t index) { return makers_[index].table().start == PostgresStart::Now; };
  if (!std::holds_alternative<CaptureStep::CopyEnds>(step.what) || !starts_now(step.table)) return false;
  for (std::size_t index = 0; index < makers_.size(); ++index) {
    if (starts_now(index) && !progress()[index].copied) return false;
  }
  return consistency() != SourceConsistency::InsideTransaction;
}

void TableCapture::add_change(const Captured& captured, const AddRecord& add) {
  ChangeMaker& maker = makers_[captured.step.table];
  if (!maker.takes(captured)) return;
  count_record();
  add(declarations_[captured.step.table], maker, captured);
}

ReadResult TableCapture::read_changes(std::size_t most, const AddRecord& add) {
  bool has_started = false;
  const ReadResult result = read_steps(most, [&](const Captured& captured) {
    const CaptureStep& step = captured.step;
    if (std::holds_alternative<CaptureStep::Added>(step.what)) add_maker(progress()[step.table]);
    if (const auto* checked = std::get_if<CaptureStep::Checked>(&step.what)) makers_[step.table].use_key(checked->shape->key);
    has_started = completes_start(step);
    on_step(step);
    add_change(captured, add);
  });
  for (ChangeMaker& maker : makers_) maker.flush();
  return has_started ? ReadResult::store_position() : result;
}

}  // namespace weir::postgres

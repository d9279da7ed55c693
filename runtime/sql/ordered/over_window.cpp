#include <weir/sql/over_window.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/value_text.hpp>
#include <weir/sql/determinism.hpp>
#include <weir/sql/fingerprint.hpp>

namespace weir::sql {
namespace {

using OverKind = rows::OverCall::Kind;

/// Returns true if a row's results depend only on rows up to its own time. The window can then be computed as time advances, with
/// append-only output.
bool goes_by_time(const Relation& input, const OverWindow::Spec& spec) {
  const Partitions& partitions = spec.partitions;
  const bool by_time_alone = partitions.ascends_in_time(input) && partitions.order.columns.size() == (partitions.by_arrival ? 0U : 1U);
  const auto looks_back_only = [](const OverWindow::Call& one) {
    return one.call.kind == OverKind::Shift ? one.call.number <= 0 && !one.call.offset : one.call.kind <= OverKind::DenseRank;
  };
  return by_time_alone && input.properties().append_only() && !spec.settings.batch && spec.frame.to == 0 &&
         spec.frame.from.value_or(0) <= 0 && std::ranges::all_of(spec.calls, looks_back_only);
}

Properties properties_of_over(const Relation& input, const OverWindow::Spec& spec, const Location& location) {
  Properties properties = input.properties();
  if (goes_by_time(input, spec)) {
    const std::optional<std::uint32_t> time = spec.partitions.time_column(input);
    for (std::uint32_t column = 0; time && column < input.width(); ++column) {
      if (column != time) properties.columns[column].after_watermark_ms.reset();
    }
  } else {
    for (Attribute& column : properties.columns) column = column.without_time();
    const ColumnList partition = as_set(spec.partitions.keys);
    const auto stays = [&](const ColumnList& key) { return std::ranges::includes(key, partition); };
    properties.keys_in_order = properties.append_only() || (properties.keys_in_order && std::ranges::all_of(properties.unique_keys, stays));
    if (properties.append_only()) properties.update_cause = "OVER" + spec.partitions.text(input) + ", " + location.where();
    properties.changes = Changes::Retracts;
    properties.never_late = false;
  }
  for (const OverWindow::Call& call : spec.calls) properties.columns.push_back(call.result);
  return properties;
}

ColumnList columns_of_call(const rows::OverCall& call) {
  ColumnList columns = columns_of(call.aggregate);
  if (call.kind == OverKind::Shift) columns.push_back(call.value);
  if (call.fallback) columns.push_back(*call.fallback);
  if (call.offset) columns.push_back(*call.offset);
  return columns;
}

/// Narrows `ranks` and returns true if the conjunct compares the column `number` with a constant.
bool narrow_ranks(rows::RankRange& ranks, const Expression& conjunct, std::uint32_t number) {
  if (!conjunct.is_call() || conjunct.arguments().size() != 2) return false;
  const bool mirrored = conjunct.argument(0).is_constant();
  const Expression& column = conjunct.argument(mirrored ? 1 : 0);
  const Expression& limit = conjunct.argument(mirrored ? 0 : 1);
  if (!column.is_column() || column.index() != number || !limit.is_constant() || limit.is_null() || !limit.type().is_integer())
    return false;
  const std::string_view name = conjunct.name();
  const bool less = name == "<" || name == "<=";
  if (!less && name != ">" && name != ">=" && name != "=") return false;
  const auto rank = [&](int more) {
    return static_cast<std::size_t>(std::clamp<Int128>(limit.value().integer() + more, 0, rows::RankRange::kAll));
  };
  const bool strict = name == "<" || name == ">";
  if (name == "=" || less != mirrored) ranks.last = std::min(ranks.last, rank(strict ? -1 : 0));
  if (name == "=" || less == mirrored) ranks.skipped = std::max(ranks.skipped, rank(strict ? 0 : -1));
  return true;
}

std::string text_of_bound(const rows::OverFrame& frame, const std::optional<std::int64_t>& bound, const std::string& unbounded) {
  if (!bound) return unbounded;
  if (*bound == 0) return "current";
  std::string distance;
  if (frame.is_real) rows::append_real(distance, rows::real_of_measure(std::abs(*bound)));
  else distance = std::to_string(std::abs(*bound));
  return distance + (*bound < 0 ? " preceding" : " following");
}

}  // namespace

ColumnList columns_of(const rows::AggregateCall& call) {
  ColumnList columns = call.arguments;
  if (call.filter) columns.push_back(*call.filter);
  return columns;
}

rows::AggregateCall renumbered(rows::AggregateCall call, const ColumnList& mapping) {
  call.arguments = renumbered(call.arguments, mapping);
  if (call.filter) call.filter = mapping[*call.filter];
  return call;
}

std::string identity_of(const rows::AggregateCall& call) {
  return call.identity + "(" + identity_of(columns_of(call)) + ")" + (call.overflow_fails ? " fails" : "") +
         (call.has_postgres_reals ? " postgres" : "");
}

OverWindow::OverWindow(const RelationPtr& input, Spec spec, const Location& location)
    : Relation({input}, properties_of_over(*input, spec, location), location), spec_(std::move(spec)) {}

RelationPtr OverWindow::limited_by(const Expression& condition) const {
  for (std::size_t call = 0; call < spec_.calls.size(); ++call) {
    const OverKind kind = spec_.calls[call].call.kind;
    if (kind != OverKind::RowNumber && kind != OverKind::Rank && kind != OverKind::DenseRank) continue;
    rows::RankRange ranks;
    for (const Expression& conjunct : rows::conjuncts_of(condition))
      narrow_ranks(ranks, conjunct, static_cast<std::uint32_t>(input().width() + call));
    if (ranks.last == rows::RankRange::kAll) continue;
    Spec spec = spec_;
    spec.limit = {call, ranks.last};
    return std::make_shared<OverWindow>(inputs().front(), std::move(spec), location());
  }
  return nullptr;
}

std::string OverWindow::identity() const { return meaning() + (spec_.settings.mini_batch ? " mini" : ""); }

std::string OverWindow::meaning() const {
  std::string text = "over " + spec_.partitions.identity() + " " + spec_.settings.identity() + text_of_window();
  if (spec_.limit) text += ";call " + std::to_string(spec_.limit->call) + " up to " + std::to_string(spec_.limit->last);
  for (const Call& one : spec_.calls) {
    text += ";" + std::to_string(static_cast<int>(one.call.kind)) + " " + identity_of(one.call.aggregate) + " " +
            identity_of(columns_of_call(one.call)) + " " + std::to_string(one.call.number) + (one.call.offset ? " times" : "");
  }
  return text;
}

RelationFingerprint OverWindow::fingerprint(const Fingerprinter& plan) const { return plan.of_whole_rows(*this, meaning()); }

std::vector<ColumnList> OverWindow::needs(const ColumnList& wanted) const {
  ColumnList needed;
  for (const std::uint32_t column : wanted) {
    const ColumnList more = column < input().width() ? ColumnList{column} : columns_of_call(spec_.calls[column - input().width()].call);
    needed.insert(needed.end(), more.begin(), more.end());
  }
  if (wanted.empty() || wanted.back() < input().width()) return {needed};
  std::ranges::copy(spec_.partitions.columns(), std::back_inserter(needed));
  return {needed};
}

Rebuilt OverWindow::rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const {
  const Rebuilt& source = inputs.front();
  ColumnList mapping = source.mapping;
  mapping.resize(width(), kNoColumn);
  std::vector<Call> calls;
  for (const std::uint32_t column : wanted) {
    if (column < input().width()) continue;
    mapping[column] = static_cast<std::uint32_t>(source.relation->width() + calls.size());
    rows::OverCall& call = calls.emplace_back(spec_.calls[column - input().width()]).call;
    call.aggregate = renumbered(call.aggregate, source.mapping);
    if (call.kind == OverKind::Shift) call.value = source.mapping[call.value];
    if (call.fallback) call.fallback = source.mapping[*call.fallback];
    if (call.offset) call.offset = source.mapping[*call.offset];
  }
  if (calls.empty()) return {source.relation, std::move(mapping)};
  const auto limit = calls.size() == spec_.calls.size() ? spec_.limit : std::nullopt;
  Spec spec{spec_.partitions.renumbered(source.mapping), spec_.frame, spec_.settings, std::move(calls), limit};
  return {std::make_shared<OverWindow>(source.relation, std::move(spec), location()), std::move(mapping)};
}

std::optional<Absorbed> OverWindow::absorb(const Expressions& conjuncts) const {
  if (spec_.calls.size() != 1 || spec_.calls.front().call.kind != OverKind::RowNumber) return std::nullopt;
  rows::RankRange ranks;
  Expressions rest;
  for (const Expression& conjunct : conjuncts) {
    if (!narrow_ranks(ranks, conjunct, static_cast<std::uint32_t>(input().width()))) rest.push_back(conjunct);
  }
  if (ranks.last == rows::RankRange::kAll) return std::nullopt;
  if (ranks.skipped >= ranks.last) ranks = {0, 0};
  RankedRows::Spec spec{.partitions = spec_.partitions, .ranks = ranks, .settings = spec_.settings, .number = spec_.calls.front().result};
  return Absorbed{RankedRows::of_numbered(inputs().front(), std::move(spec), location()), std::move(rest)};
}

std::vector<InputFilter> OverWindow::filters_below(const Expression& conjunct) const {
  if (!spec_.partitions.decides(conjunct)) return {};
  return {{0, conjunct}};
}

std::string OverWindow::text_of_calls() const {
  return weir::joined(mapped(spec_.calls, [&](const Call& call) { return call.result.origin; }), ", ");
}

std::string OverWindow::text_of_window() const {
  return std::string(spec_.frame.unit == rows::OverFrame::Unit::Rows ? "over rows " : "over range ") +
         text_of_bound(spec_.frame, spec_.frame.from, "first") + " to " + text_of_bound(spec_.frame, spec_.frame.to, "last") +
         spec_.partitions.text(input());
}

StateNote OverWindow::state_by_time() const {
  const std::string per_key = spec_.partitions.per_key(input());
  const std::string unused = until_unused_for(spec_.settings.time_to_live);
  if (spec_.frame.from && spec_.frame.unit == rows::OverFrame::Unit::Range)
    return {"the rows of the frame" + per_key, "until they leave the frame"};
  if (spec_.frame.from) return {std::to_string(1 - *spec_.frame.from) + " rows" + per_key, unused};
  const bool values = !rows::keeps_no_values(rows::aggregates_among(calls()), rows::RowType::Signs::None);
  if (values) return {"the values of the aggregates" + per_key, unused};
  return {per_key.empty() ? "one row" : "a row" + per_key, unused};
}

Description OverWindow::describe() const {
  Description description{text_of_calls() + " " + text_of_window()};
  const bool by_range = spec_.frame.unit == rows::OverFrame::Unit::Range;
  const bool is_whole = !spec_.frame.from && !spec_.frame.to;
  if (!(by_range && spec_.frame.from && goes_by_time(input(), spec_))) description.expires_after(spec_.settings.time_to_live);
  if (spec_.partitions.by_arrival) description.depends_on(Dependency::Kind::ProcessingTime, "OVER");
  for (const auto& [call, result] : spec_.calls) {
    const bool numbers_rows = call.kind == OverKind::Shift || call.kind == OverKind::RowNumber || call.kind == OverKind::Ntile;
    const bool is_aggregate = call.kind == OverKind::Aggregate;
    if (is_aggregate && depends_on_order(call.aggregate)) description.depends_on(Dependency::Kind::ArrivalOrder, result.origin);
    else if (numbers_rows || (is_aggregate && !by_range && !is_whole))
      description.depends_on(Dependency::Kind::ArrivalOrder, "ties in OVER");
  }
  if (!goes_by_time(input(), spec_)) {
    description.states = {{"all rows", until_unused_for(spec_.settings.time_to_live)}};
    return description;
  }
  description.states = {state_by_time()};
  description.forwards_late_rows = spec_.frame.from && !spec_.partitions.by_arrival;
  if (!spec_.partitions.by_arrival) description.states.push_back({"all rows", "until the watermark reaches them"});
  return description;
}

RowStream OverWindow::build(GraphBuilder& builder) const {
  PartitionedStep step = PartitionedStep::of(builder, *this, spec_.partitions);
  if (!spec_.settings.batch) step.partitioning.time_to_live = spec_.settings.time_to_live;
  ColumnList results = first_columns(width());
  results.erase(results.begin(), results.end() - static_cast<std::ptrdiff_t>(spec_.calls.size()));
  step.partitioning.stored_values += " with " + stored_columns(*this, results);
  rows::OverSpec spec{step.partitioning, spec_.frame, calls(), spec_.settings.batch, spec_.limit};
  const bool is_sorted = !goes_by_time(input(), spec_);
  step.input.needs_mini_batches = is_sorted && !spec_.settings.batch;
  if (is_sorted) return build_sorted(builder, step, std::move(spec));
  return step.add(builder, text_of_window(), rows::over_by_time(std::move(spec), spec_.partitions.time_column(input())));
}

RowStream OverWindow::build_sorted(GraphBuilder& builder, const PartitionedStep& step, rows::OverSpec spec) const {
  if (spec_.partitions.by_arrival) {  // in arrival order no two rows are peers
    if (spec.frame.unit == rows::OverFrame::Unit::Range && (spec.frame.from.value_or(0) != 0 || spec.frame.to.value_or(0) != 0)) {
      throw SqlError(location(), "a RANGE over processing time must be ascending, end at CURRENT ROW, and have append-only input");
    }
    spec.frame.unit = rows::OverFrame::Unit::Rows;
    for (rows::OverCall& call : spec.calls) {
      if (call.kind == OverKind::Rank || call.kind == OverKind::DenseRank) call.kind = OverKind::RowNumber;
      if (call.kind == OverKind::PercentRank || call.kind == OverKind::CumeDist) {
        throw SqlError(sqlstate::kFeatureNotSupported, location(),
                       "Weir does not support PERCENT_RANK or CUME_DIST ordered by processing time");
      }
    }
  }
  return step.add(builder, "sorted " + text_of_window(),
                  builder.mini_batched(rows::over_sorted(std::move(spec), spec_.partitions.order), {MiniBatchInput()}));
}

std::vector<rows::OverCall> OverWindow::calls() const { return mapped(spec_.calls, &Call::call); }

}  // namespace weir::sql

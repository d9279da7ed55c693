#include <weir/sql/ranked_rows.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/limit_links.hpp>

namespace weir::sql {
namespace {

std::string text_of_ranks(const RankedRows::Spec& spec, const Relation& input) {
  const std::string first = std::to_string(spec.ranks.skipped + 1);
  std::string text = "rows " + first + " to " + std::to_string(spec.ranks.last);
  if (spec.ranks.is_single()) text = "row " + first;
  else if (spec.ranks.last == rows::RankRange::kAll) text = spec.ranks.skipped == 0 ? "all rows" : "rows from " + first + " on";
  return text + spec.partitions.text(input);
}

/// The name that Flink's manual uses for such a query, for EXPLAIN.
std::string kind_of_ranks(const RankedRows::Spec& spec, const Relation& input) {
  const Partitions& partitions = spec.partitions;
  if (partitions.order.columns.empty() && !partitions.by_arrival && partitions.keys.empty()) return "limit";
  if (spec.ranks.last == rows::RankRange::kAll) return "sort";
  if (spec.strategy == RankedRows::Strategy::Window) return "window top-n";
  const bool by_time = partitions.order.columns.empty() ? partitions.by_arrival : partitions.time_column(input).has_value();
  return by_time && spec.ranks.last == 1 ? "deduplicate" : "top-n";
}

/// Returns the upsert key of the result: the partition keys, plus the row number unless there is only one rank.
std::optional<ColumnList> key_of_ranks(const RankedRows::Spec& spec, const Relation& input) {
  ColumnList key = spec.partitions.keys;
  if (spec.number) key.push_back(static_cast<std::uint32_t>(input.width()));
  return spec.number || spec.ranks.is_single() ? std::optional(key) : std::nullopt;
}

Properties properties_of_ranks(const Relation& input, const RankedRows::Spec& spec, const Location& location) {
  using Strategy = RankedRows::Strategy;
  Properties properties = input.properties();
  const ColumnList partition = as_set(spec.partitions.keys);
  for (Attribute& column : properties.columns) {
    if (spec.strategy == Strategy::First || (spec.strategy == Strategy::Window && column.window)) continue;
    // In Flink, windows and temporal joins can still use the time attribute of a ranked row.
    const TimeKind time = spec.strategy == Strategy::Updating || spec.strategy == Strategy::Earliest ? column.time : TimeKind::None;
    column = column.without_time();
    column.time = time;
  }
  if (spec.number) properties.columns.push_back(*spec.number);
  if (spec.strategy == Strategy::Updating) {
    // The input's unique keys may not survive: when a row's number changes, its new version is emitted before the old one is retracted. The
    // same can happen when a row moves to another partition.
    if (spec.number || !properties.keys_in_order) properties.unique_keys.clear();
    for (ColumnList& key : properties.unique_keys) key.insert(key.end(), partition.begin(), partition.end());
    if (properties.append_only()) properties.update_cause = text_of_ranks(spec, input) + ", " + location.where();
    properties.changes = spec.upserts ? Changes::Upserts : Changes::Retracts;
    properties.never_late = false;
  } else {
    properties.changes = Changes::Appends;
    properties.update_cause.clear();
  }
  properties.keys_in_order = true;
  const bool comes_again = spec.settings.time_to_live && (spec.strategy == Strategy::First || spec.strategy == Strategy::Earliest);
  if (const auto key = key_of_ranks(spec, input); key && !comes_again) properties.unique_keys.insert(properties.unique_keys.begin(), *key);
  return properties;
}

/// Returns the window_end among the keys, if the start of the same window is also a key.
std::optional<std::uint32_t> window_end_among(const Relation& input, const ColumnList& keys) {
  for (const std::uint32_t end : keys) {
    const std::optional<WindowBound>& bound = input.columns()[end].window;
    if (!bound || bound->which != WindowBound::Which::End || bound->shape.time != TimeKind::Event) continue;
    const WindowBound start{WindowBound::Which::Start, bound->shape};
    if (std::ranges::any_of(keys, [&](std::uint32_t key) { return input.columns()[key].window == start; })) return end;
  }
  return std::nullopt;
}

}  // namespace

RankSettings RankSettings::of(const ScriptSettings& settings, const rows::Session& session) {
  return {settings.state_ttl, session.zone, settings.batch, settings.mini_batch.value_or(false)};
}

std::string RankSettings::identity() const {
  return std::to_string(time_to_live.value_or(Duration(0)).count()) + zone.name() + (batch ? " batch" : "");
}

RankedRows::RankedRows(const RelationPtr& input, Spec spec, const Location& location)
    : Relation({input}, properties_of_ranks(*input, spec, location), location), spec_(std::move(spec)) {}

RelationPtr RankedRows::of_numbered(const RelationPtr& input, Spec spec, const Location& location) {
  rows::RowOrder& order = spec.partitions.order;
  const bool append_only = input->properties().append_only();
  const bool deduplicates = append_only && spec.ranks.last == 1 && order.columns.size() == 1 && !spec.partitions.by_arrival &&
                            spec.partitions.time_column(*input);
  if (deduplicates && order.columns.front().descending) order.ties = rows::RowOrder::Ties::LaterFirst;
  const std::optional<std::uint32_t> window_end = window_end_among(*input, spec.partitions.keys);
  spec.window_end = window_end.value_or(0);
  if (spec.settings.batch) spec.strategy = Strategy::AtEnd;
  else if (append_only && window_end) spec.strategy = Strategy::Window;
  else if (append_only && order == rows::RowOrder{}) spec.strategy = Strategy::First;
  else if (deduplicates && !order.columns.front().descending && !spec.settings.mini_batch) spec.strategy = Strategy::Earliest;
  if (!spec.ranks.is_single()) return std::make_shared<RankedRows>(input, std::move(spec), location);
  Expressions results = input->all_columns();
  results.push_back(rows::integer_of(static_cast<std::int64_t>(spec.ranks.last), rows::TypeId::BigInt));
  std::vector<std::string> names(input->width());
  names.push_back(std::exchange(spec.number, std::nullopt)->name);
  return projected(std::make_shared<RankedRows>(input, std::move(spec), location), std::move(results), std::move(names), location);
}

std::string RankedRows::identity() const { return meaning() + (spec_.settings.mini_batch ? " mini" : ""); }

std::string RankedRows::meaning() const {
  return "ranks " + std::to_string(spec_.ranks.skipped) + " " + std::to_string(spec_.ranks.last) + " " + spec_.partitions.identity() + " " +
         std::to_string(static_cast<int>(spec_.strategy)) + (spec_.number ? " numbered " : " ") + (spec_.upserts ? "upserts " : "") +
         spec_.settings.identity();
}

RelationFingerprint RankedRows::fingerprint(const Fingerprinter& plan) const {
  RelationFingerprint made = plan.of_whole_rows(*this, meaning());
  if (spec_.number && !plan.is_exact()) made.columns.back() = made.base;  // whatever its alias
  return made;
}

std::vector<ColumnList> RankedRows::needs(const ColumnList& wanted) const {
  ColumnList needed = with_input_columns(spec_.partitions.columns(), wanted);
  // The unique key is needed to retract the right one among rows that tie in ORDER BY.
  const Properties& known = input().properties();
  if (!known.append_only() && !known.unique_keys.empty())
    needed.insert(needed.end(), known.unique_keys[0].begin(), known.unique_keys[0].end());
  return {needed};
}

Rebuilt RankedRows::rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const {
  const Rebuilt& source = inputs.front();
  Spec spec = spec_;
  spec.partitions = spec.partitions.renumbered(source.mapping);
  if (spec.strategy == Strategy::Window) spec.window_end = source.mapping[spec.window_end];
  // Filter pushdown may have turned an append-only input into an updating Top-N.
  const bool needs_append_only = spec.strategy != Strategy::Updating && spec.strategy != Strategy::AtEnd;
  if (needs_append_only && !source.relation->properties().append_only()) spec.strategy = Strategy::Updating;
  if (!spec.upserts && (wanted.empty() || wanted.back() < input().width())) spec.number.reset();
  ColumnList mapping = mapping_with_added(source, spec.number ? 1 : 0);
  mapping.resize(width(), kNoColumn);
  return {std::make_shared<RankedRows>(source.relation, std::move(spec), location()), std::move(mapping)};
}

std::vector<InputFilter> RankedRows::filters_below(const Expression& conjunct) const {
  if (!spec_.partitions.decides(conjunct)) return {};
  return {{0, conjunct}};
}

RelationPtr RankedRows::as_upserts(const ColumnList& key) const {
  const std::optional<ColumnList> own = key_of_ranks(spec_, input());
  if (spec_.strategy != Strategy::Updating || !own) return nullptr;
  const auto varying = [&](ColumnList list) {
    std::erase_if(list, [&](std::uint32_t column) { return columns()[column].constant.has_value(); });
    return as_set(std::move(list));
  };
  if (varying(*own) != varying(key)) return nullptr;
  Spec spec = spec_;
  spec.upserts = true;
  return std::make_shared<RankedRows>(inputs().front(), std::move(spec), location());
}

bool RankedRows::keeps_best_row() const {
  return spec_.strategy == Strategy::Updating && spec_.ranks == rows::RankRange{0, 1} && !spec_.number &&
         input().properties().append_only();
}

StateNote RankedRows::state_note() const {
  const std::string per_key = spec_.partitions.per_key(input());
  const std::string unused = until_unused_for(spec_.settings.time_to_live);
  if (spec_.strategy == Strategy::First || spec_.strategy == Strategy::Earliest)
    return {per_key.empty() ? "one row" : "a count" + per_key, unused};
  std::string rows = std::to_string(spec_.ranks.last) + " rows" + per_key;
  if (!input().properties().append_only() || spec_.ranks.last == rows::RankRange::kAll) rows = "all rows";
  else if (spec_.ranks.last == 1) rows = per_key.empty() ? "one row" : (spec_.upserts ? "a sort key" : "a row") + per_key;
  if (spec_.strategy == Strategy::Updating) return {rows, unused};
  return {rows, spec_.strategy == Strategy::Window ? "until the watermark reaches the window's end" : "until the input ends"};
}

Description RankedRows::describe() const {
  Description description{kind_of_ranks(spec_, input()) + ": " + text_of_ranks(spec_, input()) + (spec_.number ? ", numbered" : ""),
                          {state_note()}};
  if (spec_.strategy == Strategy::Earliest) description.states.push_back({"rows of new keys", "until the watermark reaches them"});
  if (spec_.strategy != Strategy::Window && spec_.strategy != Strategy::AtEnd) description.expires_after(spec_.settings.time_to_live);
  const bool is_sorted = !spec_.partitions.order.columns.empty();
  description.depends_on(Dependency::Kind::ArrivalOrder, is_sorted ? "ties in a ranking" : "the first or last rows to arrive");
  return description;
}

RowStream RankedRows::build(GraphBuilder& builder) const {
  if (const Properties& known = input().properties(); spec_.strategy == Strategy::AtEnd && !known.bounded) {
    throw SqlError(location(), known.append_only()
                                   ? "an unbounded stream can be sorted only by a time attribute, ascending; or add a LIMIT"
                                   : "this input is unbounded and updating (" + known.update_cause + "), so ORDER BY needs a LIMIT");
  }
  PartitionedStep step = PartitionedStep::of(builder, *this, spec_.partitions);
  if (spec_.strategy != Strategy::Window && spec_.strategy != Strategy::AtEnd) step.partitioning.time_to_live = spec_.settings.time_to_live;
  if (keeps_best_row() && spec_.upserts) step.partitioning.stored_values = spec_.partitions.stored_order(input());
  if (spec_.strategy == Strategy::AtEnd || spec_.strategy == Strategy::Window) step.partitioning.stored_values += ", until they are due";
  const rows::RankSpec spec{step.partitioning, spec_.partitions.order, spec_.ranks, spec_.number.has_value(), spec_.upserts};
  const std::string name = text_of_ranks(spec_, input());
  switch (spec_.strategy) {
    case Strategy::Updating: return step.add(builder, name, keeps_best_row() ? rows::best_row(spec) : rows::top_rows(spec));
    case Strategy::First: return step.add(builder, name, rows::first_arrivals(spec, builder.limits().progress_of(*this)));
    case Strategy::Earliest: return step.add(builder, name, rows::first_rows(spec, spec.order.columns.front().column));
    case Strategy::AtEnd: return step.add(builder, name, rows::final_ranks(spec, std::nullopt));
    case Strategy::Window: break;
  }
  const std::optional<WindowBound>& end = input().columns()[spec_.window_end].window;
  const rows::WindowEnd window{spec_.window_end, end && end->shape.local ? spec_.settings.zone : rows::TimeZone()};
  return step.add(builder, name, rows::final_ranks(spec, window));
}

}  // namespace weir::sql

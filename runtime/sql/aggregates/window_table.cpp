#include <weir/sql/window_table.hpp>

#include <algorithm>

#include <weir/base/error_codes.hpp>
#include <weir/rows/aggregator.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/row_copies.hpp>
#include <weir/rows/window_aggregate.hpp>
#include <weir/sql/bound_aggregate.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/clauses.hpp>
#include <weir/sql/fingerprint.hpp>
#include <weir/sql/graph_builder.hpp>

namespace weir::sql {
namespace {

Properties window_table_properties(const Relation& input, const Windowing& windowing) {
  Properties properties = input.properties();
  std::optional<std::int64_t> after_watermark_ms;
  if (windowing.time_column != kNoColumn) after_watermark_ms = properties.columns[windowing.time_column].after_watermark_ms;
  for (Attribute& column : properties.columns) column.window.reset();
  if (windowing.shape.kind == WindowShape::Kind::Session) {
    for (Attribute& column : properties.columns) column.after_watermark_ms.reset();
    after_watermark_ms = 0;
    properties = {.columns = std::move(properties.columns), .bounded = properties.bounded};
  } else if (windowing.shape.kind != WindowShape::Kind::Tumble) {
    for (ColumnList& key : properties.unique_keys) key.push_back(static_cast<std::uint32_t>(input.width()) + 1);
  }
  for (Attribute& bound : windowing.bounds(input, after_watermark_ms)) properties.columns.push_back(std::move(bound));
  return properties;
}

}  // namespace

WindowTable::WindowTable(const RelationPtr& input, Windowing windowing, ColumnList partition, const Location& location)
    : Relation({input}, window_table_properties(*input, windowing), location),
      windowing_(std::move(windowing)),
      partition_(std::move(partition)) {}

std::string WindowTable::identity() const { return "windows " + windowing_.identity() + " by " + identity_of(partition_); }

RelationFingerprint WindowTable::fingerprint(const Fingerprinter& plan) const {
  if (has_sessions()) return plan.of_whole_rows(*this, identity());
  return plan.per_row(*this, windowing_.fingerprint(plan.of(input())), first_columns(input().width()));
}

std::vector<ColumnList> WindowTable::needs(const ColumnList& wanted) const {
  ColumnList needed = with_input_columns(partition_, wanted);
  if (windowing_.time_column != kNoColumn) needed.push_back(windowing_.time_column);
  if (needed.empty() && has_sessions()) needed.push_back(0);  // a ROW needs at least one field
  return {needed};
}

Rebuilt WindowTable::rebuilt(const ColumnList& /*wanted*/, const std::vector<Rebuilt>& inputs) const {
  const auto& [source, moved] = inputs.front();
  return {std::make_shared<WindowTable>(source, windowing_.renumbered(moved), renumbered(partition_, moved), location()),
          mapping_with_added(inputs.front(), kWindowColumns)};
}

std::vector<InputFilter> WindowTable::filters_below(const Expression& conjunct) const {
  const ColumnList allowed = has_sessions() ? as_set(partition_) : first_columns(input().width());
  if (!std::ranges::includes(allowed, rows::columns_of(conjunct))) return {};
  return {{0, conjunct}};
}

Description WindowTable::describe() const {
  const std::string text = windowing_.text(input()) + (partition_.empty() ? "" : " by " + input().text_of(partition_));
  Description description{text};
  if (has_sessions()) description.states.push_back({"each row", "until its session ends"});
  if (has_sessions() || windowing_.shape.time == TimeKind::Processing) windowing_.describe_dependencies(input(), description);
  return description;
}

RowStream WindowTable::build(GraphBuilder& builder) const {
  if (has_sessions()) return build_sessions(builder);
  const RowStream stream = builder.stream_of(input());
  const rows::RowTypePtr type = row_type();
  return builder.add({.name = "windows",
                      .make = rows::window_rows(windowing_.windows(), type),
                      .inputs = {forwarded(stream)},
                      .type = type,
                      .partitioned_by = stream.partitioned_by});
}

/// Builds SESSION as a session aggregate that collects the rows in an array, and emits them when the session closes.
RowStream WindowTable::build_sessions(GraphBuilder& builder) const {
  const RowStream stream = builder.stream_of(input());
  const Expression whole = rows::make_call("ROW", input().all_columns(), {});
  Expressions values = mapped(partition_, [&](std::uint32_t column) { return input().column(column); });
  rows::Windows windows = windowing_.windows();
  windows.time_column = static_cast<std::uint32_t>(values.size());
  if (windowing_.time_column != kNoColumn) values.push_back(input().column(windowing_.time_column));
  values.push_back(whole);
  rows::Fields fields;
  for (const Expression& value : values) fields.push_back({value.is_column() ? std::string(value.name()) : "$row", value.type()});
  const auto collected = rows::make_row_type(fields, stream.type->signs());

  const ColumnList key = first_columns(partition_.size());
  const RowInput in = partitioned_by(builder.add_calc(stream, rows::boolean_of(true), values, collected), key);
  const BoundAggregate rows_of_session = aggregate_of(rows::AggregateKind::ArrayAgg, {whole}, location());
  const rows::RowTypePtr type = row_type();
  const rows::AggregateSpec aggregate{.input = collected,
                                      .key = {key, key},
                                      .calls = {rows_of_session.in_columns({static_cast<std::uint32_t>(values.size() - 1)}, input())},
                                      .output = type};
  // Stored rows cannot be read with other columns, so the columns are part of the state's name.
  const std::string kept = input().text_of(first_columns(input().width())) + " as " + rows::packed_shape(whole.type());
  return builder.add({.name = builder.state_name(describe().text + (stream.type->has_signs() ? " of changing " : " of ") + kept),
                      .make = rows::session_aggregate({.aggregate = aggregate, .windows = windows, .spreads_rows = true}),
                      .inputs = {in},
                      .type = type,
                      .partitioned_by = {partition_}});
}

RelationPtr bind_window_table(QueryBinder& binder, const syntax::From& from, Block input) {
  const auto width = static_cast<std::uint32_t>(input.relation->width());
  WindowShape shape = bind_window_shape(from.call.text, from.call.arguments, binder);
  if (!from.partition_by.empty() && shape.kind != WindowShape::Kind::Session) {
    throw SqlError(sqlstate::kUndefinedFunction, from.partition_by.front().location,
                   "only SESSION takes PARTITION BY; name the column in GROUP BY");
  }
  const Expressions keys = mapped(from.partition_by, [&](const syntax::Expr& key) { return binder.bind(key, input, "PARTITION BY"); });
  const Extended keyed = extended(input.relation, keys, from.location);
  input.relation = keyed.relation;
  const syntax::Expr time{.kind = syntax::Expr::Kind::Name, .location = from.time_column.location, .path = {from.time_column}};
  const Expression value = binder.bind(time, input, "DESCRIPTOR");
  shape.time = value.is_column() ? input.relation->columns()[value.index()].time : TimeKind::None;
  const Windowing windowing = bind_windowing(shape, value, input, binder, time.location);
  if (shape.time == TimeKind::Processing && !input.relation->properties().append_only()) {
    throw SqlError(time.location,
                   "a window table function over processing time needs append-only input, but this input is updating (" +
                       input.relation->properties().update_cause + "); use a group window, such as GROUP BY TUMBLE(...)",
                   error_codes::kUpdatingInput);
  }

  ColumnList shown = first_columns(width);
  for (std::uint32_t bound = 0; bound < kWindowColumns; ++bound)
    shown.push_back(static_cast<std::uint32_t>(input.relation->width()) + bound);
  return with_columns(std::make_shared<WindowTable>(input.relation, windowing, keyed.columns, from.location), shown);
}

}  // namespace weir::sql

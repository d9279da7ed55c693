#include <weir/shell/compared_sink.hpp>

#include <algorithm>
#include <array>
#include <cmath>
#include <filesystem>
#include <utility>

#include <weir/shell/script_source.hpp>
#include <weir/sql/graph_builder.hpp>
#include <weir/sql/repeatability.hpp>
#include <weir/tables/stored_rows.hpp>
#include <weir/tables/table_modules.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::shell {
namespace {

// How far the order of its terms may change a floating-point sum. The absolute part covers terms that cancel each other.
constexpr double kDoubleSumError = 1e-9;
constexpr double kFloatSumError = 1e-4;

/// In the order of SkipReason.
constexpr std::array<std::string_view, 6> kSkipReasons{
    "they were still changing; pass --stopped or --savepoint if the job has been stopped",
    "they are newer than the last window that the sink has",
    "their windows are still open at the compared position",
    "they may be in files that the job has not committed",
    "their input may have expired",
    "the sink has another row that was written for their key, so arrival order decides",
};

/// Flink keeps a file of text hidden until it rolls, which by default is after half an hour, and not when the job is stopped.
bool has_files_in_progress(const rows::TableOptions& options) {
  if (options.text("connector") != "filesystem" || rows::is_elsewhere(options)) return false;
  std::error_code error;
  std::filesystem::recursive_directory_iterator file(local_path(options.required("path"), "path"), error);
  for (; !error && file != std::filesystem::recursive_directory_iterator(); file.increment(error)) {
    const std::string name = file->path().filename().string();
    if (name.starts_with('.') && name.find(".inprogress") != std::string::npos) return true;
  }
  return false;
}

ColumnTolerance tolerance_of(const rows::Field& field, const ColumnStorage& storage, const ColumnLineage& lineage) {
  ColumnTolerance tolerance{field.name, storage.absolute_error, storage.relative_error};
  if (!lineage.is_real_sum || !(field.type.is_real() || field.type.id == rows::TypeId::Decimal)) return tolerance;
  const double error = field.type.id == rows::TypeId::Float ? kFloatSumError : kDoubleSumError;
  tolerance.relative += error;
  tolerance.absolute += error + (field.type.is_real() ? 0 : std::pow(10.0, -std::min(field.type.scale, storage.digits)));
  return tolerance;
}

}  // namespace

ComparedSink::ComparedSink(std::vector<const sql::Sink*> statements, const ReplayedSources& sources, const cli::VerifyRequest& request)
    : statements_(std::move(statements)), info_{.name = statements_.front()->name()} {
  try {
    if (statements_.front()->table().prints) throw Failure("the rows of a SELECT are not stored");
    rows::TableConnectors connectors = table_connectors();
    connectors.trial = rows::Trial{};
    stored_.emplace(rows::stored_rows_table(table().spec()), connectors);
    trace_statements(sources);
    choose_columns(request);
    choose_message_key(connectors);
  } catch (const Failure& failure) {
    give_up(failure.what());
  }
}

void ComparedSink::trace_statements(const ReplayedSources& sources) {
  lineage_.columns.resize(statements_.front()->table().fields.size());
  for (const sql::Sink* statement : statements_) {
    ResultLineage one = lineage_of(*statement);
    if (!one.rows_vary_with.empty()) throw Failure("which rows it has depends on " + one.rows_vary_with);
    for (std::size_t i = 0; i < one.columns.size(); ++i) {
      if (!one.columns[i].varies_with.empty()) lineage_.columns[i].varies_with = one.columns[i].varies_with;
      if (one.columns[i].is_real_sum) lineage_.columns[i].is_real_sum = true;
    }
    lineage_.caveats.merge(one.caveats);
    lineage_.has_state = lineage_.has_state || one.has_state;
    for (const sql::Scan* scan : one.scans) {
      const SourceLimits limits = sources.limits_of(*scan);
      if (!limits.obstacle.empty()) throw Failure(limits.obstacle);
      lineage_.caveats.insert(limits.caveats.begin(), limits.caveats.end());
      rules_.lacks_history = rules_.lacks_history || limits.lacks_history;
      if (one.has_state && scan->table().watermark && scan->spec().timed && !scan->properties().bounded) rules_.waits_for_watermark = true;
    }
    const sql::Properties& rows = statement->input().properties();
    if (!rows.append_only() && !statement->table().writing.only_final) rules_.is_updating = true;
    if (is_upserted() && (statements_.size() > 1 || !rows.is_unique(statement->table().key))) rules_.last_arrival_wins = true;
    if (!rows.bounded && table().connector() == "filesystem") lineage_.caveats.insert("the job may not have committed all its files");
  }
  rules_.is_updating = rules_.is_updating || is_upserted();
  rules_.is_stateless = !lineage_.has_state;
}

// Iceberg appends the rows of an append-only query, whatever its key.
bool ComparedSink::is_upserted() const {
  if (!sql::is_keyed_sink(*statements_.front())) return false;
  const rows::TableOptions& options = table().spec().options;
  return table().connector() != "iceberg" || options.flag("upsert-enabled").value_or(options.enabled("write.upsert.enabled")) ||
         std::ranges::any_of(statements_, [](const sql::Sink* one) { return !one->input().properties().append_only(); });
}

rows::ColumnList ComparedSink::identifying_columns() const {
  const sql::Sink& first = *statements_.front();
  if (!first.table().key.empty()) return first.table().key;
  const sql::Properties& rows = first.input().properties();
  return statements_.size() == 1 && !rows.append_only() && !rows.unique_keys.empty() ? rows.unique_keys.front() : rows::ColumnList();
}

std::string ComparedSink::exclusion_of(std::uint32_t column, const cli::VerifyRequest& request) const {
  const rows::TableColumn& declared = stored_->spec().columns[column];
  const auto is_among = [&](const std::vector<std::string>& names) {
    return std::ranges::count(names, info_.name + "." + declared.name) > 0;
  };
  if (is_among(request.excluded)) return "--exclude names it";
  if (is_among(request.included)) return "";
  if (declared.metadata) return "it is metadata, which the server may change";
  return lineage_.columns[column].varies_with.empty() ? "" : "it depends on " + lineage_.columns[column].varies_with;
}

void ComparedSink::choose_columns(const cli::VerifyRequest& request) {
  using enum ComparedColumn::Role;
  const rows::Fields& fields = statements_.front()->table().fields;
  const std::vector<ColumnStorage> storage = storage_of_columns(stored_->spec());
  rows::ColumnList key = identifying_columns();
  for (const std::uint32_t column : identifying_columns()) {
    const std::string exclusion = exclusion_of(column, request);
    if (exclusion.empty()) continue;
    if (is_upserted()) throw Failure("its key column " + fields[column].name + " is excluded, since " + exclusion);
    key.clear();
  }
  rules_.has_key = !key.empty();
  for (std::uint32_t i = 0; i < fields.size(); ++i) {
    ComparedColumn& column = columns_.emplace_back(ComparedColumn{fields[i].name, key.empty() ? Identity : Value, storage[i]});
    const ColumnTolerance tolerance = tolerance_of(fields[i], storage[i], lineage_.columns[i]);
    if (const std::string exclusion = exclusion_of(i, request); !exclusion.empty()) {
      column.role = Excluded;
      info_.excluded_columns.push_back({column.name, exclusion});
    } else if (std::ranges::count(key, i) > 0) {
      column.role = Identity;
      info_.key.push_back(column.name);
    } else if (tolerance.absolute > 0 || tolerance.relative > 0) {
      column.role = Number;
      rules_.tolerances.push_back(tolerance);
      info_.approximate_columns.push_back(column.name);
    }
  }
  if (info_.excluded_columns.size() == fields.size()) throw Failure("all its columns are excluded");
}

// Bytes are compared, since they decide the partition of a message and what compaction removes.
void ComparedSink::choose_message_key(const rows::TableConnectors& connectors) {
  using enum ComparedColumn::Role;
  const std::optional<rows::MessageSide> key = repeated_message_key(table().spec());
  if (!key) return;
  const rows::ColumnList places = rows::written_places(table().spec(), key->columns);
  const auto varies = [&](std::uint32_t i) { return columns_[i].role == Excluded || columns_[i].role == Number; };
  const bool has_registry = table().spec().options.required("key.format").ends_with("-confluent");
  if (has_registry || std::ranges::any_of(places, varies)) {
    info_.excluded_columns.push_back(
        {kMessageKeyColumn, has_registry ? "encoding it would register a schema" : "it has a column that is not compared exactly"});
    return;
  }
  keyed_.emplace(with_raw_message_key(stored_->spec()), connectors);
  message_key_ = table().connector() == "upsert-kafka" ? Identity : Value;
  if (message_key_ != Identity) return;
  for (const std::uint32_t i : places) columns_[i].role = Value;  // a tombstone has only the bytes
}

std::optional<std::uint32_t> ComparedSink::window_column() const {
  const auto orders_windows = [](const sql::Attribute& column) {
    using Kind = sql::WindowShape::Kind;
    return column.window && column.type.is_timestamp() &&
           (column.window->which != sql::WindowBound::Which::Start || column.window->shape.kind == Kind::Tumble ||
            column.window->shape.kind == Kind::Hop);
  };
  for (std::uint32_t i = 0; i < columns_.size(); ++i) {
    if (std::ranges::all_of(statements_, [&](const sql::Sink* one) { return orders_windows(one->input().columns()[i]); })) return i;
  }
  return std::nullopt;
}

OperatorFactory ComparedSink::trial_sink(const sql::Sink& statement) {
  if (!is_comparable()) return discarding_sink(statement.name()).make;
  RowRecording recording{columns_, is_upserted(), window_column(), stored_->spec(), message_key_};
  if (keyed_) recording.key_of = table().spec();
  return recording_sink(statement.name(), std::move(recording), trial_).make;
}

JobGraph ComparedSink::reading_job() {
  // Before the source lists the files, since they may be committed in between.
  if (readings_.empty()) rules_.has_open_files = has_files_in_progress(stored_->spec().options);
  const rows::ConnectedTable& stored = keyed_ ? *keyed_ : *stored_;
  const rows::SourceProperties reading = stored.reading();
  rows::ReadPlan plan;
  rows::Fields fields;
  for (const rows::TableColumn& column : stored.spec().columns) {
    const auto key = std::ranges::find(reading.metadata, column.metadata.value_or(""), &rows::MetadataKey::key);
    plan.columns.push_back({static_cast<std::uint32_t>(fields.size())});
    fields.push_back({column.name, column.metadata ? key->type : column.type});
  }
  using Signs = rows::RowType::Signs;
  plan.type = rows::make_row_type(std::move(fields), reading.changes == rows::RowChanges::Appends ? Signs::None : Signs::Some);
  JobGraph graph;
  graph.name = info_.name;
  graph.nodes.push_back(stored.source(plan));
  graph.nodes.back().name = info_.name;
  const RowRecording recording{columns_, reading.changes == rows::RowChanges::Upserts, window_column(), {}, message_key_};
  graph.nodes.push_back(recording_sink("comparison", recording, readings_.emplace_back()));
  graph.edges.push_back({.from = 0, .to = 1, .routing = sql::holding(forward_routing(), plan.type), .type = plan.type.get()});
  return graph;
}

void ComparedSink::give_up(const std::string& problem) {
  problem_ = problem;
  result_ = {};
}

void ComparedSink::compare(const ReplayedSources& sources) {
  if (!is_comparable()) return;
  rules_.ignores_recency = !sources.have_read_more();
  try {
    result_ = compare_rows({trial_.spool(), readings_.front().spool(), readings_.size() > 1 ? &readings_.back().spool() : nullptr}, rules_);
  } catch (const Failure& failure) {
    give_up(failure.what());
  }
}

void ComparedSink::report_to(cli::JobVerification& report) && {
  info_.compared_rows = result_.equal_rows + result_.differing_rows;
  for (const auto& [reason, count] : result_.skipped_rows)
    info_.skipped.push_back({count, std::string(kSkipReasons.at(static_cast<std::size_t>(reason)))});
  if (is_comparable() && info_.compared_rows == 0 && !info_.skipped.empty()) give_up("none of its rows could be compared");
  if (result_.differing_rows > 0) info_.possible_causes.assign(lineage_.caveats.begin(), lineage_.caveats.end());
  api::VerifiedTableInfo finding{.name = info_.name, .differing_rows = result_.differing_rows, .keys = std::move(result_.examples)};
  if (!is_comparable()) finding.problem = problem_;
  report.add(std::move(info_), std::move(finding));
}

}  // namespace weir::shell

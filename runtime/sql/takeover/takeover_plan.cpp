#include <weir/sql/takeover_plan.hpp>

#include <algorithm>

#include <weir/sql/group_by.hpp>
#include <weir/sql/savepoint_match.hpp>
#include <weir/sql/taken_topics.hpp>
#include <weir/tables/stored_rows.hpp>

namespace weir::sql {
namespace {

constexpr Duration kGreatestZoneOffset = std::chrono::hours(15);

const rows::TableSpec& spec_of_scan(const Scan& scan) { return scan.table().table.connected.spec(); }

bool commits_offsets(const Scan& scan) {
  const rows::TableOptions& options = spec_of_scan(scan).options;
  return !options.text("properties.group.id").value_or("").empty() && options.enabled("properties.commit.offsets.on.checkpoint");
}

/// Flink closes the files of a bulk format, such as its CSV, at every checkpoint, and keeps the others open in its savepoint.
bool leaves_files_open(const Sink& sink) {
  const rows::ConnectedTable& table = sink.table().table.connected;
  if (table.connector() != "filesystem") return false;
  const std::string format = table.spec().options.text("format").value_or("");
  return format != "csv" && format != "parquet" && format != "avro" && format != "orc";
}

/// Flink 1 and Flink 2 write different bytes for a decimal in CSV, and a savepoint does not tell its version. Other bytes are another key,
/// in another partition, so readers would keep Flink's last row for good.
void require_known_key_bytes(const Sink& sink) {
  const rows::TableOptions& options = sink.table().table.connected.spec().options;
  if (options.text("key.format") != "csv" || options.has("key.csv.write-trailing-zeros")) return;
  constexpr const char* kScientific = "key.csv.write-bigdecimal-in-scientific-notation";
  if (options.has(kScientific) && options.enabled(kScientific)) return;
  std::vector<std::string> keys = mapped(items_at(sink.table().fields, sink.table().key), &rows::Field::name);
  if (options.has("key.fields")) keys = options.list("key.fields");
  for (const rows::Field& field : sink.table().fields) {
    if (field.type.id != rows::TypeId::Decimal || std::ranges::count(keys, field.name) == 0) continue;
    throw Failure("the key of " + title_of(sink) + " has the decimal '" + field.name + "', whose CSV depends on Flink's version; set " +
                  "'key.csv.write-trailing-zeros' to 'false' for Flink 1.x, or to 'true' for Flink 2.x");
  }
}

/// Around a change of the clocks, windows in local time do not close in the order of their event times.
bool is_near_clock_change(const Relation& aggregate, EventTime watermark) {
  constexpr std::int64_t kMarginMs = 7'200'000;  // the greatest change in any zone
  const rows::TimeZone& zone = static_cast<const GroupBy&>(aggregate).spec().windowing->zone;
  if (zone.is_fixed() || watermark == EventTime::min()) return false;
  return zone.offset_ms(watermark.ms - kMarginMs) != zone.offset_ms(watermark.ms + kMarginMs);
}

class TakeoverPlanner {
 public:
  TakeoverPlanner(const ScriptVersion& job, const FlinkSavepoint& savepoint, const TakeoverServers& servers, TakeoverConsents consents)
      : job_(job), savepoint_(savepoint), servers_(servers), consents_(std::move(consents)) {}

  TakeoverPlan plan() {
    check_ending();
    const auto is_readable = [this](const Sink& sink) { return can_read(sink); };
    const std::vector<SinkAnalysis> sinks =
        mapped(job_.sinks(), [&](const Sink* sink) { return analyze_sink(*sink, job_, is_readable, consents_); });
    for (const SinkAnalysis& sink : sinks) add_tables(sink);
    for (const SinkAnalysis& sink : sinks) add_history(sink);
    for (const SinkAnalysis& sink : sinks) add_sink(sink);
    for (const auto& [name, table] : topics_) add_offsets(name, table);
    for (const auto& [name, scan] : captured_) add_snapshot(*scan);
    check_origin();
    for (const std::string& fact : consents_.facts()) plan_.report.push_back("accepted: " + fact);
    return std::move(plan_);
  }

 private:
  using Risk = TakeoverConsents::Risk;

  struct Topics {
    const Scan* scan;
    TakenTopics offsets;
    EventTime since = EventTime::max();  // rows from this time on are replayed
  };

  void check_ending() {
    if (savepoint_.ending == FlinkSavepoint::Ending::Unknown) {
      consents_.require(Risk::Duplicates,
                        "the savepoint is not one with which the job was stopped, so Flink may have written later rows, or still run",
                        "use 'flink stop', or to write those rows again");
    }
    const auto uses_watermark = [&](const RelationPtr& relation) { return job_.uses_watermark(*relation); };
    if (savepoint_.ending == FlinkSavepoint::Ending::Drained && std::ranges::any_of(job_.all(), uses_watermark)) {
      throw Failure(
          "the Flink job was stopped with --drain, which has published its open windows with partial results, so they cannot be "
          "continued; submit the job without --take-over");
    }
  }

  void warn(const std::string& text) { plan_.report.push_back("warning: " + text); }

  void check_origin() {
    LogOffsets partitions;
    for (const auto& [name, table] : topics_) {
      partitions.insert(table.offsets.ends().begin(), table.offsets.ends().end());
      const std::string group = "the consumer group of " + title_of(*table.scan);
      const std::optional<std::int64_t> behind = table.offsets.uncommitted_messages();
      if (!behind && commits_offsets(*table.scan)) warn(group + " has no offsets, so the savepoint may be that of another job");
      if (behind.value_or(0) == 0) continue;
      warn(group + " is " + std::to_string(*behind) + " messages behind the savepoint; if Flink reads fewer between two checkpoints, " +
           "the savepoint may be that of another job, and their results would be skipped");
    }
    for (const std::string& warning : match_savepoint(savepoint_, job_, partitions, consents_)) warn(warning);
    if (topics_.empty()) return;
    plan_.report.emplace_back(
        "not checked: that the savepoint's job has the same queries and writes the same tables; 'weir verify --savepoint' compares the "
        "results");
  }

  bool can_read(const Sink& sink) const try {
    target_source(sink, first_columns(sink.table().fields.size()), servers_.connectors);
    return true;
  } catch (const rows::TableError&) {
    return false;
  }

  void add_tables(const SinkAnalysis& sink) {
    for (const auto& [scan, span] : sink.tables) {
      const rows::TableSpec& table = spec_of_scan(*scan);
      if (is_captured(*scan)) captured_.emplace(table.name, scan);
      else if (!topics_.contains(table.name))
        topics_.emplace(table.name, Topics{scan, {*scan, savepoint_, servers_.connectors, consents_}});
      if (!is_captured(*scan) && spec_of_scan(*topics_.at(table.name).scan).options.all() != table.options.all())
        throw Failure(title_of(*scan) + " is read with different options; declare a table for each of them");
    }
  }

  /// Decides from which time on the sink needs each of its tables.
  void add_history(const SinkAnalysis& sink) {
    TakenSink& taken = plan_.record.sinks[job_.name(*sink.sink)];
    taken.method = sink.method;
    const auto is_bounded = [](const auto& table) { return table.second != kNoHistory && table.second != kWholeHistory; };
    EventTime finished = EventTime::min();  // Flink has written all results up to this time
    if (sink.method == TakeoverMethod::Windows) finished = find_published_windows(sink, taken);
    else if (std::ranges::any_of(sink.tables, is_bounded)) finished = least_watermark(sink);
    for (const auto& table : sink.tables) {
      if (is_captured(*table.first) || table.second == kNoHistory) continue;
      EventTime& since = topics_.at(spec_of_scan(*table.first).name).since;
      since = is_bounded(table) && finished != EventTime::min() ? std::min(since, finished - Duration(table.second)) : EventTime::min();
    }
  }

  EventTime least_watermark(const SinkAnalysis& sink) const {
    EventTime least = EventTime::max();
    for (const auto& [scan, span] : sink.tables) {
      if (span != kNoHistory && span != kWholeHistory)
        least = std::min(least, topics_.at(spec_of_scan(*scan).name).offsets.watermarks_at_ends().min);
    }
    return least;
  }

  /// Flink's operators cannot be told apart, so their watermark is known only if each window aggregate has saved the same one.
  std::optional<EventTime> saved_watermark() const {
    std::set<EventTime> all;
    for (const std::vector<EventTime>& tasks : savepoint_.watermarks) {
      if (std::ranges::min(tasks) != std::ranges::max(tasks))
        throw Failure("the tasks of a window aggregate have stopped at different watermarks; resume the Flink job, and stop it again");
      all.insert(tasks.front());
    }
    Relations aggregates = job_.all();
    std::erase_if(aggregates, [](const RelationPtr& relation) { return !is_window_aggregate(*relation); });
    if (all.size() != 1 || aggregates.size() != savepoint_.watermarks.size()) return std::nullopt;
    const auto is_ambiguous = [&](const RelationPtr& aggregate) { return is_near_clock_change(*aggregate, *all.begin()); };
    return std::ranges::none_of(aggregates, is_ambiguous) ? std::optional(*all.begin()) : std::nullopt;
  }

  EventTime find_published_windows(const SinkAnalysis& analysis, TakenSink& taken) {
    const Sink& sink = *analysis.sink;
    if (const std::optional<EventTime> watermark = saved_watermark(); watermark && analysis.has_aggregate_times) {
      taken.last_ms = taken.passed_ms = watermark->ms;
      return *watermark;
    }
    const std::string unknown = "the savepoint does not tell which windows Flink has written to " + title_of(sink) + ", and ";
    if (!analysis.column) throw Failure(unknown + "that has no column with the plain window_end; write to a new table without --take-over");
    if (!can_read(sink) || !is_only_writer(sink, job_, consents_))
      throw Failure(unknown + "that cannot be read, or is written by several statements; write to a new table without --take-over");
    taken.column = sink.table().fields[*analysis.column].name;
    const std::optional<std::int64_t> last = greatest_in_target(sink, *analysis.column, servers_.connectors);
    taken.last_ms = taken.passed_ms = last.value_or(EventTime::min().ms);
    if (!last) {
      if (has_expired_messages(sink)) consents_.require(Risk::Duplicates, unknown + "its messages have expired", "to write all windows");
      return EventTime::min();
    }
    const WindowShape& shape = sink.input().columns()[*analysis.column].window->shape;
    const Duration zone = shape.local ? kGreatestZoneOffset : Duration(0);
    const bool is_start = sink.input().columns()[*analysis.column].window->which == WindowBound::Which::Start;
    taken.passed_ms = *last + zone.count() + (is_start ? shape.size_ms : 0);
    return EventTime{*last} - zone;
  }

  bool has_expired_messages(const Sink& sink) const {
    const rows::ConnectedTable& table = sink.table().table.connected;
    return is_topic_connector(table.connector()) && std::ranges::any_of(positions_in_log(table.spec(), servers_.connectors).first,
                                                                        [](const auto& first) { return first.second > 0; });
  }

  /// A sink without state must be muted too if another one needs a replay of its table.
  void add_sink(const SinkAnalysis& analysis) {
    const Sink& sink = *analysis.sink;
    TakenSink& taken = plan_.record.sinks.at(job_.name(sink));
    std::vector<std::string> topics;
    for (const auto& [scan, span] : analysis.tables) {
      if (!is_captured(*scan)) topics.push_back(spec_of_scan(*scan).name);
    }
    const auto is_replayed = [&](const std::string& name) { return topics_.at(name).since != EventTime::max(); };
    if (taken.method == TakeoverMethod::Continue && std::ranges::any_of(topics, is_replayed)) taken.method = TakeoverMethod::Mute;
    if (taken.method == TakeoverMethod::Mute || taken.method == TakeoverMethod::Difference) {
      for (const std::string& name : topics) plan_.record.tables[name].halts = true;
    }
    if (taken.method == TakeoverMethod::Difference) require_unconverted_keys(sink);
    if (analysis.is_timed && taken.method == TakeoverMethod::Difference) taken.deletes_from = greatest_watermark(analysis);
    require_known_key_bytes(sink);
    if (leaves_files_open(sink)) {
      consents_.require(Risk::UnfinishedFiles,
                        "Flink leaves the last rows of " + title_of(sink) + " in hidden files named .part-*.inprogress.*",
                        "copy them to part-*; then");
    }
    plan_.report.push_back(title_of(sink).append(" ").append(describe(taken)));
    if (taken.method == TakeoverMethod::Difference || !taken.column.empty()) return;  // the sink itself tells what it has
    const auto untracked = std::ranges::find_if(topics, [&](const std::string& name) { return !commits_offsets(*topics_.at(name).scan); });
    if (untracked == topics.end()) return;
    warn(title_of(sink) + " receives rows twice if Flink or an earlier takeover has continued from this savepoint, which cannot be " +
         "detected, since table '" + *untracked + "' commits no offsets to a consumer group");
  }

  /// The difference would take the stored key for another one and delete it, and with it the row that it has just written.
  void require_unconverted_keys(const Sink& sink) {
    if (consents_.has(Risk::KeyForms)) return;
    const std::optional<std::string> column = servers_.converted_key_column(rows::stored_rows_table(sink.table().table.connected.spec()));
    if (!column) return;
    consents_.require(Risk::KeyForms,
                      "the database may pad, round or reformat the key '" + *column + "' of " + title_of(sink) +
                          ", and the difference deletes each row whose stored key the query does not produce",
                      "make the query produce the keys as the database returns them, for example with RPAD, LOWER or CAST; then");
  }

  /// Flink's watermark can have been no later, even if it has ignored idle partitions or has not known a new one.
  EventTime greatest_watermark(const SinkAnalysis& sink) const {
    EventTime greatest = EventTime::min();
    for (const auto& [scan, span] : sink.tables) {
      if (scan->table().watermark) greatest = std::max(greatest, topics_.at(spec_of_scan(*scan).name).offsets.watermarks_at_ends().max);
    }
    return greatest;
  }

  static std::string describe(const TakenSink& taken) {
    switch (taken.method) {
      case TakeoverMethod::Continue: return "continues at Flink's offsets";
      case TakeoverMethod::Mute: return "is muted until the replay has reached Flink's offsets";
      case TakeoverMethod::Difference: return "is read, and receives the difference from the rebuilt result, which deletes all other rows";
      case TakeoverMethod::Windows: break;
    }
    if (taken.last_ms == EventTime::min().ms) return "receives all windows, since Flink has published none";
    std::string last = to_text(EventTime{taken.last_ms});
    if (taken.column.empty()) return "receives the windows that end after Flink's watermark, " + last;
    last.pop_back();  // the Z, since the bounds of a window are local times
    return "receives the windows after the last one that it has, whose " + taken.column + " is " + last;
  }

  void add_offsets(const std::string& name, const Topics& table) {
    rows::TakenLog& log = plan_.record.tables[name];
    log.ends = table.offsets.ends();
    const TakenTopics::Replay replay =
        table.since == EventTime::max() ? TakenTopics::Replay{log.ends} : table.offsets.replay_for(table.since);
    log.starts = replay.starts;
    std::int64_t replayed = 0;
    std::vector<std::string> ends;
    for (const auto& [partition, end] : log.ends) {
      replayed += end - log.starts.at(partition);
      ends.push_back(partition + " at " + std::to_string(end));
    }
    std::string line = title_of(*table.scan) + " continues with " + weir::joined(ends, ", ");
    if (table.since != EventTime::max()) line += ", after a replay of " + std::to_string(replayed) + " messages";
    if (table.since != EventTime::max() && table.since != EventTime::min()) line += " for the rows since " + to_text(table.since);
    plan_.report.push_back(std::move(line));
    for (const std::string& warning : replay.warnings) warn(warning);
  }

  void add_snapshot(const Scan& scan) {
    if (job_.graph().whole_transactions == WholeTransactions::Off)
      throw Failure(
          "the end of a snapshot is known only with whole transactions; set 'weir.whole-transactions' to 'false' after the takeover");
    if (const NodeId source = job_.source(scan); checked_.insert(source).second) check_fresh_start(job_.graph().nodes[source]);
    const rows::ConnectedTable& table = scan.table().table.connected;
    const bool has_slot = table.connector() == "postgres-cdc" && table.spec().options.has("slot.name");
    if (has_slot) plan_.record.slots.insert(table.spec().options.required("slot.name"));
    plan_.report.push_back(title_of(scan) + " is read by a new snapshot" +
                           (has_slot ? ", which supersedes the unread changes of its slot" : ""));
  }

  const ScriptVersion& job_;
  const FlinkSavepoint& savepoint_;
  const TakeoverServers& servers_;
  TakeoverConsents consents_;
  std::map<std::string, Topics> topics_;  // these two by the name of the table
  std::map<std::string, const Scan*> captured_;
  std::set<NodeId> checked_;
  TakeoverPlan plan_;
};

}  // namespace

TakeoverPlan plan_takeover(const ScriptVersion& job, const FlinkSavepoint& savepoint, const TakeoverServers& servers,
                           TakeoverConsents consents) {
  return TakeoverPlanner(job, savepoint, servers, std::move(consents)).plan();
}

}  // namespace weir::sql

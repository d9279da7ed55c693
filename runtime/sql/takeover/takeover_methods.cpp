#include <weir/sql/takeover_methods.hpp>

#include <algorithm>
#include <ranges>

#include <weir/encoding/ascii.hpp>
#include <weir/sql/apply.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/group_by.hpp>
#include <weir/sql/join.hpp>
#include <weir/sql/ranked_rows.hpp>
#include <weir/sql/repeatability.hpp>
#include <weir/sql/table_dataset.hpp>
#include <weir/sql/temporal_relation.hpp>
#include <weir/sql/union_all.hpp>

namespace weir::sql {
namespace {

using TakeoverRisk = TakeoverConsents::Risk;

constexpr HistorySpan kClockChangeMs = 3'600'000;  // by which a window in local time can be longer than its size

bool is_join_by(const Relation& relation, JoinPlan::Strategy strategy) {
  const auto* join = dynamic_cast<const Join*>(&relation);
  return join != nullptr && join->plan().strategy == strategy;
}

/// Returns the windows of a relation that emits its rows once, when their window closes.
std::optional<WindowShape> closing_windows_of(const Relation& relation) {
  std::optional<WindowBound> bound;
  if (is_window_aggregate(relation) && relation.properties().append_only())
    return static_cast<const GroupBy&>(relation).spec().windowing->shape;
  if (const auto* ranks = dynamic_cast<const RankedRows*>(&relation);
      ranks != nullptr && ranks->spec().strategy == RankedRows::Strategy::Window)
    bound = relation.input().columns()[ranks->spec().window_end].window;
  if (is_join_by(relation, JoinPlan::Strategy::Window))
    bound = relation.input().columns()[static_cast<const Join&>(relation).plan().times[kLeftSide]].window;
  return bound && bound->shape.time == TimeKind::Event ? std::optional(bound->shape) : std::nullopt;
}

bool may_have_timers(const Relation& relation) { return python_step_of(relation) != nullptr && relation.needs_earlier_rows(); }

bool gives_watermarks(const RelationPtr& relation) {
  if (const auto* scan = dynamic_cast<const Scan*>(relation.get())) return scan->table().watermark && scan->spec().timed;
  return std::ranges::count(relation->columns(), TimeKind::Event, &Attribute::time) > 0;
}

/// True if the watermark decides when rows are emitted, and not only when state is removed.
bool emits_by_watermark(const Relation& relation, const ScriptVersion& job) {
  if (may_have_timers(relation)) return std::ranges::any_of(upstream_of(relation), gives_watermarks);  // it needs no column for them
  if (is_join_by(relation, JoinPlan::Strategy::Regular) || dynamic_cast<const Calc*>(&relation) != nullptr) return false;
  if (is_join_by(relation, JoinPlan::Strategy::Interval)) return static_cast<const Join&>(relation).clause().type != JoinType::Inner;
  const auto* ranks = dynamic_cast<const RankedRows*>(&relation);
  return job.uses_watermark(relation) && (ranks == nullptr || ranks->spec().strategy > RankedRows::Strategy::First);
}

/// Returns the span of its input that a relation needs, if its readers need `above` of its output.
HistorySpan span_below(const Relation& relation, HistorySpan above, const ScriptVersion& job) {
  const bool assigns_times = !relation.inputs().empty() && job.graph().nodes[job.output(relation)].times == GraphNode::Times::Given;
  if (!relation.needs_earlier_rows()) return assigns_times && above != kNoHistory ? kWholeHistory : above;
  if (above == kWholeHistory) return above;
  above = std::max<HistorySpan>(above, 0);
  if (is_join_by(relation, JoinPlan::Strategy::Interval)) {
    const JoinPlan& plan = static_cast<const Join&>(relation).plan();
    return above + std::max(std::abs(plan.lower_ms), std::abs(plan.upper_ms));
  }
  const std::optional<WindowShape> shape = closing_windows_of(relation);
  if (!shape || shape->kind == WindowShape::Kind::Session) return kWholeHistory;
  if (const auto* groups = dynamic_cast<const GroupBy*>(&relation)) {
    const Windowing& windowing = *groups->spec().windowing;
    if (!windowing.given && relation.input().columns()[windowing.time_column].time != TimeKind::Event) return kWholeHistory;
  }
  return above + shape->size_ms + (shape->local ? kClockChangeMs : 0);
}

/// For a relation that has state, or whose rows reach state.
void require_replayable(const Relation& relation, const std::string& title, TakeoverConsents& consents) {
  std::string deviation = deviation_of(relation);
  if (may_have_timers(relation)) deviation += ", and any processing-time timers or windows in it would publish their results again";
  try {
    require_repeatable(relation);
  } catch (const BackfillObstacle& obstacle) {
    if (relation.needs_earlier_rows() && dynamic_cast<const Calc*>(&relation) == nullptr)
      throw Failure("a replay cannot rebuild the state of " + title + ": " + obstacle.what() +
                    "; use event time, or start with empty state by leaving out --take-over");
    deviation = obstacle.what();
  }
  if (!deviation.empty())
    consents.require(TakeoverRisk::Recomputation, "the rebuilt state of " + title + " may differ from Flink's: " + deviation,
                     "to continue");
}

void require_known_positions(const Relation& leaf) {
  const auto* scan = dynamic_cast<const Scan*>(&leaf);
  if (scan == nullptr || leaf.properties().bounded ||
      !(is_captured(*scan) || is_topic_connector(scan->table().table.connected.connector())))
    throw Failure("it is not known how far Flink has read " + title_of(leaf) + "; a takeover needs unbounded Kafka or CDC tables");
  if (is_captured(*scan) && (scan->table().reading.skips_snapshot || leaf.properties().append_only())) {
    throw Failure(title_of(leaf) +
                  " reads a change log whose history a snapshot does not replace; to continue at its position in the log, " +
                  "leave out --take-over");
  }
}

/// Returns what makes a replay choose other rows than Flink may have chosen, or an empty string.
std::string dependence_on_order(const Relation& relation, const Sink& sink) {
  if (const auto* scan = dynamic_cast<const Scan*>(&relation))
    return scan->table().table.connected.connector() == "upsert-kafka" ? "the compaction of " + title_of(relation) : "";
  const Relation* top = &sink.input();
  while (dynamic_cast<const Calc*>(top) != nullptr) top = &top->input();
  if (top == &relation && dynamic_cast<const GroupBy*>(top) != nullptr && is_keyed_sink(sink)) return {};  // each group has its row anyway
  const std::vector<Dependency> all = relation.describe().dependencies;
  const auto found = std::ranges::find(all, Dependency::Kind::ArrivalOrder, &Dependency::kind);
  return found != all.end() ? "the order of rows (" + found->cause + ")" : "";
}

/// True if the relation's rows are those of relations that pass the test, at most filtered and projected.
bool comes_from(const Relation& relation, const std::function<bool(const Relation&)>& test) {
  if (dynamic_cast<const Calc*>(&relation) == nullptr && !is_union_all(relation)) return test(relation);
  return std::ranges::all_of(relation.inputs(), [&](const RelationPtr& input) { return comes_from(*input, test); });
}

/// window_end is preferred, since a table may not store the milliseconds of window_time.
std::optional<std::uint32_t> window_column_of(const Relation& rows) {
  using enum WindowBound::Which;
  for (const WindowBound::Which which : {End, Start, Time}) {
    for (std::uint32_t index = 0; index < rows.width(); ++index) {
      const Attribute& column = rows.columns()[index];
      if (!column.window || column.window->which != which || column.type.storage() != rows::Storage::Int64) continue;
      const WindowShape& shape = column.window->shape;
      if (which == Start && shape.kind != WindowShape::Kind::Tumble && shape.kind != WindowShape::Kind::Hop) continue;
      const Relation* top = &rows;
      while (dynamic_cast<const Calc*>(top) != nullptr) top = &top->input();
      if (closing_windows_of(*top) == shape) return index;
    }
  }
  return std::nullopt;
}

/// Returns the name of the table without its schema or directory, in lowercase and without quotes.
std::string unqualified_name_of(const rows::ConnectedTable& table) {
  const TableLocators locators = locators_of(table.spec().options);
  for (const std::string key : {"table-name", "catalog-table", "path", "table-path"}) {
    if (!locators.contains(key)) continue;
    std::string name = ascii::lowercase(locators.at(key));
    std::erase_if(name, [](char c) { return c == '"' || c == '`'; });
    name.erase(name.find_last_not_of('/') + 1);
    return name.substr(name.rfind(key.ends_with("path") ? '/' : '.') + 1);
  }
  return ascii::lowercase(table.spec().name);
}

/// A pattern counts as the name of every topic.
bool have_same_table_name(const rows::ConnectedTable& a, const rows::ConnectedTable& b) {
  if (!is_topic_connector(a.connector()) || !is_topic_connector(b.connector()))
    return a.connector() == b.connector() && unqualified_name_of(a) == unqualified_name_of(b);
  const std::vector<std::string> ours = a.spec().options.list("topic");
  const std::vector<std::string> theirs = b.spec().options.list("topic");
  return ours.empty() || theirs.empty() || std::ranges::find_first_of(ours, theirs) != ours.end();
}

class SinkAnalyzer {
 public:
  SinkAnalyzer(const Sink& sink, const ScriptVersion& job, TakeoverConsents& consents)
      : sink_(sink), job_(job), consents_(consents), title_(title_of(sink)), found_{&sink} {}

  SinkAnalysis analyze(const std::function<bool(const Sink&)>& is_readable) {
    if (sink_.table().is_view) throw Failure(title_ + " is no part of Flink's job; add it with weir upgrade after the takeover");
    walk();
    found_.is_timed = timed_ != nullptr;
    const auto can_correct = [&] { return is_keyed_sink(sink_) && is_readable(sink_) && is_only_writer(sink_, job_, consents_); };
    const auto closes_windows = [](const Relation& relation) { return closing_windows_of(relation).has_value(); };
    const bool appends = sink_.input().properties().append_only();
    if (captured_ != nullptr) {
      if (timed_ != nullptr) refuse("the snapshot of " + title_of(*captured_) + " lacks the earlier versions that event time needs");
      if (!can_correct()) refuse(title_of(*captured_) + " needs a new snapshot" + kNoDifference);
      found_.method = TakeoverMethod::Difference;
    } else if (timed_ != nullptr && appends && comes_from(sink_.input(), closes_windows)) {
      found_.method = TakeoverMethod::Windows;
      found_.has_aggregate_times = comes_from(sink_.input(), is_window_aggregate);
      found_.column = window_column_of(sink_.input());
    } else if (timed_ != nullptr) {
      if (!can_correct())
        refuse("Flink's watermark has decided which rows of '" + timed_->describe().text + "' it has written" + kNoDifference);
      found_.method = TakeoverMethod::Difference;
    } else if (has_state_ && !appends && !order_.empty() && !consents_.has(TakeoverRisk::History) && can_correct()) {
      found_.method = TakeoverMethod::Difference;
    } else if (has_state_) {
      if (!appends && !order_.empty())
        consents_.require(TakeoverRisk::Recomputation, title_ + " may have other rows than a replay gives, which depends on " + order_,
                          "to continue");
      found_.method = TakeoverMethod::Mute;
    }
    for (auto& [scan, span] : found_.tables) span = found_.method == TakeoverMethod::Difference ? kWholeHistory : span;
    return found_;
  }

 private:
  static constexpr const char* kNoDifference =
      ", and only a table that has a primary key, can be read, and is written by one statement can be corrected";

  [[noreturn]] void refuse(const std::string& reason) const {
    throw Failure(title_ + " cannot be taken over: " + reason + "; write to a new table without --take-over");
  }

  /// Visits readers before their inputs.
  void walk() {
    std::map<const Relation*, HistorySpan> needed{{&sink_, kNoHistory}};
    const Relations all = upstream_of(sink_);
    for (const RelationPtr& relation : all | std::views::reverse) {
      const HistorySpan span = span_below(*relation, needed.at(relation.get()), job_);
      has_state_ = has_state_ || span != kNoHistory;
      if (span != kNoHistory) require_replayable(*relation, title_, consents_);
      if (span != kNoHistory && order_.empty()) order_ = dependence_on_order(*relation, sink_);
      if (timed_ == nullptr && emits_by_watermark(*relation, job_)) timed_ = relation.get();
      if (relation->inputs().empty()) add_table(*relation, span);
      for (const RelationPtr& input : relation->inputs()) {
        HistorySpan& most = needed.try_emplace(input.get(), span).first->second;
        most = std::max(most, span);
      }
    }
  }

  void add_table(const Relation& leaf, HistorySpan span) {
    require_known_positions(leaf);
    const auto& scan = static_cast<const Scan&>(leaf);
    if (is_captured(scan)) captured_ = &scan;
    const bool is_timed = scan.table().watermark && leaf.properties().append_only();
    found_.tables.emplace_back(&scan, span == kNoHistory || is_timed ? span : kWholeHistory);
  }

  const Sink& sink_;
  const ScriptVersion& job_;
  TakeoverConsents& consents_;
  const std::string title_;
  SinkAnalysis found_;
  const Relation* timed_ = nullptr;  // the last one that emits by the watermark
  const Scan* captured_ = nullptr;
  std::string order_;
  bool has_state_ = false;
};

}  // namespace

bool is_captured(const Scan& scan) { return scan.table().table.connected.connector().ends_with("-cdc"); }

bool is_window_aggregate(const Relation& relation) {
  const auto* groups = dynamic_cast<const GroupBy*>(&relation);
  return groups != nullptr && groups->spec().windowing && groups->spec().windowing->shape.time == TimeKind::Event;
}

bool is_only_writer(const Sink& sink, const ScriptVersion& job, TakeoverConsents& consents) {
  const rows::ConnectedTable& table = sink.table().table.connected;
  std::vector<const Sink*> others = job.sinks();
  std::erase_if(others, [&](const Sink* other) { return other == &sink || !have_same_table_name(table, other->table().table.connected); });
  for (const Sink* other : others) {
    if (locators_of(table.spec().options) == locators_of(other->table().table.connected.spec().options)) return false;
  }
  for (const Sink* other : others) {
    consents.require(TakeoverRisk::SameNames,
                     title_of(sink) + " and " + title_of(*other) + " may write one table, and each would take the other's rows for its own",
                     "if they do, give both the same address and table name; if they do not");
  }
  return true;
}

SinkAnalysis analyze_sink(const Sink& sink, const ScriptVersion& job, const std::function<bool(const Sink&)>& is_readable,
                          TakeoverConsents& consents) {
  return SinkAnalyzer(sink, job, consents).analyze(is_readable);
}

}  // namespace weir::sql

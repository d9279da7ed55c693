// "matches":  partition -> PartialMatches, written at a checkpoint and before the partition is evicted to disk
//
// A batch is processed in rounds, each of which takes the next row of every partition. Within a round, a condition that refers to earlier
// rows is evaluated once, over all partial matches that need it.
#include <weir/rows/match_operator.hpp>

#include <algorithm>
#include <bit>
#include <utility>

#include <weir/operators/earliest_match.hpp>
#include <weir/operators/pattern_automaton.hpp>
#include <weir/rows/match_formulas.hpp>
#include <weir/rows/packed_emitter.hpp>

namespace weir::rows {
namespace {

std::vector<patterns::Step> steps_of(const std::vector<PatternVariable>& variables) {
  std::vector<patterns::Step> steps;
  steps.reserve(variables.size());
  for (const PatternVariable& variable : variables) {
    steps.push_back({.condition = static_cast<std::uint32_t>(steps.size()),
                     .inner_link = patterns::Contiguity::Next,
                     .least = std::max<std::int64_t>(variable.least, 1),
                     .most = variable.most,
                     .is_optional = variable.least == 0,
                     .greed = variable.is_greedy() ? patterns::Greed::Always : patterns::Greed::Never});
  }
  return steps;
}

class MatchRows final : public TimeOrderedOperator {
 public:
  MatchRows(Partitioning given, TimeOrder order, RowPattern pattern)
      : TimeOrderedOperator(std::move(given), std::move(order)),
        pattern_(std::move(pattern)),
        automaton_(steps_of(pattern_.variables)),
        measures_(pattern_, std::nullopt, partitioning().input->fields()),
        asking_(pattern_.variables.size()),
        last_in_state_(automaton_.size()) {
    for (std::uint32_t variable = 0; variable < pattern_.variables.size(); ++variable) {
      const MatchFormulas& condition = conditions_.emplace_back(pattern_, variable, partitioning().input->fields());
      looks_back_ = looks_back_ || condition.looks_back();
      if (!condition.is_eager()) lazy_ |= Variables{1} << variable;
      for (const MatchValue& value : pattern_.variables[variable].condition.values) back_ = std::max(back_, value.back);
    }
    for (const MatchValue& value : pattern_.measures.values) back_ = std::max(back_, value.back);
    for (const std::uint32_t column : partitioning().key.key) partition_columns_.emplace_back(partitioning().input->fields()[column].type);
  }

  void open(OperatorContext& context) override {
    TimeOrderedOperator::open(context);
    for (MatchFormulas& condition : conditions_) condition.open(context);
    measures_.open(context);
    recent_.open(context.state(), partitioning().table_name("recent"), partitioning().input->fields());
    const auto restored = [this](const RowTable& table, Slot slot) {
      partition(slot).matches = PartialMatches::load(table.value(slot), pattern_.variables.size());
      watch_time(slot);
    };
    const auto forgetting = [this](const RowTable&, Slot slot) {
      cancel_deadline(slot);
      partition(slot).matches = {};
    };
    table_ = &RowTable::declare(context.state(), partitioning().table_name("matches"),
                                {.forgetting = forgetting, .restored = restored, .on_disk = matches_on_disk()});
    follow_deadlines(*table_);
  }

  void before_snapshot(CheckpointId checkpoint) override {
    TimeOrderedOperator::before_snapshot(checkpoint);
    store_changed();
  }

 private:
  using Variables = patterns::Conditions;
  using Move = patterns::Automaton::Move;

  // Up to this many matches are all kept, since even those that cannot win affect the choice between matches with the same start; see
  // earliest_match.hpp.
  static constexpr std::size_t kFewMatches = 32;

  struct Partition {
    PartialMatches matches;
    std::uint32_t rows_in_batch = 0;
    bool is_unstored = false;
  };

  Partition& partition(Slot slot) {
    if (slot >= partitions_.size()) partitions_.resize(slot + 1);
    return partitions_[slot];
  }

  void store_changed() {
    std::string bytes;
    for (const Slot slot : unstored_) {
      partitions_[slot].is_unstored = false;
      if (!table_->is_live(slot)) continue;
      bytes.clear();
      partitions_[slot].matches.save(bytes);
      table_->assign(slot, bytes);
    }
    unstored_.clear();
  }

  RowTable::OnDisk matches_on_disk() {
    RowTable::OnDisk disk{.settle = [this] { store_changed(); }};
    disk.bytes_beside = [this](Slot slot) {
      const PartialMatches& matches = partition(slot).matches;
      const std::size_t each = sizeof(PartialMatch) + (pattern_.variables.size() + 1) * sizeof(std::int64_t);
      return sizeof(Partition) + (matches.open.capacity() + matches.complete.capacity()) * each;
    };
    if (!pattern_.within) return disk;
    disk.form = std::to_string(pattern_.within->count());
    disk.due = [this](std::string_view, std::string_view value) {
      const PartialMatches matches = PartialMatches::load(value, pattern_.variables.size());
      return matches.open.empty() ? RowTable::Due() : deadline_of(matches.open.front());
    };
    return disk;
  }

  void fetch(std::span<const RowKey> partitions) override {
    fetch_and_expire(*table_, partitions);
    recent_.fetch(partitions);
  }

  void consume(const Ordered& rows) override {
    table_->find_or_add(rows.keys.all(), 0, slots_);
    packed_.assign(rows.batch.columns, rows.batch.size());
    try_eager_conditions(rows.batch);
    for (const RowNumbers& round : split_into_rounds()) {
      for (const std::uint32_t row : round) ask(partitions_[slots_[row]].matches, matched_rows(rows, row));
      answer();
      for (const std::uint32_t row : round) advance(partitions_[slots_[row]].matches, matched_rows(rows, row));
      if (measures_.size() >= context().batch_records()) send_matches();
    }
    for (const Slot slot : slots_) {
      if (std::exchange(partitions_[slot].rows_in_batch, 0) > 0) tidy(slot);
    }
    send_matches();
  }

  MatchedRows matched_rows(const Ordered& rows, std::size_t row) {
    return {recent_, rows.keys[row], rows.times[row], &rows.batch, row, partitions_[slots_[row]].matches.next};
  }

  std::span<const RowNumbers> split_into_rounds() {
    std::size_t count = 0;
    for (std::uint32_t row = 0; row < slots_.size(); ++row) {
      const std::size_t round = partition(slots_[row]).rows_in_batch++;
      if (round == rounds_.size()) rounds_.emplace_back();
      if (round == count) rounds_[count++].clear();
      rounds_[round].push_back(row);
    }
    return std::span(rounds_).first(count);
  }

  static bool is_true(const Vector& results, std::size_t row) { return !results.is_null(row) && results.values<std::uint8_t>()[row] != 0; }

  void try_eager_conditions(const RowBatch& batch) {
    holding_.assign(batch.size(), 0);
    for (std::size_t variable = 0; variable < conditions_.size(); ++variable) {
      if ((lazy_ >> variable & 1U) != 0) continue;
      const VectorPtr results = conditions_[variable].of_rows(batch).front();
      for (std::size_t row = 0; row < batch.size(); ++row) holding_[row] |= Variables{is_true(*results, row)} << variable;
    }
  }

  /// Starts a new match at the row, and collects the values that the conditions need for each partial match.
  void ask(PartialMatches& matches, const MatchedRows& rows) {
    time_out(matches, rows);
    if ((automaton_.asked_in(automaton_.start()) & (lazy_ | holding_[rows.row])) != 0) {
      PartialMatch& begun = matches.open.emplace_back(spare_match());
      begun.state = automaton_.start();
      begun.start_time = rows.time;
      begun.bounds.assign(pattern_.variables.size() + 1, matches.next);
    }
    for (PartialMatch& match : matches.open) {
      match.holding = holding_[rows.row];
      for (Variables asked = automaton_.asked_in(match.state) & lazy_; asked != 0; asked &= asked - 1) {
        const auto variable = static_cast<std::size_t>(std::countr_zero(asked));
        conditions_[variable].add(match, rows);
        asking_[variable].push_back(&match);
      }
    }
  }

  void answer() {
    for (std::size_t variable = 0; variable < asking_.size(); ++variable) {
      std::vector<PartialMatch*>& asking = asking_[variable];
      if (asking.empty()) continue;
      const VectorPtr results = conditions_[variable].evaluate().front();
      for (std::size_t i = 0; i < asking.size(); ++i) asking[i]->holding |= Variables{is_true(*results, i)} << variable;
      asking.clear();
    }
  }

  void advance(PartialMatches& matches, const MatchedRows& rows) {
    before_.swap(matches.open);
    for (PartialMatch& match : before_) {
      automaton_.moves(match.state, match.holding, moves_);
      if (moves_.empty()) {
        retire(std::move(match));
        continue;
      }
      for (const Move& move : std::span(moves_).first(moves_.size() - 1)) {
        PartialMatch branch = spare_match();
        branch = match;
        take_row(matches, std::move(branch), move);
      }
      take_row(matches, std::move(match), moves_.back());
    }
    before_.clear();
    ++matches.next;
    send_winners(matches, rows);
    if (!looks_back_ && matches.open.size() > kFewMatches) drop_followers(matches);
    if (matches.open.size() + matches.complete.size() > kMostPartialMatches) fail_too_many();
    if (back_ > 0 || matches.earliest_start() < matches.next) {
      recent_.add(rows.partition, rows.number, {rows.time, packed_[rows.row]});
    } else {
      recent_.erase(rows.partition, std::exchange(matches.oldest, matches.next), rows.number);
    }
  }

  static void take_row(PartialMatches& matches, PartialMatch match, const Move& move) {
    match.state = move.to;
    std::fill(match.bounds.begin() + move.step + 1, match.bounds.end(), matches.next + 1);
    if (move.to == patterns::kComplete) patterns::add_complete(matches.complete, std::move(match));
    else matches.open.push_back(std::move(match));
  }

  /// If conditions refer only to the current row, matches in the same state behave identically, so only the first can win.
  void drop_followers(PartialMatches& matches) {
    const bool later_starts_lose = pattern_.skip == RowPattern::Skip::PastLastRow && !pattern_.within && matches.complete.empty();
    for (const PartialMatch& match : matches.open) last_in_state_[match.state] = -1;
    std::erase_if(matches.open, [&](const PartialMatch& match) {
      const std::int64_t before = std::exchange(last_in_state_[match.state], match.start());
      return before == match.start() || (later_starts_lose && before >= 0);
    });
  }

  void time_out(PartialMatches& matches, const MatchedRows& rows) {
    const auto is_over = [&](const PartialMatch& match) { return deadline_of(match) <= rows.time; };
    if (!pattern_.within || matches.open.empty() || !is_over(matches.open.front())) return;
    matches.open.erase(matches.open.begin(), std::find_if_not(matches.open.begin(), matches.open.end(), is_over));
    send_winners(matches, rows);
  }

  std::int64_t deadline_of(const PartialMatch& match) const { return (EventTime{match.start_time} + *pattern_.within).ms; }

  void send_winners(PartialMatches& matches, const MatchedRows& rows) {
    while (patterns::has_winner(matches.open, matches.complete)) {
      PartialMatch winner = patterns::take_winner(matches.complete);
      patterns::drop_before(matches.open, matches.complete, next_start_after(winner));
      measures_.add(winner, rows);
      std::string_view partition = rows.partition.bytes;
      unpack_row(partition, partition_columns_);
      retire(std::move(winner));
    }
  }

  std::int64_t next_start_after(const PartialMatch& match) const {
    if (pattern_.skip == RowPattern::Skip::ToNextRow) return match.start() + 1;
    if (pattern_.skip == RowPattern::Skip::PastLastRow) return match.bounds.back();
    const std::int64_t first = match.bounds[pattern_.skip_to];
    const std::int64_t end = match.bounds[pattern_.skip_to + 1];
    const std::int64_t start = pattern_.skip == RowPattern::Skip::ToFirst ? first : end - 1;
    if (first < end && start > match.start()) return start;
    throw PermanentFailure("AFTER MATCH cannot skip to " + pattern_.variables[pattern_.skip_to].name + ", since " +
                           (first == end ? "the match has no row for that variable" : "that is the first row of the match") + " (" +
                           pattern_.where + ")");
  }

  void send_matches() {
    const std::size_t count = measures_.size();
    if (count == 0) return;
    Vectors columns;
    for (Vector& column : partition_columns_) columns.push_back(share(std::exchange(column, column.empty_copy())));
    for (VectorPtr& measure : measures_.evaluate()) columns.push_back(std::move(measure));
    send(std::move(columns), count);
  }

  /// After a partition has changed: erases the rows that no match needs, and marks the partition for storing.
  void tidy(Slot slot) {
    PartialMatches& matches = partitions_[slot].matches;
    const std::int64_t needed = matches.earliest_start() - back_;
    if (needed > matches.oldest) recent_.erase(table_->key(slot), std::exchange(matches.oldest, needed), needed);
    watch_time(slot);
    if (matches.oldest == matches.next) {
      matches.oldest = matches.next = 0;
      table_->erase(slot);
    } else if (!std::exchange(partitions_[slot].is_unstored, true)) {
      unstored_.push_back(slot);
    }
  }

  void watch_time(Slot slot) {
    if (!pattern_.within) return;
    const PartialMatches& matches = partitions_[slot].matches;
    if (matches.open.empty()) cancel_deadline(slot);
    else set_deadline(slot, deadline_of(matches.open.front()));
  }

  void expire(Slot slot, std::int64_t time) override {
    time_out(partitions_[slot].matches, {recent_, table_->key(slot), time});
    tidy(slot);
  }
  void expired() override { send_matches(); }

  PartialMatch spare_match() {
    if (spare_.empty()) return {};
    PartialMatch match = std::move(spare_.back());
    spare_.pop_back();
    return match;
  }
  void retire(PartialMatch match) {
    match.running.clear();
    if (spare_.size() < kMostPartialMatches) spare_.push_back(std::move(match));
  }

  [[noreturn]] void fail_too_many() const {
    throw PermanentFailure("MATCH_RECOGNIZE has more than " + std::to_string(kMostPartialMatches) +
                           " partial matches in one partition; limit the pattern with WITHIN or a bounded quantifier, or make its first "
                           "condition more selective (" +
                           pattern_.where + ")");
  }

  RowPattern pattern_;
  patterns::Automaton automaton_;
  std::vector<MatchFormulas> conditions_;
  MatchFormulas measures_;
  std::vector<Vector> partition_columns_;  // the partition keys of the matches in measures_
  Variables lazy_ = 0;                     // the variables whose conditions are evaluated per match, on demand
  bool looks_back_ = false;
  std::int64_t back_ = 0;  // the largest offset of any PREV

  RowTable* table_ = nullptr;
  RecentRows recent_;
  std::vector<Partition> partitions_;  // by slot
  std::vector<Slot> unstored_;

  // Scratch space, with one entry per row of the batch.
  std::vector<Slot> slots_;
  PackedRows packed_;
  std::vector<Variables> holding_;  // the eager conditions that the row satisfies

  std::vector<RowNumbers> rounds_;
  std::vector<std::vector<PartialMatch*>> asking_;  // by variable
  std::vector<std::int64_t> last_in_state_;         // for each state, the start of the last match seen in it
  std::vector<Move> moves_;
  std::vector<PartialMatch> before_;
  std::vector<PartialMatch> spare_;  // recycled for their memory
};

}  // namespace

OperatorFactory match_rows(Partitioning partitioning, TimeOrder order, RowPattern pattern) {
  return [partitioning = std::move(partitioning), order = std::move(order), pattern = std::move(pattern)] {
    return std::make_unique<MatchRows>(partitioning, order, pattern);
  };
}

}  // namespace weir::rows

#include <weir/rows/regular_join.hpp>

#include <memory>
#include <utility>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/counted_rows.hpp>
#include <weir/rows/current_rows.hpp>
#include <weir/rows/hot_key_index.hpp>
#include <weir/rows/join_input.hpp>
#include <weir/rows/join_output.hpp>
#include <weir/rows/shared_index.hpp>
#include <weir/rows/update_matches.hpp>
#include <weir/rows/withheld_rows.hpp>

namespace weir::rows {
namespace {

/// Each arriving row probes the other side's state, emits its results, and is then stored on its own side. Rows of a side whose unmatched
/// rows matter carry a match count, whose transitions between 0 and 1 trigger the corrections. An update that keeps its key
/// updates the results of the rows that match before and after it, and does not pad them in between.
class RegularJoin final : public ContextOperator, public CurrentRows {
 public:
  explicit RegularJoin(const RegularJoinSpec& spec)
      : spec_(spec.join),
        retention_(spec.retention),
        at_end_(spec.at_end),
        inputs_{JoinInput(spec_, kLeftSide), JoinInput(spec_, kRightSide)},
        output_(spec_) {
    for (const std::uint32_t column : spec_.results) {
      const std::uint32_t side = column < spec_.width(kLeftSide) ? kLeftSide : kRightSide;
      if (column - spec_.first_column(side) < spec_.width(side)) in_results_[side].push_back(column - spec_.first_column(side));
    }
  }

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    output_.open(context);
    for (const std::uint32_t side : {kLeftSide, kRightSide}) {
      if (is_shared(side)) {
        kept_[side] = rows_of_shared_index(context);
        continue;
      }
      kept_[side] = &own_[side];
      kept_[side]->open(context, spec_, side, retention_[side]);
      if (HotKeyIndex::helps(spec_)) hot_[side].emplace(spec_, side, *kept_[side], output_).open(context);
      if (at_end_ && counts_matches(spec_.type, side) && spec_.type != JoinType::Semi)
        unmatched_[side].emplace(context.state(), spec_.state_of(side) + ", without a partner");
    }
  }
  bool opens_ahead() const override { return true; }
  void catch_up() override {
    for (const std::uint32_t side : {kLeftSide, kRightSide}) {
      if (JoinLog* log = own_[side].log()) log->catch_up();
      if (hot_[side]) hot_[side]->clear();
    }
  }
  void before_snapshot(CheckpointId) override {
    for (SideState& kept : own_) kept.take_restored();
  }

  void process(BatchPtr batch, std::uint32_t side) override {
    const RowBatch& in = rows_of(*batch);
    inputs_[side].assign(in);
    for (SideState* kept : kept_) {
      WEIR_CHECK(kept != nullptr, "a join is not chained to its shared index");
      kept->fetch(inputs_[side].keys());
      kept->expire(context().now());
    }
    output_.begin(side, in.columns, in.size());
    for (std::optional<HotKeyIndex>& hot : hot_) {
      if (hot) hot->begin(in, side);
    }
    ProbedRows* const probed = kept_[1 - side]->probed();
    std::size_t row = 0;
    for (std::size_t seen = 0; row < in.size() && seen < kMatchesPerCall && (row == 0 || !context().output_full());) {
      const std::size_t first = row;
      row = find_matches(in, side, first);
      if (kept_[side]->log() == nullptr && makes_pairs(spec_.type) && !is_shared(side))
        kept_[side]->counted().prepare_changes(inputs_[side], first, row);
      seen += matches_.size();
      output_.test(matches_);
      seen += join_probes(in, side);
      if (kept_[1 - side]->ends_step()) {
        output_.flush();
        probed->clear();
      }
    }
    output_.flush();
    if (probed != nullptr) probed->clear();
    if (row < in.size()) context().postpone(std::move(batch), row, side);
  }

  Progress on_watermark(EventTime time) override {
    for (const std::uint32_t side : {kLeftSide, kRightSide}) {
      // A source that has ended may have more input when the job is resumed.
      if (!goes_by_watermark(side) || time == EventTime::max()) continue;
      if (kept_[side]->log()->forget(time.ms) == Progress::More) return Progress::More;
    }
    return time == EventTime::max() ? release_unmatched() : Progress::Done;
  }
  /// More rows can follow the end of event time if a resumed source has new input.
  Progress finish() override {
    while (context().watermark() == EventTime::max() && release_unmatched() == Progress::More) {}
    return Progress::Done;
  }

  Progress on_processing_time(ProcessingTime now) override {
    for (SideState& kept : own_) kept.expire_some(now);
    return Progress::Done;
  }

  std::size_t places(std::uint32_t side) override { return kept_[side]->places(); }
  CurrentRow row_at(std::uint32_t side, std::size_t place) override { return kept_[side]->row_at(spec_, side, place); }

 private:
  enum class Update : std::uint8_t {
    None,
    Visible,
    Silent,  // it changes no column of the results
  };
  struct Probe {
    std::uint32_t row;
    bool found_key;
    Update update = Update::None;  // the next probe has the new row
  };

  bool is_shared(std::uint32_t side) const { return spec_.sides[side].is_shared; }
  bool has_ttl() const { return retention_[kLeftSide].time_to_live || retention_[kRightSide].time_to_live; }
  bool goes_by_watermark(std::uint32_t side) const {
    return retention_[side].until && !retention_[side].time_to_live && kept_[side]->log() != nullptr;
  }

  /// Fills probes_ and matches_ for the rows from `first` on. Returns the index after the last of them.
  std::size_t find_matches(const RowBatch& in, std::uint32_t side, std::size_t first) {
    JoinInput& input = inputs_[side];
    SideState& other = *kept_[1 - side];
    const auto keys = input.keys_ahead(first);
    other.prepare(keys);
    probes_.clear();
    matches_.clear();
    auto row = static_cast<std::uint32_t>(first);
    for (; row < first + keys.size() && matches_.size() < kMatchesPerStep && !other.ends_step(); ++row) {
      if (in.signs.empty() || has_ttl() || !input.begins_update(in, row)) {
        if (probes_other_side(in, side, row)) add_probe(side, row);
        continue;
      }
      // A changelog that begins in the middle may update a row that it has never inserted, so shortcuts need the old row to be stored.
      const bool is_undone = input.is_undone_by_next(in, row);
      const bool keeps_results =
          is_undone || ((is_shared(side) || !spec_.condition.is_true()) && is_same_in_next_row(in, row, in_results_[side]));
      const bool is_silent = keeps_results && (is_shared(side) || input.matches_nothing(row) ||
                                               kept_[side]->counted().contains(input.key(row), input.packed(row)));
      if (keeps_results && !is_silent && row > first) break;  // this step may be about to store it
      if ((is_undone && is_silent) || add_update(in, side, {row, false, is_silent ? Update::Silent : Update::Visible})) ++row;
    }
    return row;
  }

  /// A right row of a semi, anti or mark join is stored first, since only its first copy or the retraction of its last one has an effect.
  bool probes_other_side(const RowBatch& in, std::uint32_t side, std::uint32_t row) {
    return makes_pairs(spec_.type) || side == kLeftSide || inputs_[side].matches_nothing(row) || change_counted(in, side, row, 0);
  }

  void add_probe(std::uint32_t side, std::uint32_t row) {
    const std::size_t before = matches_.size();
    if (!inputs_[side].matches_nothing(row)) {
      if (hot_[1 - side]) hot_[1 - side]->find(row, inputs_[side].key(row), matches_);
      else kept_[1 - side]->find(inputs_[side].key(row), row, matches_);
    }
    probes_.push_back({row, matches_.size() > before});
  }

  /// Returns false if it has taken only the retraction, because the matches of a large key come in pieces.
  bool add_update(const RowBatch& in, std::uint32_t side, const Probe& update) {
    const std::uint32_t row = update.row;
    const SideState& other = *kept_[1 - side];
    const bool has_old = probes_other_side(in, side, row);
    if (!makes_pairs(spec_.type) && (side == kLeftSide || other.has_spilled())) {
      if (has_old) add_probe(side, row);
      return false;
    }
    const bool has_new = probes_other_side(in, side, row + 1);
    // A moved bound affects only the rows in between, unless its own matches are counted.
    if (has_old && has_new && update.update == Update::Silent && hot_[1 - side] && !counts_matches(spec_.type, side) &&
        hot_[1 - side]->find_differences(row, inputs_[side].key(row), matches_)) {
      probes_.insert(probes_.end(), {update, {row + 1, false}});
      return true;
    }
    if (has_old) add_probe(side, row);
    if (other.ends_step()) return false;
    if (has_new) add_probe(side, row + 1);
    if (has_old && has_new && !other.has_more_matches()) probes_.end()[-2].update = update.update;
    return true;
  }

  /// Emits the results of probes_, whose matches are tested. Returns the number of further candidates that it has read from disk.
  std::size_t join_probes(const RowBatch& in, std::uint32_t side) {
    std::size_t seen = 0;
    std::span<const JoinMatch> rest = matches_;
    for (auto probe = probes_.begin(); probe != probes_.end(); ++probe) {
      const std::span<const JoinMatch> matches = take_matches(rest, probe->row);
      if (probe->update != Update::None) {
        update_.assign(matches, take_matches(rest, probe->row + 1));
        join_update(in, side, *probe++);
        continue;
      }
      std::int64_t match_count = join(in, side, probe->row, matches);
      while (probe + 1 == probes_.end() && kept_[1 - side]->has_more_matches() && !is_settled(side, match_count)) {
        output_.flush();
        kept_[1 - side]->probed()->find_more(matches_);
        seen += matches_.size();
        output_.test(matches_);
        match_count += join(in, side, probe->row, matches_);
      }
      conclude(in, side, *probe, match_count);
    }
    return seen;
  }

  /// Emits the results of an update, whose matches are in update_.
  void join_update(const RowBatch& in, std::uint32_t side, const Probe& probe) {
    const std::uint32_t row = probe.row;
    SideState& other = *kept_[1 - side];
    std::int64_t kept_matches = 0;
    const std::int64_t lost_matches = join(in, side, row, update_.lost());
    for (const JoinMatch& match : makes_pairs(spec_.type) ? update_.kept() : std::span<const JoinMatch>()) {
      kept_matches += other.count_of(match);
      if (preserves(spec_.type, 1 - side) && other.counted().matches_of(match) == 0) {  // the old row was never inserted
        pair(side, row, -1, {&match, 1});
        pair(side, row + 1, 1, {&match, 1});
        continue;
      }
      for (std::int64_t copies = probe.update == Update::Silent ? 0 : other.count_of(match); copies > 0; --copies) {
        output_.add(row, match.row, -1);
        output_.add(row + 1, match.row, 1);
      }
    }
    conclude(in, side, {row, false}, lost_matches + kept_matches);
    conclude(in, side, {row + 1, false}, kept_matches + join(in, side, row + 1, update_.gained()));
  }

  /// Emits the results for some of a probe's matches. Returns the number of those matches.
  std::int64_t join(const RowBatch& in, std::uint32_t side, std::uint32_t row, std::span<const JoinMatch> matches) {
    if (makes_pairs(spec_.type)) return pair(side, row, in.sign(row), matches);
    if (side == kRightSide) correct_left_rows(row, in.sign(row), matches);
    return std::ssize(matches);
  }

  /// True if the probe is a left row of a semi, anti or mark join whose result can no longer change.
  bool is_settled(std::uint32_t side, std::int64_t match_count) const {
    return !makes_pairs(spec_.type) && side == kLeftSide && match_count > 0 && kept_[kLeftSide]->log() != nullptr;
  }

  /// Emits the result that depends on the number of all matches, and stores the probe.
  void conclude(const RowBatch& in, std::uint32_t side, const Probe& probe, std::int64_t match_count) {
    const Sign sign = in.sign(probe.row);
    if (makes_pairs(spec_.type)) {
      if (side == kLeftSide && match_count > 1) refuse_second_match();
      if (match_count == 0 && preserves(spec_.type, side) && !withholds_probe(side, probe.row, sign)) output_.add(probe.row, {}, sign);
    } else if (side == kRightSide) {
      return;
    } else if (match_count > 0) {
      output_.add_left(probe.row, {}, sign, JoinOutput::Matched::Yes);
    } else if (!withholds_probe(side, probe.row, sign)) {
      output_.add_left(probe.row, {}, sign, JoinOutput::Matched::No);
    }
    if (!is_settled(side, match_count)) keep(in, side, probe, match_count);
  }

  /// Emits the pairs of one probe, and corrects NULL-padded results of the other side. Returns the number of matches.
  std::int64_t pair(std::uint32_t side, std::uint32_t row, Sign sign, std::span<const JoinMatch> matches) {
    SideState& other = *kept_[1 - side];
    const bool other_is_preserved = preserves(spec_.type, 1 - side);
    std::int64_t match_count = 0;
    for (const JoinMatch& match : matches) {
      const std::int64_t before = other_is_preserved ? other.count_match(match, sign) : -1;
      if (side == kRightSide && before > 0 && sign > 0) refuse_second_match();
      for (std::int64_t copies = other.count_of(match); copies > 0; --copies, ++match_count) {
        if (sign > 0 && before == 0 && !withholds_match(side, row, match, -1)) output_.add(kNoRow, match.row, -1);
        output_.add(row, match.row, sign);
        if (sign < 0 && before == 1 && !withholds_match(side, row, match, 1)) output_.add(kNoRow, match.row, 1);
      }
    }
    return match_count;
  }

  /// These two try to withhold the result of an unmatched row in unmatched_: that of the probe, or of a stored row with the probe's key.
  /// They return false if the result must be emitted now.
  bool withholds_probe(std::uint32_t side, std::uint32_t probe, Sign sign) {
    return unmatched_[side] && unmatched_[side]->withhold(inputs_[side].key(probe), inputs_[side].packed(probe), sign);
  }
  bool withholds_match(std::uint32_t side, std::uint32_t probe, const JoinMatch& match, Sign sign) {
    return unmatched_[1 - side] && unmatched_[1 - side]->withhold(inputs_[side].key(probe), match.row, sign);
  }

  Progress release_unmatched() {
    for (const std::uint32_t side : {kLeftSide, kRightSide}) {
      const auto emit = [&](std::span<const std::string_view> rows) {
        output_.begin_with_stored(side);
        for (const std::string_view row : rows) output_.add_unmatched(kNoRow, row);
        output_.flush();
      };
      if (unmatched_[side] && unmatched_[side]->release(context().batch_records(), emit) == Progress::More) return Progress::More;
    }
    return Progress::Done;
  }

  void refuse_second_match() const {
    if (!spec_.single_match_at.empty())
      throw SqlFailure(sqlstate::kCardinalityViolation, spec_.single_match_at + ": a scalar subquery has more than one row");
  }

  /// In a semi, anti or mark join, corrects the left rows after the first copy of a right row has arrived or its last copy was retracted.
  void correct_left_rows(std::uint32_t probe, Sign sign, std::span<const JoinMatch> matches) {
    using enum JoinOutput::Matched;
    SideState& left = *kept_[kLeftSide];
    for (const JoinMatch& match : matches) {
      if (left.count_match(match, sign) != (sign > 0 ? 0 : 1)) continue;
      for (std::int64_t copies = left.count_of(match); copies > 0; --copies) {
        if (sign < 0 || !withholds_match(kRightSide, probe, match, -1)) output_.add_left(kNoRow, match.row, -1, sign > 0 ? No : Yes);
        if (sign > 0 || !withholds_match(kRightSide, probe, match, 1)) output_.add_left(kNoRow, match.row, 1, sign > 0 ? Yes : No);
      }
    }
  }

  void keep(const RowBatch& in, std::uint32_t side, const Probe& probe, std::int64_t match_count) {
    JoinInput& input = inputs_[side];
    const Retention& retention = retention_[side];
    if (is_shared(side) || input.matches_nothing(probe.row) || (probe.found_key && retention.other_key_is_unique)) return;
    if (!counts_matches(spec_.type, side)) match_count = 0;
    JoinLog* const log = kept_[side]->log();
    if (log == nullptr) {
      change_counted(in, side, probe.row, match_count);
      return;
    }
    std::int64_t until = kept_[side]->expiry_time();
    if (goes_by_watermark(side)) {
      const Vector& times = in.column(retention.until->column);
      if (times.is_null(probe.row)) return;
      until = (EventTime{milliseconds_at(times, probe.row)} + Duration(retention.until->offset_ms)).ms;
    }
    if (until <= log->gone_until()) return;
    const JoinMatch kept = log->add(input.key(probe.row), until, input.packed(probe.row));
    if (match_count > 0) log->mark(kept);
    if (hot_[side]) hot_[side]->changed(probe.row, input.key(probe.row), kept);
  }

  /// Returns true if it is the first copy of the row, or was the last.
  bool change_counted(const RowBatch& in, std::uint32_t side, std::uint32_t row, std::int64_t match_count) {
    JoinInput& input = inputs_[side];
    const bool is_only = kept_[side]->counted().change(input, row, {in.sign(row), match_count, kept_[side]->expiry_time()});
    if (hot_[side] && is_only) hot_[side]->changed(row, input.key(row), {{}, nullptr, kept_[side]->counted().changed_slot()});
    return is_only;
  }

  JoinSpec spec_;
  std::array<Retention, 2> retention_;
  bool at_end_;
  std::array<JoinInput, 2> inputs_;
  std::array<SideState, 2> own_;
  std::array<SideState*, 2> kept_ = {};  // in own_, or in a shared index
  JoinOutput output_;
  std::array<std::optional<HotKeyIndex>, 2> hot_;
  std::array<std::optional<WithheldRows>, 2> unmatched_;  // in batch mode: the rows that are unmatched so far

  std::array<ColumnList, 2> in_results_;  // the columns of each side that the results have
  std::vector<Probe> probes_;
  UpdateMatches update_;
  JoinMatches matches_;
};

}  // namespace

OperatorFactory regular_join(RegularJoinSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<RegularJoin>(spec); };
}

}  // namespace weir::rows

#include <weir/rows/multiway_join.hpp>

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include <weir/base/mapped.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/rows/join_input.hpp>
#include <weir/rows/join_log.hpp>
#include <weir/rows/join_output.hpp>
#include <weir/rows/multiway_output.hpp>
#include <weir/rows/probed_rows.hpp>
#include <weir/rows/stored_deadlines.hpp>

namespace weir::rows {
namespace {

/// Each arriving row probes the state of all other inputs, emits its results, and is then stored.
class MultiwayJoin final : public ContextOperator {
 public:
  explicit MultiwayJoin(const MultiwayJoinSpec& spec) : matches_(spec.inputs.size()), output_(spec) {
    for (const MultiwayJoinSpec::Input& input : spec.inputs) inputs_.push_back({input, JoinInput(input.key, input.stored_columns())});
  }

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    output_.open(context);
    for (Input& input : inputs_) {
      const std::string name = input.table_name();
      declare_log_deadlines(context, name, input.spec.time_to_live);
      input.log = &JoinLog::declare(context.state(), name, {});
      input.probed = input.log->probed();
      if (input.spec.time_to_live) context.wake_at(context.now());  // restored rows must expire even without input
    }
  }
  bool opens_ahead() const override { return true; }
  void catch_up() override {
    for (const Input& input : inputs_) input.log->catch_up();
  }

  void process(BatchPtr batch, std::uint32_t number) override {
    const RowBatch& in = rows_of(*batch);
    Input& own = inputs_[number];
    own.arrived.assign(in);
    fetch(own);
    expire(context().now());
    output_.begin(number, in);
    seen_ = 0;
    std::uint32_t row = 0;
    for (std::size_t prepared = 0; row < in.size() && seen_ < kMatchesPerCall; ++row) {
      if (row > 0 && (row == prepared || seen_ >= next_check_) && is_output_full()) break;
      if (row == prepared) prepared += prepare(own, row);
      if (own.arrived.matches_nothing(row)) continue;
      const Probe probe{number, row, own.arrived.key(row)};
      if (find_everywhere(probe)) join_pieces(probe, 0);
      if (std::ranges::any_of(inputs_, &Input::ends_step)) end_step();
      if (own.expiry_time > own.log->gone_until()) own.log->add(probe.key, own.expiry_time, own.arrived.packed(row));
    }
    end_step();
    next_check_ = 0;
    own.probes = row;
    if (row < in.size()) context().postpone(std::move(batch), row, number);
  }

  Progress on_processing_time(ProcessingTime now) override {
    expire(now);
    return Progress::Done;
  }

 private:
  static constexpr std::size_t kManyMatches = 32;  // finding fewer costs about as much as the lookup itself

  struct Input {
    MultiwayJoinSpec::Input spec;
    JoinInput arrived;
    JoinLog* log = nullptr;
    ProbedRows* probed = nullptr;              // null with state in memory
    bool is_past_first_piece = false;          // its matches are a later piece of a large key
    std::int64_t expiry_time = kEarliestTime;  // of a row that arrives now

    // Of its last batch: the number of rows, and by input how many of them searched that input.
    std::size_t probes = 0;
    std::array<std::uint32_t, MultiwayJoinSpec::kMostInputs> searches = {};

    bool has_more_matches() const { return probed != nullptr && probed->has_more(); }
    bool ends_step() const { return probed != nullptr && probed->ends_step(); }

    /// As JoinSpec::state_of(), it changes whenever packed keys or rows would mean something else.
    std::string table_name() const {
      ColumnList columns = spec.stored_columns();
      columns.insert(columns.end(), spec.key.begin(), spec.key.end());
      return spec.state + " #" + std::to_string(layout_of(items_at(spec.type->fields(), columns)));
    }
  };
  struct Probe {
    std::uint32_t input = 0;
    std::uint32_t row = 0;
    RowKey key;
  };

  /// Loads the batch's keys from disk together. An input that few probes of the last batch reached loads them when they are searched.
  void fetch(Input& own) {
    for (std::size_t number = 0; number < inputs_.size(); ++number) {
      const std::size_t searches = std::exchange(own.searches[number], 0);
      if (&inputs_[number] == &own || 2 * searches >= own.probes) inputs_[number].log->fetch(own.arrived.keys());
    }
  }

  void expire(ProcessingTime now) {
    for (Input& input : inputs_) {
      const std::optional<Duration>& life = input.spec.time_to_live;
      input.expiry_time = std::max(input.expiry_time, (now + life.value_or(kEndlessLife)).ms);
      if (life) context().wake_at(input.log->forget(now.ms) == Progress::More ? now : now + std::max(*life, Duration(1s)));
    }
  }

  bool is_output_full() {
    next_check_ = seen_ + kMatchesPerStep;
    return context().output_full();
  }

  /// Prepares the other inputs in memory for the keys from `first` on; on disk, that is left to fetch(). Returns the number of those keys.
  std::size_t prepare(const Input& own, std::size_t first) const {
    const auto keys = own.arrived.keys_ahead(first);
    for (const Input& input : inputs_) {
      if (&input != &own && input.probed == nullptr) input.log->prepare(keys);
    }
    return keys.size();
  }

  /// Returns false if the input has no row with the key.
  bool find(const Probe& probe, std::size_t number) {
    Input& input = inputs_[number];
    input.is_past_first_piece = false;
    matches_[number].clear();
    input.log->find(probe.key, {}, probe.row, matches_[number]);
    return !matches_[number].empty() || input.has_more_matches();
  }

  /// Fills matches_, and returns false as soon as an input lacks the key. The search begins with the input that last lacked a key. A key
  /// with many rows remembers its own, so that a hot key without results is not listed for every probe.
  bool find_everywhere(const Probe& probe) {
    std::optional<std::uint8_t>& lacked_hot_key = lacked_hot_key_[probe.key.hash % lacked_hot_key_.size()];
    const std::size_t first = lacked_hot_key.value_or(lacked_key_);
    std::size_t found = 0;
    for (std::size_t step = 0; step < inputs_.size(); ++step) {
      const std::size_t number = first + step - (first + step < inputs_.size() ? 0 : inputs_.size());
      if (number == probe.input) continue;
      ++inputs_[probe.input].searches[number];
      if (!find(probe, number)) {
        lacked_key_ = static_cast<std::uint8_t>(number);
        if (found >= kManyMatches) lacked_hot_key = lacked_key_;
        seen_ += found;
        return false;
      }
      found += matches_[number].size();
    }
    return true;
  }

  /// Emits the results of a probe. On disk, the matches of a large key come in pieces, so this is a nested loop over the pieces of the
  /// inputs from `number` on.
  void join_pieces(const Probe& probe, std::size_t number) {
    if (number == inputs_.size() || inputs_[number].probed == nullptr) {
      seen_ += output_.add(probe.row, matches_);
      return;
    }
    if (number == probe.input) return join_pieces(probe, number + 1);
    Input& input = inputs_[number];
    if (input.is_past_first_piece) {
      output_.flush();
      input.probed->clear();
      find(probe, number);
    }
    join_pieces(probe, number + 1);
    while (input.has_more_matches()) {
      output_.flush();
      input.probed->find_more(matches_[number]);
      input.is_past_first_piece = true;
      join_pieces(probe, number + 1);
    }
  }

  void end_step() {
    output_.flush();
    for (const Input& input : inputs_) {
      if (input.probed != nullptr) input.probed->clear();
    }
  }

  std::vector<Input> inputs_;
  std::vector<JoinMatches> matches_;  // by input
  MultiwayOutput output_;
  std::uint8_t lacked_key_ = 0;                                   // the number of an input
  std::array<std::optional<std::uint8_t>, 4096> lacked_hot_key_;  // the same, by the hash of the key
  std::size_t seen_ = 0;                                          // the candidates that this call has examined
  std::size_t next_check_ = 0;                                    // the value of seen_ at which to check for room in the output
};

}  // namespace

ColumnList MultiwayJoinSpec::Input::stored_columns() const { return leading_columns(stored); }

OperatorFactory multiway_join(MultiwayJoinSpec spec) {
  WEIR_CHECK(spec.inputs.size() <= MultiwayJoinSpec::kMostInputs, "a multi-way join has too many inputs:", spec.inputs.size());
  return [spec = std::move(spec)] { return std::make_unique<MultiwayJoin>(spec); };
}

}  // namespace weir::rows

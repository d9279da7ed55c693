#include <weir/rows/temporal_join.hpp>

#include <algorithm>
#include <cstring>
#include <memory>
#include <utility>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/expiring_table.hpp>
#include <weir/rows/join_input.hpp>
#include <weir/rows/join_log.hpp>
#include <weir/rows/join_output.hpp>
#include <weir/rows/joined_versions.hpp>

namespace weir::rows {
namespace {

class TemporalJoin final : public ContextOperator {
 public:
  explicit TemporalJoin(TemporalJoinSpec spec)
      : spec_(std::move(spec)), inputs_{JoinInput(spec_.join, kLeftSide), JoinInput(spec_.join, kRightSide)}, output_(spec_.join) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    output_.open(context);
    if (context.metrics() != nullptr) context.metrics()->show_need_of_watermark();
    for (const std::uint32_t side : {kLeftSide, kRightSide})
      waiting_[side] = &JoinLog::declare(context.state(), spec_.join.state_of(side) + ", waiting", {.is_read_in_order = true});
    versions_ = &expiring_.emplace(context, spec_.join.state_of(kRightSide), spec_.time_to_live).entries();
    if (spec_.remembers_versions) {
      joined_.emplace(context, spec_.join.state_of(kLeftSide) + ", joined with " + spec_.join.state_of(kRightSide), spec_.time_to_live);
    }
    erase_stored_deletions();
  }
  bool opens_ahead() const override { return true; }
  void catch_up() override {
    for (JoinLog* log : waiting_) log->catch_up();
    erase_stored_deletions();
  }

  void process(BatchPtr batch, std::uint32_t side) override {
    const RowBatch& in = rows_of(*batch);
    if (side == kRightSide) require_times(in.column(spec_.times[side]));
    JoinInput& input = inputs_[side];
    input.assign(in);
    waiting_[side]->fetch(input.keys());
    expiring_->fetch(input.keys());
    for (std::size_t row = 0; row < in.size(); ++row) {
      if (side == kRightSide && input.matches_nothing(row)) continue;  // so a left row with such a key finds no version
      const std::int64_t time = event_time_at(in.column(spec_.times[side]), row);
      signed_row_.assign(1, static_cast<char>(in.sign(row))).append(input.packed(row));
      if (time > waiting_[side]->gone_until()) waiting_[side]->add(input.key(row), time, signed_row_);
      else take(side, input.key(row), time, signed_row_);
    }
    emit_taken();
  }

  std::optional<Duration> lateness_horizon() const override { return Duration::max(); }

  Progress on_watermark(EventTime watermark) override {
    std::size_t room = context().batch_records();
    for (; room > 0; --room) {
      const std::optional<JoinMatch> left = waiting_[kLeftSide]->first_unmarked(watermark.ms);
      if (waiting_[kLeftSide]->has_paused()) break;
      const std::optional<JoinMatch> version =
          waiting_[kRightSide]->first_unmarked(left ? waiting_[kLeftSide]->key_and_time_of(*left).time : watermark.ms);
      if (waiting_[kRightSide]->has_paused() || (!left && !version)) break;
      const std::uint32_t side = version ? kRightSide : kLeftSide;
      const JoinMatch& next = version ? *version : *left;
      waiting_[side]->mark(next);
      const JoinLog::KeyAndTime place = waiting_[side]->key_and_time_of(next);
      take(side, place.key, place.time, next.row);
    }
    emit_taken();
    if (room == 0 || std::ranges::any_of(waiting_, &JoinLog::has_paused)) return Progress::More;
    for (JoinLog* log : waiting_) {
      if (log->forget(watermark.ms) == Progress::More) return Progress::More;
    }
    return Progress::Done;
  }

  Progress on_processing_time(ProcessingTime now) override {
    expiring_->expire(now);
    if (joined_) joined_->expire(now);
    return Progress::Done;
  }

 private:
  /// A left row and its version, as lengths in taken_bytes_.
  struct Taken {
    Sign sign;
    std::size_t left_bytes;
    std::optional<std::size_t> version_bytes;
  };

  static constexpr std::size_t kTimeBytes = sizeof(std::int64_t);

  static void require_times(const Vector& times) {
    if (std::ranges::find(times.nulls(), 1) == times.nulls().end()) return;
    throw PermanentFailure(
        "a delete in the versioned table of a temporal join has only its key, so its event time is NULL: take the time from metadata, "
        "such as Kafka's 'timestamp'");
  }

  std::int64_t time_of(Slot slot) const {
    const std::string_view version = versions_->value(slot);
    if (version.size() <= kTimeBytes) throw Failure("a version in the state of a temporal join is corrupt");
    std::int64_t time = 0;
    std::memcpy(&time, version.data(), kTimeBytes);
    return time;
  }

  void take(std::uint32_t side, const RowKey& key, std::int64_t time, std::string_view signed_row) {
    expiring_->fetch({&key, 1});
    if (side == kRightSide) return put_version(key, time, signed_row);
    Taken& taken = taken_.emplace_back(Taken{static_cast<Sign>(signed_row.front()), signed_row.size() - 1, {}});
    taken_bytes_.append(signed_row.substr(1));
    JoinedVersions::Version version = version_at(key, time);
    if (joined_) version = joined_->settle({key, time, taken.sign, signed_row.substr(1)}, version);
    if (!version) return;
    taken.version_bytes = version->size();
    taken_bytes_.append(*version);
  }

  JoinedVersions::Version version_at(const RowKey& key, std::int64_t time) {
    const Slot slot = versions_->find(key);
    if (slot == kNoSlot || time_of(slot) > time) return std::nullopt;
    if (is_deletion(slot)) {
      expiring_->erase(slot);
      return std::nullopt;
    }
    expiring_->prolong(slot);
    return versions_->value(slot).substr(kTimeBytes + 1);
  }

  /// Releases up to 0.11 stored a deletion as the version of its key.
  bool is_deletion(Slot slot) const { return static_cast<Sign>(versions_->value(slot).at(kTimeBytes)) < 0; }
  /// Stored deletions on disk are erased when their keys are next used.
  void erase_stored_deletions() {
    for (Slot slot = 0; slot < versions_->slots(); ++slot) {
      if (versions_->is_live(slot) && is_deletion(slot)) expiring_->erase(slot);
    }
  }

  void put_version(const RowKey& key, std::int64_t time, std::string_view signed_row) {
    const auto [slot, is_new] = versions_->find_or_add(key);
    if (!is_new && time_of(slot) > time) return;
    if (static_cast<Sign>(signed_row.front()) < 0) return expiring_->erase(slot);
    const std::span<char> version = versions_->resize(slot, kTimeBytes + signed_row.size());
    std::memcpy(version.data(), &time, kTimeBytes);
    std::memcpy(version.data() + kTimeBytes, signed_row.data(), signed_row.size());
    expiring_->prolong(slot);
  }

  void emit_taken() {
    if (taken_.empty()) return;
    left_rows_.clear();
    matches_.clear();
    const char* next = taken_bytes_.data();
    for (const Taken& taken : taken_) {
      const auto probe = static_cast<std::uint32_t>(left_rows_.size());
      left_rows_.emplace_back(next, taken.left_bytes);
      if (taken.version_bytes) matches_.push_back({.row = {next + taken.left_bytes, *taken.version_bytes}, .probe = probe});
      next += taken.left_bytes + taken.version_bytes.value_or(0);
    }
    output_.begin(kLeftSide, output_.unpack(kLeftSide, left_rows_), taken_.size());
    output_.test(matches_);
    std::span<const JoinMatch> rest = matches_;
    for (std::uint32_t probe = 0; probe < taken_.size(); ++probe) output_.add_final(probe, taken_[probe].sign, take_matches(rest, probe));
    output_.flush();
    taken_.clear();
    taken_bytes_.clear();
  }

  TemporalJoinSpec spec_;
  std::array<JoinInput, 2> inputs_;
  JoinOutput output_;
  std::array<JoinLog*, 2> waiting_ = {};
  std::optional<ExpiringTable> expiring_;
  RowTable* versions_ = nullptr;  // the entries of expiring_
  std::optional<JoinedVersions> joined_;

  // Scratch space for one call.
  std::string signed_row_;
  std::vector<Taken> taken_;
  std::string taken_bytes_;  // copies, since a version may be replaced before the results are built
  std::vector<std::string_view> left_rows_;
  JoinMatches matches_;
};

}  // namespace

OperatorFactory temporal_join(TemporalJoinSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<TemporalJoin>(spec); };
}

}  // namespace weir::rows

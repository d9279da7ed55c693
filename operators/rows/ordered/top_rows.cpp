#include <weir/rows/rank_operators.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/packed_emitter.hpp>
#include <weir/rows/partition_tails.hpp>
#include <weir/rows/sorted_partitions.hpp>

namespace weir::rows {
namespace {

/// Top-N: applies a batch to the sorted partitions, and then emits the difference between the ranks before and after.
class TopRows final : public PartitionedOperator {
 public:
  explicit TopRows(const RankSpec& spec)
      : PartitionedOperator(spec.partitioning), ranks_(spec.ranks), numbered_(spec.numbered), upserts_(spec.upserts), sorted_(spec.order) {}

  void open(OperatorContext& context) override {
    PartitionedOperator::open(context);
    out_.open(context, partitioning().output);
    sorted_.open(context.state(), partitioning(),
                 {.restored = [this](Slot partition, const SortedPartitions::Head& head) { written(partition, head.time); },
                  .gone = [this](Slot partition) { cancel_expiry(partition); },
                  .on_disk = on_disk([](std::string_view value) { return head_in<SortedPartitions::Head>(value).time; }),
                  .due = [this](Slot partition) { return expiry_of(partition); }});
    tails_.emplace(context.state(), partitioning(), sorted_, ranks_.last);
    follow(sorted_.table());
  }
  void catch_up() override { end_batch(); }  // restored partitions must expire even without input
  void before_snapshot(CheckpointId) override { tails_->take_restored(); }

  void process(BatchPtr batch, std::uint32_t input) override {
    constexpr std::size_t kRowsPerStep = 1 << 16;  // potentially changed rows between checks for room in the output
    const RowBatch& in = rows_of(*batch);
    keys_.assign(in, partitioning().key);
    tails_->take_restored();
    tails_->prefetch(in, keys_.all());
    now_ = begin_batch();
    std::size_t row = 0;
    do {
      while (row < in.size() && unsent_ < kRowsPerStep) {
        const Slot partition = sorted_.partition_of(keys_[row]);
        if (in.sign(row) > 0) add(partition, in, row);
        else retract(partition, in, row);
        ++row;
      }
      send_changes();
    } while (row < in.size() && !context().output_full());
    end_batch();
    if (row < in.size()) context().postpone(std::move(batch), row, input);
  }

 private:
  static constexpr std::uint32_t kUnchanged = 0xffffffff;

  struct Changed {
    Slot partition = kNoSlot;
    std::size_t first = 0;   // if numbered: the first position that has changed
    std::vector<Slot> rows;  // if numbered: the rows that were emitted from `first` on, last first; otherwise the rows that entered or left
  };

  void add(Slot partition, const RowBatch& in, std::size_t row) {
    const std::size_t kept = partitioning().input->has_signs() ? RankRange::kAll : ranks_.last;
    const Slot tail = tails_->prepare(partition, in, row);
    const std::size_t position = sorted_.position_for(partition, in, row, kept);
    if (position == kept) return;
    if (tail != kNoSlot && position == sorted_.rows(partition).size()) {
      tails_->add(tail, partition, in, row, {.time = now_});
      return note_write(partition);
    }
    if (numbered_) remember_from(partition, position);
    sorted_.insert(partition, position, in, row, {.time = now_});
    if (!numbered_) count_crossings(partition, position, 1);
    if (sorted_.rows(partition).size() > kept) sorted_.take(partition, kept);
    written(partition, now_);
  }

  /// A row that is not found has expired.
  void retract(Slot partition, const RowBatch& in, std::size_t row) {
    const Slot tail = tails_->prepare(partition, in, row);
    const auto position = sorted_.find(partition, in, row);
    if (!position && tail != kNoSlot && tails_->retract(tail, partition)) note_write(partition);
    if (!position) return;
    if (numbered_) remember_from(partition, *position);
    else count_crossings(partition, *position, -1);
    sorted_.take(partition, *position);
    note_write(partition);
  }

  /// For a write that adds no row to the sorted partition.
  void note_write(Slot partition) {
    if (partitioning().time_to_live) sorted_.note_write(partition, now_);
    written(partition, now_);
  }

  std::size_t end_of_ranks(Slot partition) const { return std::max(ranks_.skipped, std::min(sorted_.rows(partition).size(), ranks_.last)); }

  Changed& changed(Slot partition) {
    if (partition >= changed_at_.size()) changed_at_.resize(partition + 1, kUnchanged);
    if (changed_at_[partition] == kUnchanged) {
      if (changed_count_ == changed_.size()) changed_.emplace_back();
      changed_at_[partition] = changed_count_++;
      Changed& fresh = changed_[changed_at_[partition]];
      fresh.partition = partition;
      fresh.first = end_of_ranks(partition);
      fresh.rows.clear();
    }
    return changed_[changed_at_[partition]];
  }

  /// For numbered output: saves the emitted rows from `position` on. Call it before a row is inserted or removed there.
  void remember_from(Slot partition, std::size_t position) {
    if (position >= ranks_.last) return;
    Changed& change = changed(partition);
    position = std::max(position, ranks_.skipped);
    if (position >= change.first) return;
    const auto before = static_cast<std::ptrdiff_t>(change.rows.size());
    sorted_.rows(partition).copy(position, change.first, change.rows);
    std::reverse(change.rows.begin() + before, change.rows.end());
    // A single partition does not end a step, since its rows would be emitted repeatedly.
    if (changed_count_ > 1) unsent_ += change.first - position;
    change.first = position;
  }

  /// For unnumbered output: an insertion or a removal moves one row across each end of the range. Call it while the row is at its position.
  void count_crossings(Slot partition, std::size_t position, Sign sign) {
    if (position >= ranks_.last) return;
    const SlotSequence& rows = sorted_.rows(partition);
    const auto cross = [&](std::size_t at, int direction) {
      if (at >= rows.size()) return;
      const Slot row = rows.at(at);
      if (row >= balance_.size()) balance_.resize(row + 1);
      balance_[row] = static_cast<Sign>(balance_[row] + direction);
      changed(partition).rows.push_back(row);
    };
    cross(std::max(position, ranks_.skipped), sign);
    cross(ranks_.last, -sign);
  }

  void send_changes() {
    for (const Changed& change : std::span(changed_).first(changed_count_)) {
      if (numbered_) send_numbered(change);
      else send_crossings(change);
      changed_at_[change.partition] = kUnchanged;
    }
    changed_count_ = 0;
    unsent_ = 0;
    out_.flush();
    tails_->trim();
    sorted_.release();
  }

  void send_numbered(const Changed& change) {
    current_.clear();
    sorted_.rows(change.partition).copy(change.first, end_of_ranks(change.partition), current_);
    for (std::size_t i = 0; i < std::max(current_.size(), change.rows.size()); ++i) {
      const Slot old = i < change.rows.size() ? change.rows[change.rows.size() - 1 - i] : kNoSlot;
      const Slot now = i < current_.size() ? current_[i] : kNoSlot;
      if (old == now) continue;
      const auto number = static_cast<std::int64_t>(change.first + i + 1);
      if (old != kNoSlot && (!upserts_ || now == kNoSlot)) out_.add(-1, sorted_.row(old), number);
      if (now != kNoSlot) out_.add(upserts_ && old == kNoSlot ? kInsertion : Sign{1}, sorted_.row(now), number);
    }
  }

  void send_crossings(const Changed& change) {
    const bool replaced = upserts_ && sorted_.rows(change.partition).size() > ranks_.skipped;
    bool is_new_key = upserts_;
    for (const Sign sign : {Sign{-1}, Sign{1}}) {
      for (const Slot row : change.rows) {
        if (balance_[row] != sign) continue;
        balance_[row] = 0;
        is_new_key &= sign > 0;
        if (sign > 0 || !replaced) out_.add(is_new_key ? kInsertion : sign, sorted_.row(row));
      }
    }
  }

  void expire(Slot partition, std::int64_t) override {
    tails_->take_restored();
    tails_->erase(partition);
    sorted_.take_all(partition);
  }
  void expired() override { sorted_.release(); }

  RankRange ranks_;
  bool numbered_;
  bool upserts_;
  SortedPartitions sorted_;
  std::optional<PartitionTails> tails_;
  PackedEmitter out_;
  std::int64_t now_ = 0;
  RowKeys keys_;
  std::vector<Changed> changed_;  // entries from changed_count_ on are kept only for their memory
  std::uint32_t changed_count_ = 0;
  std::vector<std::uint32_t> changed_at_;  // by partition
  std::vector<Sign> balance_;              // by row: whether it has entered (+1) or left (-1) the range since the last output
  std::size_t unsent_ = 0;
  std::vector<Slot> current_;
};

}  // namespace

OperatorFactory top_rows(RankSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<TopRows>(spec); };
}

}  // namespace weir::rows

// Which splits of a source fall to a task, and how far each was read: what a source's task keeps in checkpoints.
//
// A split is known by its name. Those that are followed (dataflow/followed_splits.hpp) may be renamed, so that they are known by device
// and inode, as long as one process runs the whole job: the machines of a cluster may differ in these. Where the inode is gone, they are
// also known by their name and the first and last bytes that were read: a longer copy may have replaced a file, a disk may have another
// number when a job is resumed, and an older Weir stored only names.
//
// A split's name, or its first one, decides alone which task reads it, since tasks may see a new one at different moments; numbers are
// dealt out in turn. A followed split that was read to its end is read on when it has grown, also under a name that the source does not
// look for, and forgotten when it is gone. A log that has come and been rotated since the last look is known by its birth after that look.
// One whose bytes have moved to a rotated copy is read on there: lost_logs.hpp.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/dataflow/checkpoint_listener.hpp>
#include <weir/dataflow/followed_splits.hpp>
#include <weir/dataflow/source.hpp>
#include <weir/operators/split_record.hpp>

namespace weir {

class TaskSplits {
 public:
  struct Split {
    SplitRecord record;
    /// What messages and event times call it until it has been read: its name, unless another one still goes by that. Shared with the
    /// batches read from it.
    std::shared_ptr<const std::string> title = nullptr;
    bool gone = false;
    std::optional<std::uint64_t> number = {};  // Origin::split_number, while it is being read
  };

  explicit TaskSplits(AnySource& source);

  /// Throws Failure when a split that was not read to its end is gone.
  void open(OperatorContext& context);
  /// For a source that reads nothing: neither a failed listing nor the removal of an unread file is an error. Call it before open().
  void suspend() { is_suspended_ = true; }
  /// Makes checkpoints record whether unread rows were lost during a suspension, also after it has ended. Call it before open().
  void record_skipped_input() { records_skipped_ = true; }
  void look_if_due();
  /// Makes the next look due now, if the source discovers splits.
  void look_soon() {
    if (next_look_) next_look_ = context_->now();
  }
  /// The name of a file that was removed or replaced after it had been read, or an empty string if there is none.
  std::string lost_input() const { return lost_ == nullptr || lost_->empty() ? std::string() : lost_->front(); }
  std::optional<ProcessingTime> next_look() const { return next_look_; }
  /// Whether there may soon be more of what was read to its end.
  bool may_grow() const { return followed_ && !known_.empty(); }
  /// Whether the last look could have found every split that there is.
  bool saw_all() const { return saw_all_; }

  /// The number of splits that the last look found, for all tasks together.
  std::size_t found() const { return found_; }
  /// The last look, as a watermark and as idleness carry it. There is none unless the source discovers files or objects.
  const Listing& listing() const { return listing_; }
  Listing idle_listing() const { return {listing_.fingerprint, look_began_}; }

  /// Those to be read, in order. Whoever begins one takes it out; it stays where it is until end().
  std::deque<Split*>& waiting() { return waiting_; }
  /// Call before a split is opened by its name, which may have changed. Throws Failure when it is gone.
  void locate(Split& split);
  /// It was read to its end, for now.
  void end(Split& split);
  /// Puts all positions into state.
  void store();
  SplitPositions positions() const;
  /// Identifies the version of a file or object that was read, or is 0. It also changes if the same bytes are written again.
  std::uint64_t stamp_of(const SplitRecord& record) const;
  /// By what they are known by. The position of one that has begun is not kept up to date here.
  const std::map<std::string, Split>& all() const { return known_; }

 private:
  using Splits = std::map<std::string, Split>;  // by what they are known by; places in memory stay

  std::string own_name(const std::string& split) const;
  std::string id_of(const std::string& name, std::uint64_t device, std::uint64_t inode) const;
  std::string id_of(const FoundSplit& split) const { return id_of(split.name, split.device, split.inode); }
  std::uint64_t number_of(const std::string& id) const;
  bool mine(const std::string& id) const;
  bool mine(const FoundSplit& split) const;

  void restore_last_look();
  void look();
  /// Returns nothing if no name has changed. Throws Failure.
  std::optional<std::vector<FoundSplit>> list();
  void reconcile(std::optional<std::vector<FoundSplit>> found, std::int64_t began_ns);
  void check_restored();
  void note_listing(const std::vector<FoundSplit>& found);
  std::vector<FoundSplit> unseen_rotations() const;
  void match(const std::vector<FoundSplit>& found);
  bool is_same(const SplitRecord& record, const FoundSplit& now) const;
  void take_up(const FoundSplit& split);
  void keep(Splits::node_type known, const FoundSplit& now);
  void forget(Splits gone);
  /// A file may have been removed after the last listing of a suspension.
  bool skips_removed_files() const { return is_suspended_ || (was_suspended_ && !opened_); }
  void give_up(const SplitRecord& record);
  void give_up_removed(Splits& gone);
  void keep_renamed(Splits& gone);
  void keep_renamed_empty(Splits& gone);
  std::optional<FoundSplit> under_its_name(const SplitRecord& record) const;
  /// When no name had changed a moment ago. Returns all splits if one has since.
  std::optional<std::vector<FoundSplit>> look_for_growth();
  void read_on_if_changed(SplitRecord& record, const FoundSplit& now);
  bool begins_as(const SplitRecord& record, const FoundSplit& now) const;
  /// Of files that are not followed. Throws PermanentFailure when one has other bytes before its position.
  void require_unchanged(const SplitRecord& record) const;
  void remember_bytes(SplitRecord& record) const;
  void deal_unread(const std::string& id);
  void deal(Split& split);
  [[noreturn]] void fail_gone(const SplitRecord& split) const;

  AnySource& source_;
  FollowedSplits* followed_ = nullptr;  // the source, if its splits are followed
  OperatorContext* context_ = nullptr;
  bool is_suspended_ = false;
  bool was_suspended_ = false;  // at the restored checkpoint
  bool records_skipped_ = false;
  bool opened_ = false;  // the restored splits have been matched with a listing
  bool saw_all_ = true;
  std::size_t found_ = 0;
  Listing listing_;
  ProcessingTime look_began_;
  Splits known_;
  std::int64_t looked_ns_ = 0;  // when the last listing of followed splits began; 0 before the first
  std::string grown_up_to_;     // the last split that was asked whether it has grown
  std::deque<Split*> waiting_;
  std::set<std::string> titles_;  // of those that are not read to their end
  std::optional<ProcessingTime> next_look_;
  std::vector<SplitRecord>* stored_ = nullptr;
  std::vector<std::int64_t>* stored_looks_ = nullptr;  // of all tasks at a restore; null where splits are not followed
  std::vector<std::string>* lost_ = nullptr;           // null likewise; see lost_input()
  std::vector<std::string>* skipped_ = nullptr;        // null without record_skipped_input()
};

}  // namespace weir

// The accumulators of a user-defined aggregate function are objects in the function's process. The engine refers to them by handles, and
// queues its operations on them until it needs an answer. An accumulator is serialized only when its group is stored: for a checkpoint, or
// for state on disk. Not thread-safe. The functions throw Failure.
//
//   request := ..., steps, accumulator*        Add and Retract each consume a row of the columns, and Load an accumulator
//   steps   := (operation, handle, other)*     numbers of 4 bytes; `other` is the source of a Merge
//   answer  := ..., column, accumulator*       a row for each Result, and an accumulator for each Save
#pragma once

#include <weir/rows/bags.hpp>
#include <weir/rows/native_call.hpp>
#include <weir/rows/row_batch.hpp>
#include <weir/rows/user_channel.hpp>

namespace weir::rows {

class HostedAccumulators;

/// The accumulator of one group. As a bag it has a single value: a tag for its format, and the serialized accumulator.
class HostedBag final : public Bag {
 public:
  HostedBag() = default;
  HostedBag(const HostedBag&) = delete;
  HostedBag& operator=(const HostedBag&) = delete;
  ~HostedBag() override { detach(); }

  void change(std::string_view value, std::int64_t count, std::uint32_t bit) override;
  void for_each(const Visit& visit) const override;
  std::size_t bytes() const override { return estimated_bytes_; }

 private:
  friend class HostedAccumulators;
  void detach();

  std::shared_ptr<HostedAccumulators> host_;  // shared with the aggregator, which a bag may outlive; null without a handle
  std::uint32_t handle_ = 0;
  std::string stored_;  // empty if the accumulator is new, or has changed since it was saved
  std::size_t estimated_bytes_ = 0;
};

class HostedAccumulators : public std::enable_shared_from_this<HostedAccumulators> {
 public:
  using Operation = AccumulatorOperation;

  /// `shape` describes the format of the stored values.
  HostedAccumulators(const std::shared_ptr<const UserCall>& call, std::string_view shape);
  void open(const OperatorContext& task) {
    task_ = &task;
    if (!native_) instance_.prepare(task);
  }

  /// The prefix of each stored value. untagged() removes it, and refuses a value of another format.
  const std::string& tag() const { return tag_; }
  std::string_view untagged(std::string_view stored) const;

  /// Append one row to arguments() for each add(), before any other function is called.
  void add(HostedBag& bag, Sign sign);
  std::span<Vector> arguments() { return arguments_; }
  void merge(HostedBag& to, HostedBag& from);
  void request_result(HostedBag& bag);
  /// Appends the results that were requested.
  void collect_results(Vector& out);
  void send_if_full();

 private:
  friend class HostedBag;
  using Step = AccumulatorStep;
  struct Handle {
    HostedBag* bag = nullptr;
    bool is_listed = false;  // in changed_
  };

  std::uint32_t handle_of(HostedBag& bag);
  std::uint32_t edit(HostedBag& bag, std::size_t added_bytes);
  void queue(Operation operation, std::uint32_t handle, std::uint32_t other = 0);
  void drop(std::uint32_t handle);
  /// Saves all changed accumulators at once: when one is stored, the others follow.
  void save_changed();
  void send();
  NativeCall::Applied ask_process(const Vectors& columns);

  std::shared_ptr<const UserCall> call_;
  UserInstance instance_;
  std::optional<NativeCall> native_;  // takes the place of the instance for a function in C++
  const OperatorContext* task_ = nullptr;
  std::string tag_;
  std::vector<Handle> handles_;
  std::vector<std::uint32_t> free_;
  std::vector<std::uint32_t> changed_;
  Vector results_;  // received, but not yet collected

  // The next request.
  std::vector<Step> steps_;
  std::vector<Vector> arguments_;
  std::vector<std::string> loaded_;
  std::size_t rows_ = 0;
  std::size_t requested_results_ = 0;
  std::size_t accumulator_bytes_ = 0;  // to load and to save
};

}  // namespace weir::rows

// Decides which task of the next operator gets which record. Partitioners see whole batches; those that keep
// a batch together say so, and it is moved as it is.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include <weir/dataflow/batch.hpp>
#include <weir/dataflow/frequent_keys.hpp>
#include <weir/record/hash_each.hpp>
#include <weir/state/key_ranges.hpp>

namespace weir {

class Partitioner {
 public:
  virtual ~Partitioner() = default;

  /// The one channel for the whole batch, of `channels`; empty when records must be looked at one by one.
  virtual std::optional<std::uint32_t> whole(std::uint32_t channels) = 0;
  /// The channel of each record. Only called when whole() is empty.
  virtual void route(const AnyBatch& batch, std::uint32_t channels, std::vector<std::uint32_t>& targets) = 0;
  /// Whether every channel gets a copy.
  virtual bool broadcasts() const { return false; }
  /// Of a partitioner by key: the records of each bin of key groups since the last call; see bin_shift().
  virtual std::vector<std::uint32_t> take_loads() { return {}; }
  /// Of a partitioner by key: the key that most of its recent records had, if one stands out.
  virtual std::optional<FrequentKey> frequent_key() const { return std::nullopt; }
};

using PartitionerFactory = std::function<std::unique_ptr<Partitioner>(std::uint32_t sender)>;

/// What a KeyPartitioner does whatever the records are.
class GroupPartitioner : public Partitioner {
 public:
  /// `cuts` as KeyRanges has them.
  GroupPartitioner(std::uint32_t groups, std::vector<KeyGroup> cuts);
  ~GroupPartitioner() override;

  std::optional<std::uint32_t> whole(std::uint32_t channels) override;
  std::vector<std::uint32_t> take_loads() override;
  std::optional<FrequentKey> frequent_key() const override { return frequent_.most_frequent(); }

 protected:
  std::uint32_t groups() const { return ranges_.groups; }
  FrequentKeys& frequent() { return frequent_; }
  /// Room for `count` more targets.
  static std::span<std::uint32_t> extend(std::vector<std::uint32_t>& targets, std::size_t count);
  /// Replaces each key group by the channel of its owner.
  void to_channels(std::span<std::uint32_t> targets, std::uint32_t channels);

 private:
  KeyRanges ranges_;
  std::vector<std::uint16_t> owners_;  // by group
  std::vector<std::uint32_t> loads_;   // by bin
  FrequentKeys frequent_;
};

/// Record i to the owner of its key's group.
template <class T, class KeyOf>
class KeyPartitioner final : public GroupPartitioner {
 public:
  KeyPartitioner(KeyOf key_of, std::uint32_t groups, std::vector<KeyGroup> cuts = {})
      : GroupPartitioner(groups, std::move(cuts)), key_of_(std::move(key_of)) {}

  void route(const AnyBatch& batch, std::uint32_t channels, std::vector<std::uint32_t>& targets) override {
    const std::span<std::uint32_t> added = extend(targets, batch.size());
    const Records<T>& records = static_cast<const Batch<T>&>(batch).records;
    hash_each<std::decay_t<std::invoke_result_t<KeyOf&, const T&>>>(
        added.size(), [&](std::size_t i) -> decltype(auto) { return std::invoke(key_of_, records[i]); },
        [added, groups = groups()](std::size_t i, std::uint64_t hash) { added[i] = key_group_of(hash, groups); });
    to_channels(added, channels);
    if (!added.empty()) sample(records[frequent().pick(added.size())]);
  }

 private:
  [[gnu::noinline]] void sample(const T& record) {
    const auto& key = std::invoke(key_of_, record);
    if (std::string* text = frequent().count(hash_of<std::decay_t<decltype(key)>>(key))) *text = key_text(key);
  }

  KeyOf key_of_;
};

/// Record i to channel choose(record, channels) modulo the number of channels.
template <class T, class Choose>
class CustomPartitioner final : public Partitioner {
 public:
  explicit CustomPartitioner(Choose choose) : choose_(std::move(choose)) {}

  std::optional<std::uint32_t> whole(std::uint32_t) override { return std::nullopt; }
  void route(const AnyBatch& batch, std::uint32_t channels, std::vector<std::uint32_t>& targets) override {
    for (const T& record : static_cast<const Batch<T>&>(batch).records) {
      targets.push_back(static_cast<std::uint32_t>(choose_(record, channels)) % channels);
    }
  }

 private:
  Choose choose_;
};

/// To the task with the sender's index.
PartitionerFactory forward_partitioner();
/// Batches in turn to all tasks.
PartitionerFactory rebalance_partitioner();
/// Batches in turn to the tasks nearest to the sender's share: without crossing when the numbers divide.
PartitionerFactory rescale_partitioner(std::uint32_t senders);
/// Each record to a task drawn at random, replayable from the seed.
PartitionerFactory shuffle_partitioner(std::uint64_t seed);
/// Everything to every task.
PartitionerFactory broadcast_partitioner();
/// Everything to the first task.
PartitionerFactory global_partitioner();

}  // namespace weir

// The reads that a job's store has in progress. A read tries the local disk, then the other nodes, and then object storage. If the local disk
// is late, the other nodes are asked in parallel. Single-threaded; the store's actor performs the effects.
#pragma once

#include <functional>
#include <map>
#include <set>

#include <weir/base/time.hpp>
#include <weir/coordination/cluster_node.hpp>
#include <weir/wire/part_messages.hpp>

namespace weir {

class PartReads {
 public:
  using Parts = std::vector<wire::PartBytes>;
  struct Asker {
    std::uint64_t attempt = 0;
    std::function<void(const wire::PartsRead&)> answer;
  };
  /// No effect may call back before it returns.
  struct Effects {
    std::function<void(const wire::ReadParts&)> read_here;                                                // answered by on_parts()
    std::function<std::vector<ClusterNodeId>(std::uint64_t attempt, const wire::ReadParts&)> ask_others;  // likewise, by the returned nodes
    std::function<bool(std::uint64_t number, const std::set<wire::PartName>&)> download;  // false if the job has no object storage
  };

  PartReads(ClusterNodeId self, Effects effects) : self_(self), effects_(std::move(effects)) {}

  void add(const wire::ReadParts& request, Asker asker);
  void on_parts(ClusterNodeId from, wire::PartsRead read);
  void on_downloaded(std::uint64_t number, Result<Parts> parts);
  /// All reads continue without this node.
  void stop_waiting(ClusterNodeId node);
  /// New reads ask the other nodes at once, until the local disk answers first again.
  void distrust_disk() { is_disk_late_ = true; }
  void tick(Duration passed);

  bool empty() const { return reads_.empty(); }
  std::set<ClusterNodeId> awaited() const;

 private:
  enum class Stage : std::uint8_t { OnlyHere, Here, Everywhere, Downloading };
  struct Read {
    Asker asker;
    Stage stage = Stage::Here;
    std::set<wire::PartName> missing;
    std::set<ClusterNodeId> waiting;
    wire::PartsRead result;  // until the end, its error is that of the local disk
    Duration age{0};

    void take(Parts parts);
  };

  void ask_others(std::uint64_t number, Read& read) const;
  void advance(std::uint64_t number);
  void answer(std::uint64_t number, const std::string& of_download);

  ClusterNodeId self_;
  Effects effects_;
  std::map<std::uint64_t, Read> reads_;
  std::uint64_t last_number_ = 0;
  bool is_disk_late_ = false;
};

}  // namespace weir

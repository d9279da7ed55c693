// Workers wait here until their bundle is on this node: it is fetched once, whatever number of them wants it, a piece at a time,
// from one of the nodes that have it and then from the next. Nodes also fetch what none of their workers wants, as copies or for a
// request of the HTTP API. Plain; the node's actor drives it.
//
//   want, copy, fetch -> FetchBundle{0} -> BundlePiece -> FetchBundle{n} ... -> an empty piece: all is there -> keep -> on_kept
//                                        \ an error, or another hash: the next holder; none left: nowhere
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include <weir/actors/bundle_call.hpp>
#include <weir/coordination/cluster_node.hpp>
#include <weir/coordination/cluster_state.hpp>
#include <weir/wire/control.hpp>

namespace weir {

class BundleFetches {
 public:
  /// A worker that is to be started.
  struct Start {
    JobId job = 0;
    std::uint64_t attempt = 0;
    wire::StartWorker worker;
    std::string missing = {};  // the bundle to fetch, if it is not the worker's own
  };
  enum class Asked : std::uint8_t { Yes, No };
  struct Effects {
    std::function<Asked(ClusterNodeId holder, const wire::FetchBundle&)> ask;  // No: the node is not connected
    std::function<void(const std::string& bundle, std::string bytes)> keep;  // answered by on_kept(), which may be at once
    std::function<void(Start)> there;
    std::function<void(const Start&, const std::string& why)> nowhere;
  };

  static constexpr std::size_t kMostBytes = std::size_t{1} << 30;  // of a bundle
  /// A node answers a request for this offset with an empty piece if it has the bundle, and otherwise with an error.
  static constexpr std::uint64_t kProbedOffset = kMostBytes + 1;

  explicit BundleFetches(Effects effects) : effects_(std::move(effects)) {}

  void want(Start start);
  void copy(const wire::KeepBundle& wanted);
  void fetch(const BundleCall& call, std::vector<std::uint64_t> holders);
  /// A silent holder is asked again after the others. It gets one whole tick if a person waits, and otherwise a growing number of them.
  void tick();
  /// Workers of the job up to this attempt wait no more.
  void forget(JobId job, std::uint64_t up_to);
  void on_piece(ClusterNodeId from, const wire::BundlePiece& piece);
  /// Under its hash and on disk, or not: what came was something else, or there is no room.
  void on_kept(const std::string& bundle, bool kept);
  /// The node will not answer any more.
  void on_gone(ClusterNodeId holder);

 private:
  struct Fetch {
    std::vector<std::uint64_t> holders;  // that were not asked yet
    ClusterNodeId asked = 0;             // 0: nobody, it is being kept
    std::string bytes;                   // so far
    std::vector<Start> waiting;
    std::vector<BundleCall> calls;
    std::uint64_t silent_ticks = 0;  // since the last request
    std::uint64_t allowed_ticks = 3;
  };

  void ask_next(const std::string& bundle);
  /// Tells its calls, and returns its workers.
  std::vector<Start> end(const std::string& bundle);

  Effects effects_;
  std::map<std::string, Fetch> fetches_;  // by the bundle's hash
};

}  // namespace weir

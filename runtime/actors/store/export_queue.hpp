// Exports a job's savepoints on one node, one at a time. A second request during an export means that this node has become leader again,
// and that nobody waits for the first export, which is therefore abandoned at its next step. Single-threaded.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include <weir/actors/disk_probe.hpp>
#include <weir/actors/savepoint_export.hpp>
#include <weir/wire/control.hpp>

namespace weir {

class ExportQueue {
 public:
  struct Request {
    Manifest manifest;
    std::filesystem::path directory;
    std::function<void(std::vector<wire::PartName>)> read;  // requests parts from any node; see on_parts()
    std::function<void(const wire::SavepointWritten&)> answer;
  };
  /// Does the work on another thread, and then calls `then` on this one.
  using Background = std::function<void(std::function<Result<void>()> work, std::function<void(const Result<void>&)> then)>;

  ExportQueue(std::filesystem::path scratch, std::shared_ptr<DiskActivity> activity, Background background)
      : scratch_(std::move(scratch)), activity_(std::move(activity)), background_(std::move(background)) {}

  void add(Request request);
  void on_parts(const wire::PartsRead& parts);
  /// Fails an export whose directory or scratch disk does not respond.
  void tick(Duration passed);
  bool is_running() const { return running_.has_value(); }

 private:
  /// Work that was given to the other thread.
  struct Step {
    std::atomic<bool> has_begun{false};
    Duration left{0};
    bool is_overdue = false;
  };

  void run(std::function<Result<void>()> work, std::uint64_t bytes, std::function<void(const Result<void>&)> then);
  void begin();
  void go_on();
  void end(const Result<void>& done);

  std::filesystem::path scratch_;
  std::shared_ptr<DiskActivity> activity_;  // shared with the node's other stores
  Background background_;
  std::shared_ptr<Step> step_;  // shared with that work
  std::uint64_t gathered_bytes_ = 0;
  std::optional<Request> running_;
  std::shared_ptr<SavepointExport> export_;  // the running export; shared with the background work
  std::optional<Request> next_;
};

}  // namespace weir

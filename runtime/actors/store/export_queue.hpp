// Exports a job's savepoints on one node, one at a time. A second request during an export means that this node has become leader again,
// and that nobody waits for the first export, which is therefore abandoned at its next step. Single-threaded.
#pragma once

#include <functional>
#include <memory>
#include <optional>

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

  ExportQueue(std::filesystem::path scratch, Background background) : scratch_(std::move(scratch)), background_(std::move(background)) {}

  void add(Request request);
  void on_parts(const wire::PartsRead& parts);

 private:
  void begin();
  void go_on();
  void end(const Result<void>& done);

  std::filesystem::path scratch_;
  Background background_;
  std::optional<Request> running_;
  std::shared_ptr<SavepointExport> export_;  // the running export; shared with the background work
  std::optional<Request> next_;
};

}  // namespace weir

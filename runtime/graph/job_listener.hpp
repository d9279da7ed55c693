// A source or sink that exchanges records with its own process outlives its tasks, and must know when their job starts and ends. It puts a
// listener into its node. Only a standalone or embedded job calls it, on any thread. Its functions must not block.
#pragma once

#include <functional>
#include <string>

namespace weir {

class JobListener {
 public:
  virtual ~JobListener() = default;

  /// Precedes the first task. In an upgrade, `predecessor` is the listener that the old code has under the same name; otherwise it is null.
  /// A Failure refuses the job or the upgrade.
  virtual void on_start(JobListener* predecessor) = 0;
  /// The job now runs code without this listener. A rollback may still open its operator again.
  virtual void on_removed() {}
  /// The job stops after all listeners have called `ready`.
  virtual void before_stop(const std::function<void()>& ready) { ready(); }
  /// `reason` is a sentence such as "the job was stopped". Returns a warning, or an empty string.
  virtual std::string on_end(const std::string& /*reason*/) { return {}; }
};

}  // namespace weir

// The server's side of one preview: a thread that receives the output of the preview process, and the rows received so far. The thread
// kills the process at the time limit, and frees the rows once no client polls for them. Thread-safe.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <string>
#include <thread>

#include <weir/node/script_types.hpp>

namespace weir::shell {

class Preview {
 public:
  /// The request must be complete; see script_process.hpp.
  Preview(std::string id, api::ScriptRequest request);
  /// Ends the preview.
  ~Preview();
  Preview(const Preview&) = delete;
  Preview& operator=(const Preview&) = delete;

  /// Blocks until the script is planned or rejected. Returns the same as read(), but without rows.
  api::PreviewInfo await_plan();
  /// Returns the rows from index `from` on, and extends the preview's lifetime.
  api::PreviewInfo read(std::uint64_t from);

  bool has_process() const;
  bool is_abandoned() const;

 private:
  using Clock = std::chrono::steady_clock;

  void run(const api::ScriptRequest& request);
  void follow(const api::ScriptRequest& request);
  void add(api::PreviewInfo news);
  void end(const char* status, std::string message);
  /// The caller of these two must hold the lock.
  bool is_unwanted() const;
  api::PreviewInfo answer(std::size_t from, std::size_t most_rows);

  mutable std::mutex mutex_;
  std::condition_variable changed_;
  api::PreviewInfo all_;
  bool planned_ = false;
  bool unwanted_ = false;
  Clock::time_point asked_at_ = Clock::now();
  std::thread thread_;  // declared last, since it uses the other members
};

}  // namespace weir::shell

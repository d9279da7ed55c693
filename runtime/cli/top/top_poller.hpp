// Polls a node for the data of `weir top` on a dedicated thread, so that a hung node does not block keyboard input. All functions must be
// called from one other thread.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <optional>
#include <thread>

#include <weir/base/descriptor.hpp>
#include <weir/cli/api_client.hpp>
#include <weir/cli/top_data.hpp>

namespace weir::cli {

/// Replaces the lists of jobs and nodes. Throws what the client throws.
void fetch_lists(ApiClient& client, TopData& data);

class TopPoller {
 public:
  /// `data` has the first lists.
  TopPoller(ApiClient client, TopData data, Duration interval);
  /// Waits for a request that is in flight.
  ~TopPoller();
  TopPoller(const TopPoller&) = delete;
  TopPoller& operator=(const TopPoller&) = delete;

  void want(const TopSubject& subject);
  /// Returns a descriptor that is readable when take() has new data.
  int descriptor() const { return ready_.get(); }
  std::optional<TopData> take();
  /// Returns false if a request is still in flight after a short wait.
  bool stop();

 private:
  void run();
  void fetch_subject(const TopSubject& subject);
  void fetch_records(const std::string& path);
  void fetch_logs(const std::string& path);
  void fetch_nodes_lines();
  void publish();

  // Used only by the polling thread.
  ApiClient client_;
  TopData data_;
  Duration interval_;
  std::optional<std::uint64_t> next_record_;

  std::mutex mutex_;
  std::condition_variable changed_;
  TopSubject wanted_;
  std::optional<TopData> published_;
  bool stopping_ = false;
  bool stopped_ = false;
  Descriptor ready_;
  std::thread thread_;
};

}  // namespace weir::cli

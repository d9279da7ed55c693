// A consumer of changes must not see a message whose predecessor was refused. So after a refusal, the publisher refuses all later messages
// of that topic too, until the sink's task releases the topic. Any thread.
#pragma once

#include <mutex>
#include <set>
#include <string>

namespace weir::kafka {

class HaltedTopics {
 public:
  /// The topics are named as in a staged message.
  void halt(const std::string& topic) {
    const std::scoped_lock lock(mutex_);
    topics_.insert(topic);
  }
  /// No message of the topic may be waiting to be published.
  void release(const std::string& topic) {
    const std::scoped_lock lock(mutex_);
    topics_.erase(topic);
  }
  std::set<std::string> all() const {
    const std::scoped_lock lock(mutex_);
    return topics_;
  }

 private:
  mutable std::mutex mutex_;
  std::set<std::string> topics_;
};

}  // namespace weir::kafka

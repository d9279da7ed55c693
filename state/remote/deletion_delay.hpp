// A tool that copies a folder lists it first and reads the objects later, while a job keeps replacing its checkpoints. The copy is complete
// only if replaced objects stay for a while. The times are kept in memory, so a new writer waits the whole delay again.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <vector>

namespace weir {

/// Long enough to copy tens of gigabytes. The additional space is what a job uploads in this time.
inline constexpr std::chrono::minutes kDefaultDeletionDelay{10};

class DeletionDelay {
 public:
  /// Takes all objects that are unneeded now, and returns those that have been so in every call for `delay`.
  std::vector<std::string> expired(std::vector<std::string> unneeded, std::chrono::milliseconds delay) {
    const auto now = std::chrono::steady_clock::now();
    Times current;
    for (const std::string& name : unneeded) {
      if (auto known = unneeded_since_.extract(name)) current.insert(current.end(), std::move(known));
      else current.emplace(name, now);
    }
    unneeded_since_ = std::move(current);
    std::erase_if(unneeded, [&](const std::string& name) {
      return std::chrono::duration_cast<std::chrono::milliseconds>(now - unneeded_since_.at(name)) < delay;
    });
    return unneeded;
  }

 private:
  using Times = std::map<std::string, std::chrono::steady_clock::time_point>;

  Times unneeded_since_;
};

}  // namespace weir

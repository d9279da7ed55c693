// The lookup of one key, from its newest change back to the first Put or Erase. Borrows the key and the value.
#pragma once

#include <string>
#include <string_view>

#include <weir/base/hash.hpp>
#include <weir/state/change_cursor.hpp>

namespace weir::lsm {

class KeyRead {
 public:
  KeyRead(std::string_view key, std::string& value) : key_(key), hash_(hash_bytes(key)), value_(&value) {}

  std::string_view key() const { return key_; }
  std::uint64_t hash() const { return hash_; }
  bool is_done() const { return is_done_; }

  void take_older(const ChangeEntry& entry) {
    if (entry.change == Change::Merge) return merges_.add_older(entry.value);
    if (merges_.empty()) value_->assign(entry.value);
    else *value_ = merges_.applied_to(entry.value);
    is_done_ = true;
  }

  /// Completes the lookup when no older changes exist.
  void finish() {
    if (!is_done_) take_older({Change::Erase, key_, {}});
  }

 private:
  std::string_view key_;
  std::uint64_t hash_;
  std::string* value_;
  PendingMerges merges_;
  bool is_done_ = false;
};

}  // namespace weir::lsm

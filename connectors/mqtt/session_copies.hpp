// A session keeps the subscriptions of earlier jobs, and a broker may send a message once for each subscription that matches it. Those of
// other subscriptions cannot simply be dropped: a message from before the source subscribed has no other copy.
//
// The copies of a message follow each other. So in a run of equal messages, the number of distinct ones is the greatest number that any
// one subscription has delivered. If a broker separates the copies, they count twice, and none is lost. For one connection. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include <weir/base/hash.hpp>
#include <weir/mqtt/packets.hpp>

namespace weir::mqtt {

class SessionCopies {
 public:
  explicit SessionCopies(std::uint32_t own_id) : own_id_(own_id) {}

  /// Call it for each message in order. `subscription_id` is 0 if it has none.
  bool is_copy(const Publication& message, std::uint32_t subscription_id) {
    // The source's own subscription may have had no identifier before, so such messages are its own until the identifier appears.
    has_seen_own_ = has_seen_own_ || (subscription_id == own_id_ && !message.retain);
    if (subscription_id == 0 && !has_seen_own_) subscription_id = own_id_;
    const std::uint64_t hash = hash_join(hash_bytes(message.topic), hash_bytes(message.payload));
    if (hash != run_hash_) run_.clear();
    run_hash_ = hash;
    const auto known = std::ranges::find(run_, subscription_id, &Delivered::subscription_id);
    Delivered& delivered = known != run_.end() ? *known : run_.emplace_back(Delivered{subscription_id});
    const std::uint64_t distinct = std::ranges::max(run_, {}, &Delivered::messages).messages;
    return ++delivered.messages <= distinct;
  }

 private:
  struct Delivered {
    std::uint32_t subscription_id = 0;
    std::uint64_t messages = 0;
  };

  std::uint32_t own_id_;
  bool has_seen_own_ = false;  // apart from retained messages, which may overtake queued ones
  std::uint64_t run_hash_ = 0;
  std::vector<Delivered> run_;
};

}  // namespace weir::mqtt

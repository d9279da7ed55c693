#include <weir/actors/credit_wait.hpp>

#include <algorithm>
#include <chrono>
#include <thread>

namespace weir {
namespace {

// A mailbox wakes nobody while its actor runs, so it is looked at: at first as often as a fast receiver grants, then ever less.
constexpr std::chrono::microseconds kFirstPause(10);
constexpr std::chrono::microseconds kLongestPause(5000);
constexpr std::chrono::seconds kPatience(10);  // fifty times as long as a window of credit should take

}  // namespace

std::vector<message::Credit> CreditWait::next() {
  const auto end = std::chrono::steady_clock::now() + kPatience;
  for (auto pause = kFirstPause;; pause = std::min(2 * pause, kLongestPause)) {
    call_.begin();  // waiting is not hanging
    std::vector<message::Credit> credits = take_from_mailbox();
    if (!credits.empty() || !stand_in_ || std::chrono::steady_clock::now() >= end) return credits;
    std::this_thread::sleep_for(pause);
  }
}

std::vector<message::Credit> CreditWait::take_from_mailbox() {
  self_->mailbox().fetch_more();
  auto& queue = self_->get_normal_queue();
  std::vector<message::Credit> credits;
  std::vector<caf::mailbox_element_ptr> others;
  bool ends = false;
  while (caf::mailbox_element_ptr element = queue.take_front()) {
    auto& content = element->content();
    ends |= content.match_elements<caf::exit_msg>();
    if (content.match_elements<message::Credit>()) credits.push_back(content.get_as<message::Credit>(0));
    else others.push_back(std::move(element));
  }
  for (caf::mailbox_element_ptr& element : others) queue.push_back(std::move(element));
  if (ends) throw Failure("its task was stopped while it was blocked by backpressure");
  return credits;
}

}  // namespace weir

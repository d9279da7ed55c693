#include <weir/actors/bundle_fetches.hpp>

#include <utility>

namespace weir {

void BundleFetches::want(Start start) {
  const std::string bundle = start.missing.empty() ? start.worker.bundle : start.missing;
  const auto [entry, is_new] = fetches_.try_emplace(bundle);
  if (entry->second.waiting.empty()) entry->second.holders = start.worker.holders;
  entry->second.waiting.push_back(std::move(start));
  if (is_new) ask_next(bundle);
}

void BundleFetches::copy(const wire::KeepBundle& wanted) {
  const auto [entry, is_new] = fetches_.try_emplace(wanted.sha256);
  if (!is_new) return;
  entry->second.holders = wanted.holders;
  ask_next(wanted.sha256);
}

void BundleFetches::fetch(const BundleCall& call, std::vector<std::uint64_t> holders) {
  const auto [entry, is_new] = fetches_.try_emplace(call.bundle);
  entry->second.calls.push_back(call);
  if (!is_new) return;
  entry->second.holders = std::move(holders);
  ask_next(call.bundle);
}

void BundleFetches::tick() {
  std::vector<std::string> stalled;
  for (auto& [bundle, fetch] : fetches_) {
    if (fetch.asked == 0) continue;
    const bool is_overdue = ++fetch.silent_ticks > fetch.allowed_ticks;
    const bool is_urgent = fetch.silent_ticks > 1 && !fetch.calls.empty() && !fetch.holders.empty();
    if (!is_overdue && !is_urgent) continue;
    if (is_overdue) fetch.allowed_ticks *= 2;
    fetch.holders.insert(fetch.holders.begin(), fetch.asked);
    stalled.push_back(bundle);
  }
  for (const std::string& bundle : stalled) ask_next(bundle);
}

void BundleFetches::forget(JobId job, std::uint64_t up_to) {
  for (auto& [bundle, fetch] : fetches_) {
    std::erase_if(fetch.waiting, [&](const Start& start) { return start.job == job && start.attempt <= up_to; });
  }
}

void BundleFetches::ask_next(const std::string& bundle) {
  Fetch& fetch = fetches_.at(bundle);
  fetch.bytes.clear();
  fetch.silent_ticks = 0;
  while (!fetch.holders.empty()) {
    const ClusterNodeId holder = fetch.holders.back();
    fetch.holders.pop_back();
    fetch.asked = holder;
    if (effects_.ask(holder, {bundle, 0}) == Asked::Yes) return;
  }
  for (const Start& start : end(bundle)) effects_.nowhere(start, "its bundle " + bundle + " is not available on any running node");
}

std::vector<BundleFetches::Start> BundleFetches::end(const std::string& bundle) {
  Fetch fetch = std::move(fetches_.extract(bundle).mapped());
  for (const BundleCall& call : fetch.calls) call.done();
  return std::move(fetch.waiting);
}

void BundleFetches::on_gone(ClusterNodeId holder) {
  std::vector<std::string> asked;
  for (const auto& [bundle, fetch] : fetches_) {
    if (fetch.asked == holder) asked.push_back(bundle);
  }
  for (const std::string& bundle : asked) ask_next(bundle);
}

void BundleFetches::on_piece(ClusterNodeId from, const wire::BundlePiece& piece) {
  const auto found = fetches_.find(piece.sha256);
  if (found == fetches_.end() || found->second.asked != from || piece.offset != found->second.bytes.size()) return;
  Fetch& fetch = found->second;
  if (!piece.error.empty() || fetch.bytes.size() + piece.bytes.size() > kMostBytes) return ask_next(piece.sha256);
  fetch.bytes += piece.bytes;
  fetch.silent_ticks = 0;
  if (piece.bytes.empty()) {
    fetch.asked = 0;
    effects_.keep(piece.sha256, std::exchange(fetch.bytes, {}));
  } else if (effects_.ask(from, {piece.sha256, fetch.bytes.size()}) == Asked::No) {
    ask_next(piece.sha256);
  }
}

void BundleFetches::on_kept(const std::string& bundle, bool kept) {
  if (!fetches_.contains(bundle)) return;
  if (!kept) return ask_next(bundle);
  for (Start& start : end(bundle)) effects_.there(std::move(start));
}

}  // namespace weir

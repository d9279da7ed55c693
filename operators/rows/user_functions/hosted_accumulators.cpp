#include <weir/rows/hosted_accumulators.hpp>

#include <utility>

#include <weir/base/hash.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kMostQueuedSteps = 4096;                // enough to amortize a round trip
constexpr std::size_t kMostQueuedAccumulatorBytes = 8 << 20;  // bounds the memory of a message
constexpr std::size_t kAssumedGrowthBytes = 8;                // per row, until the accumulator is saved and its size is known

}  // namespace

void HostedBag::detach() {
  if (const auto host = std::exchange(host_, nullptr)) host->drop(handle_);
}

void HostedBag::change(std::string_view value, std::int64_t /*count*/, std::uint32_t /*bit*/) {
  detach();
  stored_ = value;
  estimated_bytes_ = value.size();
}

void HostedBag::for_each(const Visit& visit) const {
  if (host_ && stored_.empty()) host_->save_changed();
  if (!stored_.empty()) visit(stored_, 1, 0);
}

HostedAccumulators::HostedAccumulators(const std::shared_ptr<const UserCall>& call, std::string_view shape)
    : call_(call), instance_(call), results_(call->signature.result), arguments_(vectors_for(call->signature.parameters)) {
  if (call->function.native) native_.emplace(call);
  const auto hash = static_cast<std::uint32_t>(hash_bytes(shape));
  tag_.assign(reinterpret_cast<const char*>(&hash), sizeof hash);
}

std::string_view HostedAccumulators::untagged(std::string_view stored) const {
  if (stored.starts_with(tag_)) return stored.substr(tag_.size());
  throw PermanentFailure("the state of the function " + call_->function.name +
                         " was stored with another accumulator type; use the earlier version of the function, or start without this state");
}

std::uint32_t HostedAccumulators::handle_of(HostedBag& bag) {
  if (bag.host_) return bag.handle_;
  if (!bag.stored_.empty()) accumulator_bytes_ += loaded_.emplace_back(untagged(bag.stored_)).size();
  if (free_.empty()) {
    free_.push_back(static_cast<std::uint32_t>(handles_.size()));
    handles_.emplace_back();
  }
  bag.host_ = shared_from_this();
  bag.handle_ = free_.back();
  free_.pop_back();
  handles_[bag.handle_].bag = &bag;
  queue(bag.stored_.empty() ? Operation::Create : Operation::Load, bag.handle_);
  return bag.handle_;
}

std::uint32_t HostedAccumulators::edit(HostedBag& bag, std::size_t added_bytes) {
  const std::uint32_t handle = handle_of(bag);
  if (!bag.stored_.empty()) std::string().swap(bag.stored_);
  bag.estimated_bytes_ += added_bytes;
  if (!std::exchange(handles_[handle].is_listed, true)) changed_.push_back(handle);
  return handle;
}

void HostedAccumulators::queue(Operation operation, std::uint32_t handle, std::uint32_t other) {
  steps_.push_back({static_cast<std::uint32_t>(operation), handle, other});
}

void HostedAccumulators::add(HostedBag& bag, Sign sign) {
  queue(sign > 0 ? Operation::Add : Operation::Retract, edit(bag, kAssumedGrowthBytes));
  ++rows_;
}

void HostedAccumulators::merge(HostedBag& to, HostedBag& from) {
  const std::uint32_t source = handle_of(from);
  queue(Operation::Merge, edit(to, from.bytes()), source);
  send_if_full();
}

void HostedAccumulators::request_result(HostedBag& bag) {
  queue(Operation::Result, handle_of(bag));
  ++requested_results_;
  send_if_full();
}

void HostedAccumulators::collect_results(Vector& out) {
  if (requested_results_ > 0) send();
  out.append(std::exchange(results_, results_.empty_copy()));
}

void HostedAccumulators::drop(std::uint32_t handle) {
  queue(Operation::Drop, handle);
  handles_[handle].bag = nullptr;
  free_.push_back(handle);
}

void HostedAccumulators::save_changed() {
  for (const std::uint32_t handle : std::exchange(changed_, {})) {
    handles_[handle].is_listed = false;
    if (handles_[handle].bag == nullptr) continue;
    queue(Operation::Save, handle);
    accumulator_bytes_ += handles_[handle].bag->bytes();
    send_if_full();
  }
  if (!steps_.empty()) send();
}

void HostedAccumulators::send_if_full() {
  if (steps_.size() >= kMostQueuedSteps || accumulator_bytes_ >= kMostQueuedAccumulatorBytes) send();
}

NativeCall::Applied HostedAccumulators::ask_process(const Vectors& columns) {
  MessageWriter request = instance_.request(UserRequest::Aggregate, columns, rows_);
  request.add_entries<Step>(steps_);
  for (const std::string& accumulator : loaded_) request.add(accumulator);
  MessageReader answer = instance_.ask(request, task_);
  NativeCall::Applied applied{instance_.read_results(answer, requested_results_), {}};
  for (auto saves = std::ranges::count(steps_, static_cast<std::uint32_t>(Operation::Save), &Step::operation); saves > 0; --saves)
    applied.saved.emplace_back(answer.take());
  return applied;
}

void HostedAccumulators::send() {
  const Vectors columns = share(std::exchange(arguments_, vectors_for(call_->signature.parameters)));
  const NativeCall::Applied applied = native_ ? native_->apply(steps_, columns, loaded_) : ask_process(columns);
  loaded_.clear();
  rows_ = requested_results_ = accumulator_bytes_ = 0;
  results_.append(applied.results);
  auto saved = applied.saved.begin();
  for (const Step& step : steps_) {
    if (step.operation != static_cast<std::uint32_t>(Operation::Save)) continue;
    HostedBag& bag = *handles_[step.handle].bag;
    bag.estimated_bytes_ = bag.stored_.assign(tag_).append(*saved++).size();
  }
  steps_.clear();
}

}  // namespace weir::rows

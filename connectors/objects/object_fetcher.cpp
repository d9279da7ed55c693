#include <weir/objects/object_fetcher.hpp>

#include <algorithm>

#include <fnmatch.h>

#include <weir/objects/object_names.hpp>

namespace weir {
namespace {

constexpr std::uint64_t kBlockBytes = 4 << 20;  // takes about as long to come as the request for it takes to be answered
constexpr Duration kIdle{60'000};               // between two wakes of a thread that has nothing to do

/// The part of a name that the user has written out may be hidden.
bool is_wanted(const ObjectReading& reading, const std::string& name) {
  if (!name.starts_with(reading.path) || name.ends_with('/')) return false;
  for (std::size_t at = reading.path.size(); at < name.size(); ++at) {
    if ((at == 0 || name[at - 1] == '/') && is_hidden_name(std::string_view(name).substr(at, name.find('/', at) - at))) return false;
  }
  return ::fnmatch(reading.names.c_str(), name.c_str() + (name.rfind('/') + 1), 0) == 0;
}

}  // namespace

ObjectFetcher::ObjectFetcher(const ObjectReading& reading, std::vector<std::string> known, OperatorContext& context)
    : reading_(reading), splits_(std::move(known)), thread_(context) {
  store_ = reading_.server.open(thread_.stop());
  const std::string place = reading_.server.root + reading_.path;
  std::erase_if(splits_, [&](const std::string& split) { return !split.starts_with(place); });
  try {
    store_->check(reading_.path);
    look();
  } catch (const PermanentFailure&) {
    throw;
  } catch (const Failure& passing) {
    if (thread_.checking()) throw PermanentFailure(passing.what());
    if (splits_.empty() && !reading_.look_every) throw;
  }
  if (splits_.empty() && !reading_.look_every && !context.state().restored())
    throw PermanentFailure("nothing under " + place + " has a name like '" + reading_.names + "'; correct the path, or set .follow");
  thread_.start([this] { serve(); });
}

std::vector<std::string> ObjectFetcher::splits() const {
  const auto lock = thread_.lock();
  return splits_;
}

SharedBlock ObjectFetcher::fetch(ObjectBlock wanted) {
  const auto lock = thread_.lock();
  thread_.notify();
  return wanted_.emplace_back(std::make_shared<ObjectBlock>(std::move(wanted)));
}

bool ObjectFetcher::has_fetched(const ObjectBlock& block) const {
  const auto lock = thread_.lock();
  return block.fetched;
}

void ObjectFetcher::serve() {
  while (true) {
    if (reading_.look_every && std::chrono::steady_clock::now() >= next_look_) look();
    auto lock = thread_.lock();
    if (!thread_.await(lock, reading_.look_every.value_or(kIdle), [&] { return !wanted_.empty(); })) return;
    if (wanted_.empty()) continue;
    const SharedBlock block = wanted_.front();
    const bool abandoned = block.use_count() == 2;
    lock.unlock();
    if (!abandoned) load(*block);
    lock.lock();
    block->fetched = true;
    wanted_.pop_front();
    lock.unlock();
    if (!abandoned) thread_.answered();
  }
}

void ObjectFetcher::look() {
  std::vector<std::string> splits;
  for (const std::string& name : store_->list(reading_.path)) {
    if (is_wanted(reading_, name)) splits.push_back(reading_.server.root + name);
  }
  std::ranges::sort(splits);
  {
    const auto lock = thread_.lock();
    splits_ = std::move(splits);
  }
  next_look_ = std::chrono::steady_clock::now() + reading_.look_every.value_or(kIdle);
  thread_.answered();
}

void ObjectFetcher::load(ObjectBlock& block) {
  const std::string name = block.split.substr(reading_.server.root.size());
  if (!block.object_bytes) block.object_bytes = store_->size(name);
  if (!block.object_bytes) throw PermanentFailure(block.split + " is gone before it was read to its end; bring it back or start over");
  const std::uint64_t end = std::min(block.offset + kBlockBytes, *block.object_bytes);
  if (block.offset < end) block.bytes = store_->read(name, block.offset, end - block.offset);
  if (block.offset + block.bytes.size() >= end && block.offset <= end) return;
  // A DataNode that ends in the middle of its answer looks like a short file.
  if (block.offset < end && store_->size(name) == block.object_bytes) throw Failure("only a part of " + block.split + " has come");
  throw PermanentFailure(block.split + " was changed while it was read, at byte " + std::to_string(block.offset) +
                         "; restore it or start over");
}

}  // namespace weir

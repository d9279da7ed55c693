#include <weir/objects/object_fetcher.hpp>

#include <algorithm>

#include <fnmatch.h>

#include <weir/connectors/lost_position.hpp>
#include <weir/objects/object_names.hpp>

namespace weir {
namespace {

constexpr Duration kIdle{60'000};  // between two wakes of a thread that has nothing to do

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
    : reading_(reading), source_(context.name()), splits_(std::move(known)), thread_(context) {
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
  if (splits_.empty() && !reading_.look_every && !reading_.may_be_empty && !context.state().restored())
    throw PermanentFailure("nothing under " + place + " has a name like '" + reading_.names + "'; correct the path, or set .follow");
  thread_.start([this] { serve(); });
}

std::vector<std::string> ObjectFetcher::splits() const {
  const auto lock = thread_.lock();
  return splits_;
}

bool ObjectFetcher::is_up_to_date() const {
  constexpr Duration kLongestListing{2'000};  // a server that takes longer may be gone without a word
  const auto lock = thread_.lock();
  return next_look_ && std::chrono::steady_clock::now() < *next_look_ + reading_.look_every.value_or(kIdle) + kLongestListing;
}

ObjectVersion ObjectFetcher::listed_version(const std::string& split) const {
  const auto lock = thread_.lock();
  const auto found = versions_.find(split);
  return found == versions_.end() ? ObjectVersion() : found->second;
}

std::optional<std::uint64_t> ObjectFetcher::listed_bytes(const std::string& split) const {
  const auto lock = thread_.lock_despite_failure();
  const auto found = sizes_.find(split);
  return found == sizes_.end() ? std::nullopt : std::optional(found->second);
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

void ObjectFetcher::serve() try {
  while (true) {
    if (reading_.look_every && (!next_look_ || std::chrono::steady_clock::now() >= *next_look_)) look();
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
} catch (const Failure&) {
  const auto lock = thread_.lock();
  next_look_.reset();
  throw;
}

void ObjectFetcher::look() {
  std::vector<std::string> splits;
  std::map<std::string, ObjectVersion> versions;
  std::map<std::string, std::uint64_t> sizes;
  for (ListedObject& object : store_->list_versions(reading_.path)) {
    if (!is_wanted(reading_, object.name)) continue;
    splits.push_back(reading_.server.root + object.name);
    sizes.emplace(splits.back(), object.bytes);
    if (reading_.look_every) versions.emplace(splits.back(), ObjectVersion{object.bytes, std::move(object.tag)});
  }
  std::ranges::sort(splits);
  {
    const auto lock = thread_.lock();
    splits_ = std::move(splits);
    versions_ = std::move(versions);
    sizes_ = std::move(sizes);
    next_look_ = std::chrono::steady_clock::now() + reading_.look_every.value_or(kIdle);
  }
  thread_.answered();
}

void ObjectFetcher::load(ObjectBlock& block) {
  const std::string name = block.split.substr(reading_.server.root.size());
  auto range = store_->read_version(name, block.offset, block.most_bytes, block.version ? block.version->tag : "");
  if (!range) throw lost_position({source_, block.split, PositionLoss::Gone, "it was not read to its end", "restore it and resume"});
  const ObjectVersion version = block.version.value_or(range->version);  // a file of HDFS may have grown since
  if (range->version.tag != version.tag || range->version.bytes < version.bytes) {
    const auto text = [](const ObjectVersion& one) { return std::to_string(one.bytes) + " bytes, version '" + one.tag + "'"; };
    throw lost_position({.source = source_,
                         .place = block.split,
                         .cause = PositionLoss::Replaced,
                         .evidence = "it was changed while it was read, from " + text(version) + " to " + text(range->version)});
  }
  const std::uint64_t wanted = std::min(block.most_bytes, version.bytes - std::min(block.offset, version.bytes));
  // A DataNode that ends in the middle of its answer looks like a short file.
  if (range->bytes.size() < wanted) throw Failure("only part of " + block.split + " was received");
  range->bytes.resize(wanted);
  block.bytes = std::move(range->bytes);
  block.version = version;
}

}  // namespace weir

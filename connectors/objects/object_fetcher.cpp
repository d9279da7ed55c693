#include <weir/objects/object_fetcher.hpp>

#include <algorithm>
#include <utility>

#include <fnmatch.h>

#include <weir/connectors/lost_position.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/dataflow/blocking_waits.hpp>
#include <weir/objects/object_names.hpp>

namespace weir {
namespace {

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
    : reading_(reading),
      source_(context.name()),
      stores_([this] { return reading_.server.open(thread_.stop()); }),
      splits_(std::move(known)),
      thread_(context) {
  const std::string place = reading_.server.root + reading_.path;
  std::erase_if(splits_, [&](const std::string& split) { return !split.starts_with(place); });
  if (!start_listing(context) || context.state().restored()) return;
  const std::string folder = place.ends_with('/') ? place : place + "/";
  const auto is_read = [&](const std::string& split) { return !reading_.is_table || split == place || split.starts_with(folder); };
  if (std::ranges::any_of(splits(), is_read)) return;
  if (!reading_.look_every && !reading_.is_table)
    throw PermanentFailure("nothing under " + place + " has a name like '" + reading_.names + "'; correct the path, or set .follow");
  if (context.task() != 0) return;
  if (reading_.path.find_first_of("*?[") != std::string::npos)
    warn(source_, place + " has no files; glob patterns work only for local files, so name a directory or a file");
  else if (!reading_.look_every) warn(source_, place + " has no files, so the table is empty; if it should have rows, check its path");
}

bool ObjectFetcher::start_listing(OperatorContext& context) {
  constexpr Duration kLongestWait{2'000};  // of a job that continues; a throttled listing takes much longer to fail
  const bool is_new = thread_.checking();
  std::future<void> listing = first_listing_->get_future();
  thread_.start([this] { serve(); });
  bool has_ended = true;
  run_blocking(context, [&] {
    if (is_new) listing.wait();
    else has_ended = listing.wait_for(kLongestWait) == std::future_status::ready;
  });
  try {
    if (has_ended) listing.get();
    return has_ended;
  } catch (const PermanentFailure&) {
    throw;
  } catch (const Failure& passing) {
    if (is_new) throw PermanentFailure(passing.what());
    return false;
  }
}

std::vector<std::string> ObjectFetcher::splits() const {
  const auto lock = thread_.lock();
  return splits_;
}

bool ObjectFetcher::is_up_to_date() const {
  constexpr Duration kLongestListing{2'000};  // a server that takes longer may be gone without a word
  const auto lock = thread_.lock();
  if (!reading_.look_every) return has_listed_;
  return next_look_ && std::chrono::steady_clock::now() < *next_look_ + *reading_.look_every + kLongestListing;
}

ObjectVersion ObjectFetcher::listed_version(const std::string& split) const {
  const auto lock = thread_.lock();
  const auto found = versions_.find(split);
  return found == versions_.end() ? ObjectVersion() : found->second;
}

std::optional<std::uint64_t> ObjectFetcher::listed_bytes(const std::string& split) const {
  const auto lock = thread_.lock_despite_failure();
  const auto found = versions_.find(split);
  return found == versions_.end() ? std::nullopt : std::optional(found->second.bytes);
}

SharedBlock ObjectFetcher::fetch(ObjectBlock wanted) {
  const auto lock = thread_.lock();
  thread_.notify();
  return wanted_.emplace_back(std::make_shared<ObjectBlock>(std::move(wanted)));
}

bool ObjectFetcher::claim(ObjectBlock& block) {
  const auto lock = thread_.lock();
  block.is_awaited = true;
  return !block.fetched || block.version.has_value();
}

bool ObjectFetcher::has_fetched(const ObjectBlock& block) const {
  const auto lock = thread_.lock();
  return block.fetched;
}

void ObjectFetcher::serve() try {
  if (thread_.checking()) stores_.lease()->check(reading_.path);
  serve_concurrently(thread_, stores_, [this](std::size_t running) { return next_work(running); }, reading_.look_every);
} catch (...) {
  const auto lock = thread_.lock();
  next_look_.reset();
  if (auto first = std::exchange(first_listing_, std::nullopt)) first->set_exception(std::current_exception());
  is_looking_ = false;
  for (const SharedBlock& block : wanted_) block->is_loading = false;
  throw;
}

/// A listing runs alone, so that it is either older or newer than each block.
StoreWork ObjectFetcher::next_work(std::size_t running) {
  if (is_looking_) return nullptr;
  if (reading_.look_every ? !next_look_ || std::chrono::steady_clock::now() >= *next_look_ : !has_listed_) {
    if (running > 0) return nullptr;
    is_looking_ = true;
    return [this](ObjectStore& store) { look(store); };
  }
  std::erase_if(wanted_, [](const SharedBlock& block) { return block.use_count() == 1; });  // its reader is gone
  const auto first =
      std::ranges::min_element(wanted_, {}, [](const SharedBlock& block) { return std::pair(block->is_loading, !block->is_awaited); });
  if (first == wanted_.end() || (*first)->is_loading) return nullptr;
  (*first)->is_loading = true;
  return [this, block = *first](ObjectStore& store) { fetch_block(store, block); };
}

void ObjectFetcher::look(ObjectStore& store) {
  std::vector<std::string> splits;
  std::map<std::string, ObjectVersion> versions;
  for (ListedObject& object : store.list_versions(reading_.path)) {
    if (!is_wanted(reading_, object.name)) continue;
    splits.push_back(reading_.server.root + object.name);
    versions.emplace(splits.back(), ObjectVersion{object.bytes, reading_.look_every ? std::move(object.tag) : ""});
  }
  if (reading_.exclude) reading_.exclude(splits, thread_.stop());
  std::ranges::sort(splits);
  const auto lock = thread_.lock();
  splits_ = std::move(splits);
  versions_ = std::move(versions);
  if (reading_.look_every) next_look_ = std::chrono::steady_clock::now() + *reading_.look_every;
  has_listed_ = true;
  if (auto first = std::exchange(first_listing_, std::nullopt)) first->set_value();
  is_looking_ = false;
}

void ObjectFetcher::fetch_block(ObjectStore& store, const SharedBlock& block) {
  ServerThread::Lock lock;
  try {
    load(store, *block);
    lock = thread_.lock();
  } catch (const PermanentFailure&) {
    lock = thread_.lock();
    if (block->is_awaited) throw;
  }
  block->fetched = true;
  std::erase(wanted_, block);
}

void ObjectFetcher::load(ObjectStore& store, ObjectBlock& block) const {
  const std::string name = block.split.substr(reading_.server.root.size());
  auto range = store.read_version(name, block.offset, block.most_bytes, block.version ? block.version->tag : "");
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

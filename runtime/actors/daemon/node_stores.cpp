#include <weir/actors/node_stores.hpp>

#include <set>
#include <string>
#include <utility>
#include <vector>

#include <caf/all.hpp>

#include <weir/actors/part_store.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/wire/control.hpp>

namespace weir {
namespace {

std::set<JobId> stored_jobs(const std::filesystem::path& directory) {
  std::set<JobId> jobs;
  std::error_code none;
  for (std::filesystem::directory_iterator entry(directory, none), end; entry != end; entry.increment(none)) {
    if (const auto job = parse_whole<JobId>(entry->path().filename().string())) jobs.insert(*job);
  }
  return jobs;
}

void remove_exports(const std::filesystem::path& directory) {
  std::error_code none;
  std::vector<std::filesystem::path> exports;
  for (const auto& entry : std::filesystem::directory_iterator(directory, none)) {
    const std::filesystem::path& path = entry.path();
    if (path.extension() == kExportExtension && parse_whole<JobId>(path.stem().string())) exports.push_back(path);
  }
  for (const auto& one : exports) std::filesystem::remove_all(one, none);
}

}  // namespace

NodeStores::NodeStores(caf::event_based_actor* node, NodeStoresOptions options) : node_(node), options_(std::move(options)) {
  options_.disk->run([directory = options_.directory] { remove_exports(directory); });
}

void NodeStores::pass_on(const message::Packet& packet, const caf::strong_actor_ptr& sender) {
  const bool closes = packet.kind == name_of<wire::CloseParts>();
  if (closes && !stores_.contains(packet.job)) return;
  caf::send_as(caf::actor_cast<caf::actor>(sender), store_of(packet.job), packet);
}

const caf::actor& NodeStores::store_of(JobId job) {
  auto& store = stores_[job];
  if (!store) {
    const auto directory = options_.directory / std::to_string(job);
    StoreActorOptions options{options_.self, job, directory, options_.limit_bytes, options_.disk, others_, options_.savepoints};
    options.remote_folder = options_.remote_folder;
    options.activity = probe_.activity();
    store = node_->spawn<caf::linked>(store_actor, std::move(options));
  }
  return store;
}

void NodeStores::forget_others(const wire::KnownJobs& known) {
  std::set<JobId> spared(known.jobs.begin(), known.jobs.end());
  std::erase_if(stores_, [&](const auto& store) {
    if (store.first >= known.next || !spared.insert(store.first).second) return false;
    node_->send(store.second, message::ForgetParts{});  // it removes its directory after its pending writes
    return true;
  });
  options_.disk->run([directory = options_.directory, spared = std::move(spared), next = known.next] {
    for (const JobId job : stored_jobs(directory)) {
      if (job < next && !spared.contains(job)) JobPartStore(job, directory / std::to_string(job)).remove();
    }
  });
}

void NodeStores::tick(ProcessingTime now) {
  if (!others_->empty()) probe_.tick(now);
}

void NodeStores::meet(const NodeActors& others) {
  others_ = std::make_shared<const NodeActors>(others);
  for (const auto& [job, store] : stores_) node_->send(store, message::OtherNodes{others_});
}

}  // namespace weir

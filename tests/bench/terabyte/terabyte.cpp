// The leader's cost per checkpoint of a very large job on 100 nodes.
//
//   terabyte [GIGABYTES=1000 [upload]]
//
// The leader's classes, message codecs and part list writers are real. Nodes, tasks and the bucket are models that move no data, and Raft's
// replication and the network are not included. With `upload`, the program needs 1.6 GB of memory.
#include <cstdio>

#include <dlfcn.h>
#include <malloc.h>

#include <weir/state/newest_index.hpp>

#include "model_uploads.hpp"

using namespace weir;
using namespace weir::bench;

/// Takes the place of the HDFS client.
extern "C" void weir_hdfs_remote_folder(const StorageLocation&, std::unique_ptr<RemoteFolder>& folder) {
  folder = std::make_unique<MemoryBucket>();
}

namespace {

double megabytes(std::uint64_t bytes) { return static_cast<double>(bytes) / 1e6; }

/// Asks tcmalloc, if it is linked.
double heap_megabytes() {
  const auto property = reinterpret_cast<int (*)(const char*, std::size_t*)>(::dlsym(RTLD_DEFAULT, "MallocExtension_GetNumericProperty"));
  std::size_t bytes = mallinfo2().uordblks + mallinfo2().hblkhd;
  if (property != nullptr) property("generic.current_allocated_bytes", &bytes);
  return megabytes(bytes);
}

/// Prints the run with the median time.
void measure(ModelCluster& cluster, const std::string& what, std::size_t runs, const std::function<void()>& act) {
  std::vector<Cost> costs(runs);
  for (Cost& cost : costs) {
    cluster.cost = {};
    act();
    cost = cluster.cost;
  }
  std::ranges::sort(costs, {}, &Cost::cpu_ms);
  const Cost& median = costs[runs / 2];
  std::printf("%-44s %9.1f ms  in %7.2f MB  out %7.2f MB  written %7.3f MB  %8zu parts\n", what.c_str(), median.cpu_ms,
              megabytes(median.in_bytes), megabytes(median.out_bytes), megabytes(median.written_bytes),
              count_parts(cluster.record().manifests.front().operators.front().parts));
}

void measure_checkpoints(ModelCluster& cluster, ModelJob& job) {
  constexpr std::size_t kRuns = 9;
  for (const std::string percent : {"0.1", "10", "1"}) {
    job.changed = [share = std::stod(percent) / 100](std::uint32_t) { return share; };
    job.list_bytes = 0;
    measure(cluster, "checkpoint, " + percent + "% changed", kRuns, [&] { cluster.checkpoint(); });
    std::printf("  lists that all workers write: %.2f MB\n", megabytes(job.list_bytes / kRuns));
  }
  const double with_leader = heap_megabytes();
  cluster.depose();
  const double without = heap_megabytes();
  const ClusterState copy = cluster.state();
  const double state = heap_megabytes() - without;
  std::printf("memory: leader %.2f MB, cluster state %.2f MB; log snapshot %.2f MB\n", with_leader - without, state,
              megabytes(wire::encode(copy).size()));
  measure(cluster, "failover, checkpoint, replica count", 1, [&] {
    cluster.elect();
    cluster.checkpoint();
  });
  WEIR_CHECK(cluster.record().restarts() == 0, "the failover restarted the job");
  measure(cluster, "node loss, restart, checkpoint, repair", 1, [&] {
    cluster.lose_node();
    cluster.checkpoint();
  });
  WEIR_CHECK(cluster.last_line.ends_with("fully replicated again"), "the repair failed:", cluster.last_line);
}

/// The calls of BackupReader on the leader, and of PartTransfer on each node.
void measure_restore(ModelCluster& cluster) {
  MemoryBucket bucket;
  const auto measure_step = [&](const std::string& what, const std::function<void()>& act) {
    measure(cluster, what, 1, [&] {
      const double began = cpu_ms(CLOCK_PROCESS_CPUTIME_ID);
      act();
      cluster.cost.cpu_ms = cpu_ms(CLOCK_PROCESS_CPUTIME_ID) - began;
      MemoryBucket::charge(cluster.cost);
    });
  };
  measure_step("restore: check and takeover", [&] {
    read_head_and_check_packs(bucket);
    RemoteWriter(bucket, {.holder = "cluster bench", .claim = RemoteWriterOptions::Claim::TakeOver}).newest_head();
  });
  const double without = heap_megabytes();
  NewestChunks chunks;
  measure_step("restore: a node reads the index", [&] { chunks.download(bucket, {}, nullptr); });
  std::printf("memory of that node: %.0f MB\n", heap_megabytes() - without);
}

void measure_uploads(ModelCluster& cluster, ModelJob& job) {
  constexpr std::size_t kRuns = 5;
  std::optional<ModelUploads> uploads(std::in_place, cluster, job);
  const auto upload_next = [&] {
    cluster.checkpoint();
    cluster.cost = {};
    uploads->upload();
  };
  measure(cluster, "first upload", 1, [&] { uploads->upload(); });
  for (const std::string percent : {"0.1", "10", "1"}) {
    job.changed = [share = std::stod(percent) / 100](std::uint32_t) { return share; };
    measure(cluster, "upload, " + percent + "% changed", kRuns, upload_next);
  }
  const double with_uploader = heap_megabytes();
  uploads.reset();
  std::printf("memory between uploads: %.0f MB\n", with_uploader - heap_megabytes());
  uploads.emplace(cluster, job);
  measure(cluster, "upload after a failover", 1, upload_next);
  uploads.reset();
  measure_restore(cluster);
}

}  // namespace

int main(int argc, char** argv) {
  ModelJob job((argc > 1 ? std::stod(argv[1]) : 1000) * 1e9);
  ModelCluster cluster(job);
  // The steady state: each task has the parts of one whole sweep, and is somewhere in the next.
  job.changed = [](std::uint32_t) { return 1.0; };
  cluster.checkpoint();
  job.changed = [](std::uint32_t task) { return (task + 0.5) / kTasks; };
  cluster.checkpoint();
  argc > 2 ? measure_uploads(cluster, job) : measure_checkpoints(cluster, job);
}

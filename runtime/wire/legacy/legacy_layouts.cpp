#include <weir/wire/legacy_layouts.hpp>

#include <algorithm>
#include <iterator>
#include <sstream>
#include <utility>

namespace weir::wire::legacy {
namespace {

/// Each record's name and fields. This table never changes.
constexpr std::string_view kProtocol5Records = R"(
AdminReply request status body;
AdminRequest request method path body;
Assign bundle options parallelism key_groups host alignment_limit_ms drop_state operators cuts branches shadow scratch;
BundlePiece sha256 offset bytes error;
CallFigures under_way capacity failed times oldest_ns;
CallsInfo per_s mean_ms under_way capacity;
CaughtUp checkpoint bytes;
ChangeInfo id what status message asked_ms ended_ms pause_ms moved_bytes nodes states token notes;
ChangeList changes;
ChangeReported what token;
ChangeRequest parallelism operators moves rebalance bundle drop_state restart options unset limits unlimited pause resume
  checkpoint_interval_ms alignment_limit_ms writes alone dry_run spread_keys attach detach autoscale shadow_ms token probation_ms
  effects accept;
CheckpointWanted;
CloseParts;
Complete checkpoint;
CopyParts round parts;
CountParts round manifest;
CutComplete checkpoint;
Deploy workers self worker_of_task isolating manifest savepoint moved upgraded;
DropParts checkpoint;
EdgeFlow from to routing stream records_per_s bytes_per_s backpressure;
EndNode;
EntriesCopy entries;
EntriesHeld revision;
EventInfo at_ms kind text node;
EventTimeFigures split silent_ms greatest_ms newest_ms out_of_orderness_ms idle_after_ms splits idle_splits;
ExportSavepoint manifest directory;
FetchBundle sha256 offset;
Figures tasks process;
FlowInfo vertices edges;
Follow deploy;
FrameHeader attempt sequence items;
FrameItem task channel kind blob_bytes number second edge base;
GiveUp checkpoint;
Go restored_from;
HealthInfo level cause sentence since_ms facts advice vertex operator_name task node mark headroom;
Heartbeat incarnation leader term members draining;
HistoryCopy steps;
HistoryInfo from_ms step_ms vertex series events;
HistoryStep at_ms vertices values events cause cause_since_ms;
HistorySteps steps;
HistoryWanted;
HotKey group text share;
HotKeyInfo key share;
IngestReply status error rows duplicate;
IngestRequest delivery key body;
InputFigures edge records bytes queued_batches capacity_batches;
JobRates read_per_s written_per_s late_per_s lag latency_ms state_bytes;
JobStorage declared configured directory settings has_record is_from_start final;
KeepBundle sha256 holders;
KeepParts manifest retained;
KillWorker first;
KnownJobs jobs next bundles;
LagInfo records seconds catch_up_s;
LatencyInfo p50 p99 p999;
Leaving incarnation;
LinkHello worker;
ListsCopied round lists;
LogMessage bytes;
MachineInfo up_since_ms cores cpu memory_used_bytes memory_bytes disk_free_bytes disk_bytes disk_write_bytes_per_s
  network_in_bytes_per_s network_out_bytes_per_s;
MayLeave incarnation;
Member node address;
MetricFigures name kind count value bounds buckets task;
NodeHello cluster node incarnation name address http slots eligible voter version answer;
Open;
OperatorFigures name late metrics waits;
OperatorFlow name kind in_per_s out_per_s time state_bytes late_per_s calls;
OperatorProfile name records_in records_out time state_bytes peer lag event_time calls needs_watermark late lateness bad_rows latency
  unwritten disk_bytes full_disk;
OutputFigures edge records bytes backpressured_ns node port;
PacketPiece kind packet_bytes offset bytes;
PartBytes checkpoint node index sequence bytes;
PartName checkpoint node index sequence;
PartsCopied round error;
PartsCounted round held;
PartsRead request parts error;
PartsStored request error node;
PieceTaken bytes;
ProcessFigures resident_bytes memory_bytes memory_limit_bytes cpu_ns cores;
ReadParts request parts ask_others;
ReadWorkerLogs request attempt lines bytes recent;
ReadyToOpen;
RecentLine at_ms job job_name level text count first_ms;
RecentLines lines kinds;
Refused why over;
Release checkpoint;
ReportWorker;
Retire;
Retired;
RewindParts manifest retained;
SavepointWritten error checkpoint;
SeenRow name json hash;
SeenRows tapped sampled level;
SetLogLevel level;
SinkBacklog bytes seconds since_ms;
SourceLag records bytes seconds bounded split;
SpawnWorker attempt;
StartWorker name bundle holders options parallelism key_groups alignment_limit_ms drop_state operators ahead within cuts branches shadow
 ;
StateEffects notes added one_way refusal;
StateTimes busy_ns core_ns blocking_ns disk_ns server_ns backpressured_ns idle_ns;
Steer options limits alignment_limit_ms taps sample shares;
StorageDeclared directory settings publishes_after_upload;
StoreParts request keepers parts;
StoredPart checkpoint node index sequence table kind schema rows bytes first_group end_group;
StoringFailed checkpoint message node;
TaskCheckpoint checkpoint phase aligning_ns writing_ns storing_ns bytes;
TaskCheckpointInfo id align_ms write_ms store_ms bytes;
TaskFailed task operator_name position message permanent;
TaskFigures task records_in records_out records_read records_written records_dropped busy_ns longest_pause_ns state_bytes watermark_ms
  blocked operators ran_ns key_loads held_back_ns idle_ns refusing_ns capacity_used_ns limited split hot_keys time chain inputs outputs
  watermark_holder checkpoints finished;
TaskFinished task;
TaskFlow time in_per_s out_per_s lag watermark_holder bytes_in_per_s bytes_out_per_s queued_batches latency_ms hot_key checkpoint;
TaskPublished task checkpoint;
TaskReady task restored_from;
TaskStored task checkpoint full parts;
TaskViews node job attempt task parallelism complete views has_page rows next;
TimeHistogram buckets count sum_ns;
TimeShares busy cpu_wait backpressured disk external idle;
Trigger checkpoint parent mode afterwards keepers base;
TriggerWithLists trigger extends most_direct_parts;
UploadReply request content error;
UploadRequest request step parts prefix folder;
Uploaded checkpoint;
VertexFlow id name parallelism operators time worst in_per_s out_per_s state_bytes watermark_ms lag hot_key;
ViewAnswers request asker announced tasks;
ViewJob id name status has_failed checkpoint is_cut views;
ViewJobs jobs;
ViewOutline name columns cut age_ms;
ViewQuestion request asker node job attempt task view checkpoint from filter wants_cut;
ViewQuestions questions;
WithdrawRequest change;
WorkerFailed message permanent series;
WorkerGone how last_lines expected crashed;
WorkerHello;
WorkerLog attempt ended lines;
WorkerLogs request logs recent;
WorkerReport running shape finished newest_checkpoint series;
WorkerUp address shape records series;
WorstTask task time;
)";

}  // namespace

std::vector<std::string> protocol_5_fields(std::string_view record) {
  const std::string label = std::string("\n").append(record).append(" ");
  const std::size_t found = kProtocol5Records.find(label);
  if (found == std::string_view::npos) return {};
  const std::string_view rest = kProtocol5Records.substr(found + label.size());
  std::istringstream names(std::string(rest.substr(0, rest.find(';'))));
  return {std::istream_iterator<std::string>(names), std::istream_iterator<std::string>()};
}

Schema protocol_5_schema(Schema schema) {
  if (schema.kind == Kind::Record) {
    const auto all = std::exchange(schema.fields, {});
    for (const std::string& name : protocol_5_fields(schema.name)) {
      const auto field = std::ranges::find(all, name, &std::pair<std::string, Schema>::first);
      WEIR_CHECK(field != all.end(), "a message has lost a field of protocol 5", schema.name, name);
      schema.fields.push_back(*field);
    }
  }
  for (auto& [name, type] : schema.fields) type = protocol_5_schema(std::move(type));
  return schema;
}

}  // namespace weir::wire::legacy

#include <weir/wire/routes.hpp>

#include <weir/coordination/disk_watch.hpp>
#include <weir/wire/backup_messages.hpp>
#include <weir/wire/change_reported.hpp>
#include <weir/wire/checkpoint_wanted.hpp>
#include <weir/wire/control.hpp>
#include <weir/wire/copy_messages.hpp>
#include <weir/wire/history_messages.hpp>
#include <weir/wire/job_epoch.hpp>
#include <weir/wire/lane_messages.hpp>
#include <weir/wire/list_messages.hpp>
#include <weir/wire/machine_figures.hpp>
#include <weir/wire/mount_messages.hpp>
#include <weir/wire/packet_piece.hpp>
#include <weir/wire/view_messages.hpp>

namespace weir::wire {
namespace {

template <NamedRecord... M>
bool is_one_of(std::string_view kind) {
  return ((kind == name_of<M>()) || ...);
}

}  // namespace

bool is_for_worker(std::string_view kind) {
  return is_one_of<Deploy, Open, Steer, Go, Trigger, TriggerWithLists, CutComplete, Complete, GiveUp, Follow, Release, Retire, JobEpoch,
                   Uploaded, LanesRelayed>(kind);
}

bool is_for_leader(std::string_view kind) {
  return is_one_of<WorkerUp, ListsCopied, ReadyToOpen, TaskReady, TaskFailed, TaskFinished, TaskStored, StoringFailed, TaskPublished,
                   WorkerFailed, WorkerReport, Figures, WorkerGone, SavepointWritten, CaughtUp, SeenRows, CheckpointWanted, ChangeReported,
                   PartsCounted, PartsCopied, StorageDeclared, UploadReply, DiskReport, LaneNotice, MountFailed, WorkerDemand>(kind);
}

bool is_for_monitor(std::string_view kind) { return is_one_of<api::MachineInfo, HistorySteps, HistoryWanted, HistoryCopy>(kind); }

bool is_for_store(std::string_view kind) {
  return is_one_of<StoreParts, ReadParts, KeepParts, RewindParts, DropParts, CloseParts, ExportSavepoint, PacketPiece, CountParts,
                   UploadRequest, CopyParts>(kind);
}

bool is_from_leader(std::string_view kind) {
  return is_for_worker(kind) ||
         is_one_of<StartWorker, KillWorker, ReportWorker, KeepBundle, MayLeave, EndNode, SetLogLevel, RewindParts, KeepParts, DropParts,
                   CloseParts, KnownJobs, ExportSavepoint, HistorySteps, CountParts, UploadRequest, CopyParts, ProbeMount>(kind);
}

}  // namespace weir::wire

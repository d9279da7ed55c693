// The JSON that only nodes, admin ports and clients need.
#include <weir/node/api_json.hpp>

#include <weir/dataflow/mirror_records.hpp>
#include <weir/node/node_status_types.hpp>
#include <weir/node/query_types.hpp>
#include <weir/node/script_types.hpp>

namespace weir::api {

WEIR_API_TYPE(ErrorInfo)
WEIR_API_TYPE(VersionInfo)
WEIR_API_TYPE(NodeInfo)
WEIR_API_TYPE(NodeList)
WEIR_API_TYPE(NodeStatus)
WEIR_API_TYPE(CheckpointInfo)
WEIR_API_TYPE(CheckpointList)
WEIR_API_TYPE(BucketInfo)
WEIR_API_TYPE(MetricInfo)
WEIR_API_TYPE(JobInfo)
WEIR_API_TYPE(JobList)
WEIR_API_TYPE(TaskInfo)
WEIR_API_TYPE(TaskList)
WEIR_API_TYPE(OperatorInfo)
WEIR_API_TYPE(VertexInfo)
WEIR_API_TYPE(EdgeInfo)
WEIR_API_TYPE(PlanInfo)
WEIR_API_TYPE(RestartRequest)
WEIR_API_TYPE(SubmitRequest)
WEIR_API_TYPE(SavepointRequest)
WEIR_API_TYPE(LogLevelRequest)
WEIR_API_TYPE(ChangeRequest)
WEIR_API_TYPE(ChangeInfo)
WEIR_API_TYPE(TapRequest)
WEIR_API_TYPE(TapRows)
WEIR_API_TYPE(ChangeList)
WEIR_API_TYPE(WithdrawRequest)
WEIR_API_TYPE(BundleInfo)
WEIR_API_TYPE(LogInfo)
WEIR_API_TYPE(LogList)
WEIR_API_TYPE(QueryRequest)
WEIR_API_TYPE(QueryResult)
WEIR_API_TYPE(SubscribeRequest)
WEIR_API_TYPE(IngestResult)
WEIR_API_TYPE(MirrorCommand)
WEIR_API_TYPE(MirrorInfo)
WEIR_API_TYPE(MirrorList)
WEIR_API_TYPE(ServerInfo)
WEIR_API_TYPE(ScriptRequest)
WEIR_API_TYPE(ScriptInfo)
WEIR_API_TYPE(PreviewRequest)
WEIR_API_TYPE(PreviewInfo)
WEIR_API_TYPE(BundleDescription)
WEIR_API_TYPE(HealthInfo)
WEIR_API_TYPE(FlowInfo)
WEIR_API_TYPE(HistoryRequest)
WEIR_API_TYPE(HistoryInfo)
WEIR_API_TYPE(RecentLogRequest)
WEIR_API_TYPE(RecentLogInfo)

}  // namespace weir::api

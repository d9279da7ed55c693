#include <weir/node/api_types.hpp>

#include <weir/connectors/strict_json.hpp>
#include <weir/node/query_types.hpp>

namespace weir::api {

template <class T>
std::string to_json(const T& value) {
  return strict_json(value_type<T>(), &value);
}

template <class T>
Result<T> from_json(std::string_view text, UnknownFields unknown) {
  T value;
  const auto members = unknown == UnknownFields::Refuse ? UnknownMembers::Refuse : UnknownMembers::Ignore;
  if (const auto read = read_strict_json(text, value_type<T>(), &value, members); !read) return read.error();
  return value;
}

#define WEIR_API_TYPE(Type)                  \
  template std::string to_json(const Type&); \
  template Result<Type> from_json(std::string_view, UnknownFields);

WEIR_API_TYPE(ErrorInfo)
WEIR_API_TYPE(VersionInfo)
WEIR_API_TYPE(NodeInfo)
WEIR_API_TYPE(NodeList)
WEIR_API_TYPE(CheckpointInfo)
WEIR_API_TYPE(CheckpointList)
WEIR_API_TYPE(BucketInfo)
WEIR_API_TYPE(MetricInfo)
WEIR_API_TYPE(OperatorFiguresInfo)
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

#undef WEIR_API_TYPE

}  // namespace weir::api

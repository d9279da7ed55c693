#include <weir/actors/cluster_backup.hpp>
#include <weir/node/api_handlers.hpp>
#include <weir/node/api_json.hpp>

namespace weir {
namespace api {

WEIR_API_TYPE(RestoreRequest)
WEIR_API_TYPE(RestoreInfo)

}  // namespace api

namespace {

Result<api::RestoreRequest> parse_restore_request(const std::string& json) {
  auto request = api::from_json<api::RestoreRequest>(json, api::UnknownFields::Refuse);
  if (!request) return request;
  if (const auto valid = request->directory ? check_storage_url(*request->directory) : Result<void>(); !valid) return valid.error();
  for (const auto& [key, value] : std::exchange(request->storage_options, {})) {
    auto settings = with_storage_setting(request->storage_options, std::string(key).append("=").append(value));
    if (!settings) return settings.error();
    request->storage_options = std::move(*settings);
  }
  return request;
}

}  // namespace

void handlers::restore(const LeaderCall& asked) {
  auto request = parse_restore_request(asked.call->body);
  if (!request) return refuse_call(asked.call, http::kBadRequest, request.error().message);
  ClusterBackup* const backup = asked.control.backup();
  if (backup == nullptr) return refuse_call(asked.call, http::kUnavailable, "this node is no longer the leader; try again");
  backup->restore().start(std::move(*request), [call = asked.call](const auto& restored) {
    if (restored) return call->answer(http::kOk, api::to_json(*restored));
    call->answer(http::kConflict, api::to_json(api::ErrorInfo{restored.error().message, restored.error().may_pass}));
  });
}

std::optional<bool> LeaderJobs::is_backup_failing() const {
  const ClusterBackup* const backup = control_.backup();
  return backup != nullptr ? backup->is_failing() : std::nullopt;
}

}  // namespace weir

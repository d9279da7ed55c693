// Checks, packs and previews the scripts that arrive over HTTP, a few at a time and each in its own process. Thread-safe.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <semaphore>
#include <string>

#include <weir/node/query_support.hpp>
#include <weir/shell/preview.hpp>
#include <weir/shell/script_report.hpp>

namespace weir::shell {

class ScriptServer final : public ScriptService {
 public:
  Result<api::ScriptInfo, QueryError> check(const api::ScriptRequest& request) override;
  Result<PackedScript, QueryError> pack(const api::ScriptRequest& request) override;
  Result<api::PreviewInfo, QueryError> start_preview(const api::ScriptRequest& request) override;
  Result<std::string, QueryError> masked(const std::string& script) override;
  std::optional<api::PreviewInfo> read_preview(const std::string& id, std::uint64_t from) override;
  bool end_preview(const std::string& id) override;
  /// Plans one statement on the catalog. The request must have a name and a time zone.
  Result<api::ScriptInfo, QueryError> define(const api::ScriptRequest& request);
  /// Takes the request that slot_removal.hpp describes.
  Result<api::ScriptInfo, QueryError> drop_slots(const api::ScriptRequest& request);
  /// Takes the request that view_suspension.hpp describes.
  Result<api::ScriptInfo, QueryError> plan_suspension(const api::ScriptRequest& request);

 private:
  static constexpr std::ptrdiff_t kPlannedAtOnce = 2;

  Result<ScriptReport, QueryError> plan(const api::ScriptRequest& whole, ScriptUse use);
  /// The caller must hold the lock.
  std::optional<QueryError> make_room();

  std::counting_semaphore<kPlannedAtOnce> permits_{kPlannedAtOnce};
  std::mutex mutex_;
  /// Shared with the request that waits for a preview's plan. Ids increase with time.
  std::map<std::string, std::shared_ptr<Preview>> previews_;
};

}  // namespace weir::shell

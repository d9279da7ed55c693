#include <weir/state/claim_intent.hpp>

#include <weir/state/remote_index.hpp>

namespace weir {
namespace {

constexpr const char* kClaimIntent = "writers/intent";
constexpr const char* kWriteProbe = "writers/probe";

/// A store that refuses deletions must not hold up the job.
bool try_remove_marker(RemoteFolder& folder, const char* name) {
  try {
    folder.remove(name);
    return true;
  } catch (const Failure&) {
    return false;
  }
}

}  // namespace

void require_writable_folder(RemoteFolder& folder) {
  folder.write(kWriteProbe, "");
  try_remove_marker(folder, kWriteProbe);
}

void announce_claim(RemoteFolder& folder) { folder.write(kClaimIntent, seal_object("")); }

void withdraw_claim_intent(RemoteFolder& folder) { try_remove_marker(folder, kClaimIntent); }

bool has_lost_its_indexes(RemoteFolder& folder) {
  const auto has = [&](const char* subfolder) { return !list_numbered_objects(folder, subfolder).empty(); };
  // The indexes are listed last, because a writer may be starting.
  const bool had_index = (has("writers/") && !folder.read(kClaimIntent, {})) || has("data/");
  return had_index && !has("index/");
}

}  // namespace weir

#include <weir/node/job_access.hpp>

#include <set>

#include <weir/base/sql_states.hpp>
#include <weir/node/job_owner.hpp>

namespace weir {
namespace {

/// Returns the id of the bundle that a job of `owner` runs. An administrator's script is copied for that purpose.
Result<std::string> bundle_for_owner(const std::string& id, const std::string& owner, const Principal& principal, BundleReader& bundles) {
  const auto file = bundles.file(id);
  if (!file) return file.error();
  const std::string present = owner_of_bundle_file(*file);
  if (const auto owned = check_owner(principal, present, "the bundle"); !owned) return owned.error();
  if (present == owner) return id;
  if (present.empty()) return bundles.copy_for(id, owner);
  return Error{"the bundle runs only in jobs of the developer '" + present + "'; submit the script itself"};
}

Result<void> check_savepoint_source(const std::filesystem::path& directory, const Confinement& limits) {
  if (auto allowed = limits.check(directory, FileAccess::Read); !allowed) return allowed;
  std::error_code error;
  for (std::filesystem::directory_iterator file(directory, error), end; !error && file != end; file.increment(error)) {
    if (auto allowed = limits.check(file->path(), FileAccess::Read); !allowed) return allowed;
  }
  return {};
}

}  // namespace

Result<api::SubmitRequest> authorized_submission(api::SubmitRequest request, const Principal& principal, BundleReader& bundles) {
  auto options = with_owner(std::move(request.options), principal);
  if (!options) return options.error();
  request.options = std::move(*options);
  const std::string owner = owner_in(request.options);
  if (!owner.empty() && request.from_savepoint) {
    if (const auto allowed = check_savepoint_source(*request.from_savepoint, confinement_of(owner)); !allowed) return allowed.error();
  }
  const auto bundle = bundle_for_owner(request.bundle, owner, principal, bundles);
  if (!bundle) return bundle.error();
  request.bundle = *bundle;
  return request;
}

Result<api::ChangeRequest> authorized_change(api::ChangeRequest request, const api::JobInfo& job, const Principal& principal,
                                             BundleReader& bundles) {
  const std::string owner = owner_in(job.options);
  if (const auto owned = check_owner(principal, owner, "job " + std::to_string(job.id)); !owned) return owned.error();
  const auto named = request.options.extract(kOwnerOption);
  if ((named && named.mapped() != owner) || std::erase(request.unset, kOwnerOption) > 0)
    return Error{"permission denied: the owner of a job cannot be changed; submit a new job from its savepoint",
                 sqlstate::kInsufficientPrivilege};
  if (const auto valid = with_owner(request.options, principal); !valid) return valid.error();
  for (const auto& [sink, stream] : request.attach) {
    if (owner.empty() || sink.starts_with("tcp://")) continue;
    if (const auto allowed = confinement_of(owner).check(sink, FileAccess::Write); !allowed) return allowed.error();
  }
  if (!principal.is_admin()) request.writes.clear();
  if (!request.bundle) return request;
  const auto bundle = bundle_for_owner(*request.bundle, owner, principal, bundles);
  if (!bundle) return bundle.error();
  request.bundle = *bundle;
  return request;
}

Result<void> check_job_name(const std::string& name, const api::JobList& jobs, const Principal& principal) {
  for (const api::JobInfo& job : jobs.jobs) {
    if (job.name != name || job.status == "finished") continue;
    if (const auto owned = check_owner(principal, owner_in(job.options), "the job name '" + name + "'"); !owned)
      return owned.error().with_context("", "; choose another name");
  }
  return {};
}

Result<void> check_view_names(const CatalogLinks& wanted, const std::vector<CatalogLinks>& catalog, const Principal& principal) {
  std::set<std::string> added;
  for (const CatalogObject& view : wanted.defines) added.insert(view.key());
  for (const CatalogLinks& links : catalog) {
    if (wanted.job == 0 || links.job != wanted.job) continue;
    for (const CatalogObject& view : links.defines) added.erase(view.key());
  }
  for (const CatalogLinks& links : catalog) {
    for (const CatalogObject& other : links.defines) {
      if (!added.contains(other.key())) continue;
      if (const auto owned = check_owner(principal, other.owner, other.label()); !owned)
        return owned.error().with_context("", "; choose another name");
    }
  }
  return {};
}

/// A savepoint is written beside its directory, and then renamed.
Result<void> check_savepoint_directory(const std::string& directory, const Principal& principal) {
  const Confinement limits = confinement_of(principal.name);
  if (auto allowed = limits.check(directory, FileAccess::Write); !allowed) return allowed;
  return limits.check((std::filesystem::path(directory) / "..").lexically_normal(), FileAccess::Write);
}

}  // namespace weir

// Applies the limits of a job's owner to the body of a request, before any bundle is loaded. An Error denies the request. Any thread.
#pragma once

#include <weir/graph/catalog_links.hpp>
#include <weir/node/bundle_reader.hpp>

namespace weir {

/// These return the request with the job's owner in its options and its bundle.
Result<api::SubmitRequest> authorized_submission(api::SubmitRequest request, const Principal& principal, BundleReader& bundles);
Result<api::ChangeRequest> authorized_change(api::ChangeRequest request, const api::JobInfo& job, const Principal& principal,
                                             BundleReader& bundles);

/// Commands find a job by its name, so a developer must not take the name of another user's job.
Result<void> check_job_name(const std::string& name, const api::JobList& jobs, const Principal& principal);
/// Likewise, the readers of another user's view would get the developer's rows once that view's job is replaced. A job keeps the names
/// that it already has.
Result<void> check_view_names(const CatalogLinks& wanted, const std::vector<CatalogLinks>& catalog, const Principal& principal);

/// The leader writes savepoints itself, so only this check confines those of a developer.
Result<void> check_savepoint_directory(const std::string& directory, const Principal& principal);

}  // namespace weir

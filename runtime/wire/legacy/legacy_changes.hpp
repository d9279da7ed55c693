// Up to protocol 5 (Weir 0.21), the records of jobs and changes could not gain fields. A backfill and the catalog links were hidden job
// options, the author was a note, and the kind of a change was part of its description. This file converts between those forms and the
// fields. Pure.
//
//   downgraded(x)   has the old forms instead of the fields
//   upgraded(x)     has the fields instead of the old forms; a field that is already set is kept
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/coordination/job_change.hpp>
#include <weir/wire/change_records.hpp>

namespace weir::wire::legacy {

using JobOptions = std::map<std::string, std::string>;

JobOptions with_links(JobOptions options, const std::optional<std::string>& links);
/// Removes the links from the options, and returns them.
std::optional<std::string> take_links(JobOptions& options);

/// Returns the notes, after one that names the author if there is an author.
std::vector<std::string> with_author(std::vector<std::string> notes, const std::string& author);

/// A newer field that the user has set stays, so that an older leader refuses the request instead of ignoring a part of it.
api::ChangeRequest downgraded(api::ChangeRequest request);
api::ChangeRequest upgraded(api::ChangeRequest request);

PlanStep downgraded(PlanStep step);
PlanStep upgraded(PlanStep step);

api::ChangeInfo upgraded(api::ChangeInfo change);
EndedChange upgraded(EndedChange change);
ChangeKind kind_of_description(const std::string& what);

}  // namespace weir::wire::legacy

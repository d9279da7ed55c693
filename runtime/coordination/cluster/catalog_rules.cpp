#include <weir/coordination/catalog_rules.hpp>

#include <algorithm>
#include <iterator>

#include <weir/base/text.hpp>
#include <weir/coordination/change_history.hpp>
#include <weir/graph/stored_code.hpp>

namespace weir {
namespace {

constexpr const char* kChangeDependents = "; drop or change the dependents first";
constexpr const char* kBeingMerged = "the job's views are moving to another job; try again when that has ended";
constexpr const char* kChangedConcurrently = "the job's views were changed concurrently; try again";

/// Identifies a job, or with job 0 the stored entry of an object.
using LinkHolder = std::pair<JobId, std::string>;

LinkHolder holder_of(const CatalogObject& object) { return {object.job, object.job == 0 ? object.key() : ""}; }

LinkHolder holder_of(const CatalogLinks& links) { return links.defines.empty() ? LinkHolder{links.job, ""} : holder_of(links.defines[0]); }

/// The node that accepts links validates them, so damaged ones count as none.
CatalogLinks links_in(std::string_view text) {
  auto links = parse_links(text);
  return links ? std::move(*links) : CatalogLinks();
}

CatalogLinks links_of_job(JobId id, const std::string& name, std::string_view text) {
  CatalogLinks links = links_in(text);
  links.job = id;
  links.job_name = name;
  for (CatalogObject& view : links.defines) view.job = id;
  return links;
}

/// Returns what `provider` lacks of a used object, or an empty string. A column may gain NOT NULL.
std::string lacking_part(const CatalogLinks& provider, const CatalogObject& used) {
  const auto found = std::ranges::find(provider.defines, used.key(), &CatalogObject::key);
  if (found == provider.defines.end()) return used.label();
  for (const CatalogObject::Column& column : used.columns) {
    const auto now = std::ranges::find(found->columns, column.name, &CatalogObject::Column::name);
    if (now == found->columns.end() || (now->type != column.type && now->type != column.type + " NOT NULL"))
      return "column '" + column.name + "' (" + column.type + ") of " + used.label();
  }
  return "";
}

/// A job's current links come before those of its pending upgrades.
std::multimap<LinkHolder, CatalogLinks> links_by_holder(const ClusterState& state) {
  std::multimap<LinkHolder, CatalogLinks> all;
  for (CatalogLinks& links : catalog_of(state)) {
    const LinkHolder holder = holder_of(links);
    const JobRecord* job = state.job(links.job);
    all.emplace(holder, std::move(links));
    if (job == nullptr) continue;
    for (const PendingChange& change : job->pending)
      all.emplace(holder, links_of_job(job->id, job->spec.name, after(job->plan, change.step).links));
  }
  return all;
}

/// Checks that one holder can get new links.
class LinkCheck {
 public:
  LinkCheck(const ClusterState& state, LinkHolder holder, CatalogLinks links)
      : holder_(std::move(holder)), links_(std::move(links)), others_(links_by_holder(state)) {
    if (const auto own = others_.find(holder_); own != others_.end()) before_ = own->second;
    others_.erase(holder_);
  }

  Result<void> run() const {
    if (is_being_taken_over()) return Error{kChangedConcurrently, sqlstate::kSerializationFailure};
    if (const std::string why = name_conflict(); !why.empty()) return Error{why, links_.defines[0].duplicate_state()};
    if (const std::string why = cycle(); !why.empty()) return Error{why, sqlstate::kInvalidDefinition};
    if (const std::string why = missing_object(); !why.empty()) return Error{why, sqlstate::kSerializationFailure};
    if (const std::string why = broken_dependents(); !why.empty()) return Error{why, sqlstate::kDependentObjects};
    return {};
  }

 private:
  bool is_being_taken_over() const {
    return !links_.defines.empty() && std::ranges::any_of(others_, [&](const auto& other) { return other.second.supersedes(before_); });
  }

  std::string name_conflict() const {
    if (!links_.is_stored()) return "";
    std::set<std::string> known;
    for (const CatalogObject& object : before_.defines) {
      if (before_.is_stored()) known.insert(object.label());
    }
    std::set<std::string> added;
    for (const CatalogObject& object : links_.defines) {
      if (!known.contains(object.label())) added.insert(object.key());
    }
    for (const auto& [holder, other] : others_) {
      const auto same = std::ranges::find_if(other.defines, [&](const CatalogObject& object) { return added.contains(object.key()); });
      if (same != other.defines.end() && !links_.supersedes(other)) return "there is already a " + same->label();
    }
    return "";
  }

  /// Follows each view of a dataflow by itself. A dataflow computes the stored views that it uses, so these may read its own views.
  std::string cycle() const {
    std::set<LinkHolder> seen;
    std::map<LinkHolder, std::vector<CatalogLinks>> parts;
    for (std::vector<const CatalogLinks*> open{&links_}; !open.empty();) {
      const CatalogLinks& user = *open.back();
      open.pop_back();
      for (const CatalogObject& used : user.uses) {
        if (holder_of(used) == holder_) return links_.label() + " would depend on itself, since " + user.label() + " uses " + used.label();
        if ((used.job == 0 && links_.is_dataflow()) || !seen.emplace(used.job, used.key()).second) continue;
        const auto [found, is_first] = parts.try_emplace(holder_of(used));
        for (auto [at, end] = others_.equal_range(holder_of(used)); is_first && at != end; ++at)
          std::ranges::move(at->second.by_object(), std::back_inserter(found->second));
        for (const CatalogLinks& part : found->second) {
          if (!part.is_dataflow() || part.defined(used.key()) != nullptr) open.push_back(&part);
        }
      }
    }
    return "";
  }

  /// The views of a job without links, which an earlier release has submitted, are unknown here.
  std::string missing_object() const {
    for (const CatalogObject& used : links_.uses) {
      const auto [first, end] = others_.equal_range(holder_of(used));
      std::string lacking = first == end ? used.label() : "";
      for (auto at = first; at != end && lacking.empty(); ++at) {
        if (!first->second.defines.empty() || !at->second.defines.empty()) lacking = lacking_part(at->second, used);
      }
      if (!lacking.empty()) return lacking + " has been dropped or changed in the meantime";
    }
    return "";
  }

  std::string broken_dependents() const {
    std::string needed;
    std::set<std::string> users;
    for (const auto& [holder, other] : others_) {
      for (const CatalogObject& used : other.uses) {
        const std::string lacking = holder_of(used) == holder_ ? lacking_part(links_, used) : "";
        if (needed.empty()) needed = lacking;
        if (!lacking.empty() && lacking == needed) users.insert(other.label());
      }
    }
    if (users.empty()) return "";
    return needed + " is used by " + joined({users.begin(), users.end()}, ", ") + kChangeDependents;
  }

  LinkHolder holder_;
  CatalogLinks links_;
  std::multimap<LinkHolder, CatalogLinks> others_;
  CatalogLinks before_;
};

/// Whether the jobs from which the links of a dataflow were derived are unchanged. The same links may be applied again, also
/// when the jobs that they have merged are gone.
bool has_current_basis(const ClusterState& state, const CatalogLinks& links) {
  const JobRecord& own = *state.job(links.job);
  const CatalogLinks present = links_of_job(own.id, own.spec.name, own.plan.links);
  return std::ranges::all_of(links.replaces, [&](const CatalogLinks::Version& basis) {
    const JobRecord* job = state.job(basis.job);
    if (job == nullptr || job->wish == JobWish::Cancel) return basis.job == own.id || std::ranges::count(present.replaces, basis) > 0;
    const CatalogLinks::Version now = links_of_job(job->id, job->spec.name, job->plan.links).version();
    const auto changes_links = [](const PendingChange& change) { return change.step.links.has_value(); };
    return (now == basis || now == links.version()) && std::ranges::none_of(job->pending, changes_links);
  });
}

/// Whether a concurrent statement has started a job that the views of a new dataflow should join instead.
bool has_unseen_neighbor(const ClusterState& state, const CatalogLinks& links) {
  const auto shares_source = [&](const CatalogObject& other) {
    return std::ranges::any_of(links.defines, [&](const CatalogObject& view) {
      return view.owner == other.owner && std::ranges::find_first_of(view.sources, other.sources) != view.sources.end();
    });
  };
  return links.first_unseen_job != 0 && std::ranges::any_of(catalog_of(state), [&](const CatalogLinks& other) {
           return other.job >= links.first_unseen_job && std::ranges::any_of(other.defines, shares_source);
         });
}

/// Whether a pending upgrade of another job takes over the views of this one. They would return if they were dropped meanwhile.
bool is_being_merged(const ClusterState& state, JobId id) {
  const JobRecord* merged = state.job(id);
  if (merged == nullptr) return false;
  const CatalogLinks links = links_of_job(id, merged->spec.name, merged->plan.links);
  return std::ranges::any_of(state.jobs(), [&](const auto& entry) {
    const JobRecord& job = entry.second;
    return job.wish != JobWish::Cancel && std::ranges::any_of(job.pending, [&](const PendingChange& change) {
             return change.step.links && links_of_job(job.id, job.spec.name, after(job.plan, change.step).links).supersedes(links);
           });
  });
}

Result<void> check_removal(const ClusterState& state, JobId job) {
  if (is_being_merged(state, job)) return Error{kBeingMerged, sqlstate::kSerializationFailure};
  return LinkCheck(state, {job, ""}, {}).run();
}

Result<void> check_links(const ClusterState& state, const command::Submit& submit) {
  const auto repeats = [&](const auto& job) { return !submit.token.empty() && job.second.token == submit.token; };
  if (!submit.spec.links || std::ranges::any_of(state.jobs(), repeats)) return {};
  const JobId id = state.content().next_job;
  const CatalogLinks links = links_of_job(id, submit.spec.name, *submit.spec.links);
  if (const Result<void> right = LinkCheck(state, {id, ""}, links).run(); !right) return right.error();
  if (has_unseen_neighbor(state, links)) return Error{kChangedConcurrently, sqlstate::kSerializationFailure};
  return {};
}

Result<void> check_links(const ClusterState& state, const command::ChangeJob& change) {
  const JobRecord* job = state.job(change.job);
  if (job == nullptr || change_with_token(*job, change.token)) return {};
  const CatalogLinks links = links_of_job(job->id, job->spec.name, after(job->plan, change.step).links);
  const bool returns = change.step.revives && (links.is_stored() || !links.uses.empty());
  if (!change.step.links && !returns) return {};
  if (change.step.links && !has_current_basis(state, links)) return Error{kChangedConcurrently, sqlstate::kSerializationFailure};
  return LinkCheck(state, {job->id, ""}, links).run();
}

Result<void> check_links(const ClusterState& state, const command::Wish& wish) {
  return wish.wish == JobWish::Cancel ? check_removal(state, wish.job) : Result<void>();
}

Result<void> check_links(const ClusterState& state, const command::ForgetJob& forget) { return check_removal(state, forget.job); }

Result<void> check_links(const ClusterState& state, const command::ChangeEntries& command) {
  for (const EntryChange& change : command.changes) {
    if (change.kind != kCatalogEntries) continue;
    if (auto right = LinkCheck(state, {0, change.name}, links_in(change.value.value_or(""))).run(); !right) return right;
  }
  return {};
}

Result<void> check_links(const ClusterState& state, const command::DropObjects& drop) {
  std::set<LinkHolder> dropped;
  for (const JobId job : drop.jobs) {
    if (is_being_merged(state, job)) return Error{kBeingMerged, sqlstate::kSerializationFailure};
    dropped.emplace(job, "");
  }
  for (const EntryChange& change : drop.changes) dropped.emplace(0, change.name);
  for (const auto& [holder, links] : links_by_holder(state)) {
    if (dropped.contains(holder)) continue;
    for (const CatalogObject& used : links.uses) {
      if (dropped.contains(holder_of(used)))
        return Error{used.label() + " is used by " + links.label() + kChangeDependents, sqlstate::kDependentObjects};
    }
  }
  return {};
}

template <class Command>
Result<void> check_links(const ClusterState& /*state*/, const Command& /*command*/) {
  return {};
}

}  // namespace

std::vector<CatalogLinks> catalog_of(const ClusterState& state) {
  std::vector<CatalogLinks> all;
  for (const auto& [key, entry] : state.entries().of_kind(kCatalogEntries)) all.push_back(links_in(entry.value));
  for (const auto& [id, job] : state.jobs()) {
    if (job.wish == JobWish::Cancel) continue;
    CatalogLinks links = links_of_job(id, job.spec.name, job.plan.links);
    if (!job.ended() || links.is_stored()) all.push_back(std::move(links));
  }
  return all;
}

std::set<JobId> jobs_in_catalog(const ClusterState& state) {
  std::set<JobId> jobs;
  for (const CatalogLinks& links : catalog_of(state)) {
    jobs.insert(links.job);
    for (const CatalogObject& used : links.uses) jobs.insert(used.job);
  }
  return jobs;
}

std::set<std::string> code_of_function(const CatalogObject& function) {
  std::set<std::string> ids;
  if (function.kind != CatalogObject::Kind::Function) return ids;
  const std::string_view text = function.definition;
  for (std::size_t at = text.find(kStoredCodeScheme); at != std::string_view::npos; at = text.find(kStoredCodeScheme, at + 1)) {
    if (const std::optional<std::string> id = stored_code_id(text.substr(at))) ids.insert(*id);
  }
  return ids;
}

std::set<std::string> code_in_catalog(const StoredEntries& entries) {
  std::set<std::string> ids;
  for (const auto& [key, entry] : entries.of_kind(kCatalogEntries)) {
    if (entry.value.find(kStoredCodeScheme) == std::string::npos) continue;
    for (const CatalogObject& object : links_in(entry.value).defines) ids.merge(code_of_function(object));
  }
  return ids;
}

Result<void> check_catalog(const ClusterState& state, const ClusterCommand& command) {
  return std::visit([&](const auto& one) { return check_links(state, one); }, command);
}

}  // namespace weir

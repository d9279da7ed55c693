#include <weir/shell/cluster_views.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/view_rows.hpp>
#include <weir/shell/information_schema.hpp>

namespace weir::shell {
namespace {

/// Returns a notice if other active jobs have a view of this name in the schema.
std::string notice_of_namesakes(const ViewSurvey& survey, const FoundView& found, const std::string& schema) {
  std::string others;
  for (const SurveyedJob& job : survey.jobs) {
    if (job.id != found.job.id && !job.has_failed && job.view(found.view.name) != nullptr &&
        std::ranges::count(schemas_of(job), schema) > 0)
      others += (others.empty() ? "" : " or ") + job.schema() + "." + found.view.name;
  }
  if (others.empty()) return "";
  return "several jobs have a view " + found.view.name + "; this is that of " + found.job.title() + ", and another one is " + others;
}

std::vector<ListedView> stored_relations(const std::vector<CatalogObject>& stored) {
  std::vector<ListedView> listed;
  for (const CatalogObject& object : stored) {
    const char kind = object.kind == CatalogObject::Kind::Table ? 'r' : 'v';
    if (object.is_relation()) listed.push_back({kPublicSchema, object.name, 0, sql::fields_of_object(object), kind});
  }
  return listed;
}

}  // namespace

std::vector<sql::QueriedView> ClusterViews::views(const std::vector<std::string>& search_path, const std::vector<CatalogObject>& stored) {
  std::vector<sql::QueriedView> views;
  std::vector<ListedView> listed = stored_relations(stored);
  for (const SurveyedJob& job : survey_.jobs) {
    for (const SurveyedView& view : job.views) {
      const FoundView found{job, view};
      sql::QueriedView table{.name = view.name, .refusal = view.refusal, .refusal_code = view.refusal_code, .job = job.id};
      table.fields =
          view.columns.empty() ? rows::Fields{{"unknown", rows::DataType::of(rows::TypeId::Int)}} : rows::unpacked_columns(view.columns);
      table.pages = [this, found](const rows::ViewScan& scan) { return pages(found, scan); };
      const bool is_stored_name = std::ranges::count(stored, CatalogObject{.name = view.name}.key(), &CatalogObject::key) > 0;
      const auto has_name_in = [&](const std::string& schema) {
        return (schema != kPublicSchema || !is_stored_name) && survey_.find(schema, view.name)->job.id == job.id;
      };
      for (const std::string& schema : schemas_of(job)) {
        table.database = schema;
        table.notice = notice_of_namesakes(survey_, found, schema);
        if (has_name_in(schema)) views.push_back(table);
      }
      if (!view.columns.empty())
        listed.push_back({has_name_in(kPublicSchema) ? kPublicSchema : job.schema(), view.name, job.id, table.fields});
    }
  }
  std::ranges::stable_sort(listed, {}, &ListedView::name);
  for (sql::QueriedView& view : information_schema(listed)) views.push_back(std::move(view));
  listed_ = std::move(listed);
  const std::size_t count = views.size();
  for (std::size_t i = 0; i < count; ++i) views.emplace_back(views[i]).catalog = kCatalogName;
  for (const std::string& schema : search_path) {
    for (std::size_t i = 0; i < count; ++i) {
      if (views[i].database == schema) views.emplace_back(views[i]).database.clear();
    }
  }
  return views;
}

sql::NextPage ClusterViews::pages(const FoundView& found, rows::ViewScan scan) {
  if (direct_scan_)
    scan = {.columns = scan.columns, .tests = direct_scan_->tests, .limit = direct_scan_->limit, .order = direct_scan_->order};
  const bool is_live = reading_ == sql::Reading::Live && !found.job.has_failed;
  if (!is_live && !found.view.has_cut) {
    ask_({.job = found.job.id, .wants_cut = true});
    throw ViewUnavailable(found.job.title() +
                          " has completed no aligned checkpoint since it started or was changed, or is still copying its source tables; " +
                          "a checkpoint has been requested, so try again, or SET 'read' = 'live'");
  }
  const rows::Fields fields = rows::unpacked_columns(found.view.columns);
  std::vector<wire::ViewQuestion> questions = questions_for(found, is_live ? 0 : found.job.cut, scan, fields);
  std::ranges::reverse(questions);
  return [this, found, scan, fields, questions = std::move(questions)]() mutable -> std::optional<std::string> {
    if (questions.empty()) return std::nullopt;
    const wire::TaskViews answer = std::move(ask_(questions.back()).at(0));
    questions.back().from = answer.next;
    if (answer.next == 0) questions.pop_back();
    return found.view.takes_requests() ? std::string(ScanReply(answer.rows).page) : sql::scanned_page(answer.rows, scan, fields);
  };
}

}  // namespace weir::shell

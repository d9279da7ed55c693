#include <weir/shell/plan_cache.hpp>

#include <algorithm>
#include <set>

#include <weir/rows/view_rows.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kPlanCacheBytes = 32 << 20;  // the cache is emptied when about this much has been added
constexpr std::size_t kPlanItemBytes = 100;        // an estimate for a literal or a column

/// Returns what a plan depends on besides the text and the views.
std::string context_of(const QueryOrder& order) {
  std::string context;
  for (const bool flag :
       {order.live, order.only_plans, order.has_checkpoints, order.from_postgres_client, order.packed, order.postgres.is_legacy})
    context += flag ? '1' : '0';
  append_value_field(context, order.time_zone);
  for (const sql::PostgresParameter& parameter : order.postgres.parameters) context += std::to_string(parameter.type) + ' ';
  for (const std::string& schema : order.search_path) append_value_field(context, schema);
  append_value_field(context, std::nullopt);
  return context;
}

std::set<std::size_t> literals_used_by(const sql::DirectPlan& plan) {
  std::set<std::size_t> used;
  if (plan.limit && plan.limit->literal) used.insert(*plan.limit->literal);
  if (plan.offset && plan.offset->literal) used.insert(*plan.offset->literal);
  for (const sql::DirectTest& test : plan.tests) {
    for (const sql::DirectValue& value : test.values) {
      if (value.literal) used.insert(*value.literal);
    }
  }
  return used;
}

}  // namespace

bool CachedPlan::fits(const std::vector<sql::QueryLiteral>& literals) const {
  return std::ranges::all_of(fixed, [&](const auto& literal) { return literals.at(literal.first).text == literal.second; });
}

sql::QueryShape shape_of_order(const QueryOrder& order) {
  sql::QueryShape shape = sql::shape_of_query(order.sql);
  for (sql::QueryLiteral& literal : shape.literals) {
    if (literal.parameter == 0 || literal.parameter > order.postgres.parameters.size()) continue;
    const auto& [oid, text] = order.postgres.parameters[literal.parameter - 1];
    literal.text = text;
    // No column that a direct plan tests is a ROW, so a tagged type is left to the planner.
    if (const sql::PostgresType* type = sql::find_postgres_type(oid)) {
      literal.type = type->is_tagged ? rows::TypeId::Row : type->id;
      literal.is_array = type->oid != oid;
    }
  }
  shape.text.insert(0, context_of(order));
  return shape;
}

std::shared_ptr<const CachedPlan> PlanCache::find(const sql::QueryShape& shape) {
  const std::lock_guard lock(mutex_);
  const auto found = plans_.find(shape.text);
  return found == plans_.end() ? nullptr : found->second;
}

void PlanCache::add(const sql::QueryShape& shape, const QueryProcess::Outcome& outcome, const QueryOrder& order) {
  const ViewSurvey& survey = order.survey;
  const QueryReport& report = outcome.report;
  CachedPlan plan{report, report.is_constant ? outcome.rows : "", {}, survey.fingerprint, order.plan_id};
  if (report.direct) plan.view_fields = rows::unpacked_columns(found_in(survey, report.views.front()).view.columns);
  const std::set<std::size_t> used = report.direct ? literals_used_by(*report.direct) : std::set<std::size_t>();
  std::size_t bytes = sizeof plan + shape.text.size() + report.columns.size() + plan.rows.size() + plan.view_fields.size() * kPlanItemBytes;
  for (std::size_t i = 0; i < shape.literals.size(); ++i) {
    if (!used.contains(i)) plan.fixed.emplace_back(i, shape.literals[i].text);
    bytes += kPlanItemBytes + shape.literals[i].text.value_or("").size();
  }
  const std::lock_guard lock(mutex_);
  if (added_bytes_ > kPlanCacheBytes) plans_.clear();
  added_bytes_ = (plans_.empty() ? 0 : added_bytes_) + bytes;
  plans_[shape.text] = std::make_shared<const CachedPlan>(std::move(plan));
}

}  // namespace weir::shell

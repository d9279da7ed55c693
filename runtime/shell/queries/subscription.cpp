#include <weir/shell/subscription.hpp>

#include <algorithm>
#include <map>
#include <sstream>
#include <thread>

#include <weir/base/clock.hpp>
#include <weir/base/error_codes.hpp>
#include <weir/base/hash.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/shell/query_limits.hpp>

namespace weir::shell {
namespace {

constexpr Duration kSubscriptionPoll{50};
constexpr Duration kOwnPoll{1000};  // even if others poll the job, since that keeps this view logging its changes
constexpr Duration kSubscriptionRetry{200};
constexpr Duration kSubscriptionPatience{5000};  // then a subscriber is told that its job is down
constexpr std::uint64_t kNewestCut = ~std::uint64_t{0};
constexpr const char* kChangesAreGone =
    "the changes after its position are no longer available, because it fell too far behind or the view's rows were replaced";

std::uint64_t hash_of_types(const rows::Fields& fields) {
  std::uint64_t hash = 0;
  for (const rows::Field& field : fields) hash = hash_join(hash, hash_bytes(rows::to_text(field.type.or_null())));
  return hash;
}

}  // namespace

Result<std::unique_ptr<Subscription>, QueryError> Subscription::open(ViewReader& reader, SubscribeOrder order) try {
  if (!order.schema.empty()) order.search_path = {order.schema};
  std::unique_ptr<Subscription> opened(new Subscription(reader, std::move(order)));
  for (opened->available_ = steady_now();; std::this_thread::sleep_for(kSubscriptionRetry)) {
    try {
      opened->connect();
      return opened;
    } catch (const ViewUnavailable& cause) {
      if (steady_now() - opened->available_ > cause.retry_period()) throw;
    }
  }
} catch (...) {
  return current_query_error();
}

/// position := checkpoint '-' hexadecimal digest
void Subscription::connect() {
  survey_ = nullptr;
  fields_.clear();
  fields_ = rows::unpacked_columns(find_view().view.columns);
  types_hash_ = hash_of_types(fields_);
  if (order_.after.empty()) {
    if (order_.snapshot) return;
    // The position is chosen now, so that no change before the first read is missed.
    start();
    if (phase_ != Phase::Started) throw ViewUnavailable(order_.view + " has no checkpoint to begin at yet" + kTryAgain);
    return;
  }
  const std::size_t dash = order_.after.find('-');
  const auto checkpoint = parse_whole<std::uint64_t>(order_.after.substr(0, dash));
  const auto digest = parse_whole<std::uint64_t>(order_.after.substr(dash + 1), 16);
  if (dash == std::string::npos || !checkpoint || !digest) throw Failure("the position is invalid; pass that of a progress row unchanged");
  position_ = {*checkpoint, *digest - types_hash_};
  phase_ = Phase::Waiting;
  look_for_changes();
}

FoundView Subscription::find_view() {
  survey_ = survey_ ? reader_.directory().recent_survey() : reader_.directory().survey();
  for (const std::string& schema : order_.search_path) {
    const std::optional<FoundView> found = survey_->find(schema, order_.view);
    if (!found) continue;
    if (found->job.has_failed)
      throw ViewUnavailable(found->job.title() + " has failed, so its views do not change until it is resumed", error_codes::kJobFailed);
    if (!found->view.refusal.empty()) throw ViewUnavailable(found->view.refusal, ErrorCode{found->view.refusal_code});
    if (!found->view.takes_requests())
      throw ViewUnavailable(found->job.title() + " runs on a release before 0.18, which has no subscriptions");
    if (!fields_.empty() && !can_continue_with(rows::unpacked_columns(found->view.columns)))
      throw QueryEnded("the columns of " + order_.view + " have changed; subscribe again without a position", QueryError::Fault::Gone);
    stale_ = found->job.stale.contains(found->view.name) ? found->job.stale.at(found->view.name) : "";
    return *found;
  }
  if (survey_->is_partial) throw ViewUnavailable("a node that may hold " + order_.view + " does not respond" + kTryAgain);
  if (fields_.empty())
    throw SqlFailure(sqlstate::kUndefinedTable, "there is no table or view '" + order_.view + "'; SUBSCRIBE needs a materialized view",
                     ErrorDetails{.code = error_codes::kUnknownRelation, .subject = order_.view});
  throw QueryEnded("the view " + order_.view + " was dropped, or its job has ended", QueryError::Fault::Gone);
}

/// The client knows the columns by their first names. A column with a new name counts as renamed only while the digest shows that it has
/// kept its values, which it cannot for a new snapshot or an empty view.
bool Subscription::can_continue_with(const rows::Fields& columns) const {
  if (hash_of_types(columns) != types_hash_) return false;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (columns[i].name == fields_[i].name) continue;
    const bool has_moved = std::ranges::count(fields_, columns[i].name, &rows::Field::name) > 0;
    if (has_moved || phase_ == Phase::Starting || position_.digest == 0) return false;
  }
  return true;
}

/// Returns the cuts that all tasks know, oldest first, each summed over the tasks.
std::vector<rows::CutSummary> Subscription::common_cuts(const FoundView& found, std::uint64_t from) {
  std::map<std::uint64_t, std::pair<rows::CutSummary, std::size_t>> sums;
  std::vector<rows::CutSummary> common;
  for (const wire::TaskViews& answer : reader_.ask(found.job, questions_for(found, from, rows::packed_request(rows::ViewRequest::Cuts)))) {
    for (const rows::CutSummary& cut : rows::unpacked_cuts(answer.rows)) {
      auto& [sum, tasks] = sums[cut.checkpoint];
      sum = {cut.checkpoint, sum.digest + cut.digest, sum.changes_digest + cut.changes_digest, sum.changes_bytes + cut.changes_bytes};
      if (++tasks == found.view.tasks.size()) common.push_back(sum);
    }
  }
  if (common.empty() ? !found.view.has_cut : found.job.wants_cut && common.back().checkpoint == found.job.cut)
    reader_.request_cut(found.job);
  if (!common.empty()) reader_.newest_cut(found.job, common.back().checkpoint);
  return common;
}

Result<ChangePage, QueryError> Subscription::next(Duration wait) try {
  const ProcessingTime deadline = steady_now() + wait;
  do {
    try {
      ChangePage page = step();
      available_ = steady_now();
      if (stale_.empty()) last_notice_.clear();
      else if (page.kind == ChangePage::Kind::Nothing && std::exchange(last_notice_, stale_) != stale_) return ChangePage{.notice = stale_};
      if (page.kind == ChangePage::Kind::Nothing) await_changes(wait);
      else if (page.kind != ChangePage::Kind::Changes || !page.rows.empty()) return page;
    } catch (const ViewUnavailable& cause) {
      if (phase_ == Phase::Snapshot) lose_position("its job was restarted or changed while the snapshot was being read");
      const bool is_long = steady_now() - available_ > kSubscriptionPatience;
      if (!is_long) survey_ = nullptr;
      if (is_long && std::exchange(last_notice_, cause.what()) != cause.what()) return ChangePage{.notice = "waiting: " + last_notice_};
      std::this_thread::sleep_for(std::min(wait, kSubscriptionRetry));
    }
  } while (steady_now() < deadline);
  return ChangePage();
} catch (...) {
  return current_query_error();
}

/// Falls back to polling if the workers cannot notify, or if a notification has not led to progress.
void Subscription::await_changes(Duration wait) {
  const ProcessingTime next_poll = steady_now() + std::min(wait, kSubscriptionPoll);
  was_notified_ =
      !was_notified_ && phase_ == Phase::Waiting && reader_.await_cut(find_view(), position_.checkpoint, std::min(wait, kOwnPoll));
  if (!was_notified_) std::this_thread::sleep_for(next_poll - steady_now());
}

/// May return Changes without rows.
ChangePage Subscription::step() {
  if (phase_ == Phase::Waiting) look_for_changes();
  switch (phase_) {
    case Phase::Starting: return start();
    case Phase::Started: return progress();
    case Phase::Snapshot: return read_snapshot();
    case Phase::Changes: return read_changes();
    case Phase::Waiting: break;
  }
  return {};
}

ChangePage Subscription::start() {
  const FoundView found = find_view();
  const std::vector<rows::CutSummary> cuts = common_cuts(found, kNewestCut);
  if (cuts.empty()) return {};
  target_ = cuts.back();
  if (!order_.snapshot) {
    phase_ = Phase::Started;
    return {};
  }
  ViewSurvey kept{{found.job}};
  kept.jobs.front().cut = target_.checkpoint;
  pinned_ = reader_.pin(std::move(kept));
  unread_ = questions_for(found, target_.checkpoint, rows::packed_request(rows::whole_scan(fields_)));
  phase_ = Phase::Snapshot;
  return {ChangePage::Kind::Reset};
}

ChangePage Subscription::read_snapshot() {
  if (unread_.empty()) return progress();
  const wire::TaskViews answer = std::move(reader_.ask(pinned_->jobs.front(), {unread_.back()}).front());
  unread_.back().from = answer.next;
  if (answer.next == 0) unread_.pop_back();
  return {ChangePage::Kind::Changes, std::string(ScanReply(answer.rows).page)};
}

/// The cut is older than the position if another job has taken over the view's name. It is accepted if it has the same rows.
void Subscription::look_for_changes() {
  const FoundView found = find_view();
  if (steady_now() < next_own_poll_ && !reader_.should_poll(found.job, position_.checkpoint, kSubscriptionPoll)) return;
  std::vector<rows::CutSummary> cuts = common_cuts(found, position_.checkpoint);
  next_own_poll_ = steady_now() + kOwnPoll;
  const auto follows = [&](const rows::CutSummary& cut) { return position_.digest + cut.changes_digest == cut.digest; };
  std::erase_if(cuts, [&](const rows::CutSummary& cut) { return cut.checkpoint == position_.checkpoint && follows(cut); });
  if (cuts.empty()) return;
  constexpr std::size_t kMostCutsBehind = 7;  // a client that is slower than the checkpoints then gets the net changes of many at once
  const auto next = cuts.size() > kMostCutsBehind && follows(cuts.back()) ? cuts.end() - 1 : std::ranges::find_if(cuts, follows);
  if (next == cuts.end()) return lose_position(kChangesAreGone);
  target_ = *next;
  range_ = {.until = target_.checkpoint, .parts = (target_.changes_bytes + rows::kViewPageBytes - 1) / rows::kViewPageBytes};
  phase_ = Phase::Changes;
}

ChangePage Subscription::read_changes() {
  if (range_.part == range_.parts) return progress();
  const FoundView found = find_view();
  ChangePage page{ChangePage::Kind::Changes};
  std::uint64_t digest = 0;
  for (const wire::TaskViews& answer : reader_.ask(found.job, questions_for(found, position_.checkpoint, rows::packed_request(range_)))) {
    std::string_view reply = answer.rows;
    digest += rows::take_packed(reply);
    page.rows += reply;
  }
  if (digest != target_.changes_digest) {
    lose_position(kChangesAreGone);
    return {};
  }
  if (++range_.part == range_.parts && range_.sign < 0) range_ = {range_.until, 1, 0, range_.parts};
  return page;
}

ChangePage Subscription::progress() {
  was_notified_ = false;
  position_ = {target_.checkpoint, target_.digest};
  phase_ = Phase::Waiting;
  pinned_ = nullptr;
  std::ostringstream text;
  text << position_.checkpoint << '-' << std::hex << position_.digest + types_hash_;
  return {.kind = ChangePage::Kind::Progress, .position = text.str()};
}

void Subscription::lose_position(const std::string& why) {
  if (!order_.resets) {
    throw QueryEnded("the subscription to " + order_.view + " cannot continue: " + why + "; subscribe again without a position",
                     QueryError::Fault::Gone);
  }
  order_.snapshot = true;
  survey_ = nullptr;  // the new rows may have other columns
  phase_ = Phase::Starting;
  pinned_ = nullptr;
}

}  // namespace weir::shell

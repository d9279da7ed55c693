#include <weir/connectors/mirror_control.hpp>

#include <algorithm>
#include <cmath>

#include <weir/base/mapped.hpp>
#include <weir/connectors/verifier.hpp>
#include <weir/dataflow/change_report.hpp>
#include <weir/dataflow/drift_gauges.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/state/annotations.hpp>

namespace weir::databases {
namespace {

std::ptrdiff_t count_uncompared(const api::VerificationInfo& info) {
  return std::ranges::count_if(info.findings, [](const auto& table) { return table.problem.has_value(); });
}

std::string verification_summary(const api::VerificationInfo& info, std::uint64_t differing, std::uint64_t repaired) {
  const std::ptrdiff_t skipped = count_uncompared(info);
  return "verification: " + std::to_string(differing) + " of " + std::to_string(info.compared_rows) + " rows differ" +
         (info.repair ? ", and " + std::to_string(repaired) + " are repaired" : "") +
         (skipped > 0 ? "; tables that were not compared completely: " + std::to_string(skipped) : "");
}

std::uint64_t sum_of(const api::VerificationInfo& info, std::uint64_t api::VerifiedTableInfo::* rows) {
  std::uint64_t sum = 0;
  for (const api::VerifiedTableInfo& table : info.findings) sum += table.*rows;
  return sum;
}

}  // namespace

MirrorControl::MirrorControl(MirrorSourceOptions options, MirrorSource source, std::shared_ptr<ReaderMailbox> mailbox,
                             OperatorContext& context)
    : options_(std::move(options)),
      source_(std::move(source)),
      mailbox_(std::move(mailbox)),
      context_(context),
      verified_(context.state().list<api::VerificationInfo>(annotation_name("verification"), ChunkKind::Union)),
      watch_(std::make_unique<ChangeWatch>()) {
  if (context.task() != 0) {
    verified_.clear();
    return;
  }
  serve_mirror(context);
  if (!options_.target) return;
  verifier_ = std::make_unique<Verifier>(VerifyLinks{source_.connect, options_.target, source_.is_own, *mailbox_, *watch_, context.waker()},
                                         context.name());
}

MirrorControl::~MirrorControl() = default;

std::vector<DatabaseChange> MirrorControl::take_records() {
  constexpr Duration kTendEvery{500};
  if (const ProcessingTime now = context_.now(); now >= next_tending_) {
    next_tending_ = now + kTendEvery;
    tend(now);
  }
  std::vector<DatabaseChange> records = std::exchange(commands_, {});
  watch_->take_repairs(records);
  return records;
}

void MirrorControl::observe(const DatabaseChange& change) {
  watch_->observe(change);
  if (change.action != DatabaseAction::Suspend) return;
  context_.task_services().note_change();
  context_.task_services().request_checkpoint();
}

MirrorReport MirrorControl::answer(const api::MirrorCommand* command) {
  MirrorReport report{.is_source = true, .mirror = {context_.name(), source_.tables(), verifier_ != nullptr}};
  if (command != nullptr) {
    if (const Result<void> done = execute(*command, report.mirror.tables); !done) report.refusal = done.error().message;
    context_.waker()();
  }
  report.mirror.verification = latest_verification();
  return report;
}

Result<void> MirrorControl::execute(const api::MirrorCommand& command, const std::vector<api::MirrorTableInfo>& all) {
  const std::string& action = command.action;
  std::vector<api::MirrorTableInfo> tables;
  for (const std::string& name : command.tables) {
    const auto found = std::ranges::find(all, name, &api::MirrorTableInfo::name);
    if (found == all.end() && action != "resume") return Error{"the source has no table '" + name + "'"};
    tables.push_back(found != all.end() ? *found : api::MirrorTableInfo{name});  // the sink may hold a table that was dropped
  }
  const bool is_verification = action == "verify" || action == "cancel-verify";
  if (!is_verification && action != "copy" && action != "pause" && action != "resume" && action != "skip")
    return Error{"the action must be copy, pause, resume, skip, verify or cancel-verify, not '" + action + "'"};
  if (!verifier_ && is_verification) return Error{"only a mirror into a database or an Iceberg catalog can be verified"};
  if (action == "verify") return verify(command, tables.empty() ? all : tables);
  if (is_verification) {
    verifier_->cancel();
    return {};
  }
  if (tables.empty()) return Error{"name at least one table to " + action};
  for (const api::MirrorTableInfo& table : tables) {
    if (action == "pause" && (table.state == api::table_state::kSkipped || table.state == api::table_state::kHeld))
      return Error{"the table '" + table.name + "' is " + table.state + ", so it has no changes to pause"};
  }
  for (const api::MirrorTableInfo& table : tables) change_state(action, table);
  return {};
}

/// A table that the source has suspended has missed changes, so it can resume only with a new copy.
void MirrorControl::change_state(const std::string& action, const api::MirrorTableInfo& table) {
  const bool is_suspended = table.state == api::table_state::kSkipped || table.state == api::table_state::kHeld;
  if (action == "pause") return commands_.push_back({DatabaseAction::Pause, table.name});
  if (action == "resume") commands_.push_back({DatabaseAction::Resume, table.name});
  if (action == "resume" && !is_suspended) return;
  mailbox_->post({action == "skip" ? ReaderRequest::Kind::Skip : ReaderRequest::Kind::Copy, table.name});
  report_change(context_, {"table " + table.name + (action == "skip" ? " is skipped" : " is copied again") + " on request",
                           "command-" + table.name + "-" + std::to_string(wall_time(context_).ms)});
}

Result<void> MirrorControl::verify(const api::MirrorCommand& command, const std::vector<api::MirrorTableInfo>& tables) {
  const std::optional<api::VerificationInfo> latest = latest_verification();
  if (latest && command.token && latest->token == *command.token) return {};
  if (latest && !latest->ended_ms) return Error{"a verification is running already; wait for it, or cancel it"};
  Verifier::Request request{.repairs = command.repair.value_or(false),
                            .rows_per_s = command.rows_per_s.value_or(options_.verified_rows_per_s),
                            .token = command.token.value_or("")};
  if (!std::isfinite(request.rows_per_s) || request.rows_per_s < 1) return Error{"the rate must be at least one row per second"};
  for (const api::MirrorTableInfo& table : tables) {
    if (table.state == api::table_state::kHeld) request.left_out.push_back({.name = table.name, .problem = "it is held"});
    else if (table.state != api::table_state::kSkipped || !command.tables.empty()) request.tables.push_back(table.name);
  }
  store_verification();
  verifier_->start(std::move(request), wall_time(context_).ms);
  return {};
}

std::optional<api::VerificationInfo> MirrorControl::latest_verification() const {
  if (auto latest = verifier_ ? verifier_->latest() : std::nullopt) return latest;
  return verified_.empty() ? std::nullopt : std::optional(verified_.front());
}

void MirrorControl::tend(ProcessingTime now) {
  drift::show(context_.metrics(), drift::kHeldTables, static_cast<double>(source_.count_held()));
  if (!verifier_) return;
  store_verification();
  if (!verified_.empty()) {
    const api::VerificationInfo& info = verified_.front();
    const std::uint64_t left = sum_of(info, &api::VerifiedTableInfo::differing_rows) - sum_of(info, &api::VerifiedTableInfo::repaired_rows);
    drift::show(context_.metrics(), drift::kDifferingRows, static_cast<double>(left));
    drift::show(context_.metrics(), "verify_uncompared_tables", static_cast<double>(count_uncompared(info)));
    drift::show(context_.metrics(), "verify_end_time_seconds", static_cast<double>(info.ended_ms.value_or(0)) / 1000);
  }
  if (!verifier_->is_busy()) start_due_verifications(now);
}

void MirrorControl::store_verification() {
  const std::optional<api::VerificationInfo> latest = verifier_->latest();
  if (!latest || latest->status != "done" || (!verified_.empty() && verified_.front().started_ms == latest->started_ms)) return;
  verified_ = {*latest};
  context_.task_services().note_change();
  if (latest->findings.empty() && latest->token.empty()) return;  // a schedule would fill the history
  const std::string summary = verification_summary(*latest, sum_of(*latest, &api::VerifiedTableInfo::differing_rows),
                                                   sum_of(*latest, &api::VerifiedTableInfo::repaired_rows));
  report_change(context_, {summary, "verification-" + std::to_string(latest->started_ms)});
}

/// The repairs after cascades take at most a fifth of the time, however frequent the cascades are.
void MirrorControl::start_due_verifications(ProcessingTime now) {
  constexpr int kIdleShare = 4;
  constexpr Duration kSweepOverhead{2'000};  // that a sweep spends waiting for checkpoints
  if (sweep_began_) next_sweep_ = now + kIdleShare * std::max(now - *std::exchange(sweep_began_, {}) - kSweepOverhead, Duration(0));
  const std::optional<api::VerificationInfo> latest = latest_verification();
  if (options_.verify_every && (!latest || wall_time(context_).ms >= latest->ended_ms.value_or(0) + options_.verify_every->count())) {
    if (const auto tables = source_.tables(); !tables.empty()) verify({.repair = options_.verify_repairs}, tables).or_throw();
    return;
  }
  if (now < next_sweep_) return;
  Verifier::Request sweep{.suspicions = mailbox_->take_suspicions(), .repairs = true, .rows_per_s = options_.verified_rows_per_s};
  if (sweep.suspicions.empty()) return;
  std::set<std::string> read;  // any other table is gone, or will be copied before it follows again
  for (const api::MirrorTableInfo& table : source_.tables()) {
    if (table.state != api::table_state::kSkipped && table.state != api::table_state::kHeld) read.insert(table.name);
  }
  std::erase_if(sweep.suspicions, [&](const auto& suspicion) { return !read.empty() && !read.contains(suspicion.first); });
  if (sweep.suspicions.empty()) return;
  sweep.tables = map_keys(sweep.suspicions);
  sweep_began_ = now;
  verifier_->start(std::move(sweep), 0);
}

}  // namespace weir::databases

#include <weir/operators/model_operator.hpp>

#include <cmath>
#include <filesystem>
#include <map>

#include <weir/base/hash.hpp>
#include <weir/base/operator_warning.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/dataflow/metric.hpp>
#include <weir/operators/model_comparison.hpp>
#include <weir/operators/model_state.hpp>

namespace weir {
namespace {

constexpr Duration kModelTick{500};  // the interval at which a task polls for commands and for corrected files

struct ModelMetrics {
  metric::Gauge version{"model_version"};
  metric::Gauge shadow_version{"shadow_version"};
  metric::Gauge shadow_rows{"shadow_rows"};
  metric::Gauge disagreement{"shadow_disagreement"};
  metric::Gauge largest_difference{"shadow_largest_difference"};
  metric::Counter refused{"refused_versions"};
  metric::Counter unscored{"unscored_rows"};
  metric::Counter fallen_back{"fallback_rows"};
};

/// Returns -1 if the name is not a number.
double version_number(const std::string& name) { return static_cast<double>(parse_whole<std::int64_t>(name).value_or(-1)); }

using FileStamp = std::pair<std::filesystem::file_time_type, std::uintmax_t>;

FileStamp stamp_of_file(const std::string& path) {
  std::error_code missing;
  return {std::filesystem::last_write_time(path, missing), std::filesystem::file_size(path, missing)};
}

/// The last value of a live option that a task has seen.
struct SeenCommand {
  std::int64_t value = 0;
  FileStamp file = {};  // the stamp of the version's file, taken before the file was read
  bool refused = false;
};

}  // namespace

/// The per-task state of a model operator: its versions, their checkpointed form, the shadow comparison and the metrics.
class ModelOperator::Task {
 public:
  Task(const ModelPlan& plan, OperatorContext& context)
      : options_(plan.options()),
        shelf_(plan.shelf()),
        name_(context.name()),
        versions_(shelf_, options_.path),
        state_(context.state()),
        settings_{options_.path, options_.version, 0, 0} {
    try {
      begin(state_.restore(shelf_, versions_));
    } catch (const Failure& failure) {
      throw PermanentFailure(failure.what(), failure.details());
    }
    note_change();
    obey();
  }

  std::string score(const ModelRows& rows, const Convert& convert) {
    obey();
    const Scored scored = serve(rows, convert);
    metrics_.unscored.add(rows.size - scored.scores.rows.size());
    if (versions_.shadow() && versions_.shadow()->model->ready()) check_shadow();
    if (versions_.shadow() && shadow_checked_) compare(rows, scored.scores);
    return scored.version;
  }

  /// Applies a version record or command. Returns false if it was rejected.
  bool follow(ModelVersion order) {
    check_shadow();
    const bool followed = attempt([&] { versions_.follow(std::move(order)); });
    note_change();
    return followed;
  }

  /// Polls the commands. A rejected command is retried when its file changes, because setting the option again would have no effect.
  void tick() {
    if (versions_.shadow() && versions_.shadow()->model->ready()) check_shadow();
    for (SeenCommand* command : {&version_command_, &shadow_command_}) {
      if (command->refused && stamp_of_file(versions_.path_of(std::to_string(command->value))) != command->file) *command = {};
    }
    obey();
  }

  void check_shadow() {
    if (!versions_.shadow() || std::exchange(shadow_checked_, true)) return;
    const bool commanded = versions_.shadow()->name == std::to_string(shadow_command_.value);
    if (attempt([&] { versions_.check_shadow(); })) return;
    if (commanded) shadow_command_.refused = true;
    note_change();
  }

  void store() {
    ModelSettings settings = settings_;
    settings.version_command = version_command_.refused ? 0 : version_command_.value;
    settings.shadow_command = shadow_command_.refused ? 0 : shadow_command_.value;
    state_.store(settings, versions_);
  }

 private:
  struct Scored {
    ModelScores scores;
    std::string version;
  };

  void begin(const std::optional<ModelSettings>& stored) {
    const std::int64_t commanded = options_.commands ? options_.commands->version() : 0;
    if (!stored || stored->path != options_.path) {
      versions_.restore({}, {});
      versions_.follow({.version = std::to_string(commanded != 0 ? commanded : options_.version)});
      if (stored) report("the model's path was " + stored->path + "; its stored versions are dropped");
      return;
    }
    const bool renumbered = stored->first_version != options_.version;
    versions_.follow({.version = renumbered ? std::to_string(options_.version) : versions_.served().back().name});
    tell_of_changed_file();
    // A resumed program has lost its live options. That must not be taken as a command to end the shadow.
    if (commanded != 0) version_command_.value = stored->version_command;
    if (options_.commands && options_.commands->shadow() != 0) shadow_command_.value = stored->shadow_command;
  }

  void tell_of_changed_file() {
    const KeptVersion& serving = versions_.served().back();
    if (serving.name != std::to_string(options_.version)) return;
    const std::string file = versions_.path_of(serving.name);
    try {
      if (hash_bytes(read_model_file(file)) == serving.model->digest()) return;
    } catch (const Failure&) {
      return;  // the state has the model, so the file is not needed
    }
    report(file + " has changed, but the job continues with version " + serving.name +
           " from its state; to load the file, give it a new version");
  }

  void obey() {
    if (!options_.commands) return;
    const std::int64_t version = options_.commands->version();
    const std::int64_t shadow = options_.commands->shadow();
    const bool serves_anew = version != version_command_.value;
    if (serves_anew) obey(version_command_, version, "serve");
    if (shadow == shadow_command_.value && (!serves_anew || shadow_command_.refused)) return;
    if (shadow == 0 && shadow_command_.value != 0) follow({.action = "discard"});
    obey(shadow_command_, shadow, "shadow");
  }

  void obey(SeenCommand& command, std::int64_t value, const std::string& action) {
    check_shadow();
    command = {value};
    if (value == 0) return;
    command.file = stamp_of_file(versions_.path_of(std::to_string(value)));
    command.refused = !follow({.version = std::to_string(value), .action = action});
  }

  Scored serve(const ModelRows& rows, const Convert& convert) {
    const std::vector<KeptVersion>& served = versions_.served();
    std::string problem;
    for (auto version = served.rbegin(); version != served.rend(); ++version) {
      try {
        Scored scored{version->model->model().score(rows), version->name};
        convert(scored.scores);
        if (problem.empty()) return scored;
        metrics_.fallen_back.add(rows.size);
        if (!std::exchange(warned_of_fallback_, true))
          report(problem + "; version " + version->name + " scores the batches on which it fails");
        return scored;
      } catch (const Failure& failure) {
        if (problem.empty()) problem = version->text() + " fails: " + failure.what();
      }
    }
    throw Failure(problem);
  }

  void compare(const ModelRows& rows, const ModelScores& served) {
    const KeptVersion& shadow = *versions_.shadow();
    ModelScores scores;
    try {
      scores = shadow.model->model().score(rows);
    } catch (const Failure& failure) {
      if (!std::exchange(told_of_shadow_, true))
        report(shadow.text() + " fails as the shadow version, which counts as disagreement: " + failure.what());
    }
    comparison_.add(served, scores);
    show_comparison();
  }

  template <class Change>
  bool attempt(const Change& change) {
    try {
      change();
      return true;
    } catch (const Failure& failure) {
      metrics_.refused.add();
      report(std::string(failure.what()) + "; version " + versions_.served().back().name + " continues to serve");
      return false;
    }
  }

  /// Resets the comparison if the serving or shadow version has changed.
  void note_change() {
    const KeptVersion& serving = versions_.served().back();
    const std::optional<KeptVersion>& shadow = versions_.shadow();
    if (serving == shown_serving_ && shadow == shown_shadow_) return;
    shown_serving_ = serving;
    shown_shadow_ = shadow;
    shadow_checked_ = warned_of_fallback_ = told_of_shadow_ = false;
    if (shadow) shadow->model->ready();
    comparison_ = {.tolerance = options_.tolerance};
    metrics_.version.set(version_number(serving.name));
    metrics_.shadow_version.set(shadow ? version_number(shadow->name) : 0);
    show_comparison();
    store();
  }

  void show_comparison() const {
    const auto rows = static_cast<double>(comparison_.rows);
    metrics_.shadow_rows.set(rows);
    metrics_.disagreement.set(rows == 0 ? 0 : static_cast<double>(comparison_.disagreements) / rows);
    metrics_.largest_difference.set(comparison_.largest_difference);
  }

  void report(const std::string& text) {
    if (shelf_.is_news(text, ++warning_counts_[hash_bytes(text)])) warn(name_, text);
  }

  const ModelOptions& options_;
  ModelShelf& shelf_;
  std::string name_;
  ModelVersions versions_;
  ModelState state_;
  ModelSettings settings_;
  SeenCommand version_command_;
  SeenCommand shadow_command_;

  ModelMetrics metrics_;
  KeptVersion shown_serving_;
  std::optional<KeptVersion> shown_shadow_;
  ModelComparison comparison_;
  bool shadow_checked_ = false;
  bool warned_of_fallback_ = false;
  bool told_of_shadow_ = false;
  std::map<std::uint64_t, std::uint64_t> warning_counts_;  // the count of each warning, by the hash of its text
};

ModelPlan::ModelPlan(ModelOptions options, std::vector<ModelColumn> inputs, std::vector<ModelColumn> outputs)
    : options_(std::move(options)),
      shelf_(std::make_shared<ModelShelf>(ModelSignature{std::move(inputs), std::move(outputs), options_.format, options_.nulls})) {
  if (options_.path.empty()) throw Failure("a model needs the path of its file");
  if (options_.version < 1) throw Failure("model versions start at 1; found " + std::to_string(options_.version));
  if (!std::isfinite(options_.tolerance) || options_.tolerance < 0) throw Failure("the tolerance of a model must be 0 or more");
}

const ModelSignature& ModelPlan::signature() const { return shelf_->signature(); }

ModelOperator::ModelOperator(ModelPlan plan) : plan_(std::move(plan)) {}
ModelOperator::~ModelOperator() = default;

void ModelOperator::open(OperatorContext& context) {
  ContextOperator::open(context);
  task_ = std::make_unique<Task>(plan_, context);
  context.wake_at(context.now() + kModelTick);
}

Progress ModelOperator::on_processing_time(ProcessingTime now) {
  task_->tick();
  context().wake_at(now + kModelTick);
  return Progress::Done;
}

Progress ModelOperator::finish() {
  task_->check_shadow();  // reports a shadow that failed to load
  return Progress::Done;
}

void ModelOperator::before_snapshot(CheckpointId /*checkpoint*/) { task_->store(); }

std::string ModelOperator::score(const ModelRows& rows, const Convert& convert) { return task_->score(rows, convert); }

void ModelOperator::follow(ModelVersion order) { task_->follow(std::move(order)); }

}  // namespace weir

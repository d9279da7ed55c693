#include <weir/operators/model_versions.hpp>

#include <algorithm>
#include <iomanip>
#include <sstream>

#include <weir/encoding/ascii.hpp>

namespace weir {
namespace {

constexpr std::string_view kVersionInPath = "{version}";
constexpr std::size_t kLongestVersionName = 200;  // bytes; every row may have it

[[noreturn]] void refuse_version(const KeptVersion& version, const std::string& why) {
  throw Failure(version.text() + " is refused: " + why);
}

std::string name_by_digest(std::uint64_t digest) {
  std::ostringstream name;
  name << std::hex << std::setfill('0') << std::setw(8) << (digest >> 32);
  return name.str();
}

void require_loaded(const KeptVersion& version) {
  try {
    version.model->model();
  } catch (const Failure& failure) {
    refuse_version(version, failure.what());
  }
}

}  // namespace

std::string KeptVersion::text() const { return (name.empty() ? "a version" : "version " + name) + (file.empty() ? "" : " (" + file + ")"); }

std::string ModelVersions::path_of(const std::string& name) const {
  std::string path = path_;
  for (std::size_t at = path.find(kVersionInPath); at != std::string::npos; at = path.find(kVersionInPath, at + name.size()))
    path.replace(at, kVersionInPath.size(), name);
  return path;
}

void ModelVersions::restore(std::vector<KeptVersion> served, std::optional<KeptVersion> shadow) {
  served_ = std::move(served);
  shadow_ = std::move(shadow);
}

void ModelVersions::follow(ModelVersion order) {
  if (order.version.size() > kLongestVersionName)
    refuse_version({}, "its name is longer than " + std::to_string(kLongestVersionName) + " bytes");
  const std::string action = ascii::lowercase(order.action);
  if (action.empty() || action == "serve") {
    serve(version_of(std::move(order)));
  } else if (action == "shadow") {
    shadow_ = version_of(std::move(order));
    if (shadow_ == served_.back()) shadow_.reset();
  } else if (action == "discard") {
    shadow_.reset();
  } else if (action == "rollback") {
    if (served_.size() == 1) throw Failure("a rollback is refused: no earlier version is kept");
    require_loaded(served_[served_.size() - 2]);
    served_.pop_back();
    if (shadow_ == served_.back()) shadow_.reset();
  } else {
    refuse_version({order.version, nullptr, order.path},
                   "the actions are serve, shadow, discard and rollback, not '" + action.substr(0, kLongestVersionName) + "'");
  }
}

void ModelVersions::check_shadow() {
  std::optional<KeptVersion> checked = std::exchange(shadow_, {});
  if (checked) require_loaded(*checked);
  shadow_ = std::move(checked);
}

const KeptVersion* ModelVersions::find(const std::string& name) const {
  if (shadow_ && shadow_->name == name) return &*shadow_;
  const auto found = std::ranges::find(served_, name, &KeptVersion::name);
  return found == served_.end() ? nullptr : &*found;
}

KeptVersion ModelVersions::version_of(ModelVersion order) const {
  const KeptVersion* kept = find(order.version);
  const bool only_named = order.path.empty() && order.model.empty();
  if (only_named && kept != nullptr) return *kept;
  if (only_named && order.version.empty()) refuse_version({}, "it has no name, no path and no bytes");
  KeptVersion version{order.version, nullptr, only_named ? path_of(order.version) : order.path};
  if (!order.path.empty() && !order.model.empty()) refuse_version(version, "it has both a path and bytes");
  try {
    version.model = shelf_.share(order.model.empty() ? read_model_file(version.file) : std::move(order.model));
  } catch (const Failure& failure) {
    if (kept != nullptr) return *kept;
    refuse_version(version, failure.what());
  }
  if (version.name.empty()) version.name = name_by_digest(version.model->digest());
  if (kept != nullptr && *kept != version)
    refuse_version(version, "the job already has a different model with this name; give the new one a new name");
  if (only_named && version.file == path_) refuse_unchanged_file(version);
  return version;
}

// If one file holds each version in turn, a mistyped or evicted name would otherwise silently refer to the newest version.
void ModelVersions::refuse_unchanged_file(const KeptVersion& version) const {
  const auto same = std::ranges::find(served_, version.model, &KeptVersion::model);
  const KeptVersion* other = same != served_.end() ? &*same : shadow_ && shadow_->model == version.model ? &*shadow_ : nullptr;
  if (other != nullptr) refuse_version(version, "the file still holds version " + other->name);
}

void ModelVersions::serve(const KeptVersion& version) {
  require_loaded(version);
  std::erase(served_, version);
  served_.push_back(version);
  if (served_.size() > kMostServed) served_.erase(served_.begin());
  if (shadow_ == version) shadow_.reset();
}

}  // namespace weir

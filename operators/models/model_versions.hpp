// The versions of a model that a task keeps: the serving version, its predecessors, and the shadow version. All tasks apply the same
// records in the same order, so they keep the same versions. A name refers to the same bytes as long as its version is kept.
//
// Not thread-safe. Serving a version waits until it has loaded. A shadow version loads in the background, and may fail later.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/operators/model_options.hpp>
#include <weir/operators/model_shelf.hpp>

namespace weir {

struct KeptVersion {
  std::string name;
  SharedModelPtr model;
  std::string file = {};  // the file that it was read from in this run, for messages

  /// "version 2 (models/2.onnx)"
  std::string text() const;
  friend bool operator==(const KeptVersion& a, const KeptVersion& b) { return a.name == b.name && a.model == b.model; }
};

class ModelVersions {
 public:
  /// The serving version, and two earlier ones for rollbacks.
  static constexpr std::size_t kMostServed = 3;

  /// Borrows the cache. `path` is ModelOptions::path.
  ModelVersions(ModelShelf& shelf, std::string path) : shelf_(shelf), path_(std::move(path)) {}

  /// The last one serves.
  const std::vector<KeptVersion>& served() const { return served_; }
  const std::optional<KeptVersion>& shadow() const { return shadow_; }
  /// The job's path for a version of this name.
  std::string path_of(const std::string& name) const;

  void restore(std::vector<KeptVersion> served, std::optional<KeptVersion> shadow);

  /// On error, changes nothing and throws Failure with the version and the reason. Call check_shadow() first.
  void follow(ModelVersion order);
  /// Waits until the shadow has loaded. If it cannot, it is dropped, and this throws Failure.
  void check_shadow();

 private:
  const KeptVersion* find(const std::string& name) const;
  KeptVersion version_of(ModelVersion order) const;
  void refuse_unchanged_file(const KeptVersion& version) const;
  void serve(const KeptVersion& version);

  ModelShelf& shelf_;
  std::string path_;
  std::vector<KeptVersion> served_;
  std::optional<KeptVersion> shadow_;
};

}  // namespace weir

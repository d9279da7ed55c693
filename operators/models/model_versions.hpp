// The versions of a model that a task keeps: the one that serves, those that served before it, and the one in the shadow. All tasks follow
// the same records in the same order, and so keep the same versions. A name stands for the same bytes as long as its version is kept.
//
// One thread. A version that is to serve is waited for; one for the shadow loads meanwhile, and may turn out bad later.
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
  std::string file = {};  // that it was read from in this run, for messages

  /// "version 2 (models/2.onnx)"
  std::string text() const;
  friend bool operator==(const KeptVersion& a, const KeptVersion& b) { return a.name == b.name && a.model == b.model; }
};

class ModelVersions {
 public:
  /// The one that serves, and two to go back to.
  static constexpr std::size_t kMostServed = 3;

  /// Borrows the shelf. `path` is that of ModelOptions.
  ModelVersions(ModelShelf& shelf, std::string path) : shelf_(shelf), path_(std::move(path)) {}

  /// The last one serves.
  const std::vector<KeptVersion>& served() const { return served_; }
  const std::optional<KeptVersion>& shadow() const { return shadow_; }
  /// The job's path for a version of this name.
  std::string path_of(const std::string& name) const;

  void restore(std::vector<KeptVersion> served, std::optional<KeptVersion> shadow);

  /// Throws Failure, which names the version and the reason, and then nothing has changed. Call check_shadow() before it.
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

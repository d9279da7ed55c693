// The options of a model, and the two ways to deploy a new version: records of a stream, and commands. Values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <weir/graph/live.hpp>
#include <weir/operators/model.hpp>
#include <weir/record/record.hpp>

namespace weir {

class Options;

/// A record of the stream of versions. With neither `path` nor `model` it means the version of that name that the job has kept, or else
/// the file at the job's own path.
struct ModelVersion {
  std::string version = {};  // its name; empty: the first 8 digits of a hash of the model
  std::string path = {};     // of its file, which each task reads
  std::string model = {};    // or its bytes
  /// "serve", or empty: it scores the rows from now on. "shadow": it scores them too, and is only compared. The others need no version:
  /// "discard" ends the shadow, and "rollback" goes back to the version that served before.
  std::string action = {};
};
WEIR_LAZY_RECORD(ModelVersion, version, path, model, action);

/// The numbers of the serving and shadow versions. 0 changes nothing, except that setting `shadow` back to 0 ends the shadow.
struct ModelCommands {
  Live<std::int64_t> version{0};
  Live<std::int64_t> shadow{0};
};

/// Declares the live options NAME-version and NAME-shadow, for `weir set`.
ModelCommands model_commands(const Options& options, const std::string& name);

struct ModelOptions {
  std::string path;          // of the file; "{version}" in it stands for a version's name
  std::int64_t version = 1;  // the initial version
  ModelFormat format = ModelFormat::Any;
  ModelNulls nulls = ModelNulls::Usual;
  /// The absolute difference up to which a shadow's real number agrees. For magnitudes above 1 the tolerance is relative.
  double tolerance = 0.01;
  std::optional<ModelCommands> commands = {};
};

}  // namespace weir

// The keyed state of one C++ or Python function in a savepoint. The rows of its tables are
//
//   C++ value           (StateKey, Kept<T>)
//   C++ list or map     (Scoped<StateKey, number or key>, Kept<T>), also in the table of large keys (state/overflow_entries.hpp)
//   Python              (StateKey, packed value), with the types in an annotation (rows/cached_state.hpp)
//
// Only a column's type tells a list from a map with uint64 keys. Not thread-safe. The functions throw Failure.
#pragma once

#include <weir/rows/vector.hpp>
#include <weir/state/savepoint_storage.hpp>

namespace weir::rows {

/// The table of the state that a part belongs to. The entries of large keys are stored under another name.
std::string owning_table(const PartReference& part);

/// The newest checkpoint of a directory or URL.
struct OpenSavepoint {
  explicit OpenSavepoint(const std::string& location);

  SavepointReader reader;
  Manifest manifest;
};

struct SavedState {
  std::string name;
  std::string table;
  DataType value;
  std::optional<Schema> scope = {};  // of a list or a map
  std::optional<Schema> row = {};    // empty for Python

  bool is_numbered() const { return scope && scope->kind == Kind::UInt64; }
  /// The type of a column that reads it.
  DataType column_type() const;
};

/// The packed entries of one state, by key and position. An entry of a list or a map begins with its scope.
using SavedEntries = std::map<std::pair<std::string, std::string>, std::string>;

class SavedFunction {
 public:
  /// Borrows both. An operator that is not such a function has no states.
  SavedFunction(const OpenSavepoint& savepoint, const OperatorParts& stored);

  const std::vector<SavedState>& states() const { return states_; }
  bool has_keyed_state() const { return key_shape_ || is_python(); }
  bool is_python() const { return !python_key_.empty(); }
  /// The stored type of the key. If it is a plain value in C++, only its shape is stored, and `declared` picks among the types of that shape.
  DataType key_type(const DataType& declared) const;
  /// Decodes keys of SavedEntries into that type.
  Vector keys(std::span<const std::string> stored, const DataType& declared) const;

  /// Applies all chunks in order. Entries that had expired when the savepoint was taken are left out.
  SavedEntries entries(const SavedState& state, KeyGroupRange groups) const;

 private:
  Columns read(const PartReference& part) const;
  std::optional<std::string> label(const std::string& table) const;
  void find_python_states(std::string_view description);
  Schema key_schema(const DataType& declared) const;
  void apply(const SavedState& state, const PartReference& part, KeyGroupRange groups, SavedEntries& entries) const;

  const OpenSavepoint& savepoint_;
  const OperatorParts& stored_;
  std::vector<SavedState> states_;
  Fields python_key_;
  std::optional<std::string> key_shape_;
  std::optional<std::string> key_schema_;
};

}  // namespace weir::rows

// The code for large lists and maps is compiled once, and not for each job. It handles their entries through this interface.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include <weir/base/make_as.hpp>
#include <weir/state/entry_position.hpp>

namespace weir {

/// An element of a list with its number, or a value of a map with its key.
class AnyEntry {
 public:
  virtual ~AnyEntry() = default;

  virtual std::string position() const = 0;
  /// Reads the next row of the columns from index `at` on.
  virtual void read(Cursors& in, std::size_t at) = 0;
  virtual void write(Columns& row) const = 0;
};

template <class Scope, class V>
struct TypedEntry final : AnyEntry {
  TypedEntry() = default;
  TypedEntry(Scope own_scope, RecordOr<V> own_value) : scope(std::move(own_scope)), value(std::move(own_value)) {}

  static std::unique_ptr<AnyEntry> make() { return make_as<AnyEntry, TypedEntry>(); }

  std::string position() const override { return weir::position_of(scope); }
  void read(Cursors& in, std::size_t at) override {
    Codec<Scope>::read(in, at, scope);
    Codec<RecordOr<V>>::read(in, at + Codec<Scope>::columns, value);
  }
  void write(Columns& row) const override {
    Codec<Scope>::write(row, 0, scope);
    Codec<RecordOr<V>>::write(row, Codec<Scope>::columns, value);
  }

  Scope scope{};
  RecordOr<V> value{};
};

/// The type of the entries of one list or map state. A value.
struct EntryType {
  Schema (*row_schema)() = nullptr;  // of a checkpoint's rows: (Scoped<StateKey, Scope>, Kept<V>)
  std::unique_ptr<AnyEntry> (*make)() = nullptr;
};

}  // namespace weir

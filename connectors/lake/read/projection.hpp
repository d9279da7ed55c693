// A job declares its columns by name, while data files identify them by field ID or physical name. A Projection binds the declared fields
// to those of a table, and FileFields finds them in one file.
#pragma once

#include <weir/lake/table_scan.hpp>
#include <weir/parquet/field_resolver.hpp>

namespace weir::lake {

class Projection {
 public:
  struct Source {
    const TableField* field = nullptr;  // null if it was added after this version
    ColumnPath path = {};
  };

  /// `schema` must outlive this object. If it is that of an earlier version, fields may also have their names in `current`. Throws
  /// PermanentFailure for a field that the table lacks, or that cannot be read as its declared type.
  Projection(ParquetField declared, const ScanSchema& schema, const TableField* current = nullptr);

  const ScanSchema& schema() const { return schema_; }
  /// The declared fields. Their IDs are meaningful only to source_of().
  const ParquetField& wanted() const { return wanted_; }
  const Source& source_of(const ParquetField& wanted) const { return sources_[wanted.id]; }

 private:
  void bind(ParquetField& wanted, const Source& source, const TableField* current);
  void bind_child(ParquetField& wanted, const Source& parent, const TableField* current_parent);
  const TableField* same_field_in(const TableField* parent, const TableField& field) const;

  const ScanSchema& schema_;
  ParquetField wanted_;
  std::vector<Source> sources_;
};

class FileFields final : public FieldResolver {
 public:
  /// The projection must outlive this object.
  explicit FileFields(const Projection& projection, std::map<ColumnPath, Scalar> constants = {})
      : projection_(projection), constants_(std::move(constants)) {}

  std::optional<std::size_t> find(const ParquetField& wanted, std::span<const Stored> stored) const override;
  std::optional<ParquetColumn> constant(const ParquetField& wanted) const override;

 private:
  const Projection& projection_;
  const std::map<ColumnPath, Scalar> constants_;
};

/// The declaration that reads a field of a table without any conversion.
ParquetField declared_field(const TableField& field);

/// Converts a value as the Parquet reader would, which keeps the order of values. Returns nothing for NULL, or if the value does not fit.
std::optional<ParquetColumn> converted_value(const Scalar& value, const TableField& from, const ParquetField& to);

}  // namespace weir::lake

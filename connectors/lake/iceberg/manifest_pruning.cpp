#include <weir/lake/manifest_pruning.hpp>

#include <algorithm>

#include <weir/lake/iceberg_metadata_library.hpp>
#include <weir/lake/transforms.hpp>

namespace weir::lake::iceberg {
namespace {

/// The bounds of the source values whose partitions lie within known bounds.
Bounds source_bounds(const Transform& transform, const TableField& source, const Bounds& partitions) {
  if (transform.kind == Transform::Kind::Identity) return partitions;
  if (transform.kind == Transform::Kind::Bucket) return {};
  if (const auto* prefix = std::get_if<std::string>(&partitions.upper))
    return {partitions.lower, source.type == ParquetType::Text ? Scalar(*prefix + '\xff') : Scalar()};  // a byte above all of UTF-8
  const Int128 first = std::get<Int128>(partitions.lower);
  const Int128 last = std::get<Int128>(partitions.upper);
  if (transform.kind == Transform::Kind::Truncate) {
    // The partition of the lowest integers may have wrapped around.
    const auto may_have_wrapped = [&](Int128 most) { return first <= most && last > most - transform.parameter; };
    if (may_have_wrapped(INT32_MAX) || may_have_wrapped(INT64_MAX)) return {};
    Int128 end = 0;
    return __builtin_add_overflow(last, transform.parameter - 1, &end) ? Bounds() : Bounds{first, end};
  }
  if (first <= INT32_MIN || last >= INT32_MAX) return {};
  // Early releases of the Java library rounded times before 1970 toward zero.
  return {period_start(transform, source, static_cast<std::int32_t>(first <= 0 ? first - 1 : first)),
          period_start(transform, source, static_cast<std::int32_t>(last + 1)) - 1};
}

/// Intersects the range of a column with what the range of one of its partition fields implies.
ColumnRange narrowed(ColumnRange range, const TableField& source, const Transform& transform, const ColumnRange& partitions) {
  if (transform.kind == Transform::Kind::Void || !can_transform(transform, source)) return range;
  range.may_have_nulls &= partitions.may_have_nulls;
  range.may_have_values &= partitions.may_have_values;
  const Bounds known{partitions.lower, partitions.upper};
  if (is_null(known.lower) || is_null(known.upper) || is_nan(known.lower) || !fits(transformed_type(transform, source), known.lower))
    return range;
  const auto [lower, upper] = source_bounds(transform, source, known);
  if (range.lower < lower) range.lower = lower;
  if (is_null(range.upper) || (!is_null(upper) && upper < range.upper)) range.upper = upper;
  if (transform.kind != Transform::Kind::Bucket) return range;
  range.may_contain = [&source, transform, known, others = std::move(range.may_contain)](const Scalar& value) {
    if (is_null(value) || !fits(source, value)) return true;
    const Scalar bucket = transformed(transform, source, value);
    return known.lower <= bucket && bucket <= known.upper && (!others || others(value));
  };
  return range;
}

ColumnRange statistics_range(const TableField& schema, const TableField& field, const ManifestEntry& entry) {
  // The other columns of a delete file say nothing about the rows that it deletes.
  if (entry.file.content != FileContent::Data && std::ranges::count(entry.file.equality_ids, field.id) == 0) return {};
  const ColumnStatistics& column = entry.column(field.id);
  // Not all writers count the rows in which an enclosing struct is NULL.
  const bool is_top_level = std::ranges::count(schema.children, field.id, &TableField::id) > 0;
  Bounds bounds = entry.bounds(field);
  return {.lower = std::move(bounds.lower),
          .upper = std::move(bounds.upper),
          .may_have_nulls = column.nulls != 0 || !is_top_level,
          .may_have_values = column.values <= 0 || column.values != column.nulls};
}

}  // namespace

bool may_match(const ScanRequest& request, const Spec& spec, const Manifest& manifest) {
  if (!request.may_match || manifest.partitions.size() != spec.fields.size()) return true;
  return request.may_match([&](const TableField& source) {
    ColumnRange range;
    for (std::size_t i = 0; i < spec.fields.size(); ++i) {
      const SpecField& field = spec.fields[i];
      if (field.source_id != source.id) continue;
      const PartitionSummary& summary = manifest.partitions[i];
      const auto [lower, upper] = decode_bounds(field.type, summary.bounds);
      const bool has_values = !is_null(summary.bounds.lower) || !summary.has_null || summary.has_nan.value_or(is_real(field.type));
      range = narrowed(std::move(range), source, field.transform, {lower, upper, summary.has_null, has_values});
    }
    return range;
  });
}

bool may_match(const ScanRequest& request, const Spec& spec, const ManifestEntry& entry) {
  if (!request.may_match) return true;
  return request.may_match([&](const TableField& source) {
    ColumnRange range = statistics_range(request.schema.root, source, entry);
    for (std::size_t i = 0; i < spec.fields.size(); ++i) {
      const Scalar& value = entry.file.partition[i];
      if (spec.fields[i].source_id == source.id)
        range = narrowed(std::move(range), source, spec.fields[i].transform, {value, value, is_null(value), !is_null(value)});
    }
    return range;
  });
}

}  // namespace weir::lake::iceberg

#include <weir/lake/projection.hpp>

#include <algorithm>
#include <cmath>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/encoding/ascii.hpp>

namespace weir::lake {
namespace {

/// An exact match takes precedence over one that ignores case.
template <class Fields>
std::optional<std::size_t> index_of_name(const Fields& fields, std::string_view name) {
  std::optional<std::size_t> alike;
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (fields[i].name == name) return i;
    if (!alike && std::ranges::equal(fields[i].name, name, {}, ascii::lower, ascii::lower)) alike = i;
  }
  return alike;
}

const TableField* child_named(const TableField* parent, const std::string& name) {
  const auto index = parent != nullptr ? index_of_name(parent->children, name) : std::nullopt;
  return index ? &parent->children[*index] : nullptr;
}

ColumnPath path_below(ColumnPath path, const std::string& name) {
  if (!name.empty()) path.push_back(name);
  return path;
}

bool can_read(ParquetType stored, const ParquetField& wanted) {
  using enum ParquetType;
  switch (wanted.type) {
    case Integer:
    case Double: return stored == Integer || stored == Decimal || stored == Float || stored == Double;
    case Decimal: return stored == Integer || stored == Decimal;
    case Float: return stored == Float || stored == Double;
    case Timestamp: return stored == Timestamp || (stored == Date && !wanted.is_utc);
    case Text:
    case Bytes: return stored == Text || stored == Bytes;
    default: return stored == wanted.type;
  }
}

[[noreturn]] void refuse_declared_type(const Projection::Source& source, const ParquetField& wanted) {
  throw PermanentFailure("its column '" + joined(source.path, ".") + "' cannot be read as " + sql_type_name(wanted) + "; declare it as " +
                         sql_type_name(stored_field(*source.field)));
}

Scalar converted_number(Scaled number, const ParquetField& to) {
  if (to.type == ParquetType::Double) return nearest_double(number);
  const Result<Int128> units = rescale(number, to.type == ParquetType::Decimal ? to.digits : DecimalType{38, 0}, Rounding::Refuse);
  if (!units) return {};
  const Int128 beyond = Int128{1} << (to.bits - (to.is_signed ? 1 : 0));
  const bool fits = to.type == ParquetType::Decimal || (*units < beyond && *units >= (to.is_signed ? -beyond : 0));
  return fits ? Scalar(*units) : Scalar();
}

Scalar converted_real(double real, const ParquetField& to) {
  constexpr double kBeyondIntegers = 0x1p64;
  if (to.type != ParquetType::Integer)
    return to.type == ParquetType::Double || std::isnan(real) || static_cast<float>(real) == real ? Scalar(real) : Scalar();
  return std::trunc(real) == real && std::abs(real) < kBeyondIntegers ? converted_number({static_cast<Int128>(real), 0}, to) : Scalar();
}

Scalar converted_scalar(const Scalar& value, const TableField& from, const ParquetField& to) {
  constexpr std::size_t kUuidBytes = 16;
  if (const auto* real = std::get_if<double>(&value))
    return converted_real(from.type == ParquetType::Float ? static_cast<float>(*real) : *real, to);
  if (const auto* bytes = std::get_if<std::string>(&value); bytes != nullptr && from.is_uuid && to.type == ParquetType::Text)
    return bytes->size() == kUuidBytes ? Scalar(uuid_text(*bytes)) : Scalar();
  const auto* integer = std::get_if<Int128>(&value);
  if (integer == nullptr || to.type == ParquetType::Boolean || to.type == ParquetType::Date) return value;
  if (to.type == ParquetType::Time || to.type == ParquetType::Timestamp)
    return in_unit(*integer, from.type == ParquetType::Date ? ParquetField::kDays : from.unit_ns, to.unit_ns);
  return converted_number({*integer, from.type == ParquetType::Decimal ? from.digits.scale : 0}, to);
}

}  // namespace

Projection::Projection(ParquetField declared, const ScanSchema& schema, const TableField* current)
    : schema_(schema), wanted_(std::move(declared)) {
  bind(wanted_, {&schema.root}, current);
}

void Projection::bind(ParquetField& wanted, const Source& source, const TableField* current) {
  wanted.id = static_cast<int>(sources_.size());
  sources_.push_back(source);
  if (source.field == nullptr) {
    for (ParquetField& child : wanted.children) bind(child, {}, nullptr);
    return;
  }
  const TableField& field = *source.field;
  if (!field.unsupported_type.empty()) {
    throw PermanentFailure("its column '" + joined(source.path, ".") + "' has the type " + field.unsupported_type +
                           ", which is not supported; select only the other columns");
  }
  if (!can_read(field.type, wanted)) refuse_declared_type(source, wanted);
  if (current != nullptr && current->type != field.type) current = nullptr;
  if (field.type == ParquetType::Struct) {
    for (ParquetField& child : wanted.children) bind_child(child, source, current);
  } else if (field.is_nested()) {
    const TableField& element = field.children.front();
    bind(wanted.children.front(), {&element, path_below(source.path, element.name)},
         current != nullptr ? current->children.data() : nullptr);
  }
}

void Projection::bind_child(ParquetField& wanted, const Source& parent, const TableField* current_parent) {
  const TableField* field = child_named(parent.field, wanted.name);
  const TableField* const current = field != nullptr ? same_field_in(current_parent, *field) : child_named(current_parent, wanted.name);
  if (field == nullptr && current == nullptr) {
    throw PermanentFailure("it has no column '" + joined(path_below(parent.path, wanted.name), ".") +
                           "'; if the column was renamed or dropped, change the declaration. It has: " +
                           joined(mapped(parent.field->children, &TableField::name), ", "));
  }
  if (field == nullptr) field = same_field_in(parent.field, *current);
  bind(wanted, field != nullptr ? Source{field, path_below(parent.path, field->name)} : Source(), current);
}

const TableField* Projection::same_field_in(const TableField* parent, const TableField& field) const {
  if (parent == nullptr) return nullptr;
  const auto found = std::ranges::find_if(parent->children, [&](const TableField& child) {
    return schema_.matches_by_id && field.id >= 0 ? child.id == field.id : child.stored_name() == field.stored_name();
  });
  return found == parent->children.end() ? nullptr : &*found;
}

std::optional<std::size_t> FileFields::find(const ParquetField& wanted, std::span<const Stored> stored) const {
  const auto& [field, path] = projection_.source_of(wanted);
  const ScanSchema& schema = projection_.schema();
  if (field == nullptr) return std::nullopt;
  if (!schema.matches_by_id) return constants_.contains(path) ? std::nullopt : index_of_name(stored, field->stored_name());
  const bool has_ids = std::ranges::any_of(stored, [](const Stored& each) { return each.id >= 0; });
  if (!has_ids && constants_.contains(path)) return std::nullopt;
  if (!has_ids && schema.mapped_names.empty()) {
    if (const auto index = index_of_name(stored, field->stored_name())) return index;
    throw PermanentFailure("it has neither field IDs nor a column '" + field->stored_name() + "', and the table has no name mapping");
  }
  const auto names = schema.mapped_names.find(field->id);
  for (std::size_t i = 0; i < stored.size(); ++i) {
    if (has_ids ? stored[i].id == field->id : names != schema.mapped_names.end() && std::ranges::count(names->second, stored[i].name) > 0)
      return i;
  }
  return std::nullopt;
}

std::optional<ParquetColumn> FileFields::constant(const ParquetField& wanted) const {
  const Projection::Source& source = projection_.source_of(wanted);
  if (source.field == nullptr || wanted.is_nested()) return std::nullopt;
  const std::map<int, Scalar>& defaults = projection_.schema().defaults;
  const Scalar value = constants_.contains(source.path)      ? constants_.at(source.path)
                       : defaults.contains(source.field->id) ? defaults.at(source.field->id)
                                                             : Scalar();
  std::optional<ParquetColumn> column = converted_value(value, *source.field, wanted);
  if (!column && !std::holds_alternative<std::monostate>(value)) refuse_declared_type(source, wanted);
  return column;
}

ParquetField declared_field(const TableField& field) {
  ParquetField declared = stored_field(field);
  declared.name = field.name;
  declared.children = mapped(field.children, declared_field);
  return declared;
}

std::optional<ParquetColumn> converted_value(const Scalar& value, const TableField& from, const ParquetField& to) {
  const Scalar converted = converted_scalar(value, from, to);
  ParquetColumn column(to);
  column.nulls.push_back(0);
  if (const auto* integer = std::get_if<Int128>(&converted)) column.integers.push_back(*integer);
  else if (const auto* real = std::get_if<double>(&converted)) column.reals.push_back(*real);
  else if (const auto* bytes = std::get_if<std::string>(&converted)) column.add_text(*bytes);
  else return std::nullopt;
  return column;
}

}  // namespace weir::lake

#include <weir/rows/value_filler.hpp>

#include <weir/base/text.hpp>
#include <weir/record/logical_value.hpp>

namespace weir::rows {

ValueFiller::ValueFiller(const ValueType& type, DataType from, std::string subject, std::string path)
    : type_(&type), from_(std::move(from)), subject_(std::move(subject)), path_(std::move(path)) {
  const bool is_container =
      from_.storage() == Storage::List && (type.kind == Kind::List || (type.kind == Kind::Map && from_.id != TypeId::Array));
  if (type.kind == Kind::Optional) parts_.push_back({{*type.element, from_, subject_, path_}});
  else if (is_container) parts_.push_back({{*type.element, from_.element(), subject_, path_ + "[]"}});
  else if ((type.kind == Kind::Record || type.kind == Kind::Tuple) && from_.id == TypeId::Row) match_parts();
  else if (from_.id != TypeId::Null && !holds_scalar())
    refuse("is " + to_text(sql_type_of(type).or_null()) + ", which cannot hold " + to_text(from_.or_null()) + "; change one of the types");
}

void ValueFiller::match_parts() {
  const Fields wanted = columns_of_record(*type_);
  const std::string offered = joined(mapped(from_.fields, &Field::name), ", ");
  if (type_->kind == Kind::Tuple && wanted.size() != from_.fields.size())
    refuse("is a tuple of " + std::to_string(wanted.size()) + ", but the columns are " + offered);
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    const std::string path = (path_.empty() ? "" : path_ + ".") + wanted[i].name;
    const auto named = static_cast<std::size_t>(std::ranges::find(from_.fields, wanted[i].name, &Field::name) - from_.fields.begin());
    const std::size_t column = type_->kind == Kind::Tuple ? i : named;
    if (column == from_.fields.size())
      throw PermanentFailure((subject_ + "'").append(path).append("' has no column of that name; the columns are ").append(offered));
    parts_.push_back({{*type_->parts[i].type, from_.fields[column].type, subject_, path}, column, type_->parts[i].offset});
  }
}

bool ValueFiller::holds_scalar() const {
  const DataType to = sql_type_of(*type_);
  if (to.is_integer()) return from_.is_integer() && from_.id <= to.id;
  if (to.id == TypeId::Decimal) return from_.is_exact() && from_.scale <= to.scale;  // sums have 38 digits, so each value is checked
  if (to.is_real()) return from_.is_number() && from_.id <= to.id;
  if (to.is_text()) return from_.storage() == Storage::Text;
  if (to.is_timestamp()) return from_.is_timestamp() && from_.precision <= to.precision;
  return to.id == from_.id;
}

void ValueFiller::refuse(const std::string& reason) const {
  throw PermanentFailure(subject_ + "'" + (path_.empty() ? "*" : path_) + "' " + reason);
}

void ValueFiller::fill(const Vector& column, std::size_t row, void* value) const {
  if (column.is_null(row)) {
    if (!type_->is_nullable()) refuse("cannot hold NULL; make it a std::optional, or use COALESCE");
    type_->clear(value);
  } else if (type_->kind == Kind::Optional) {
    type_->add(value, [&](void* present) {
      parts_.front().filler.fill(column, row, present);
      return true;
    });
  } else if (type_->element != nullptr) {
    fill_container(column, row, value);
  } else if (from_.id == TypeId::Row) {
    for (const Part& part : parts_) part.filler.fill(column.child(part.column), row, static_cast<std::byte*>(value) + part.offset);
  } else {
    fill_scalar(column, row, value);
  }
}

void ValueFiller::fill_container(const Vector& column, std::size_t row, void* container) const {
  type_->clear(container);
  const bool is_bytes = from_.id == TypeId::Bytes;
  const std::size_t end = is_bytes ? column.values<Text>()[row].size() : column.end_of(row);
  for (std::size_t i = is_bytes ? 0 : column.begin_of(row); i < end; ++i) {
    type_->add(container, [&](void* element) {
      if (is_bytes) weir::store(element, column.values<Text>()[row][i]);
      else parts_.front().filler.fill(column.child(), i, element);
      return true;
    });
  }
}

void ValueFiller::fill_scalar(const Vector& column, std::size_t row, void* value) const {
  if (column.storage() == Storage::Text) {
    const std::string_view text = column.values<Text>()[row];
    if (type_->kind == Kind::Text) type_->set_text(value, text);
    else if (!parse_symbol(text, *type_, value)) refuse("is an enum without the symbol '" + std::string(text.substr(0, 100)) + "'");
    return;
  }
  const auto store_real = [&](double real) {
    type_->kind == Kind::Float32 ? weir::store(value, static_cast<float>(real)) : weir::store(value, real);
  };
  if (from_.is_real()) return store_real(from_.id == TypeId::Float ? column.values<float>()[row] : column.values<double>()[row]);
  const Scaled number{column.integer(row), from_.id == TypeId::Decimal ? from_.scale : 0};
  const auto refuse_number = [&] {
    std::string reason = "cannot hold the number ";
    append_decimal(reason, number);
    refuse(reason);
  };
  switch (type_->kind) {
    case Kind::Float32:
    case Kind::Float64: return store_real(decimal_to_double(number));
    case Kind::TimeOfDay: return weir::store(value, static_cast<std::int64_t>(number.units) * kNanosPerMillisecond);
    case Kind::Timestamp:
      return weir::store(value, Timestamp::from_nanos(number.units * (from_.precision <= kMillisPrecision ? kNanosPerMillisecond : 1)));
    case Kind::Decimal64:
    case Kind::Decimal128: {
      const Result<Int128> units = rescale(number, type_->digits, Rounding::Refuse);
      return units ? store_decimal(*type_, value, *units) : refuse_number();
    }
    default:
      with_integer_of(type_->kind, [&]<class T>(std::type_identity<T>) {
        if (static_cast<T>(number.units) != number.units) refuse_number();
        weir::store(value, static_cast<T>(number.units));
      });
  }
}

void ValueFiller::fill_all(const Vector& column, std::byte* first, std::size_t stride) const {
  const bool has_null = std::ranges::count(column.nulls(), 1) > 0;
  const bool keeps_units = !is_decimal(type_->kind) || (from_.id == TypeId::Decimal && from_.scale == type_->digits.scale &&
                                                        from_.precision <= type_->digits.precision);
  if (!has_null && from_.id == TypeId::Row && type_->kind != Kind::Optional) {
    for (const Part& part : parts_) part.filler.fill_all(column.child(part.column), first + part.offset, stride);
  } else if (!has_null && keeps_units && same_storage(*type_) == column.storage()) {
    with_entries(column.storage(), [&column, first, stride]<class T>(std::type_identity<T>) {
      std::size_t offset = 0;
      for (const T& entry : column.values<T>()) {
        if constexpr (std::is_same_v<T, Text>) *reinterpret_cast<Text*>(first + offset) = entry;
        else weir::store(first + offset, entry);
        offset += stride;
      }
    });
  } else {
    for (std::size_t row = 0; row < column.size(); ++row) fill(column, row, first + row * stride);
  }
}

}  // namespace weir::rows

#include <weir/connectors/notation.hpp>

#include <algorithm>
#include <deque>
#include <set>

#include <weir/base/result.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/value_texts.hpp>

namespace weir {
namespace {

/// A deep copy of a ValueType, with the notation applied.
class NotatedTables {
 public:
  NotatedTables(const ValueType& type, Notation notation) : notation_(std::move(notation)) {
    const TimeRules checked(notation_.time_format, notation_.time_zone, notation_.year);  // also where the records have no time
    root_ = copy(type, "");
    for (const auto& [path, name] : notation_.names) require_field(path, "names");
    for (const auto& [path, format] : notation_.formats) {
      require_field(path, "formats");
      if (!times_.contains(path))
        throw PermanentFailure("notation.formats has the field " + quoted_excerpt(path) + ", which is not a time");
    }
  }

  const ValueType* root() const { return root_; }

 private:
  const ValueType* copy(const ValueType& original, const std::string& path) {
    ValueType& type = types_.emplace_back(original);
    if (type.element != nullptr) type.element = copy(*type.element, path);
    if (type.kind == Kind::Record) {
      copy_fields(type, path.empty() ? "" : path + '.');
    } else if (is_instant(type.kind) || type.kind == Kind::Date || type.kind == Kind::TimeOfDay) {
      times_.insert(path);
      type.notation = time_notation(type.kind, path);
    } else if (is_decimal(type.kind)) {
      type.notation = &values_.emplace_back(ValueNotation{.rounding = notation_.rounding});
    } else {
      for (ValuePart& part : type.parts) part.type = copy(*part.type, path);
    }
    return &type;
  }

  void copy_fields(ValueType& record, const std::string& prefix) {
    ValueNotation& own = values_.emplace_back();
    record.notation = &own;
    for (ValuePart& field : record.parts) {
      const std::string& path = own.paths.emplace_back(prefix + std::string(field.name));
      fields_.push_back(path);
      if (const auto name = notation_.names.find(path); name != notation_.names.end()) field.name = name->second;
      field.type = copy(*field.type, path);
    }
    require_distinct(record.parts);
  }

  /// Null where the time is read and written as without a notation.
  const ValueNotation* time_notation(Kind kind, const std::string& path) {
    const auto own = notation_.formats.find(path);
    const std::string format = own != notation_.formats.end() ? own->second : is_instant(kind) ? notation_.time_format : "";
    const std::string zone = is_instant(kind) ? notation_.time_zone : "";
    if (format.empty() && zone.empty()) return nullptr;
    return &values_.emplace_back(ValueNotation{.time = TimeRules(format, zone, notation_.year)});
  }

  static void require_distinct(const std::vector<ValuePart>& fields) {
    std::set<std::string_view> names;
    for (const ValuePart& field : fields) {
      if (!names.insert(field.name).second)
        throw PermanentFailure("notation.names gives two fields the name " + quoted_excerpt(field.name));
    }
  }

  void require_field(const std::string& path, const std::string& option) const {
    if (std::ranges::find(fields_, path) != fields_.end()) return;
    throw PermanentFailure("notation." + option + " has the field " + quoted_excerpt(path) + ", but the records have " +
                           (fields_.empty() ? "none" : joined(fields_, ", ")));
  }

  const Notation notation_;  // the tables borrow its names
  std::deque<ValueType> types_;
  std::deque<ValueNotation> values_;
  std::vector<std::string> fields_;  // paths
  std::set<std::string> times_;      // likewise
  const ValueType* root_ = nullptr;
};

}  // namespace

std::shared_ptr<const Notation> shared_copy(const Notation& notation) { return std::make_shared<const Notation>(notation); }

std::shared_ptr<const ValueType> notated(const ValueType& type, const Notation& notation) {
  if (notation.names.empty() && notation.formats.empty() && notation.time_format.empty() && notation.time_zone.empty() &&
      notation.rounding == Rounding::Refuse)
    return {std::shared_ptr<void>(), &type};
  const auto tables = std::make_shared<const NotatedTables>(type, notation);
  return {tables, tables->root()};
}

}  // namespace weir

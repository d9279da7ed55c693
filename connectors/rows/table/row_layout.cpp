#include <weir/tables/row_layout.hpp>

#include <algorithm>
#include <cstring>
#include <new>
#include <utility>

#include <weir/rows/calendar.hpp>

namespace weir::rows {

/// A type, and how its values lie in memory.
struct RowLayout::Node {
  Node(const DataType& of, Kind kind);
  static std::unique_ptr<const Node> of_column(const DataType& type);

  const Node& element() const { return *parts.front(); }
  std::byte* element_at(const RowRecords::List& list, std::size_t index) const { return list.elements + index * element().bytes; }
  bool is_list() const { return type.kind == Kind::List || type.kind == Kind::Map; }
  bool is_bytes() const { return type.kind == Kind::List && column.id == TypeId::Bytes; }

  /// Leaves zeros.
  void destroy(void* value) const;
  void clear_elements(void* container) const;
  /// An empty one after the last, which does not count yet.
  void* room_in(RowRecords::List& list) const;
  void load_from(const Vector& vector, std::size_t row, void* value) const;
  void append_to(Vector& vector, const void* value) const;

  DataType column;  // which owns the names of parts
  ValueType type;
  std::vector<std::unique_ptr<const Node>> parts;  // fields, or the element
  std::size_t bytes = 0;
  std::size_t alignment = 1;
  bool owns_memory = false;
};

namespace {

using LayoutNode = RowLayout::Node;
using ElementList = RowRecords::List;

constexpr std::int64_t kNanosOfMs = 1'000'000;
constexpr std::align_val_t kLayoutAlignment{alignof(Int128)};

Kind kind_for(const DataType& type) {
  switch (type.id) {
    case TypeId::Null:
    case TypeId::Boolean: return Kind::Bool;
    case TypeId::TinyInt: return Kind::Int8;
    case TypeId::SmallInt: return Kind::Int16;
    case TypeId::Int:
    case TypeId::IntervalMonths: return Kind::Int32;
    case TypeId::BigInt: return Kind::Int64;
    case TypeId::Decimal: return kind_of(type.digits());
    case TypeId::Float: return Kind::Float32;
    case TypeId::Double: return Kind::Float64;
    case TypeId::Date: return Kind::Date;
    case TypeId::Time: return Kind::TimeOfDay;
    case TypeId::Timestamp:
    case TypeId::TimestampLtz: return type.storage() == Storage::Int64 ? Kind::Time : Kind::Timestamp;
    case TypeId::IntervalMillis: return Kind::Duration;
    case TypeId::Row: return Kind::Record;
    case TypeId::Bytes:
    case TypeId::Array: return Kind::List;
    case TypeId::Map:
    case TypeId::Multiset: return Kind::Map;
    default: return Kind::Text;
  }
}

std::size_t rounded_up(std::size_t bytes, std::size_t alignment) { return (bytes + alignment - 1) / alignment * alignment; }

const LayoutNode& node_of(const ValueType& type) { return *static_cast<const LayoutNode*>(type.elements.layout); }
bool& presence_in(const ValueType& optional, void* value) { return static_cast<bool*>(value)[optional.elements.presence]; }
bool is_present(const ValueType& optional, const void* value) { return static_cast<const bool*>(value)[optional.elements.presence]; }

void clear_container(const ValueType& type, void* container) { node_of(type).clear_elements(container); }

bool add_to_container(const ValueType& type, void* container, void* context, ValueType::Fill fill) {
  const LayoutNode& node = node_of(type);
  if (type.kind == Kind::Optional) {
    node.destroy(container);
    presence_in(type, container) = fill(context, container);
    return is_present(type, container);
  }
  ElementList& list = *static_cast<ElementList*>(container);
  void* const element = node.room_in(list);
  ++list.size;  // so that it is destroyed if `fill` throws
  if (fill(context, element)) return true;
  node.element().destroy(element);
  --list.size;
  return false;
}

void visit_container(const ValueType& type, const void* container, void* context, ValueType::Visit visit) {
  if (type.kind == Kind::Optional) {
    if (is_present(type, container)) visit(context, container);
    return;
  }
  const ElementList& list = *static_cast<const ElementList*>(container);
  for (std::size_t index = 0; index < list.size; ++index) visit(context, node_of(type).element_at(list, index));
}

}  // namespace

RowLayout::Node::Node(const DataType& of, Kind kind) : column(of) {
  type.kind = kind;
  if (kind == Kind::Tuple) column.fields.front().type.nullable = false;  // formats know a map by the kind of its keys
  if (kind == Kind::Record || kind == Kind::Tuple) {
    for (const Field& field : column.fields) {
      const Node& part = *parts.emplace_back(of_column(field.type));
      bytes = rounded_up(bytes, part.alignment);
      type.parts.push_back({kind == Kind::Record ? std::string_view(field.name) : std::string_view(), bytes, &part.type});
      bytes += part.bytes;
      alignment = std::max(alignment, part.alignment);
      owns_memory = owns_memory || part.owns_memory;
    }
    bytes = rounded_up(std::max<std::size_t>(bytes, 1), alignment);
  } else if (kind == Kind::Optional || is_list()) {
    if (kind == Kind::Optional) parts.push_back(of_column(column.not_null()));
    else if (column.id == TypeId::Bytes) parts.push_back(std::make_unique<Node>(DataType(), Kind::UInt8));
    else parts.push_back(kind == Kind::Map ? std::make_unique<Node>(column.element(), Kind::Tuple) : of_column(column.element()));
    type.element = &element().type;
    type.elements = {clear_container, add_to_container, visit_container, this, is_list() ? 0 : element().bytes};
    alignment = is_list() ? alignof(ElementList) : element().alignment;
    bytes = is_list() ? sizeof(ElementList) : element().bytes + alignment;
    owns_memory = is_list() || element().owns_memory;
  } else {
    if (is_decimal(kind)) type.digits = column.digits();
    owns_memory = kind == Kind::Text;
    bytes = alignment = owns_memory ? sizeof(Text) : width_of(kind);
  }
}

std::unique_ptr<const RowLayout::Node> RowLayout::Node::of_column(const DataType& type) {
  return std::make_unique<Node>(type, type.nullable ? Kind::Optional : kind_for(type));
}

void RowLayout::Node::destroy(void* value) const {
  if (type.kind == Kind::Text) {
    static_cast<Text*>(value)->~Text();
  } else if (is_list()) {
    clear_elements(value);
    ::operator delete(static_cast<ElementList*>(value)->elements, kLayoutAlignment);
  } else if (owns_memory) {
    for (std::size_t i = 0; i < parts.size(); ++i) parts[i]->destroy(type.kind == Kind::Optional ? value : type.parts[i].of(value));
  }
  std::memset(value, 0, bytes);
}

void RowLayout::Node::clear_elements(void* container) const {
  if (!is_list()) return destroy(container);
  ElementList& list = *static_cast<ElementList*>(container);
  for (; list.size > 0; --list.size) element().destroy(element_at(list, list.size - 1));
}

void* RowLayout::Node::room_in(ElementList& list) const {
  if (list.size == list.capacity) {
    const std::size_t capacity = std::max<std::size_t>(2 * list.capacity, 2);
    auto* const elements = static_cast<std::byte*>(::operator new(capacity * element().bytes, kLayoutAlignment));
    std::fill(std::copy(list.elements, element_at(list, list.size), elements), elements + capacity * element().bytes, std::byte{0});
    ::operator delete(std::exchange(list.elements, elements), kLayoutAlignment);
    list.capacity = capacity;
  }
  return element_at(list, list.size);
}

void RowLayout::Node::load_from(const Vector& vector, std::size_t row, void* value) const {
  if (vector.is_null(row)) return;
  if (is_bytes()) {
    ElementList& list = *static_cast<ElementList*>(value);
    for (const char byte : vector.values<Text>()[row]) {
      store(room_in(list), byte);
      ++list.size;
    }
    return;
  }
  switch (type.kind) {
    case Kind::Optional: presence_in(type, value) = true; return element().load_from(vector, row, value);
    case Kind::Record:
    case Kind::Tuple:
      if (type.kind == Kind::Tuple && vector.child(0).is_null(row))
        throw PermanentFailure("a key of a MAP is NULL, which cannot be written");
      for (std::size_t i = 0; i < parts.size(); ++i) parts[i]->load_from(vector.child(i), row, type.parts[i].of(value));
      return;
    case Kind::List:
    case Kind::Map:
      for (std::uint32_t index = vector.begin_of(row); index < vector.end_of(row); ++index) {
        void* const room = room_in(*static_cast<ElementList*>(value));
        ++static_cast<ElementList*>(value)->size;
        element().load_from(vector.child(), index, room);
      }
      return;
    case Kind::Text: *static_cast<Text*>(value) = vector.values<Text>()[row]; return;
    case Kind::Int8: return store(value, static_cast<std::int8_t>(vector.integer(row)));
    case Kind::Int16: return store(value, static_cast<std::int16_t>(vector.integer(row)));
    case Kind::TimeOfDay: return store(value, vector.values<std::int32_t>()[row] * kNanosOfMs);
    case Kind::Timestamp: *static_cast<Timestamp*>(value) = Timestamp::from_nanos(vector.integer(row)); return;
    default:
      with_entries(vector.storage(), [&]<class T>(std::type_identity<T>) {
        if constexpr (!std::is_same_v<T, Text>) store(value, vector.values<T>()[row]);
      });
  }
}

void RowLayout::Node::append_to(Vector& vector, const void* value) const {
  if (is_bytes()) {
    const ElementList& list = *static_cast<const ElementList*>(value);
    return vector.push(Text(std::string_view(reinterpret_cast<const char*>(list.elements), list.size)));
  }
  switch (type.kind) {
    case Kind::Optional: return is_present(type, value) ? element().append_to(vector, value) : vector.push_null();
    case Kind::Record:
    case Kind::Tuple:
      for (std::size_t i = 0; i < parts.size(); ++i) parts[i]->append_to(vector.edit_child(i), type.parts[i].of(value));
      return vector.push_nested();
    case Kind::List:
    case Kind::Map: type.each(value, [&](const void* one) { element().append_to(vector.edit_child(), one); }); return vector.push_nested();
    case Kind::Text: return vector.push(*static_cast<const Text*>(value));
    case Kind::Int8: return vector.push_integer(load<std::int8_t>(value));
    case Kind::Int16: return vector.push_integer(load<std::int16_t>(value));
    case Kind::TimeOfDay: return vector.push_integer(floor_mod(load<std::int64_t>(value) / kNanosOfMs, kMsPerDay));
    case Kind::Timestamp: return vector.push(static_cast<const Timestamp*>(value)->nanos());
    default:
      with_entries(vector.storage(), [&]<class T>(std::type_identity<T>) {
        if constexpr (!std::is_same_v<T, Text>) vector.push(load<T>(value));
      });
  }
}

RowLayout::RowLayout(const Fields& fields) : list_(Node::of_column(DataType::array(DataType::row(fields).not_null()).not_null())) {}
RowLayout::~RowLayout() = default;

const Fields& RowLayout::fields() const { return list_->element().column.fields; }
const ValueType& RowLayout::record() const { return list_->element().type; }
const ValueType& RowLayout::list() const { return list_->type; }

void RowLayout::append(const void* record, std::vector<Vector>& columns) const {
  const Node& node = list_->element();
  for (std::size_t i = 0; i < columns.size(); ++i) node.parts[i]->append_to(columns[i], node.type.parts[i].of(record));
}

RowRecords::~RowRecords() { layout_->list_->destroy(&list_); }

const void* RowRecords::at(std::size_t index) const { return layout_->list_->element_at(list_, index); }

void RowRecords::assign(const Vectors& columns, std::size_t size) {
  const RowLayout::Node& list = *layout_->list_;
  const Vector rows = Vector::rows_of(columns, size);
  list.clear_elements(&list_);
  for (std::size_t row = 0; row < size; ++row) {
    void* const record = list.room_in(list_);
    ++list_.size;
    list.element().load_from(rows, row, record);
  }
}

Vectors RowRecords::take() {
  std::vector<Vector> columns = vectors_for(layout_->fields());
  for (Vector& column : columns) column.reserve(size());
  for (std::size_t row = 0; row < size(); ++row) layout_->append(at(row), columns);
  layout_->list_->clear_elements(&list_);
  return share(std::move(columns));
}

}  // namespace weir::rows

#include <weir/rows/expression.hpp>

#include <algorithm>
#include <bit>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/rows/function.hpp>
#include <weir/rows/user_call.hpp>

namespace weir::rows {

struct Expression::Node {
  Kind kind = Kind::Constant;
  DataType type = {};
  std::shared_ptr<const Node> typed_as = {};  // if set, the node whose type this one shares
  std::uint32_t index = 0;
  std::string name = {};
  Datum value = {};
  const Function* function = nullptr;
  std::shared_ptr<const UserCall> user = {};  // owns `function` unless that is built in
  Expressions arguments = {};
  Session session = {};

  // Derived from the members above.
  std::uint64_t hash = 0;
  std::size_t size = 1;
  std::size_t depth = 1;
  bool deterministic = true;
  bool guarded = false;
  bool has_columns = false;
};

namespace {

std::uint64_t hash_of_constant(const Datum& value, const DataType& type) {
  if (value.is_null()) return 0;
  if (type.is_real()) return std::bit_cast<std::uint64_t>(value.real());
  if (type.storage() == Storage::Text) return hash_bytes(value.text().view());
  if (!type.is_nested()) return static_cast<std::uint64_t>(value.integer());
  std::uint64_t hash = 1;
  for (std::size_t i = 0; i < value.parts().size(); ++i) {
    hash = hash_join(hash, hash_of_constant(value.parts()[i], type.id == TypeId::Row ? type.fields[i].type : type.element()));
  }
  return hash;
}

/// The type of a call after the argument at `index` has become nullable.
DataType after_nullable_argument(DataType type, std::string_view function, std::size_t index) {
  if (function == "ROW") type.fields[index].type.nullable = true;
  else if (function == "ARRAY") type.fields[0].type.nullable = true;
  else if (function == "MAP") type.fields[0].type.fields[index % 2].type.nullable = true;
  else if (!function.starts_with("IS ")) type.nullable = true;
  return type;
}

template <class Replace>
Expression with_columns_replaced(const Expression& expression, const Replace& replace) {
  return rewrite(expression, [&](const Expression& part) -> std::optional<Expression> {
    if (part.is_column()) return replace(part);
    if (!part.has_columns()) return part;
    return std::nullopt;
  });
}

}  // namespace

Expression::Expression() : Expression(constant({}, {})) {}

Expression Expression::column(std::uint32_t index, DataType type, std::string name) {
  return Expression(std::make_shared<const Node>(Node{.kind = Kind::Column,
                                                      .type = std::move(type),
                                                      .index = index,
                                                      .name = std::move(name),
                                                      .hash = hash_join(1, index),
                                                      .has_columns = true}));
}

Expression Expression::constant(Datum value, DataType type) {
  if (value.is_null()) type.nullable = true;
  const std::uint64_t hash = hash_join(2, hash_of_constant(value, type));
  return Expression(std::make_shared<const Node>(Node{.type = std::move(type), .value = std::move(value), .hash = hash}));
}

Expression Expression::call(const Function& function, Expressions arguments, DataType type, Session session) {
  Node node{.kind = Kind::Call,
            .type = std::move(type),
            .function = &function,
            .user = function.user != nullptr ? function.user->shared_from_this() : nullptr,
            .arguments = std::move(arguments),
            .session = std::move(session),
            .hash = hash_bytes(function.name),
            .deterministic = function.varies == Function::Varies::Never,
            .guarded = function.cost == Function::Cost::Guarded};
  for (const Expression& argument : node.arguments) {
    const Node& part = *argument.node_;
    node.hash = hash_join(node.hash, part.hash);
    node.size += part.size;
    node.depth = std::max(node.depth, part.depth + 1);
    node.deterministic = node.deterministic && part.deterministic;
    node.guarded = node.guarded || part.guarded;
    node.has_columns = node.has_columns || part.has_columns;
  }
  if (node.size > kLargest)
    throw CallError("the expression has more than " + std::to_string(kLargest) + " nodes after its views and functions are inlined");
  if (node.depth > kDeepest)
    throw CallError("the expression has more than " + std::to_string(kDeepest) + " levels after its views and functions are inlined");
  return Expression(std::make_shared<const Node>(std::move(node)));
}

Expression::Kind Expression::kind() const { return node_->kind; }
const DataType& Expression::type() const { return node_->typed_as ? node_->typed_as->type : node_->type; }
bool Expression::is_null() const { return is_constant() && value().is_null(); }
bool Expression::is_true() const { return is_constant() && type().id == TypeId::Boolean && !is_null() && value().integer() != 0; }
bool Expression::is_false() const { return is_constant() && type().id == TypeId::Boolean && !is_null() && value().integer() == 0; }

std::uint32_t Expression::index() const {
  WEIR_CHECK(is_column(), "only a column has an index");
  return node_->index;
}

std::string_view Expression::name() const { return is_call() ? node_->function->name : node_->name; }

const Datum& Expression::value() const {
  WEIR_CHECK(is_constant(), "only a constant has a value");
  return node_->value;
}

const Function& Expression::function() const {
  WEIR_CHECK(is_call(), "only a call has a function");
  return *node_->function;
}

const Session& Expression::session() const { return node_->session; }
const Expressions& Expression::arguments() const { return node_->arguments; }

Expression Expression::with_arguments(Expressions arguments) const {
  WEIR_CHECK(arguments.size() == node_->arguments.size(), "a call keeps its number of arguments:", name());
  if (std::ranges::equal(arguments, node_->arguments, {}, &Expression::node_, &Expression::node_)) return *this;
  DataType result = type();
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    if (arguments[i].type().nullable && !argument(i).type().nullable) result = after_nullable_argument(std::move(result), name(), i);
  }
  return call(function(), std::move(arguments), std::move(result), session());
}

Expression Expression::with_type(DataType type) const {
  if (is_null()) type.nullable = true;
  if (type == this->type()) return *this;
  Node node = *node_;
  node.type = std::move(type);
  node.typed_as = nullptr;
  return Expression(std::make_shared<const Node>(std::move(node)));
}

Expression Expression::as_column(std::uint32_t index, std::string name) const {
  Node node = *column(index, {}, std::move(name)).node_;
  node.typed_as = node_->typed_as ? node_->typed_as : node_;
  return Expression(std::make_shared<const Node>(std::move(node)));
}

bool Expression::is_deterministic() const { return node_->deterministic; }
bool Expression::is_guarded() const { return node_->guarded; }
bool Expression::has_columns() const { return node_->has_columns; }
std::size_t Expression::size() const { return node_->size; }
std::size_t Expression::depth() const { return node_->depth; }
std::uint64_t Expression::hash() const { return node_->hash; }

bool operator==(const Expression& a, const Expression& b) {
  const Expression::Node& x = *a.node_;
  const Expression::Node& y = *b.node_;
  if (&x == &y) return true;
  return x.hash == y.hash && x.kind == y.kind && x.index == y.index && x.function == y.function && same_values(a.type(), b.type()) &&
         x.value == y.value && x.session == y.session && x.arguments == y.arguments;
}

void walk(const Expression& expression, const std::function<bool(const Expression&)>& visit) {
  if (!visit(expression)) return;
  for (const Expression& argument : expression.arguments()) walk(argument, visit);
}

Expression rewrite(const Expression& expression, const std::function<std::optional<Expression>(const Expression&)>& replace) {
  if (auto other = replace(expression)) return std::move(*other);
  if (!expression.is_call()) return expression;
  Expressions arguments;
  arguments.reserve(expression.arguments().size());
  for (const Expression& argument : expression.arguments()) arguments.push_back(rewrite(argument, replace));
  return expression.with_arguments(std::move(arguments));
}

std::vector<std::uint32_t> columns_of(const Expression& expression) {
  std::vector<std::uint32_t> indexes;
  walk(expression, [&](const Expression& part) {
    if (part.is_column()) indexes.push_back(part.index());
    return part.has_columns();
  });
  std::ranges::sort(indexes);
  indexes.erase(std::unique(indexes.begin(), indexes.end()), indexes.end());
  return indexes;
}

Expression substitute(const Expression& expression, std::span<const Expression> values) {
  return with_columns_replaced(expression, [&](const Expression& column) {
    WEIR_CHECK(column.index() < values.size(), "no value for a column:", column.index(), column.name());
    return values[column.index()];
  });
}

Expression renumber(const Expression& expression, std::span<const std::uint32_t> indexes) {
  return with_columns_replaced(expression, [&](const Expression& column) {
    WEIR_CHECK(column.index() < indexes.size(), "no new index for a column:", column.index(), column.name());
    return column.as_column(indexes[column.index()], std::string(column.name()));
  });
}

Expression shift_columns(const Expression& expression, std::int64_t distance) {
  return with_columns_replaced(expression, [&](const Expression& column) {
    return column.as_column(static_cast<std::uint32_t>(column.index() + distance), std::string(column.name()));
  });
}

Expressions all_columns(const Fields& fields) {
  Expressions columns;
  columns.reserve(fields.size());
  for (const Field& field : fields)
    columns.push_back(Expression::column(static_cast<std::uint32_t>(columns.size()), field.type, field.name));
  return columns;
}

Expressions conjuncts_of(const Expression& condition) {
  Expressions conjuncts;
  walk(condition, [&](const Expression& part) {
    if (part.is_call("AND")) return true;
    if (!part.is_true()) conjuncts.push_back(part);
    return false;
  });
  return conjuncts;
}

}  // namespace weir::rows

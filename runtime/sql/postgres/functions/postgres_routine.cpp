#include <weir/sql/postgres_routine.hpp>

#include <map>

#include <weir/rows/operator_tables.hpp>
#include <weir/sql/parser.hpp>
#include <weir/sql/postgres_casts.hpp>

namespace weir::sql::of_postgres {
namespace {

constexpr int kNoConversion = 1000;  // the cost of an argument that does not fit

class RoutineKernel final : public Kernel {
 public:
  explicit RoutineKernel(const Expression& call)
      : compute_(static_cast<const Routine&>(call.function()).compute), arguments_{call, Datums(call.arguments().size())} {}

  Vector run(const Operands& in) override {
    bool has_constants = false;
    return built_by_row(in, [&](Vector& out, std::size_t row) {
      for (std::size_t i = 0; i < in.count(); ++i) {
        if (!has_constants || !in[i].is_constant()) arguments_.values[i] = Datum::at(in[i].vector(), in[i].at(row));
      }
      has_constants = true;
      compute_(arguments_).append_to(out);
    });
  }

 private:
  Routine::Compute compute_;
  Arguments arguments_;
};

class LetterScope final : public ExpressionScope {
 public:
  explicit LetterScope(const Expressions& arguments) : arguments_(arguments) {}
  Resolved resolve(const syntax::Path& path) override { return {arguments_.at(static_cast<std::size_t>(path[0].text[0] - 'a'))}; }

 private:
  const Expressions& arguments_;
};

std::span<const Routine* const> overloads_of(std::string_view name) {
  static const auto kOverloads = [] {
    std::map<std::string, std::vector<const Routine*>, std::less<>> all;
    for (const auto family : {scalar_routines(), time_routines(), format_routines(), number_format_routines(), array_routines(),
                              regression_routines(), json_routines(), jsonb_routines(), catalog_routines()}) {
      for (const Routine& routine : family) {
        for (const std::string_view word : words_in(routine.names))
          all[in_capitals(word.substr(word.starts_with("operator") ? 8 : 0))].push_back(&routine);
      }
    }
    return all;
  }();
  const auto found = kOverloads.find(name);
  if (found == kOverloads.end()) return {};
  return found->second;
}

std::string_view declared_type(const std::vector<std::string_view>& signature, std::size_t index) {
  return ascii::trimmed(signature[std::min(index, signature.size() - 1)], "?*");
}

int conversion_cost(const Expression& argument, std::string_view wanted) {
  const DataType& from = argument.type();
  if (wanted == "any") return 1;
  if (is_untyped(argument)) return wanted == "text" ? 0 : 1;
  if (wanted == "anyarray") return from.id == Array ? 0 : kNoConversion;
  if (wanted == "datetime") return from.is_timestamp() ? 0 : from.id == Date ? 2 : kNoConversion;
  const DataType to = type_called(wanted);
  if (postgres_oid(from) == postgres_oid(to) && (!from.is_nested() || wanted != "text")) return 0;
  if (from.is_number() && to.is_number()) return from.id <= to.id ? 1 : from.is_integer() ? 3 : kNoConversion;
  if (from.is_text() && (to.is_text() || is_object_reference(to))) return 1;
  if ((from.id == Date || from.id == Timestamp) && to.is_timestamp()) return to.id == TimestampLtz ? 2 : 3;
  return kNoConversion;
}

int call_cost(const Routine& routine, const Expressions& arguments) {
  const std::vector<std::string_view> signature = words_in(routine.signature);
  if (arguments.size() > signature.size() && !routine.signature.ends_with('*')) return kNoConversion;
  if (arguments.size() < signature.size() && declared_type(signature, arguments.size()) == signature[arguments.size()])
    return kNoConversion;
  int cost = 0;
  for (std::size_t i = 0; i < arguments.size(); ++i) cost += conversion_cost(arguments[i], declared_type(signature, i));
  return cost;
}

}  // namespace

KernelPtr routine_kernel(const Expression& call) { return std::make_unique<RoutineKernel>(call); }

DataType type_called(std::string_view name) {
  const Oid oid = postgres_type_named(name).value_or(0);
  WEIR_CHECK(oid != 0, "a built-in definition has an unknown type:", name);
  return data_type_of(oid);
}

std::vector<std::string_view> words_in(std::string_view text) {
  std::vector<std::string_view> words;
  for (text = ascii::trimmed(text); !text.empty(); text = ascii::trimmed(text.substr(words.back().size())))
    words.push_back(text.substr(0, text.find(' ')));
  return words;
}

bool has_routine(std::string_view name) { return !overloads_of(name).empty(); }

const Routine* find_routine(std::string_view name, const Expressions& arguments) {
  const Routine* best = nullptr;
  int least = kNoConversion;
  for (const Routine* routine : overloads_of(name)) {
    const int cost = call_cost(*routine, arguments);
    if (cost < least) best = routine;
    least = std::min(least, cost);
  }
  return best;
}

Oid Routine::parameter_type(std::size_t index, const Expression& argument) const {
  const std::string_view wanted = declared_type(words_in(signature), index);
  if (wanted == "datetime") return argument.type().id == Timestamp ? oids::kTimestamp : oids::kTimestampTz;
  return postgres_type_named(wanted == "anyarray" && is_untyped(argument) ? "_text" : wanted).value_or(0);
}

Expression Routine::call(Expressions arguments, const ExpressionContext& context) const {
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    if (const Oid type = parameter_type(i, arguments[i]); type != 0) arguments[i] = converted(arguments[i], type, context);
  }
  if (rewrite != nullptr) return rewrite(arguments, context);
  if (compute == nullptr) return expand(body, arguments, context);
  const DataType type = result.size() == 1 ? arguments[static_cast<std::size_t>(result[0] - 'a')].type() : type_called(result);
  return typed_call(std::move(arguments), type, context.session);
}

Expression Routine::typed_call(Expressions arguments, const DataType& type, const Session& session) const {
  return folded(Expression::call(*this, std::move(arguments), type.or_null(), session));
}

Expression expand(std::string_view expression, const Expressions& arguments, const ExpressionContext& context) {
  ScriptText text("function", "SELECT " + std::string(expression), Grammar::Postgres);
  LetterScope scope(arguments);
  ExpressionContext built_in = context;
  built_in.catalog = nullptr;  // a user's function must not replace one that the definition calls
  try {
    return bind_expression(parse_single_query(text)->items.front().value, scope, built_in);
  } catch (const SqlError& error) {
    throw CallError(error.state(), error.message());
  }
}

}  // namespace weir::sql::of_postgres

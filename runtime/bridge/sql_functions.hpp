// SQL functions in C++. A job registers them with its Sql (sql.hpp). For scripts, weir_add_functions() builds a library from
//
//   WEIR_SQL_FUNCTIONS(prices) {        // (weir::SqlFunctions& functions)
//     functions.scalar("net", [](double gross, double rate) { return gross / (1 + rate); });
//   }
//
// Parameters and results are record types or std::string_view. A parameter that is not a std::optional never receives NULL: the result is
// then NULL or no rows, and an aggregate skips the row. Each call in each task has its own copy of a function.
#pragma once

#include <weir/bridge/typed_functions.hpp>
#include <weir/graph/bundle_mark.hpp>

namespace weir {

struct SqlFunctionOptions {
  bool deterministic = true;  // equal arguments always give the same result
};

/// The functions throw Failure if the name is taken.
class SqlFunctions {
 public:
  /// Borrows the map.
  explicit SqlFunctions(rows::NativeFunctions& functions) : functions_(&functions) {}

  template <class F>
  void scalar(const std::string& name, F function, SqlFunctionOptions options = {}) {
    static_assert(detail::HasSignature<F>,
                  "scalar: the function must be copyable, and declare the types of its parameters instead of auto");
    if constexpr (detail::HasSignature<F>) add_mapping<detail::ParametersOf<F>>(name, Kind::Scalar, std::move(function), options);
  }

  /// For LATERAL TABLE. The function returns a std::vector of records, of tuples, or of the values of one column.
  template <class F>
  void table_function(const std::string& name, F function, SqlFunctionOptions options = {}) {
    static_assert(detail::HasSignature<F>,
                  "table_function: the function must be copyable, and declare the types of its parameters instead of auto");
    if constexpr (detail::HasSignature<F>) {
      auto as_rows = [function = std::move(function)]<class... A>(A&&... arguments) mutable {
        auto values = function(std::forward<A>(arguments)...);
        static_assert(detail::IsVector<decltype(values)>::value, "table_function: the function must return a std::vector");
        using Element = detail::SqlValue<typename decltype(values)::value_type>;
        if constexpr (NamedRecord<Element> || detail::IsTuple<Element>::value) return values;
        else return std::vector<std::tuple<Element>>(std::make_move_iterator(values.begin()), std::make_move_iterator(values.end()));
      };
      add_mapping<detail::ParametersOf<F>>(name, Kind::Table, std::move(as_rows), options);
    }
  }

  /// A is a record with add(arguments...) and result() const. If it lacks a retract(arguments...) or a merge(const A&) that a query needs,
  /// the engine keeps the rows of each group and aggregates them again for each result.
  template <class A>
  void aggregate(const std::string& name, SqlFunctionOptions options = {}) {
    constexpr bool valid = requires(const A& accumulator) { &A::add, accumulator.result(); };
    static_assert(valid, "aggregate: the struct must have add(arguments...) and result() const");
    if constexpr (valid && RequireRecord<A>::value) {
      using Instance = detail::AggregateInstance<A>;
      rows::NativeFunction made = Instance::description(Kind::Aggregate);
      made.make = [] { return std::make_unique<Instance>(); };
      made.retracts = Instance::kRetracts;
      made.merges = Instance::kMerges;
      made.accumulator = to_text(Codec<A>::schema());
      add(name, std::move(made), options);
    }
  }

 private:
  using Kind = rows::NativeFunction::Kind;

  template <class Parameters, class F>
  void add_mapping(const std::string& name, Kind kind, F function, SqlFunctionOptions options) {
    using Instance = detail::ScalarInstance<Parameters, F>;
    rows::NativeFunction made = Instance::description(kind);
    made.make = [function = std::move(function)] { return std::make_unique<Instance>(function); };
    add(name, std::move(made), options);
  }

  void add(const std::string& name, rows::NativeFunction function, SqlFunctionOptions options) {
    function.deterministic = options.deterministic;
    if (!functions_->emplace(name, std::make_shared<const rows::NativeFunction>(std::move(function))).second)
      throw PermanentFailure("two SQL functions have the name '" + name + "'");
  }

  rows::NativeFunctions* functions_;
};

}  // namespace weir

/// Defines the functions of a library, once per library.
#define WEIR_SQL_FUNCTIONS(name)                                                                                      \
  static void weir_define_##name(weir::SqlFunctions& functions);                                                      \
  extern "C" {                                                                                                        \
  [[gnu::visibility("default")]] extern const std::array<char, weir::kBundleMarkBytes> weir_bundle_mark;              \
  [[gnu::used]] constinit const std::array<char, weir::kBundleMarkBytes> weir_bundle_mark = weir::bundle_mark(#name); \
  [[gnu::visibility("default")]] void weir_sql_functions(weir::rows::NativeFunctions& defined) {                      \
    weir::SqlFunctions functions(defined);                                                                            \
    weir_define_##name(functions);                                                                                    \
  }                                                                                                                   \
  }                                                                                                                   \
  static void weir_define_##name(weir::SqlFunctions& functions)

// The templates that turn a lambda or an accumulator into a rows::NativeFunction. sql_functions.hpp is the interface.
#pragma once

#include <weir/record/keep_texts.hpp>
#include <weir/rows/native_function.hpp>

namespace weir::detail {

/// A string_view parameter borrows from a Text, which shares the characters of its column.
template <class T>
struct OwnedValue : std::conditional<std::is_same_v<T, std::string_view> || std::is_same_v<T, const char*>, Text, T> {};
template <>
struct OwnedValue<std::optional<std::string_view>> : std::type_identity<std::optional<Text>> {};
template <class T>
using SqlValue = OwnedValue<std::decay_t<T>>::type;

template <class R, class... A>
std::tuple<SqlValue<A>...> sql_parameters(std::function<R(A...)>);
template <class R, class C, class... A>
std::tuple<SqlValue<A>...> sql_parameters(R (C::*)(A...));

template <class F>
concept HasSignature = std::copy_constructible<F> && requires(F function) { std::function(function); };
template <class F>
using ParametersOf = decltype(sql_parameters(std::function(std::declval<F>())));

template <class Parameters, class R>
class TypedInstance : public rows::NativeInstance {
 public:
  static_assert(RequireRecord<Parameters>::value && RequireRecord<R>::value);

  static rows::NativeFunction description(rows::NativeFunction::Kind kind) {
    return {kind, &value_type<Parameters>(), &value_type<R>(), {}};
  }

  Arguments prepare(std::size_t count) final {
    results_.clear();
    arguments_.clear();
    arguments_.resize(count);
    return {reinterpret_cast<std::byte*>(arguments_.data()), sizeof(Parameters)};
  }
  void list_results(std::vector<const void*>& results) const final {
    results.resize(results_.size());
    for (std::size_t i = 0; i < results_.size(); ++i) results[i] = &results_[i].value;
  }

 protected:
  std::vector<Parameters>& arguments() { return arguments_; }
  void add_result(R result) { results_.push_back({std::move(result)}); }

 private:
  struct Boxed {  // the elements of a vector<bool> have no address
    R value;
  };

  std::vector<Parameters> arguments_;
  std::vector<Boxed> results_;
};

template <class Parameters, class F>
class ScalarInstance final : public TypedInstance<Parameters, SqlValue<decltype(std::apply(std::declval<F&>(), Parameters()))>> {
 public:
  explicit ScalarInstance(F function) : function_(std::move(function)) {}

  void evaluate() override {
    for (Parameters& arguments : this->arguments()) this->add_result(std::apply(function_, std::move(arguments)));
  }

 private:
  F function_;
};

template <class A>
class AggregateInstance final
    : public TypedInstance<decltype(sql_parameters(&A::add)), SqlValue<decltype(std::declval<const A&>().result())>> {
 public:
  static constexpr bool kRetracts = requires { &A::retract; };
  static constexpr bool kMerges = requires { &A::merge; };

  std::vector<std::string> apply(std::span<const rows::AccumulatorStep> steps, std::span<const std::string> loaded) override {
    using Operation = rows::AccumulatorOperation;
    auto row = this->arguments().begin();
    auto stored = loaded.begin();
    std::vector<std::string> saved;
    for (const rows::AccumulatorStep& step : steps) {
      if (step.handle >= accumulators_.size()) accumulators_.resize(step.handle + 1);
      A& accumulator = accumulators_[step.handle];
      switch (static_cast<Operation>(step.operation)) {
        case Operation::Create:
        case Operation::Drop: accumulator = A{}; break;
        case Operation::Load: accumulator = decoded(*stored++); break;
        case Operation::Add: std::apply(std::bind_front(&A::add, &accumulator), std::move(*row++)); break;
        case Operation::Retract:
          if constexpr (kRetracts) std::apply(std::bind_front(&A::retract, &accumulator), std::move(*row++));
          break;
        case Operation::Merge:
          if constexpr (kMerges) accumulator.merge(std::as_const(accumulators_[step.other]));
          break;
        case Operation::Result: this->add_result(std::as_const(accumulator).result()); break;
        case Operation::Save: saved.push_back(encoded(accumulator));
      }
    }
    return saved;
  }

 private:
  static std::string encoded(A& accumulator) {
    keep_texts(accumulator);
    Columns block(Codec<A>::columns);
    Codec<A>::write(block, 0, accumulator);
    return flat_columns(block);
  }
  A decoded(std::string_view bytes) const {
    Cursors in(view_of_flat_columns(bytes), bindings_);
    A accumulator{};
    Codec<A>::read(in, 0, accumulator);
    return accumulator;
  }

  std::vector<Binding> bindings_ = weir::bind(Codec<A>::schema(), Codec<A>::schema()).or_throw();
  std::vector<A> accumulators_;  // by handle
};

}  // namespace weir::detail

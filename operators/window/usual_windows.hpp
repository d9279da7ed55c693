// Precompiled windows that count, sum or average by a string or integer key (see usual_results.hpp). The library instantiates them
// in ../instantiations, so a job compiles only the loop that reads its records.
#pragma once

#include <concepts>
#include <cstdint>
#include <memory>
#include <string>

#include <weir/operators/sliced_aggregate.hpp>
#include <weir/operators/summed_sessions.hpp>
#include <weir/operators/usual_results.hpp>

namespace weir {
namespace detail {

// Only these exact types qualify, because a derived type may compute a different result.
template <class A>
inline constexpr bool kSums = std::is_same_v<A, Count>;
template <class Member>
inline constexpr bool kSums<Sum<Member>> = true;
template <class Member>
inline constexpr bool kSums<Mean<Member>> = true;

template <class A>
inline constexpr bool kCallsNoFunction =
    std::is_same_v<A, Count> || requires { requires std::is_member_object_pointer_v<decltype(A::member)>; };

}  // namespace detail

/// Whether SummandAggregate<A::Accumulator> can replace the aggregate, and the library has precompiled windows for it.
template <class K, class A, class Make>
concept UsualWindows = UsualKey<K> && std::same_as<Make, MakeWindowResult> && detail::kSums<A> &&
                       (std::same_as<typename A::Result, std::int64_t> || std::same_as<typename A::Result, double>);

/// Summands are also computed for late records. A user's function must not be called for those, so it rules out the precompiled sessions.
template <class K, class A, class Make>
concept UsualSessions = UsualWindows<K, A, Make> && detail::kCallsNoFunction<A>;

template <class K, class Accumulator>
std::unique_ptr<SlicedResults<K, Accumulator>> summed_results() {
  using A = SummandAggregate<Accumulator>;
  return std::make_unique<MadeResults<K, A, MakeWindowResult, WindowResult<K, typename A::Result>>>(A(), MakeWindowResult());
}

// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are types and keywords
#define WEIR_WINDOWS(linkage, K, V)                                                                                            \
  linkage template std::unique_ptr<SlicedWindows<K, V>> tumbling_slices<K, Adding<V>>(Adding<V>, const WindowGrid&, Duration); \
  linkage template std::unique_ptr<SlicedWindows<K, V>> sliding_slices<K, Adding<V>>(Adding<V>, const WindowGrid&, Duration);  \
  linkage template std::unique_ptr<SlicedResults<K, V>> summed_results<K, V>();                                                \
  linkage template std::unique_ptr<Operator> summed_sessions<K, V>(std::unique_ptr<SummandReader<K, V>>, Duration, Duration);
#define WEIR_USUAL_WINDOWS(linkage, K)   \
  WEIR_WINDOWS(linkage, K, std::int64_t) \
  WEIR_WINDOWS(linkage, K, double)       \
  WEIR_WINDOWS(linkage, K, MeanAccumulator)
// NOLINTEND(bugprone-macro-parentheses)

WEIR_USUAL_WINDOWS(extern, std::string)
WEIR_USUAL_WINDOWS(extern, std::int64_t)
WEIR_USUAL_WINDOWS(extern, std::int32_t)

}  // namespace weir

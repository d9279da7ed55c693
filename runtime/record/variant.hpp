// Events of several kinds often share a stream. A struct with an optional for each kind has room for all of them at once; a std::variant
// only for the largest. It becomes a record when its alternatives have names:
//
//   using Event = std::variant<std::monostate, Person, Auction, Bid>;
//   WEIR_VARIANT(Event, person, auction, bid);
//
// In state, keys and formats it is that struct of optionals, so a job may change from one to the other.
// std::monostate comes first, and stands for none of them. A value with two is refused: in JSON as a bad row, elsewhere as a failure.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <variant>

#include <weir/base/result.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

namespace detail {
template <class... A>
std::tuple<std::optional<A>...> optionals_for(const std::variant<std::monostate, A...>*);

template <class T>
concept BeginsWithMonostate = requires(const T* value) { detail::optionals_for(value); };
}  // namespace detail

/// What the library's templates know of a NamedVariant. Alternatives count from 0, without the std::monostate.
template <class T>
struct Alternatives {
  using Optionals = decltype(detail::optionals_for(static_cast<const T*>(nullptr)));
  template <std::size_t I>
  using Type = typename std::tuple_element_t<I, Optionals>::value_type;
  static constexpr std::size_t kCount = std::tuple_size_v<Optionals>;
  static constexpr auto kNames = weir_alternatives(static_cast<const T*>(nullptr));
  static constexpr std::string_view kTypeName = weir_variant_name(static_cast<const T*>(nullptr));

  /// Calls `visit(std::integral_constant)` with the number of each.
  template <class Visit>
  static constexpr void for_each(Visit visit) {
    [&]<std::size_t... I>(std::index_sequence<I...>) {
      (visit(std::integral_constant<std::size_t, I>()), ...);
    }(std::make_index_sequence<kCount>());
  }

  /// Calls `visit` with what the variant holds, if it holds anything.
  template <class Value, class Visit>
  static void visit(Value& value, Visit visit) {
    for_each([&](auto i) {
      if (auto* held = std::get_if<i + 1>(&value)) visit(*held);
    });
  }

  /// A copy that hashes and compares as the struct of optionals does.
  static Optionals optionals(const T& value) {
    Optionals all;
    for_each([&](auto i) {
      if (const auto* held = std::get_if<i + 1>(&value)) std::get<i>(all).emplace(*held);
    });
    return all;
  }

  /// Makes alternative I by default, for a reader to fill. Throws PermanentFailure if another one has been read already.
  template <std::size_t I>
  static Type<I>& choose(T& value) {
    if (value.index() != 0 && value.index() != I + 1) [[unlikely]]
      refuse(kNames.at(value.index() - 1), kNames[I]);
    return value.template emplace<I + 1>();
  }

  static void add_parts(ValueType& type) {
    for_each([&](auto i) { detail::add_part(type, {kNames[i], 0, &optional_type<i>()}); });
  }

 private:
  [[noreturn, gnu::noinline]] static void refuse(std::string_view first, std::string_view second) {
    throw PermanentFailure("the variant " + std::string(kTypeName) + " holds one alternative at most, but both '" + std::string(first) +
                           "' and '" + std::string(second) + "' have a value");
  }

  /// The whole variant, seen as an optional of alternative I.
  template <std::size_t I>
  struct AsOptional {
    static void clear(const ValueType&, void* whole) {
      if (T& value = *static_cast<T*>(whole); value.index() == I + 1) value.template emplace<0>();
    }
    static void* extend(void* whole, std::size_t) { return &choose<I>(*static_cast<T*>(whole)); }
    static bool add(const ValueType& type, void* whole, void* context, ValueType::Fill fill) {
      if (fill(context, extend(whole, 1))) return true;
      clear(type, whole);
      return false;
    }
    static void visit(const ValueType&, const void* whole, void* context, ValueType::Visit visit) {
      if (const auto* held = std::get_if<I + 1>(static_cast<const T*>(whole))) visit(context, held);
    }
  };

  template <std::size_t I>
  static const ValueType& optional_type() {
    using Seen = AsOptional<I>;
    static const ValueType type{.kind = Kind::Optional,
                                .parts = {},
                                .element = &value_type<Type<I>>(),
                                .elements = {.clear = Seen::clear, .add = Seen::add, .visit = Seen::visit, .extend = Seen::extend}};
    return type;
  }
};

template <NamedVariant T>
  requires(detail::is_record<T>())
struct Codec<T> {
  using All = Alternatives<T>;
  template <std::size_t I>
  using Optional = Codec<std::tuple_element_t<I, typename All::Optionals>>;
  static constexpr std::size_t columns = Codec<typename All::Optionals>::columns;

  static Schema schema() {
    return []<std::size_t... I>(std::index_sequence<I...>) {
      return make_schema(Kind::Record, All::kTypeName, {SchemaPart{All::kNames[I], Optional<I>::schema}...});
    }(std::make_index_sequence<All::kCount>());
  }
  static void write(Columns& block, std::size_t at, const T& value) {
    All::for_each([&](auto i) {
      const auto* held = std::get_if<i + 1>(&value);
      block.columns[at].data.append(static_cast<std::uint8_t>(held != nullptr));
      if (held != nullptr) Codec<typename All::template Type<i>>::write(block, at + 1, *held);
      at += Optional<i>::columns;
    });
  }
  static void read(Cursors& in, std::size_t at, T& value) {
    bool is_stored = false;
    All::for_each([&](auto i) {
      const std::size_t presence = std::exchange(at, at + Optional<i>::columns);
      if (in.absent(presence)) return;
      if (!std::exchange(is_stored, true)) value.template emplace<0>();
      if (in.always_present(presence) || in.next<std::uint8_t>(presence, Kind::Optional) != 0)
        Codec<typename All::template Type<i>>::read(in, presence + 1, All::template choose<i>(value));
    });
  }
};

namespace detail {

/// Whether they differ from each other, and none has quotes or other characters that formats would have to escape.
constexpr bool are_plain_names(std::span<const std::string_view> names) {
  return std::ranges::all_of(names, [names](std::string_view name) {
    return !name.empty() && name.find_first_of("\"'\\ ") == std::string_view::npos && std::ranges::count(names, name) == 1;
  });
}

/// Reports one mistake at most, so that the compiler does not go on to those that follow from it.
template <class T>
constexpr bool require_variant() {
  constexpr bool is_variant = BeginsWithMonostate<T>;
  constexpr bool is_named = NamedVariant<T>;
  static_assert(is_variant, "WEIR_VARIANT: the type must be a std::variant that begins with std::monostate, or derive from one");
  static_assert(!is_variant || is_named,
                "WEIR_VARIANT must be in the namespace of an alternative; otherwise derive a struct from the variant, and name that");
  if constexpr (is_variant && is_named) {
    using All = Alternatives<T>;
    static_assert(All::kNames.size() == All::kCount, "WEIR_VARIANT: give a name to each alternative but std::monostate");
    static_assert(are_plain_names(All::kNames), "WEIR_VARIANT: give names that differ from each other, without quotes");
    All::for_each([](auto i) { static_assert(RequireRecord<typename All::template Type<i>>::value || true); });
  }
  return true;
}

}  // namespace detail

}  // namespace weir

/// Names the alternatives of a variant, in their order and without the std::monostate. At namespace scope, beside the type.
#define WEIR_VARIANT(Type, ...)                                                                                      \
  constexpr auto weir_alternatives(const Type*) { return ::std::array{WEIR_EXPAND(WEIR_NAMES(Type, __VA_ARGS__))}; } \
  constexpr ::std::string_view weir_variant_name(const Type*) { return #Type; }                                      \
  static_assert(::weir::detail::require_variant<Type>())

// A member that WEIR_RECORD does not list loses its value whenever the record is serialized, which a test in one process may never do.
// C++ cannot list the members of a struct, but it can tell that there are more than the listed ones:
//
// - An aggregate accepts one initializer for each base class and member. If it accepts one more than are listed, a member is missing.
// - Any other class is missing a member if it is larger than its listed members can be with padding. A small member can go unnoticed.
//
// In this file, F is a Field of record.hpp.
#pragma once

#include <cstddef>
#include <new>
#include <tuple>
#include <type_traits>
#include <utility>

namespace weir::detail {

/// Initializes a member of any type. With `const&&`, it never ties with a constructor template that takes a reference.
struct AnyMember {
  template <class Member>
  operator Member() const&& {
    __builtin_unreachable();
  }
};

/// Initializes a base class of T that is empty or has a listed member.
template <class T, class... F>
struct ListedBase {
  template <class Base>
    requires(std::is_base_of_v<Base, T> && !std::is_same_v<Base, T> &&
             (std::is_empty_v<Base> || ... || std::is_base_of_v<typename F::owner, Base>))
  operator Base() const {
    __builtin_unreachable();
  }
};

template <class Initializer, std::size_t>
using RepeatedInitializer = Initializer;

template <class T, class Initializer, std::size_t... I>
constexpr bool accepts_initializers(std::index_sequence<I...>) {
  return requires { T{RepeatedInitializer<Initializer, I>()...}; };
}

template <class T, class Base, std::size_t Count = 0>
constexpr std::size_t listed_base_count() {
  if constexpr (accepts_initializers<T, Base>(std::make_index_sequence<Count + 1>())) return listed_base_count<T, Base, Count + 1>();
  else return Count;
}

/// A built-in array takes one initializer for each element.
template <class Member>
constexpr std::size_t initializer_count() {
  if constexpr (std::is_array_v<Member>) return std::extent_v<Member> * initializer_count<std::remove_extent_t<Member>>();
  else return 1;
}

/// The size of the listed members of T and its bases, each rounded up to a multiple of the alignment.
template <class T, class... F>
constexpr std::size_t listed_bytes([[maybe_unused]] std::size_t alignment) {
  return (0 + ... + (std::is_base_of_v<typename F::owner, T> ? (sizeof(typename F::type) + alignment - 1) / alignment * alignment : 0));
}

/// T is the record or one of its base classes.
template <class T, class... F>
constexpr bool declares_unlisted_member() {
  if constexpr (std::is_empty_v<T> || sizeof(T) == listed_bytes<T, F...>(1)) {
    return false;
  } else if constexpr (std::is_aggregate_v<T>) {
    constexpr std::size_t members = (0 + ... + (std::is_same_v<typename F::owner, T> ? initializer_count<typename F::type>() : 0));
    if constexpr (!accepts_initializers<T, AnyMember>(std::make_index_sequence<members + 1>())) return false;
    else return accepts_initializers<T, AnyMember>(std::make_index_sequence<listed_base_count<T, ListedBase<T, F...>>() + members + 1>());
  } else {
    return !std::is_polymorphic_v<T> && sizeof(T) > listed_bytes<T, F...>(std::has_unique_object_representations_v<T> ? 1 : alignof(T));
  }
}

template <class T, class... F, class... Transient>
constexpr bool has_unlisted_member(const std::tuple<F...>*, const std::tuple<Transient...>*) {
  return (declares_unlisted_member<T, F..., Transient...>() || ... || declares_unlisted_member<typename F::owner, F..., Transient...>());
}

template <class T>
constexpr bool has_unlisted_member() {
  constexpr const T* record = nullptr;
  constexpr const decltype(weir_fields(record))* fields = nullptr;
  if constexpr (requires { weir_transient_members(record); }) {
    using Transient = decltype(weir_transient_members(record));
    if constexpr (std::tuple_size_v<Transient> == 0) return false;
    else return has_unlisted_member<T>(fields, static_cast<const Transient*>(nullptr));
  } else {
    return has_unlisted_member<T>(fields, static_cast<const std::tuple<>*>(nullptr));
  }
}

/// Deprecation is the only warning that portable code can raise on a condition. GCC suppresses it if the last token that it has read
/// comes from a system header. WEIR_RECORD therefore converts this in `new (check) Type`, which ends with a token of the user's.
template <class T, bool HasUnlistedMember = has_unlisted_member<T>()>
struct MembersOf {
  operator void*() const { return nullptr; }
};
template <class T>
struct MembersOf<T, true> {
  [[deprecated(
      "this struct has a member that WEIR_RECORD does not list, and that loses its value in state and between processes; list it, "
      "or write WEIR_TRANSIENT(Type, member) before WEIR_RECORD")]]
  operator T*() const {
    return nullptr;
  }  // Clang's message has only the function's name, so that must contain T
};

}  // namespace weir::detail

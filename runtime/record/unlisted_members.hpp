// A member that WEIR_RECORD does not list loses its value whenever the record is serialized, which a test in one process may never do.
// C++ cannot list the members of a struct, but it can tell that there are more than the listed ones:
//
// - An aggregate accepts one initializer for each base class and member. If it accepts one more than are listed, a member is missing.
// - Any other class is missing a member if its listed members leave a gap that their alignment does not explain. A member that fits into
//   the padding before another one goes unnoticed, because it changes neither an offset nor a size.
//
// In this file, F is a Field of record.hpp.
#pragma once

#include <array>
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

/// Gives the members of T addresses at compile time, without constructing it. `next` reuses T's tail padding unless T is plain old data.
template <class T>
union MemberAddresses {
  struct Followed {
    [[no_unique_address]] T record;
    char next;
  };

  constexpr MemberAddresses() : bytes{} {}
  constexpr ~MemberAddresses() {}

  constexpr std::size_t offset_of(const void* address) const {
    std::size_t offset = 0;
    while (offset < sizeof(T) && address != &bytes[offset]) ++offset;
    return offset;
  }

  char bytes[sizeof(Followed)];
  Followed followed;
};

/// Numbers the classes that declare the fields, from 1. A class without fields gets the next number after theirs.
template <class Owner, class... F>
constexpr std::size_t owner_number() {
  std::size_t number = 1;
  for (const bool is_same : {std::is_same_v<Owner, typename F::owner>..., true}) {
    if (is_same) break;
    ++number;
  }
  return number;
}

struct MemberPlace {
  std::size_t offset;
  std::size_t size;
  std::size_t alignment;
  std::size_t owner;  // see owner_number()
};

constexpr std::size_t padded_to(std::size_t alignment, std::size_t bytes) { return (bytes + alignment - 1) / alignment * alignment; }

template <class T, class... F>
constexpr bool has_unexplained_gap(const F&... fields) {
  const MemberAddresses<T> addresses;
  const std::array<MemberPlace, sizeof...(F)> places{
      MemberPlace{addresses.offset_of(__builtin_addressof(addresses.followed.record.*fields.member)), sizeof(typename F::type),
                  alignof(typename F::type), owner_number<typename F::owner, F...>()}...};
  constexpr std::size_t table_pointer = std::is_polymorphic_v<T> ? sizeof(void*) : 0;
  MemberPlace last{0, 0, 1, 0};
  for (std::size_t offset = 0; offset < sizeof(T); ++offset) {
    for (const MemberPlace& place : places) {
      if (place.offset != offset) continue;
      const std::size_t end = last.offset + last.size;
      if (offset > padded_to(place.alignment, place.owner == last.owner ? end : padded_to(alignof(T), end) + table_pointer)) return true;
      if (offset + place.size > end) last = place;
    }
  }
  const std::size_t end = last.owner != 0 ? last.offset + last.size : table_pointer;
  const std::size_t next = addresses.offset_of(&addresses.followed.next);
  const bool reuses_padding = next < sizeof(T) || !std::is_trivially_default_constructible_v<T>;
  return next > (reuses_padding && last.owner == owner_number<T, F...>() ? end : padded_to(alignof(T), end));
}

/// Offsets are searched byte by byte, which would slow the compiler down for larger classes.
inline constexpr std::size_t kMaxSearchedBytes = 1024;

template <class Base, class T>
concept PlainBaseOf = requires(Base* base) { static_cast<T*>(base); };

/// False for aggregates, whose check is exact, for classes that cannot be a member, for members of virtual or private bases, and for gaps
/// that `alignas` may explain.
template <class T, class... F>
concept CheckedByOffsets =
    !(std::is_aggregate_v<T> && ... && std::is_aggregate_v<typename F::owner>) && sizeof(T) <= kMaxSearchedBytes && !std::is_empty_v<T> &&
    !std::is_abstract_v<T> && std::is_destructible_v<T> && (PlainBaseOf<typename F::owner, T> && ...) &&
    ((alignof(T) <= alignof(void*)) || ... || (alignof(T) == alignof(typename F::type)));

template <class T, class... F>
constexpr bool omits_member(const F&... fields) {
  if ((declares_unlisted_member<T, F...>() || ... || declares_unlisted_member<typename F::owner, F...>())) return true;
  if constexpr (CheckedByOffsets<T, F...>) return has_unexplained_gap<T>(fields...);
  else return false;
}

template <class T>
constexpr bool has_unlisted_member() {
  constexpr const T* record = nullptr;
  const auto omits = [](const auto&... fields) { return omits_member<T>(fields...); };
  if constexpr (requires { weir_transient_members(record); }) {
    constexpr auto transient = weir_transient_members(record);
    if constexpr (std::tuple_size_v<decltype(transient)> == 0) return false;
    else return std::apply(omits, std::tuple_cat(weir_fields(record), transient));
  } else {
    return std::apply(omits, weir_fields(record));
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

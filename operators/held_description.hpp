// Holds the description of a source or sink in its operator factory, which every task copies. The copy constructor of a description with a
// Notation (connectors/notation.hpp) is large, and every job would have to compile it, so such descriptions are shared and immutable. Other
// descriptions are copied. A value.
#pragma once

#include <concepts>
#include <memory>
#include <utility>

namespace weir {

struct Notation;

namespace detail {

/// Takes ownership of `object`.
std::shared_ptr<const void> share_description(const void* object, void (*destroy)(const void*));

template <class S>
class HeldDescription {
 public:
  explicit HeldDescription(S&& description) : description_(std::move(description)) {}
  const S& get() const { return description_; }

 private:
  S description_;
};

template <class S>
  requires std::same_as<decltype(S::notation), Notation>
class HeldDescription<S> {
 public:
  explicit HeldDescription(S&& description)
      : description_(share_description(new S(std::move(description)), [](const void* held) { delete static_cast<const S*>(held); })) {}
  const S& get() const { return *static_cast<const S*>(description_.get()); }

 private:
  std::shared_ptr<const void> description_;  // shared with copies of this object
};

}  // namespace detail
}  // namespace weir

// The description of a source or a sink, as the factory of its operator holds it. Every task copies that factory. The code that copies a
// description with a notation (connectors/notation.hpp) is long, and every job would compile it; so the copies share such a description,
// which nothing changes. Others are copied. A value.
#pragma once

#include <concepts>
#include <memory>
#include <utility>

namespace weir {

struct Notation;

namespace detail {

/// Takes `object` over.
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
  std::shared_ptr<const void> description_;  // with its copies
};

}  // namespace detail
}  // namespace weir

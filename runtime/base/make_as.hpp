// Each type of std::unique_ptr takes g++ about 10 ms to instantiate. Templates that every job compiles therefore construct an object
// directly into a pointer to its interface.
#pragma once

#include <memory>
#include <type_traits>
#include <utility>

namespace weir {

/// As std::make_unique<Made>, but without a std::unique_ptr<Made>.
template <class Interface, class Made, class... Arguments>
std::unique_ptr<Interface> make_as(Arguments&&... arguments) {
  static_assert(std::has_virtual_destructor_v<Interface>);
  return std::unique_ptr<Interface>(new Made(std::forward<Arguments>(arguments)...));
}

}  // namespace weir

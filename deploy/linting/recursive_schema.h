// Read before each file that clang-tidy checks. A Schema has a vector of pairs that contain a Schema. To declare the constructor of such a
// pair, libstdc++ tests this trait, for which Clang instantiates the vector's destructor while the pair is still incomplete.
#include <type_traits>

namespace weir {
struct Schema;
}  // namespace weir

template <>
struct std::__is_implicitly_default_constructible<weir::Schema> : std::true_type {};

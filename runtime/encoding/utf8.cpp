// is_utf8() of text_scan.hpp. It has a file of its own, since simdjson's header takes long to compile.
#include <simdjson.h>

#include <weir/connectors/text_scan.hpp>

namespace weir {

bool is_utf8(std::string_view text) {
  constexpr std::size_t kShortBytes = 32;  // up to which a look for plain ASCII costs less than the call
  return (text.size() <= kShortBytes && is_ascii(text)) || simdjson::validate_utf8(text.data(), text.size());
}

}  // namespace weir

// Staged rows are bytes. A sink whose rows have parts, such as key, value and headers, strings them together like this:
//
//   field  := length:u32 byte* | 0xffffffff      the latter is an absent field
//   number := i64                                both little-endian
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <weir/base/result.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

inline constexpr std::uint32_t kAbsentField = 0xffffffff;

/// Appends a field whose bytes `fill()` appends to `rows`.
template <class Fill>
void stage_field_by(std::string& rows, Fill fill) {
  const std::size_t at = rows.size();
  rows.append(sizeof kAbsentField, '\0');
  fill();
  const std::size_t bytes = rows.size() - at - sizeof kAbsentField;
  if (bytes >= kAbsentField) throw PermanentFailure("a record of 4 GiB or more cannot be written");
  store(&rows[at], static_cast<std::uint32_t>(bytes));
}

inline void stage_field(std::string& rows, std::optional<std::string_view> field) {
  if (field) stage_field_by(rows, [&] { rows += *field; });
  else rows.append(sizeof kAbsentField, '\xff');
}

inline void stage_number(std::string& rows, std::int64_t number) { rows.append(reinterpret_cast<const char*>(&number), sizeof number); }

/// Reads fields and numbers in the order in which they were staged. Borrows the rows.
class StagedFields {
 public:
  explicit StagedFields(std::string_view rows) : rest_(rows) {}

  bool empty() const { return rest_.empty(); }
  std::size_t bytes_left() const { return rest_.size(); }
  std::int64_t number() { return load<std::int64_t>(take(sizeof(std::int64_t)).data()); }
  std::optional<std::string_view> optional_field() {
    const auto bytes = load<std::uint32_t>(take(sizeof kAbsentField).data());
    return bytes == kAbsentField ? std::nullopt : std::optional(take(bytes));
  }
  std::string_view field() { return optional_field().value_or(""); }

 private:
  std::string_view take(std::size_t bytes) {
    if (bytes > rest_.size()) throw PermanentFailure("the checkpoint has rows of another kind of sink; give this sink another name");
    const std::string_view taken = rest_.substr(0, bytes);
    rest_.remove_prefix(bytes);
    return taken;
  }

  std::string_view rest_;
};

}  // namespace weir

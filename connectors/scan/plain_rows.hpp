// Writes the records of a batch as rows of JSON or CSV by a plan: what stands before each field is put together once, and fields in their
// plain forms (plain_fields.hpp) are written without a call.
#pragma once

#include <string>
#include <vector>

#include <weir/connectors/format.hpp>
#include <weir/connectors/plain_fields.hpp>

namespace weir {

class PlainRows {
 public:
  /// How a text without special characters is written.
  struct Texts {
    char special;        // beside quotes and what is not printable ASCII
    std::size_t quotes;  // on each side: 0 or 1
  };

  void add(const ValuePart& part, const std::string& before) {
    Field& field = fields_.emplace_back(Field{.part = part, .before = before, .before_bytes = before.size()});
    field.before.resize(std::max(before.size(), kBeforeBytes));
  }

  /// `general(out, type, value)` appends any other value, and `ending` has two bytes at most.
  template <class General>
  void append(std::string& out, RecordRun records, Texts texts, std::string_view ending, General general) const {
    TextCursor cursor(out);
    for (std::size_t i = 0; i < records.count; ++i) {
      const std::byte* const record = static_cast<const std::byte*>(records.first) + i * records.stride;
      for (const Field& field : fields_) {
        if (field.before_bytes > kBeforeBytes) cursor.append(field.before);
        char* to = cursor.room();
        std::memcpy(to, field.before.data(), kBeforeBytes);
        to += field.before_bytes > kBeforeBytes ? 0 : field.before_bytes;
        const char* const end = write_plain(to, *field.part.type, field.part.of(record), texts);
        cursor.end_at(end != nullptr ? end : to);
        if (end == nullptr) general(cursor.flushed(), *field.part.type, field.part.of(record));
      }
      cursor.end_at(TextCursor::copy_short(ending, cursor.room()));
    }
    cursor.flushed();
  }

 private:
  static constexpr std::size_t kBeforeBytes = 32;  // that are copied at once

  struct Field {
    ValuePart part;
    std::string before;  // and padding
    std::size_t before_bytes;
  };

  [[gnu::always_inline]] static char* write_plain(char* to, const ValueType& type, const void* value, Texts texts) {
    if (type.kind != Kind::Text) return write_plain_number(to, type, value);
    *to = '"';
    char* const end = write_plain_text(to + texts.quotes, type, value, texts.special);
    if (end == nullptr) return nullptr;
    *end = '"';
    return end + texts.quotes;
  }

  std::vector<Field> fields_;
};

}  // namespace weir

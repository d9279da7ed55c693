#include <algorithm>
#include <array>
#include <climits>
#include <cstring>
#include <utility>

#include <weir/tables/csv_dialect.hpp>
#include <weir/tables/inside_text.hpp>

namespace weir::rows {
namespace {

/// Quotes as Flink does: every text that is long, or that has a character which is not above all that mean something.
class CsvEncoder final : public RowEncoder {
 public:
  CsvEncoder(const Fields& fields, CsvDialect dialect)
      : dialect_(std::move(dialect)),
        null_(dialect_.null_literal.value_or("")),
        last_unsafe_(static_cast<unsigned char>(std::max({dialect_.delimiter, dialect_.quote.value_or('\0'), '\r'}))) {
    for (const Field& field : fields) {
      Part& part = parts_.emplace_back(part_for(field.type));
      for (const Field& inner : field.type.fields) part.parts.push_back(part_for(inner.type));
    }
  }

  void bind(const Vectors& columns) override { columns_ = &columns; }

  void append(RowBytes& out, std::size_t row, Sign /*sign*/) override {
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      if (i > 0) out.append(dialect_.delimiter);
      const Vector& vector = *(*columns_)[i];
      Part& part = parts_[i];
      if (vector.is_null(row)) out.append(null_);
      else if (part.is_bare) out.end_at(part.writer.write(out.room(FieldWriter::kRoom), vector, row));
      else if (part.id != TypeId::VarChar || !append_short(out, vector.values<Text>()[row]))
        append_text(out, part.parts.empty() ? part.writer.text_of(vector, row) : elements_of(part, vector, row));
    }
  }

 private:
  static constexpr std::size_t kMostUnquoted = 24;  // characters

  struct Part {
    TypeId id;
    bool is_bare;  // never in quotes
    FieldWriter writer;
    std::vector<Part> parts = {};
  };

  Part part_for(const DataType& type) const {
    const bool is_bare = type.is_number() || type.is_interval() || type.id == TypeId::Boolean;
    return {type.id, is_bare, FieldWriter(type, dialect_.times, dialect_.decimals)};
  }

  std::string_view elements_of(Part& part, const Vector& vector, std::size_t row) {
    const bool is_array = part.id == TypeId::Array;
    elements_.clear();
    for (std::size_t i = 0, count = is_array ? vector.end_of(row) - vector.begin_of(row) : part.parts.size(); i < count; ++i) {
      const Vector& child = vector.child(is_array ? 0 : i);
      const std::size_t its_row = is_array ? vector.begin_of(row) + i : row;
      if (i > 0) elements_ += dialect_.between_elements;
      elements_ += child.is_null(its_row) ? std::string_view(null_) : part.parts[is_array ? 0 : i].writer.text_of(child, its_row);
    }
    return elements_;
  }

  /// False unless the text is short, ASCII, and needs no quotes.
  bool append_short(RowBytes& out, const Text& text) const {
    const auto last_unsafe = static_cast<signed char>(std::min<int>(last_unsafe_, SCHAR_MAX));
    const auto escape = static_cast<signed char>(dialect_.escape.value_or('\\'));
    char* const to = out.room(sizeof(Text));
    if (!copy_inside_text(text, to, [=](auto bytes) { return (bytes <= last_unsafe) | (bytes == escape); })) return false;
    out.end_at(to + text.size());
    return true;
  }

  bool needs_quotes(std::string_view text) const {
    if (text.size() > kMostUnquoted && is_long(text)) return true;
    const char escape = dialect_.escape.value_or('\\');
    return std::ranges::any_of(text, [&](char c) { return static_cast<unsigned char>(c) <= last_unsafe_ || c == escape; });
  }

  /// For a text with more bytes than kMostUnquoted: whether it has more characters, as Java counts them.
  static bool is_long(std::string_view text) {
    std::array<std::uint64_t, kMostUnquoted / 8> words;
    std::memcpy(words.data(), text.data(), sizeof words);
    if (((words[0] | words[1] | words[2]) & 0x8080808080808080) == 0) return true;
    std::size_t characters = 0;
    for (const char c : text) characters += std::size_t{(c & 0xc0) != 0x80} + std::size_t{(c & 0xf0) == 0xf0};
    return characters > kMostUnquoted;
  }

  void append_text(RowBytes& out, std::string_view text) const {
    if (!dialect_.quote || !needs_quotes(text)) return out.append(text);
    const char quote = *dialect_.quote;
    const char escape = dialect_.escape.value_or(quote);
    char* to = out.room(2 * text.size() + 2);
    *to++ = quote;
    if (escape == quote && text.find(quote) == std::string_view::npos) {
      to = std::copy(text.begin(), text.end(), to);
    } else {
      for (const char c : text) to = std::fill_n(to, c == quote || c == escape ? 2 : 1, c);
    }
    *to++ = quote;
    out.end_at(to);
  }

  const CsvDialect dialect_;
  const std::string null_;
  const unsigned char last_unsafe_;
  std::vector<Part> parts_;
  const Vectors* columns_ = nullptr;
  std::string elements_;
};

}  // namespace

std::unique_ptr<RowEncoder> csv_encoder(const Fields& fields, const CsvDialect& dialect) {
  return std::make_unique<CsvEncoder>(fields, dialect);
}

}  // namespace weir::rows

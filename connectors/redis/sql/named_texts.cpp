#include <weir/redis_tables/named_texts.hpp>

#include <map>
#include <utility>

#include <weir/connectors/staged_fields.hpp>
#include <weir/encoding/text_scan.hpp>
#include <weir/tables/field_reader.hpp>

namespace weir::rows {
namespace {

/// Clients write a missing value as an empty field, which for all other types is therefore NULL.
bool has_empty_value(const FieldReader& reader) {
  return reader.fast_path() == FieldReader::FastPath::Text || reader.column().type().id == TypeId::Bytes;
}

/// Passes over the names that the table lacks.
class NamedTextsDecoder final : public RowDecoder {
 public:
  NamedTextsDecoder(std::string place, const FormatReading& reading, TimeStandard times)
      : place_(std::move(place)), columns_(reading.fields, reading.columns) {
    for (std::size_t i = 0; i < reading.fields.size(); ++i) {
      if (ReadColumn* const column = columns_.root().part(i))
        readers_.try_emplace(reading.fields[i].name, *column, FieldReader::Dialect::Csv, times);
    }
  }

  std::optional<FormatError> decode(const Row& row) override {
    const std::size_t index = columns_.begin_row();
    for (StagedFields words(row.text); !words.empty();) {
      const auto found = readers_.find(words.field());
      const std::string_view text = words.field();
      if (found == readers_.end() || (text.empty() && !has_empty_value(found->second))) continue;
      const bool is_text = is_utf8(text);
      if (is_text && found->second.read(text, index)) continue;
      columns_.drop_rows(columns_.size());
      const std::string complaint =
          is_text ? found->second.complaint(text, "'fields.timestamp-format.standard'") : "the value is not UTF-8";
      return format_error(place_, row, 0, found->first + ": " + complaint);
    }
    columns_.keep_row();
    return std::nullopt;
  }
  std::size_t size() const override { return columns_.size(); }
  DecodedRows take() override { return {size(), columns_.take()}; }

 private:
  const std::string place_;
  ReadColumns columns_;
  std::map<std::string, FieldReader, std::less<>> readers_;
};

class NamedTextsEncoder final : public RowEncoder {
 public:
  NamedTextsEncoder(const Fields& fields, TimeStandard times) : fields_(fields) {
    for (const Field& field : fields) writers_.emplace_back(field.type, times, DecimalStyle::Plain);
  }

  void bind(const Vectors& columns) override { columns_ = &columns; }
  void append(RowBytes& out, std::size_t row, Sign /*sign*/) override {
    words_.clear();
    for (std::size_t i = 0; i < fields_.size(); ++i) {
      const Vector& column = *(*columns_)[i];
      if (column.is_null(row)) continue;
      stage_field(words_, fields_[i].name);
      stage_field(words_, writers_[i].text_of(column, row));
    }
    out.append(words_);
  }

 private:
  const Fields fields_;
  std::vector<FieldWriter> writers_;
  const Vectors* columns_ = nullptr;
  std::string words_;
};

class NamedTextsFormat final : public TableFormat {
 public:
  explicit NamedTextsFormat(const TableOptions& options)
      : times_(static_cast<TimeStandard>(*options.choice("fields.timestamp-format.standard"))),
        bad_rows_(options.enabled("fields.ignore-parse-errors") ? BadRows::Skip : BadRows::Fail) {}

  Facts facts() const override { return {.extension = {}, .bad_rows = bad_rows_}; }
  std::unique_ptr<RowDecoder> decoder(std::string place, const FormatReading& reading) const override {
    return std::make_unique<NamedTextsDecoder>(std::move(place), reading, times_);
  }
  std::unique_ptr<RowEncoder> encoder(const Fields& fields) const override { return std::make_unique<NamedTextsEncoder>(fields, times_); }

 private:
  TimeStandard times_;
  BadRows bad_rows_;
};

}  // namespace

TableFormatPtr named_texts_format(const TableOptions& options, const Fields& fields) {
  for (const Field& field : fields) {
    if (field.type.is_nested())
      throw TableError({.column = field.name}, "a field in Redis cannot hold " + to_text(field.type.or_null()) + "; set 'format' = 'json'");
  }
  return std::make_shared<NamedTextsFormat>(options);
}

}  // namespace weir::rows

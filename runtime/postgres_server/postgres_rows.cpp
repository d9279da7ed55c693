#include <weir/shell/postgres_rows.hpp>

#include <utility>

#include <weir/rows/packed_rows.hpp>
#include <weir/sql/result_values.hpp>

namespace weir::shell {

std::string data_row(const PostgresRow& row) {
  std::string body = big_endian(std::ssize(row), 2);
  for (const std::optional<std::string>& value : row) append_value_field(body, value);
  return body;
}

PostgresRows::PostgresRows(rows::Fields fields, ValueStyle style, NextPage next_page)
    : fields_(std::move(fields)), style_(std::move(style)), next_page_(std::move(next_page)), row_(fields_.size()) {}

PostgresRows::PostgresRows(const std::vector<std::string>& names, const std::vector<PostgresRow>& texts) : row_(names.size()) {
  for (const std::string& name : names) fields_.push_back({name, rows::DataType::of(rows::TypeId::VarChar)});
  std::string packed;
  for (const PostgresRow& row : texts) {
    for (const std::optional<std::string>& text : row) {
      if (text) sql::ResultValues(packed, sql::ValueFormat::Packed).add_text(*text);
      else append_value_field(packed, text);
    }
  }
  next_page_ = [page = std::make_shared<const std::string>(std::move(packed))]() mutable { return Page{std::exchange(page, nullptr)}; };
}

bool PostgresRows::has_row() {
  while (unread_.empty() && next_page_) {
    columns_.clear();
    page_ = next_page_();
    if (page_.rows) unread_ = PostgresFields(*page_.rows);
    else next_page_ = nullptr;
  }
  return !unread_.empty();
}

const PostgresRow& PostgresRows::take(const PostgresFormats& formats) {
  if (columns_.empty()) columns_ = rows::vectors_for(fields_);
  for (std::size_t i = 0; i < fields_.size(); ++i) {
    const std::int64_t size = unread_.number(4);
    row_[i].reset();
    if (size < 0) continue;
    std::string_view packed = unread_.bytes(static_cast<std::size_t>(size));
    rows::unpack_value(packed, columns_[i]);
    row_[i].emplace();
  }
  // Encoding may fail, and the next row must still be found.
  for (std::size_t i = 0; i < fields_.size(); ++i) {
    if (row_[i]) row_[i] = style_.encode(rows::Datum::at(columns_[i], columns_[i].size() - 1), fields_[i].type, format_at(formats, i));
  }
  return row_;
}

}  // namespace weir::shell

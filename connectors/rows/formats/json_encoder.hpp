// Writes rows as the JSON objects that Flink writes, byte for byte but for the order of a MAP's entries. One thread.
#pragma once

#include <string>
#include <vector>

#include <weir/tables/json_rules.hpp>
#include <weir/tables/table_format.hpp>

namespace weir::rows {

/// In quotes, with escapes where JSON needs them.
std::string json_text_of(std::string_view text);

class JsonEncoder final : public RowEncoder {
 public:
  JsonEncoder(const Fields& fields, JsonRules rules);

  void bind(const Vectors& columns) override { columns_ = &columns; }
  void append(RowBytes& out, std::size_t row, Sign sign) override;

 private:
  struct Part {
    Part(const Field& field, const JsonRules& rules);

    std::string name;    // for messages
    std::string member;  // with quotes and colon
    TypeId id;
    FieldWriter writer;
    std::vector<Part> parts;
  };

  void append_object(RowBytes& out, std::vector<Part>& parts, const Vectors& fields, std::size_t row);
  void append_value(RowBytes& out, Part& part, const Vector& vector, std::size_t row);
  void append_list(RowBytes& out, Part& part, const Vector& vector, std::size_t row);

  const JsonRules rules_;
  std::vector<Part> parts_;
  const Vectors* columns_ = nullptr;
  std::string scratch_;
};

}  // namespace weir::rows

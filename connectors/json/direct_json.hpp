// Nearly all JSON rows are plain: numbers and texts without surprises, in objects like those of the rows before. DirectJson reads such
// rows straight into a record. The general reader in json_reading.hpp parses a row into nodes first, which takes several times as long.
//
// A row of a shape that was seen before is read by following that (fast_json_rows.hpp), any other member by member. Members mostly come in
// the order of the row before, so each is then found by one comparison.
//
// It gives up where the general reader would refuse a row, and at whatever is rare: repeated members, numbers of more than 19
// digits, a time in doubt. The caller then has the general reader read the row from its beginning. So the two agree on every
// row that both read, and messages come from one place. One thread.
#pragma once

#include <memory>

#include <weir/connectors/format.hpp>
#include <weir/connectors/instruction_set.hpp>
#include <weir/connectors/time_numbers.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

class FastJsonRows;

class DirectJson {
 public:
  explicit DirectJson(const ValueType& type, InstructionSet set = chosen_instruction_set());
  ~DirectJson();
  DirectJson(DirectJson&&) noexcept;
  DirectJson& operator=(DirectJson&&) noexcept;

  /// Adds the row's record to `records`, a container of type `type`. False: it gave up and added nothing.
  bool read(const Row& row, const ValueType& type, void* records, TimeNumbers& times);
  /// See RowParser::parse_usual_rows().
  ParsedRows read_lines(std::string_view text, std::size_t most, const ValueType& type, void* records, TimeNumbers& times);

 private:
  struct Place;
  class Reading;
  class Following;
  class Target;

  std::unique_ptr<Place> root_;
  std::unique_ptr<FastJsonRows> rows_;
};

}  // namespace weir

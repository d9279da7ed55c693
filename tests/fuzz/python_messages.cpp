// What comes from Python is read or refused. A function of the user's runs in that process, and may have damaged anything.
#include <doctest/doctest.h>

#include <random>

#include <weir/base/result.hpp>
#include <weir/rows/python_columns.hpp>

namespace python_messages_fuzz {

using namespace weir::rows;

constexpr std::size_t kRows = 3;

Fields all_kinds() {
  const DataType text = DataType::of(TypeId::VarChar);
  const DataType number = DataType::of(TypeId::BigInt);
  return {{"number", number}, {"text", text}, {"lists", DataType::array(DataType::row({{"text", text}, {"number", number}}))}};
}

std::string right_message() {
  const std::vector<std::int64_t> numbers{1, -2, 3};
  const std::vector<std::uint32_t> offsets{0, 1, 1, 3};
  const std::string nulls{0, 1, 0};
  MessageWriter message;
  message.add(nulls).add_entries<std::int64_t>(numbers);
  message.add("").add_entries<std::uint32_t>(offsets).add("abc");
  message.add(nulls).add_entries<std::uint32_t>(offsets).add("");
  message.add(nulls).add_entries<std::uint32_t>(offsets).add("def").add("").add_entries<std::int64_t>(numbers);
  return message.bytes();
}

/// Reads the columns and writes them again, which looks at every value.
std::string read_and_written(std::string bytes, std::size_t rows) {
  MessageReader reader(std::move(bytes));
  MessageWriter writer;
  write_columns(writer, read_columns(reader, all_kinds(), rows), all_kinds());
  return writer.bytes();
}

}  // namespace python_messages_fuzz

TEST_CASE("hostile columns from Python are read or refused") {
  using namespace python_messages_fuzz;
  const std::string right = right_message();
  REQUIRE(read_and_written(right, kRows) == right);
  std::size_t refused = 0;
  for (std::uint64_t seed = 1; seed <= 20'000; ++seed) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    std::string bytes = right;
    for (auto left = 1 + random() % 3; left > 0; --left)
      bytes[random() % bytes.size() / 4 * 4 + (random() % 4 == 0 ? 3 : 0)] = static_cast<char>(random() % 2 == 0 ? random() % 5 : random());
    if (seed % 16 == 0) bytes.resize(random() % bytes.size());
    const std::size_t rows = seed % 32 == 1 ? random() >> (33 + random() % 31) : kRows;
    try {
      const std::string written = read_and_written(bytes, rows);
      REQUIRE(read_and_written(written, rows) == written);
    } catch (const weir::Failure&) {
      ++refused;
    }
  }
  CHECK(refused > 5'000);
  CHECK(refused < 19'000);
}

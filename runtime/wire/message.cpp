#include <weir/wire/message.hpp>

#include <algorithm>
#include <cstring>
#include <numeric>

#include <weir/base/bytes.hpp>
#include <weir/record/enum_schema.hpp>
#include <weir/wire/legacy_layouts.hpp>

namespace weir::wire {

struct MessageFormat {
  Schema schema;
  std::string schema_text;
  std::vector<std::uint32_t> head;     // the position in the schema of each column of the head
  std::vector<std::uint32_t> tail;     // and of each other column
  std::vector<Binding> same_bindings;  // for a sender with the same schema
  std::vector<Binding> head_bindings;  // for a message without a tail
};

namespace {

constexpr std::size_t kTailHeaderColumns = 2;  // the schema and the positions

std::vector<std::uint32_t> numbers_in(const Column& column) {
  std::vector<std::uint32_t> numbers(column.data.size() / sizeof(std::uint32_t));
  if (!numbers.empty()) std::memcpy(numbers.data(), column.data.data(), numbers.size() * sizeof(std::uint32_t));
  return numbers;
}

/// Returns the positions below `count` that are not in `taken`, in ascending order.
std::vector<std::uint32_t> other_positions(const std::vector<std::uint32_t>& taken, std::size_t count) {
  std::vector<bool> is_taken(count);
  for (const std::uint32_t position : taken) {
    if (position >= count || is_taken[position]) throw Failure("the position of a column is invalid: " + std::to_string(position));
    is_taken[position] = true;
  }
  std::vector<std::uint32_t> others;
  for (std::uint32_t position = 0; position < count; ++position) {
    if (!is_taken[position]) others.push_back(position);
  }
  return others;
}

std::string pack_row(Columns row) {
  row.rows = 1;
  return std::string(as_text(pack(row).or_throw()));
}

Columns unpack_row(std::string_view bytes) {
  Columns row = unpack(as_span(bytes)).or_throw();
  if (row.rows != 1) throw Failure("expected one row, found " + std::to_string(row.rows));
  return row;
}

void expect_columns(const Columns& row, std::size_t count) {
  if (row.columns.size() != count)
    throw Failure("expected " + std::to_string(count) + " columns, found " + std::to_string(row.columns.size()));
}

/// pack() writes one Cap'n Proto segment, after a word whose second half is the segment's size in words.
std::size_t head_size(std::string_view message) {
  constexpr std::size_t kWordBytes = 8;
  if (message.size() < kWordBytes) return message.size();
  std::uint32_t words = 0;
  std::memcpy(&words, message.data() + sizeof words, sizeof words);
  return std::min(message.size(), (std::size_t{words} + 1) * kWordBytes);
}

/// Returns the columns of both blocks in the order of the sender's schema.
Columns merge_blocks(Columns head, Columns tail) {
  const std::vector<std::uint32_t> positions = numbers_in(tail.columns[1]);
  expect_columns(head, positions.size());
  Columns row(head.columns.size() + tail.columns.size() - kTailHeaderColumns);
  std::size_t next = kTailHeaderColumns;
  for (const std::uint32_t position : other_positions(positions, row.columns.size()))
    row.columns[position] = std::move(tail.columns[next++]);
  for (std::size_t i = 0; i < positions.size(); ++i) row.columns[positions[i]] = std::move(head.columns[i]);
  return row;
}

std::shared_ptr<const EnumConversion> with_unknown_as_zero(EnumConversion conversion) {
  for (auto& [stored, symbol] : conversion.symbols) symbol.number = symbol.number.value_or(0);
  return std::make_shared<const EnumConversion>(std::move(conversion));
}

std::vector<Binding> bind_to_sender(const Schema& ours, std::string_view schema_text, const Columns& row) {
  const Schema theirs = parse_schema(schema_text).or_throw();
  if (theirs.name != ours.name) throw Failure("the bytes are another message: " + theirs.name);
  expect_columns(row, column_count(theirs));
  std::vector<Binding> bindings = weir::bind(ours, theirs).or_throw();
  for (Binding& binding : bindings) {
    if (binding.conversion) binding.conversion = with_unknown_as_zero(*binding.conversion);
    if (binding.stored != Kind::List && binding.stored != Kind::Map) continue;
    // If the elements have no field in common with ours, no column would run out and stop a corrupt length.
    const std::vector<std::uint32_t> lengths = numbers_in(row.columns[static_cast<std::size_t>(binding.column)]);
    if (std::accumulate(lengths.begin(), lengths.end(), std::size_t{0}) > row.size_bytes())
      throw Failure("a list is longer than its message");
  }
  return bindings;
}

}  // namespace

const MessageFormat& make_format(Schema (*schema)()) {
  auto format = std::make_unique<MessageFormat>();
  format->schema = schema();
  format->schema_text = to_text(format->schema);
  const Schema head = legacy::protocol_5_schema(format->schema);
  const std::vector<Binding> sources = weir::bind(head, format->schema).or_throw();
  for (const Binding& source : sources) format->head.push_back(static_cast<std::uint32_t>(source.column));
  format->tail = other_positions(format->head, column_count(format->schema));
  format->same_bindings = weir::bind(format->schema, format->schema).or_throw();
  format->head_bindings = weir::bind(format->schema, head).or_throw();
  return *format.release();
}

std::string write_message(const MessageFormat& format, Columns row) {
  const auto with_columns = [&](Columns block, const std::vector<std::uint32_t>& positions) {
    block.columns.reserve(block.columns.size() + positions.size());
    for (const std::uint32_t position : positions) block.columns.push_back(std::move(row.columns[position]));
    return pack_row(std::move(block));
  };
  std::string bytes = with_columns(Columns(), format.head);
  if (format.tail.empty()) return bytes;
  Columns tail(kTailHeaderColumns);
  tail.columns[0].append_text(format.schema_text);
  for (const std::uint32_t position : format.head) tail.columns[1].data.append(position);
  bytes += with_columns(std::move(tail), format.tail);
  return bytes;
}

Result<void> read_message(const MessageFormat& format, const std::string& bytes, ReadMessage read, void* message) {
  try {
    const std::string_view head = std::string_view(bytes).substr(0, head_size(bytes));
    Columns row = unpack_row(head);
    std::vector<Binding> bindings;
    if (head.size() == bytes.size()) {
      expect_columns(row, format.head.size());
      bindings = format.head_bindings;
    } else {
      Columns tail = unpack_row(std::string_view(bytes).substr(head.size()));
      if (tail.columns.size() < kTailHeaderColumns) throw Failure("its schema is missing");
      const std::string schema(as_text(tail.columns[0].data.bytes()));
      row = merge_blocks(std::move(row), std::move(tail));
      bindings = schema == format.schema_text ? format.same_bindings : bind_to_sender(format.schema, schema, row);
    }
    Cursors in(row, std::move(bindings));
    read(in, message);
    return {};
  } catch (const Failure& failure) {
    return Error{format.schema.name + ": " + failure.what()};
  }
}

}  // namespace weir::wire

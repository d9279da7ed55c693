#include <weir/postgres/log_message.hpp>

#include <array>
#include <charconv>
#include <cstdio>

#include <weir/state/big_endian.hpp>

namespace weir::postgres {
namespace {

using MessageKind = LogMessage::Kind;

void require(bool holds) {
  if (!holds) throw Failure("PostgreSQL has sent a malformed replication message");
}

class Cursor {
 public:
  explicit Cursor(std::string_view bytes) : rest_(bytes) {}

  std::string_view take(std::size_t size) {
    require(size <= rest_.size());
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }
  char tag() { return take(1).front(); }
  std::uint64_t number(std::size_t size) {
    std::uint64_t value = 0;
    for (const char byte : take(size)) value = value << 8 | static_cast<unsigned char>(byte);
    return value;
  }
  std::uint32_t table() { return static_cast<std::uint32_t>(number(4)); }
  std::string name() {
    std::string text(take(rest_.find('\0')));
    take(1);
    return text;
  }

 private:
  std::string_view rest_;
};

Tuple read_old_row(Cursor& in) {
  Tuple tuple;
  for (auto columns = in.number(2); columns > 0; --columns) {
    const char tag = in.tag();
    require(tag == 'n' || tag == 't');
    tuple.push_back(tag == 't' ? std::optional<std::string>(in.take(in.number(4))) : std::nullopt);
  }
  return tuple;
}

LogMessage read_change(Cursor& in, MessageKind kind) {
  LogMessage message{.kind = kind, .tables = {in.table()}};
  char part = in.tag();
  if (kind != MessageKind::Insert && (part == 'O' || part == 'K')) {
    message.whole_before = part == 'O';
    message.before = read_old_row(in);
    if (kind == MessageKind::Delete) return message;
    part = in.tag();
  }
  require(kind != MessageKind::Delete && part == 'N');
  Tuple& after = message.after.emplace();
  for (auto columns = in.number(2); columns > 0; --columns) {
    const char tag = in.tag();
    require(tag == 'n' || tag == 't' || tag == 'u');
    const std::size_t index = after.size();
    std::optional<std::string>& value = after.emplace_back();
    if (tag == 't') value = in.take(in.number(4));
    if (tag == 'u' && message.before && index < message.before->size()) value = (*message.before)[index];
    if (tag == 'u' && !value) message.unchanged.push_back(index);
  }
  return message;
}

LogMessage read_columns(Cursor& in) {
  LogMessage message{.kind = MessageKind::Columns, .tables = {in.table()}};
  message.schema = in.name();
  message.name = in.name();
  message.full_identity = in.tag() == 'f';
  for (auto columns = in.number(2); columns > 0; --columns) {
    LoggedColumn& column = message.columns.emplace_back();
    column.identifies = (in.number(1) & 1) != 0;
    column.name = in.name();
    column.type = in.number(8);
  }
  return message;
}

LogMessage read_truncate(Cursor& in) {
  LogMessage message{MessageKind::Truncate};
  auto tables = in.number(4);
  for (in.take(1); tables > 0; --tables) message.tables.push_back(in.table());
  return message;
}

LogMessage read_place(Cursor& in, MessageKind kind) { return {.kind = kind, .lsn = in.number(8)}; }

LogMessage read_begin(Cursor& in) {
  constexpr std::int64_t kYear2000 = 946'684'800'000;  // milliseconds since 1970
  LogMessage message = read_place(in, MessageKind::Begin);
  message.committed = {kYear2000 + static_cast<std::int64_t>(in.number(8)) / 1'000};
  message.xid = static_cast<std::uint32_t>(in.number(4));
  return message;
}

}  // namespace

std::string lsn_text(Lsn lsn) {
  std::array<char, 20> text{};
  std::snprintf(text.data(), text.size(), "%X/%X", static_cast<unsigned>(lsn >> 32), static_cast<unsigned>(lsn));
  return text.data();
}

Lsn parse_lsn(std::string_view text) {
  const auto half = [](std::string_view digits) {
    std::uint32_t value = 0;
    require(std::from_chars(digits.data(), digits.data() + digits.size(), value, 16).ec == std::errc());
    return Lsn{value};
  };
  const auto slash = text.find('/');
  require(slash != std::string_view::npos);
  return half(text.substr(0, slash)) << 32 | half(text.substr(slash + 1));
}

LogMessage parse_log_message(std::string_view bytes) {
  Cursor in(bytes);
  const char envelope = in.tag();
  if (envelope == 'k') return read_place(in, MessageKind::Keepalive);
  require(envelope == 'w');
  in.take(24);
  switch (in.tag()) {
    case 'B': return read_begin(in);
    case 'C': in.take(9); return read_place(in, MessageKind::Commit);
    case 'R': return read_columns(in);
    case 'T': return read_truncate(in);
    case 'I': return read_change(in, MessageKind::Insert);
    case 'U': return read_change(in, MessageKind::Update);
    case 'D': return read_change(in, MessageKind::Delete);
    default: return {};
  }
}

std::string status_message(Lsn received, Lsn confirmed) {
  std::string message = "r";
  for (const std::uint64_t number : {received, confirmed, confirmed, std::uint64_t{0}}) append_big_endian(message, number);
  return message + '\1';
}

}  // namespace weir::postgres

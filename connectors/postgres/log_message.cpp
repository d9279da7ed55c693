#include <weir/postgres/log_message.hpp>

#include <array>
#include <charconv>
#include <cstdio>

namespace weir::postgres {
namespace {

using Kind = LogMessage::Kind;

void require(bool holds) {
  if (!holds) throw Failure("PostgreSQL has sent a malformed message about its log");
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

Tuple read_tuple(Cursor& in, const std::optional<Tuple>& old) {
  Tuple tuple;
  for (auto columns = in.number(2); columns > 0; --columns) {
    const char tag = in.tag();
    require(tag == 'n' || tag == 't' || (tag == 'u' && old && tuple.size() < old->size()));
    if (tag == 't') tuple.emplace_back(in.take(in.number(4)));
    else tuple.push_back(tag == 'u' && old ? (*old)[tuple.size()] : std::nullopt);
  }
  return tuple;
}

LogMessage read_change(Cursor& in, char verb) {
  LogMessage message;
  message.tables = {in.table()};
  message.kind = verb == 'I' || in.tag() == 'O' ? Kind::Change : Kind::PartialChange;
  if (message.kind == Kind::PartialChange) return message;
  if (verb != 'I') message.before = read_tuple(in, std::nullopt);
  if (verb == 'D') return message;
  require(in.tag() == 'N');
  message.after = read_tuple(in, message.before);
  return message;
}

LogMessage read_columns(Cursor& in) {
  LogMessage message;
  message.kind = Kind::Columns;
  message.tables = {in.table()};
  in.name();
  in.name();
  in.take(1);
  for (auto columns = in.number(2); columns > 0; --columns) {
    in.take(1);
    message.columns.push_back(in.name());
    in.take(8);
  }
  return message;
}

LogMessage read_truncate(Cursor& in) {
  LogMessage message;
  message.kind = Kind::Truncate;
  auto tables = in.number(4);
  for (in.take(1); tables > 0; --tables) message.tables.push_back(in.table());
  return message;
}

LogMessage read_place(Cursor& in, Kind kind) {
  LogMessage message;
  message.kind = kind;
  message.lsn = in.number(8);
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
  if (envelope == 'k') return read_place(in, Kind::Keepalive);
  require(envelope == 'w');
  in.take(24);
  switch (const char tag = in.tag()) {
    case 'B': return read_place(in, Kind::Begin);
    case 'C': in.take(9); return read_place(in, Kind::Commit);
    case 'R': return read_columns(in);
    case 'T': return read_truncate(in);
    case 'I':
    case 'U':
    case 'D': return read_change(in, tag);
    default: return {};
  }
}

std::string status_message(Lsn received, Lsn confirmed) {
  std::string message = "r";
  for (const std::uint64_t number : {received, confirmed, confirmed, std::uint64_t{0}}) {
    for (int shift = 56; shift >= 0; shift -= 8) message += static_cast<char>(number >> shift);
  }
  return message + '\1';
}

}  // namespace weir::postgres

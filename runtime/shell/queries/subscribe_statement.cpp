// The syntax of SUBSCRIBE, and its result as rows and as JSON.
#include <algorithm>
#include <cctype>

#include <weir/base/clock.hpp>
#include <weir/encoding/json_strings.hpp>
#include <weir/shell/postgres_channel.hpp>
#include <weir/shell/subscription.hpp>
#include <weir/sql/lexer.hpp>

namespace weir::shell {
namespace {

constexpr std::string_view kSubscribeWord = "SUBSCRIBE";
constexpr Duration kEventWait{200};          // between two looks at the client
constexpr Duration kEventHeartbeat{15'000};  // proxies close a connection that is silent for a minute

class SubscribeParser {
 public:
  explicit SubscribeParser(const std::string& statement) : text_("query", statement), tokens_(sql::tokens_of(text_, {})) {}

  SubscribeOrder parse() {
    SubscribeOrder order;
    expect(take(kSubscribeWord), "SUBSCRIBE");
    take("TO");
    order.view = name();
    if (take(".")) order.schema = std::exchange(order.view, name());
    if (take("AFTER")) {
      expect(next().kind == Kind::Text && !next().text.empty(), "a position in single quotes");
      order.after = tokens_[at_++].text;
    }
    if (take("WITH")) {
      expect(take("("), "'('");
      do option(order);
      while (take(","));
      expect(take(")"), "')'");
    }
    take(";");
    expect(next().kind == Kind::End, "AFTER, WITH or the end of the statement");
    return order;
  }

 private:
  using Kind = sql::Token::Kind;

  const sql::Token& next() const { return tokens_[at_]; }

  bool take(std::string_view word) {
    if ((next().kind != Kind::Word && next().kind != Kind::Symbol) || !sql::equal_but_for_case(next().text, word)) return false;
    ++at_;
    return true;
  }

  void expect(bool is_there, const std::string& what) const {
    if (!is_there) throw Failure(next().location.where() + ": error: expected " + what);
  }

  std::string name() {
    expect(next().kind == Kind::Word || next().kind == Kind::QuotedName, "the name of a materialized view");
    return tokens_[at_++].text;
  }

  void option(SubscribeOrder& order) {
    const bool is_snapshot = take("SNAPSHOT");
    expect(is_snapshot || take("RESET"), "the option snapshot or reset");
    const bool needs_value = take("=");
    bool& value = is_snapshot ? order.snapshot : order.resets;
    value = !take("FALSE");
    expect(!value || take("TRUE") || !needs_value, "TRUE or FALSE");
  }

  sql::ScriptText text_;
  std::vector<sql::Token> tokens_;
  std::size_t at_ = 0;
};

const char* operation_of_count(std::int64_t count) { return count > 0 ? "insert" : "delete"; }

std::string event_line(const std::string& operation, const std::string& member, std::string_view text) {
  std::string line = R"({"op":")" + operation + R"(",")" + member + "\":";
  append_json_text(line, text);
  return line + "}\n";
}

std::string columns_line(const rows::Fields& fields) {
  std::string line = R"({"op":"columns","columns":[)";
  for (const auto& [name, type] : fields) {
    append_json_text(line.append(line.back() == '[' ? "" : ",").append(R"({"name":)"), name);
    append_json_text(line.append(R"(,"type":)"), rows::to_text(type.or_null()));
    line += '}';
  }
  return line + "]}\n";
}

std::string lines_of_page(const ChangePage& page, const rows::Fields& fields) {
  if (page.kind == ChangePage::Kind::Reset) return "{\"op\":\"reset\"}\n";
  if (page.kind == ChangePage::Kind::Progress) return event_line("progress", "position", page.position);
  if (!page.notice.empty()) return event_line("notice", "notice", page.notice);
  std::string lines;
  const rows::PageEntries entries = rows::entries_of_page(page.rows, fields);
  for (std::size_t i = 0; i < entries.rows.size(); ++i) {
    lines.append(R"({"op":")").append(operation_of_count(entries.counts[i])).append(R"(","diff":)");
    lines.append(std::to_string(entries.counts[i])).append(R"(,"row":[)");
    std::string row;
    sql::ResultValues(row, sql::ValueFormat::Text).add_packed_row(entries.rows[i], fields);
    for (PostgresFields values(row); !values.empty();) {
      if (const std::optional<std::string> text = values.value()) append_json_text(lines, *text);
      else lines += "null";
      lines += values.empty() ? "]}\n" : ",";
    }
  }
  return lines;
}

}  // namespace

bool is_subscribe(std::string_view statement) {
  const auto is_same = [](unsigned char written, char capital) { return std::toupper(written) == capital; };
  if (std::ranges::search(statement, kSubscribeWord, is_same).empty()) return false;
  sql::ScriptText text("query", std::string(statement));
  const sql::Token first = sql::tokens_of(text, {}).front();
  return first.kind == sql::Token::Kind::Word && sql::equal_but_for_case(first.text, kSubscribeWord);
}

Result<SubscribeOrder> parse_subscribe(const std::string& statement) try {
  return SubscribeParser(statement).parse();
} catch (const Failure& failure) {
  return Error{failure.what()};
}

rows::Fields subscription_fields(const rows::Fields& view) {
  const rows::DataType text = rows::DataType::of(rows::TypeId::VarChar);
  rows::Fields fields{{"weir_op", text}, {"weir_position", text}, {"weir_diff", rows::DataType::of(rows::TypeId::BigInt)}};
  for (const auto& [name, type] : view) fields.push_back({name, type.or_null()});
  return fields;
}

std::string subscription_rows(const ChangePage& page, const rows::Fields& view, sql::ValueFormat format) {
  std::string result;
  sql::ResultValues values(result, format);
  if (page.kind == ChangePage::Kind::Reset || page.kind == ChangePage::Kind::Progress) {
    values.add_text(page.kind == ChangePage::Kind::Reset ? "reset" : "progress");
    if (page.position.empty()) values.add_null();
    else values.add_text(page.position);
    for (std::size_t i = 0; i <= view.size(); ++i) values.add_null();
  }
  const rows::PageEntries entries = rows::entries_of_page(page.rows, view);
  for (std::size_t i = 0; i < entries.rows.size(); ++i) {
    values.add_text(operation_of_count(entries.counts[i]));
    values.add_null();
    values.add_integer(entries.counts[i]);
    values.add_packed_row(entries.rows[i], view);
  }
  return result;
}

NextLines subscription_lines(std::unique_ptr<Subscription> subscription) {
  // The subscription is owned by the copies of the function.
  return
      [source = std::shared_ptr(std::move(subscription)), sent = std::optional<ProcessingTime>()]() mutable -> std::optional<std::string> {
        if (!source) return std::nullopt;
        std::string lines;
        if (!sent) {
          lines = columns_line(source->fields());
        } else if (const Result<ChangePage, QueryError> page = source->next(kEventWait)) {
          lines = lines_of_page(*page, source->fields());
          if (lines.empty() && steady_now() - *sent > kEventHeartbeat) lines = "{\"op\":\"heartbeat\"}\n";
        } else {
          lines = event_line("error", "error", page.error().message);
          source = nullptr;
        }
        if (!lines.empty()) sent = steady_now();
        return lines;
      };
}

}  // namespace weir::shell

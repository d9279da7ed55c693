#include <weir/redis/script_publisher.hpp>

#include <algorithm>
#include <deque>
#include <map>

#include <weir/connectors/refusals.hpp>
#include <weir/connectors/refused_rows.hpp>
#include <weir/connectors/staged_fields.hpp>

namespace weir::redis {
namespace {

constexpr std::size_t kLeastWordLimit = 1 << 20;      // bytes; the least that proto-max-bulk-len can be
constexpr std::size_t kDefaultWordLimit = 512 << 20;  // and its default

/// Takes lane, after and number of a parcel and whether to stop at a refused row, then each command behind the offset of its row and the
/// count of its words. A command whose first word is empty is refused for the reason in its second. Returns the marker as it was before,
/// the note, and the refusal at which it has stopped.
///
/// MULTI would set the marker even when a command fails; a script ends there. It begins with a write that changes nothing, since Redis
/// refuses only a script's first write for lack of memory, and since a marker that may not be written should fail before the rows.
///
/// A row is at fault for the type of its key, and for a key or channel that the user may not write. All rows of a stream have one key.
constexpr std::string_view kPublishScript = R"(
local marker = redis.call('HGET', KEYS[1], ARGV[1]) or '0'
if tonumber(marker) > tonumber(ARGV[2]) then return {marker} end
redis.call('HSET', KEYS[1], ARGV[1], marker)
local name, progress = ARGV[1] .. '/' .. ARGV[2], ARGV[1] .. '@' .. ARGV[2]
local note = {redis.call('HGET', KEYS[1], name) or ''}
local stopped = redis.call('HGET', KEYS[1], progress)
local first = tonumber(stopped or '0')
local function keep_note()
  local text = table.concat(note)
  if text ~= '' then redis.call('HSET', KEYS[1], name, text) end
  return text
end
local at = 5
while ARGV[at] do
  local offset, command, last = tonumber(ARGV[at]), ARGV[at + 2], at + 1 + tonumber(ARGV[at + 1])
  if offset >= first then
    local reply = command == '' and {err = ARGV[at + 3]} or redis.pcall(unpack(ARGV, at + 2, last))
    if type(reply) == 'table' and reply.err then
      local of_row = command == '' or command ~= 'XADD' and (reply.err:find(' key') or reply.err:find(' channel'))
      local reason = cjson.encode((reply.err:gsub('[^ -~]', '?')))
      local refusal = '{"after":' .. ARGV[2] .. ',"offset":' .. ARGV[at] .. ',"column":"","reason":' .. reason .. '}\n'
      if not of_row or ARGV[4] == 'stop' then
        redis.call('HSET', KEYS[1], progress, ARGV[at])
        keep_note()
        return of_row and {marker, '', refusal} or reply
      end
      note[#note + 1] = refusal
      first = offset + 1
    end
  end
  at = last + 1
end
if stopped then redis.call('HDEL', KEYS[1], progress) end
redis.call('HSET', KEYS[1], ARGV[1], ARGV[3])
return {marker, keep_note()}
)";

class ScriptPublisher final : public Publisher {
 public:
  ScriptPublisher(const Database& database, const std::string& stream, const PublisherContext& context)
      : sink_(context.sink), connection_(database, context.stop) {
    if (!stream.empty()) connection_.require_stream(stream);
  }

  std::uint64_t publish(const Parcel& parcel) override {
    forget_notes(parcel);
    std::deque<std::string> texts{std::to_string(parcel.after), std::to_string(parcel.number)};  // that the call borrows
    Command call{"EVAL", kPublishScript, "1", kMarkers, parcel.lane, texts[0], texts[1], parcel.errors == BadRows::Fail ? "stop" : "skip"};
    append_commands(call, parcel.rows, texts);
    const Reply reply = connection_.ask(call);
    const std::uint64_t marker = number_in(reply[0].text);
    if (!reply[2].text.empty()) throw RowRefused(refusals_of(reply[2].text).at(0));
    refusals_ = refusals_of(marker > parcel.after ? stored_notes(parcel.lane) : reply[1].text);
    if (marker < parcel.after) warn_of_lost_rows(sink_, connection_.name());
    return marker > parcel.after ? marker : parcel.number;
  }

  std::vector<Refusal> take_refusals() override { return std::exchange(refusals_, {}); }
  std::string peer() const override { return connection_.name(); }

  bool has_reached(const std::string& lane, std::uint64_t number) override {
    return number_in(connection_.ask({"HGET", kMarkers, lane}).text) >= number;
  }

 private:
  void append_commands(Command& call, std::string_view rows, std::deque<std::string>& texts) {
    std::string_view offset = "0";
    Command words;
    for (StagedFields fields(rows); !fields.empty(); words.clear()) {
      const std::size_t begin = rows.size() - fields.bytes_left();
      while (const auto word = fields.optional_field()) words.push_back(*word);
      if (words.at(0) != "HDEL" && words[0] != "PEXPIRE") offset = texts.emplace_back(std::to_string(begin));
      // Redis ends the connection at a word that is too long, which would look like a server that is away.
      const std::size_t longest = std::ranges::max(words, {}, &std::string_view::size).size();
      if (const std::size_t limit = longest > kLeastWordLimit ? word_limit() : kLeastWordLimit; longest > limit) {
        words = {"", texts.emplace_back("a value is longer than proto-max-bulk-len: " + std::to_string(longest) + " bytes, at most " +
                                        std::to_string(limit))};
      }
      call.insert(call.end(), {offset, texts.emplace_back(std::to_string(words.size()))});
      call.insert(call.end(), words.begin(), words.end());
    }
  }

  std::size_t word_limit() {
    try {
      const std::uint64_t limit = number_in(connection_.ask({"CONFIG", "GET", "proto-max-bulk-len"})[1].text);
      return limit > 0 ? limit : kDefaultWordLimit;
    } catch (const PermanentFailure&) {
      return kDefaultWordLimit;  // the user may not ask
    }
  }

  std::vector<Refusal> refusals_of(std::string_view note) const {
    std::vector<Refusal> refusals = refusals_in(note);
    for (Refusal& refusal : refusals) refusal.reason.insert(0, connection_.name() + " refuses a row: ");
    return refusals;
  }

  /// HSCAN may give a field twice.
  std::string stored_notes(const std::string& lane) {
    std::map<std::string, std::string> by_name;
    const std::string pattern = lane + "/*";
    std::string cursor = "0";
    do {
      const Reply found = connection_.ask({"HSCAN", kMarkers, cursor, "MATCH", pattern, "COUNT", "1000"});
      for (std::size_t i = 0; i < found[1].elements.size(); i += 2) by_name[found[1][i].text] = found[1][i + 1].text;
      cursor = found[0].text;
    } while (number_in(cursor) != 0);
    std::string notes;
    for (const auto& [name, note] : by_name) notes += note;
    return notes;
  }

  void forget_notes(const Parcel& parcel) {
    for (const std::uint64_t after : parcel.settled) connection_.ask({"HDEL", kMarkers, note_name(parcel.lane, after)});
  }

  const std::string sink_;
  Connection connection_;
  std::vector<Refusal> refusals_;
};

}  // namespace

std::unique_ptr<Publisher> connect_by_script(const Database& database, const std::string& stream, const PublisherContext& context) {
  return std::make_unique<ScriptPublisher>(database, stream, context);
}

std::string describe_command(std::string_view rows) {
  std::string json = "[";
  for (StagedFields fields(rows); const auto word = fields.optional_field();) append_json_bytes(json += json.size() > 1 ? "," : "", *word);
  return json + "]";
}

}  // namespace weir::redis

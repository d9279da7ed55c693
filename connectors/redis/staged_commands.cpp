#include <weir/redis/staged_commands.hpp>

#include <weir/connectors/staged_fields.hpp>

namespace weir::redis {
namespace {

constexpr std::size_t kParcelBytes = 256 << 10;  // Redis serves nobody else while it runs a script

}  // namespace

StagingOptions scripted_staging(const Writing& writing, std::function<void(std::string&, const void*)> encode) {
  return {.encode = std::move(encode),
          .connect = [writing](const PublisherContext& context) { return connect_by_script(writing.database, writing.stream, context); },
          .buffer_bytes = writing.buffer_bytes,
          .parcel_bytes = kParcelBytes,
          .errors = writing.errors,
          .place = writing.place,
          .record = writing.record,
          .describe = [](std::string_view rows, const std::string&) { return describe_command(rows); },
          .check_start =
              [writing](const StartCheck& check, const StopSignal& stop) {
                connect_by_script(writing.database, writing.stream, {stop, check.context.name(), {}});
              }};
}

void stage_words(std::string& rows, std::initializer_list<std::string_view> words) {
  for (const std::string_view word : words) stage_field(rows, word);
}

void end_command(std::string& rows) { stage_field(rows, std::nullopt); }

void stage_command(std::string& rows, std::initializer_list<std::string_view> words) {
  stage_words(rows, words);
  end_command(rows);
}

std::string entry_head(const std::string& stream, std::uint64_t keep_entries) {
  std::string head;
  stage_words(head, {"XADD", stream});
  if (keep_entries != 0) stage_words(head, {"MAXLEN", "~", std::to_string(keep_entries)});
  stage_field(head, "*");
  return head;
}

void end_key_part(std::string& key, std::size_t begin) {
  for (std::size_t at = begin; (at = key.find_first_of(":\\", at)) != std::string::npos; at += 2) key.insert(at, 1, '\\');
  key += ':';
}

}  // namespace weir::redis

// What the sinks of Redis share: rows are staged as commands, in the form that script_publisher.hpp gives.
#pragma once

#include <weir/connectors/staged_sink.hpp>
#include <weir/redis/script_publisher.hpp>

namespace weir::redis {

struct Writing {
  Database database;
  std::string place;  // see StagingOptions
  std::size_t buffer_bytes = kStagedBytes;
  BadRowOptions errors = {};
  const ValueType* record = nullptr;
  std::string stream = {};  // a key that must be one, if any
};

StagingOptions scripted_staging(const Writing& writing, std::function<void(std::string&, const void*)> encode);

void stage_words(std::string& rows, std::initializer_list<std::string_view> words);
void end_command(std::string& rows);
void stage_command(std::string& rows, std::initializer_list<std::string_view> words);

/// The staged words of an XADD up to the entry's fields. With `keep_entries` 0 the stream is not trimmed.
std::string entry_head(const std::string& stream, std::uint64_t keep_entries);

/// Ends the value of a key that lies from `begin` on, when another follows: a backslash goes before its colons and backslashes, so that
/// different rows get different keys, and a colon after it.
void end_key_part(std::string& key, std::size_t begin);

}  // namespace weir::redis

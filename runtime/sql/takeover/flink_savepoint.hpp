// Reads what a takeover needs from a savepoint of Flink 1.15 to 2.3. All numbers are big-endian, and a text has a 16-bit length.
//
//   _metadata := magic version:4 checkpoint:8 n:4 hook* n:4 operator* properties        the properties from version 4 on
//   operator  := name uid id:16 parallelism:4 maximum:4 stream n:4 (index:4 task)*      the two texts from version 5 on
//   task      := lists lists keyed keyed n:4 n:4                                        the counts are those of in-flight buffers
//   lists     := 0:4 | 1:4 4:1 n:4 (name mode:1 n:4 offset:8*)* stream                  the offsets of each list's items in the stream
//   stream    := 0:1 | 1:1 name n:4 bytes | 2:1 size:8 url | 6:1 file size:8
//
// Keyed state is skipped. Of the lists, SourceReaderState has the splits of sources, `watermark` that of a window aggregate, and
// writer_raw_states the prefix of a Kafka sink's transactional IDs.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include <weir/base/time.hpp>
#include <weir/dataflow/log_halts.hpp>

namespace weir::sql {

struct FlinkSavepoint {
  enum class Ending : std::uint8_t {
    Unknown,  // the job may have continued
    Stopped,
    Drained,  // it has fired all windows before it stopped
  };
  /// Flink's markers for a partition from which it has read nothing.
  static constexpr std::int64_t kLatest = -1;
  static constexpr std::int64_t kEarliest = -2;
  static constexpr std::int64_t kCommitted = -3;

  Ending ending = Ending::Unknown;
  std::vector<LogOffsets> kafka_sources = {};           // the next offsets, for each source
  std::vector<std::vector<EventTime>> watermarks = {};  // of the tasks, for each aggregate over a window table function
  std::set<std::string> transaction_prefixes = {};      // of the Kafka sinks that have set one
  bool has_keyed_state = false;
};

/// `path` is the savepoint's directory or its _metadata. Throws Failure.
FlinkSavepoint read_flink_savepoint(const std::filesystem::path& path);

}  // namespace weir::sql

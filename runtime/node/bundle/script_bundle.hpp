// The bundle of a SQL job is its text, after a header with the settings of the submitting machine. Every worker plans the script itself, so
// the bundle runs on any build of Weir that reads this format. The node layer has no SQL; the executable passes it a ScriptLoader.
//
//   bundle := "-- weir script 1\n" field* "\n" text
//           | "-- weir script 2\n" field* "\n" text python                            with the field "text bytes"
//           | "-- weir script 3\n" field* "\n" text python files                      also with the field "python bytes"
//   field  := "-- " name ": " value "\n"                                              no value has a line end
//   name   := "job" | "file" | "time zone" | "number" | "text bytes" | "python bytes" | "catalogs" | "stored" | "links"
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include <weir/base/result.hpp>
#include <weir/dataflow/backfill_records.hpp>
#include <weir/graph/program.hpp>

namespace weir {

struct ScriptBundle {
  std::string job;
  std::string file;  // the name used in messages
  std::string time_zone;
  std::uint32_t number = 0;  // which of the script's jobs, from 0
  std::string text = {};
  std::string python = {};    // the Python part of a Python job; see runtime/shell/python
  std::string catalogs = {};  // the definitions that the submitter read from external catalogs; see sql/catalog_snapshot.hpp
  std::string files = {};     // the jars and Python files of its functions; see shell/script_code.hpp
  std::string stored = {};    // the definitions that the submitter read from the cluster's catalog; see graph/catalog_links.hpp
  std::string links = {};     // the job's views and dependencies, in the same format
  bool is_trial = false;      // not stored: a shadow run plans its sources in their trial mode

  std::optional<BackfillRun> backfill = {};  // not stored
  std::string signature_cache = {};          // not stored: a directory; see shell/signature_cache.hpp
};

/// The `build` function of the returned job throws Failure for errors in the script.
using ScriptLoader = std::function<JobDefinition(const ScriptBundle&)>;

/// Returns a loader whose scripts run with this backfill.
inline ScriptLoader with_backfill(const ScriptLoader& load, const std::optional<BackfillRun>& run) {
  if (!run) return load;
  return [load, run](ScriptBundle script) {
    script.backfill = run;
    return load(script);
  };
}

std::string to_bytes(const ScriptBundle& bundle);
bool is_script_bundle(std::string_view bytes);
/// The error begins with a verb, as that of find_bundle_mark does.
Result<ScriptBundle> script_bundle_of(std::string_view bytes);

}  // namespace weir

// A job that is written in SQL needs no code of its own: its bundle is its text, behind lines with what the submitting machine knew. Every
// worker plans it for itself, so it runs on any Weir that reads this format, whatever compiled that. A node knows no SQL; the binary
// hands it a ScriptLoader.
//
//   bundle := "-- weir script 1\n" field* "\n" text
//           | "-- weir script 2\n" field* "\n" text python                            with the field "text bytes"
//   field  := "-- " ("job" | "file" | "time zone" | "number" | "text bytes") ": " value "\n"        no value has a line end
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include <weir/base/result.hpp>
#include <weir/graph/program.hpp>

namespace weir {

/// A value.
struct ScriptBundle {
  std::string job;
  std::string file;  // as messages call it
  std::string time_zone;
  std::uint32_t number = 0;  // which of the script's jobs, from 0
  std::string text = {};
  std::string python = {};  // what a job that was written in Python has beside its script; see runtime/shell/python
};

/// The job's `build` throws Failure for what is wrong with the script.
using ScriptLoader = std::function<JobDefinition(const ScriptBundle&)>;

std::string to_bytes(const ScriptBundle& bundle);
bool is_script_bundle(std::string_view bytes);
/// The error begins with a verb, as that of find_bundle_mark does.
Result<ScriptBundle> script_bundle_of(std::string_view bytes);

}  // namespace weir

// A worker's output mixes Weir's log records with whatever the job's code prints. A mark before each record tells the node what it is, so
// that the node need not parse its text. The marks share the pipe with the text, which keeps their order and works in a signal handler.
//
//   record := RS "weir:" kind US text LF           RS is 0x1e and US is 0x1f; the node removes the mark before it stores the line
//   kind   := "warning" | "final:" code?           final: the text says why the process ends; code: the name of an ErrorCode
#pragma once

#include <string_view>

namespace weir::log_mark {

inline constexpr std::string_view kBegin = "\036weir:";
inline constexpr std::string_view kEnd = "\037";
inline constexpr std::string_view kWarning = "warning";
inline constexpr std::string_view kFinal = "final:";

/// In a worker and in its Python and Java hosts, this environment variable holds the whole mark of a warning. Elsewhere it is not set.
inline constexpr const char* kWarningVariable = "WEIR_WARNING_MARK";

}  // namespace weir::log_mark

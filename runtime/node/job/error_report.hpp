// How a child process passes its final error to the program that started it, which therefore never parses what is printed for people.
#pragma once

#include <optional>
#include <string>

#include <weir/base/result.hpp>

namespace weir {

inline constexpr ErrorCode kInvalidBundle{"invalid_bundle"};  // subject: the message after the file's name
inline constexpr ErrorCode kStateRefused{"state_refused"};    // subject: the message without the program's label

/// Returns an indented JSON object with the message and the details, except for their terms and errno.
std::string error_report_of(const Error& error);

/// Returns nothing if the text is not such an object.
std::optional<Error> read_error_report(const std::string& text);

/// Takes ownership of a file descriptor to which this process reports its final error.
void open_error_report(int descriptor);

/// Writes the report and closes the descriptor. Returns false if there is none or writing fails; the caller then prints the error.
bool send_error_report(const Error& error);

}  // namespace weir

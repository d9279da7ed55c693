// The fields of an error that programs read, so that none of them has to parse its message. Values.
//
//   throw Failure("cannot write " + path, ErrorDetails{.code = error_codes::kDiskFull, .path = path});
//
// record/error_records.hpp makes them records, for messages and stored state.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/result.hpp>

namespace weir {

/// A phrase of a message that names a flag or a C++ option, and its equivalent in SQL.
struct ErrorTerm {
  std::string text;
  std::optional<std::string> sql = {};  // absent: the same as `text`
  std::string consent = {};             // if the phrase gives a consent, its kind and its subject, as in api::Note
  std::string subject = {};
  friend bool operator==(const ErrorTerm&, const ErrorTerm&) = default;
};

/// Empty fields are unknown or do not apply. A reader ignores a code that it does not know.
struct ErrorDetails {
  std::string code = {};  // the name of an ErrorCode
  std::string sqlstate = {};
  std::string operator_name = {};
  std::string path = {};     // of a file or directory, or within the subject
  std::string subject = {};  // the view, node, option or other object that the code refers to
  std::string hint = {};     // advice in addition to the message
  std::vector<ErrorTerm> terms = {};
  std::optional<std::int32_t> error_number = {};  // the errno of a failed system call
  bool operator==(const ErrorDetails&) const;
};

/// Returns the error with the terms of its message and hint replaced by their SQL equivalents.
Error in_sql_terms(const Error& error);

/// Returns the message, and the hint on a second line if there is one.
std::string message_with_hint(const Error& error);

/// For the HTTP API, which omits what is empty.
std::optional<ErrorDetails> details_if_any(const SharedErrorDetails& details);

/// Returns the details of a failed system call. `number` is its errno.
ErrorDetails system_error_details(int number, const std::string& path = {});

}  // namespace weir

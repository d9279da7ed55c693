#include <weir/base/error_details.hpp>

#include <cerrno>

#include <weir/base/error_codes.hpp>

namespace weir {

bool ErrorDetails::operator==(const ErrorDetails&) const = default;

Error in_sql_terms(const Error& error) {
  std::string message = error.message;
  ErrorDetails details = *error.details;
  for (ErrorTerm& term : details.terms) {
    if (!term.sql) continue;
    // Advice follows the values that a message quotes, so the last occurrence is the term itself.
    for (std::string* text : {&message, &details.hint}) {
      if (const std::size_t at = text->rfind(term.text); at != std::string::npos) text->replace(at, term.text.size(), *term.sql);
    }
    term.text = *term.sql;
    term.sql.reset();
  }
  return {message, details};
}

std::string message_with_hint(const Error& error) {
  return error.details->hint.empty() ? error.message : error.message + "\n  help: " + error.details->hint;
}

std::optional<ErrorDetails> details_if_any(const SharedErrorDetails& details) {
  return *details == ErrorDetails{} ? std::nullopt : std::optional(*details);
}

ErrorDetails system_error_details(int number, const std::string& path) {
  ErrorDetails details{.path = path, .error_number = number};
  if (number == ENOSPC || number == EDQUOT || number == EFBIG) details.code = error_codes::kDiskFull.name;
  if (number == ENOMEM) details.code = error_codes::kOutOfMemory.name;
  return details;
}

}  // namespace weir

// A remark about an operation, such as one effect of an upgrade. People read its text, and programs its other fields. A value.
#pragma once

#include <string>

#include <weir/base/result.hpp>
#include <weir/record/record.hpp>

namespace weir::api {

struct Note {
  std::string code = {};     // the name of an ErrorCode; empty if the note is only for people
  std::string subject = {};  // the state, operator or view that it refers to
  std::string text = {};
  std::string consent = {};  // the consent that the operation requires for the subject; empty if it requires none

  bool is(ErrorCode other) const { return other == code; }
  friend bool operator==(const Note&, const Note&) = default;
};
WEIR_LAZY_RECORD(Note, code, subject, text, consent);

}  // namespace weir::api

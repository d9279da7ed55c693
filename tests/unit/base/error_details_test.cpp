// An error keeps its details wherever it goes.
#include <doctest/doctest.h>

#include <cerrno>

#include <weir/base/error_codes.hpp>
#include <weir/base/exception_text.hpp>

using namespace weir;

TEST_CASE("details survive added context and an exception") {
  Error caught;
  try {
    Result<void>(Error{"no space", system_error_details(ENOSPC, "/data")}.with_context("sink: ", "; retry")).or_throw();
  } catch (...) {
    caught = current_exception_error();
  }
  CHECK(caught.message == "sink: no space; retry");
  CHECK(caught.is(error_codes::kDiskFull));
  CHECK(caught.details->path == "/data");
}

TEST_CASE("the type of a foreign exception gives its code, and its text does not") {
  CHECK(exception_error(std::bad_alloc()).is(error_codes::kOutOfMemory));
  CHECK(exception_error(std::runtime_error("std::bad_alloc")).details->code.empty());
}

TEST_CASE("a term is translated once, and not within a quoted value") {
  const Error error{"'.slot' is in use; change .slot", ErrorDetails{.terms = {{".slot", "'slot.name'"}}}};
  CHECK(in_sql_terms(in_sql_terms(error)).message == "'.slot' is in use; change 'slot.name'");
  CHECK(in_sql_terms({error.message}).message == error.message);
}

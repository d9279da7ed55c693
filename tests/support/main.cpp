// The main function of every test binary: doctest's, with a listener that keeps the logs of failed tests and reports skips.
#define DOCTEST_CONFIG_IMPLEMENT
#include <doctest/doctest.h>

#include <atomic>
#include <exception>
#include <iostream>

#include "support/kept_directory.hpp"
#include "support/skip.hpp"
#include "support/temporary_directory.hpp"

namespace {

std::atomic<bool> failed{false};  // the test case that runs, so far; checks may be made by any thread
const char* current_case = "";
bool is_case_skipped = false;   // the current case
bool has_skipped_case = false;  // by report_skip()
bool has_complete_case = false;
std::string_view selected_file;  // the end of its path, if ctest has selected one

void print_skip(std::string_view reason, const char* name) {
  std::cout << "\nskipped: " << reason.substr(0, reason.find('\n')) << '\t' << name << '\n' << std::flush;
}

bool keep_if_failed(const std::filesystem::path& directory) {
  const bool throws = std::uncaught_exceptions() > 0;  // what doctest has not seen yet
  if ((!failed && !throws) || !weir::testing::holds_logs(directory)) return false;
  const auto kept = weir::testing::keep_directory(directory);
  if (kept) std::cerr << "the failed test's files are kept in " << kept->string() << std::endl;
  return kept.has_value();
}

class FailureListener final : public doctest::IReporter {
 public:
  explicit FailureListener(const doctest::ContextOptions&) { weir::testing::TemporaryDirectory::set_keep(keep_if_failed); }

  void test_case_start(const doctest::TestCaseData& test) override {
    failed = false;
    is_case_skipped = false;
    current_case = test.m_name;
  }
  void test_case_end(const doctest::CurrentTestCaseStats&) override { (is_case_skipped ? has_skipped_case : has_complete_case) = true; }
  /// doctest also calls this for the cases that a filter excludes.
  void test_case_skipped(const doctest::TestCaseData& test) override {
    if (test.m_skip && !selected_file.empty() && std::string_view(test.m_file.c_str()).ends_with(selected_file))
      print_skip(test.m_description != nullptr ? test.m_description : "it is disabled in this build or on this processor", test.m_name);
  }
  void test_case_reenter(const doctest::TestCaseData&) override { failed = false; }
  void test_case_exception(const doctest::TestCaseException&) override { failed = true; }
  void log_assert(const doctest::AssertData& checked) override {
    if (checked.m_failed && !is_warning(checked.m_at)) failed = true;
  }
  void log_message(const doctest::MessageData& message) override {
    if (!is_warning(message.m_severity)) failed = true;
  }

  void report_query(const doctest::QueryData&) override {}
  void test_run_start() override {}
  void test_run_end(const doctest::TestRunStats&) override {}
  void subcase_start(const doctest::SubcaseSignature&) override {}
  void subcase_end() override {}

 private:
  static bool is_warning(doctest::assertType::Enum kind) { return (kind & doctest::assertType::is_warn) != 0; }
};

}  // namespace

REGISTER_LISTENER("kept directories", 1, FailureListener);

void weir::testing::report_skip(std::string_view reason) {
  is_case_skipped = true;
  print_skip(reason, current_case);
}

int main(int argc, char** argv) {
  constexpr int kSkipStatus = 77;
  constexpr std::string_view kFilter = "--source-file=*";
  if (argc > 1 && std::string_view(argv[1]).starts_with(kFilter)) selected_file = argv[1] + kFilter.size();
  const int status = doctest::Context(argc, argv).run();
  return status == 0 && has_skipped_case && !has_complete_case ? kSkipStatus : status;
}

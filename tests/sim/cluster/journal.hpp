// The trace of a run, and its first violation of an invariant.
#pragma once

#include <iomanip>
#include <iostream>
#include <string>

#include "support/simulated_time.hpp"

namespace weir::testing::cluster {

enum class Invariant : std::uint8_t { ExactRows, SingleWriter, NoNeedlessRestart, Progress, LeaseContinuity, Protocol };

struct Violation {
  Invariant invariant = Invariant::Protocol;
  std::string text;
};

class Journal {
 public:
  /// `trace` may be null.
  Journal(const SimulatedTime& time, std::ostream* trace) : time_(time), began_(time.now()), trace_(trace) {}

  template <class... Words>
  void note(const Words&... words) {
    ++notes_;
    if (trace_ == nullptr) return;
    *trace_ << std::fixed << std::setprecision(3) << std::setw(8) << std::chrono::duration<double>(time_.now() - began_).count() << "  ";
    (*trace_ << ... << words) << '\n';
  }

  void violated(Invariant invariant, const std::string& text) {
    note("VIOLATION: ", text);
    if (!violation_) violation_ = {invariant, text};
  }
  std::uint64_t notes() const { return notes_; }
  const std::optional<Violation>& violation() const { return violation_; }

 private:
  const SimulatedTime& time_;
  ProcessingTime began_;
  std::ostream* trace_;
  std::uint64_t notes_ = 0;
  std::optional<Violation> violation_;
};

}  // namespace weir::testing::cluster

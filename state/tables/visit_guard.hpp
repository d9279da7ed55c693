// Adding or erasing an entry invalidates the position of an iteration over a list or map, which would then skip entries or read freed
// memory. Such an iteration fails instead, as it does in Java. Belongs to one cell; single-threaded.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

namespace weir {

class VisitGuard {
 public:
  explicit VisitGuard(std::string state) : state_(std::move(state)) {}

  /// Call it when an entry is added or erased.
  void note_change() { ++changes_; }
  bool is_visiting() const { return visits_ > 0; }

  /// One iteration. Iterations may be nested.
  class Visit {
   public:
    explicit Visit(VisitGuard& guard) : guard_(guard), changes_(guard.changes_) { ++guard_.visits_; }
    ~Visit() { --guard_.visits_; }
    Visit(const Visit&) = delete;
    Visit& operator=(const Visit&) = delete;

    bool is_valid() const { return changes_ == guard_.changes_; }
    bool is_nested() const { return guard_.visits_ > 1; }
    /// Call it before advancing. Throws Failure.
    void require_valid() const {
      if (!is_valid()) [[unlikely]]
        guard_.fail();
    }

   private:
    VisitGuard& guard_;
    std::uint64_t changes_;
  };

 private:
  [[noreturn]] void fail() const;

  std::string state_;
  std::uint64_t changes_ = 0;
  int visits_ = 0;
};

}  // namespace weir

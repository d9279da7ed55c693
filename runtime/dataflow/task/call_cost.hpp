// A call to a model, a server or another process may take about as long for one record as for a thousand. Smaller batches do not make
// such a call shorter; they only make more calls. This class estimates the fixed part of a call's time from calls of different sizes,
// and derives the smallest batch that amortizes it. For a function that is slow per record, that is a single record.
//
// If the size does not vary by itself, the class occasionally asks for one call of twice or half the size. A value.
#pragma once

#include <cstddef>
#include <cstdint>

namespace weir {

class CallCost {
 public:
  /// The number of records below which the next call should not be limited.
  std::size_t least_records() const { return least_records_; }

  void observe(std::size_t records, std::int64_t spent_ns);
  /// Lowers least_records(), because calls of that size produce more output than the next operator can take.
  void limit(std::size_t records);

 private:
  struct Call {
    std::size_t records = 0;
    std::int64_t spent_ns = 0;
  };

  void estimate(const Call& call);
  std::size_t amortizing_records(const Call& call) const;
  void end_comparison();

  Call reference_;  // the call that later calls are compared with
  std::int64_t fixed_ns_ = 0;
  std::size_t least_records_ = 1;
  std::uint32_t similar_calls_ = 0;  // of about the size of the reference
  std::uint32_t comparisons_ = 0;    // so far; each makes the next trial rarer
};

}  // namespace weir

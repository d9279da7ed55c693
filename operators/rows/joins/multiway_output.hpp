// Builds the output batches of a multi-way join. A result combines a row of the current batch (the probe) with a stored row of each other
// input. As in JoinOutput, candidates are collected as pointers, and are tested and converted to columns many at a time. Not thread-safe.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include <weir/rows/evaluator.hpp>
#include <weir/rows/match_unpacker.hpp>
#include <weir/rows/multiway_join.hpp>
#include <weir/rows/row_bucket.hpp>

namespace weir::rows {

class MultiwayOutput {
 public:
  explicit MultiwayOutput(MultiwayJoinSpec spec);
  /// The context must outlive this object.
  void open(OperatorContext& context);

  /// Sets the probe rows and their input.
  void begin(std::uint32_t input, const RowBatch& probes);
  /// Adds a candidate for each combination of matches, and returns their number. `matches` has an entry for each input, and that of the
  /// probe's input is ignored. The bytes must stay valid until flush().
  std::size_t add(std::uint32_t probe, std::span<const JoinMatches> matches);
  void flush();

 private:
  bool advance(std::span<const JoinMatches> matches);
  void test();
  void emit();
  Vectors columns_from(std::size_t first, std::size_t MultiwayJoinSpec::Input::* count);

  MultiwayJoinSpec spec_;
  Evaluator condition_;
  OperatorContext* context_ = nullptr;

  std::uint32_t probe_input_ = 0;
  std::vector<std::uint32_t> others_;  // all other inputs
  Vectors probe_columns_;
  std::size_t probe_rows_ = 0;
  std::size_t most_ = 1;  // the number of results per batch

  // The candidates. The first passed_ of them have passed the condition, and the others have not been tested.
  RowNumbers probes_;
  std::vector<std::vector<std::string_view>> stored_;  // by input
  std::size_t passed_ = 0;

  // Scratch space for one call.
  std::vector<std::size_t> positions_;  // by input: the match in the current combination
  std::vector<std::string_view> unpacked_;
  MatchUnpacker unpacker_;
};

}  // namespace weir::rows

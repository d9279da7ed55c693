// Makes the batches that a join emits. A result is a row of the batch at hand, the probe, beside a stored row of the other side. Results
// are collected as numbers and addresses, and become columns a batch at a time. The join's condition is computed in the same way.
// One thread.
#pragma once

#include <array>
#include <string_view>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/evaluator.hpp>
#include <weir/rows/join_spec.hpp>
#include <weir/rows/row_bucket.hpp>

namespace weir::rows {

/// So many partners are collected before the condition is computed for them, unless one row has more.
inline constexpr std::size_t kPartnersPerStep = 2048;
/// When one call has looked at so many, the rest of its batch waits, so that a barrier need not: some milliseconds.
inline constexpr std::size_t kPartnersPerCall = 256 * 1024;

class JoinOutput {
 public:
  explicit JoinOutput(const JoinSpec& spec);
  /// Borrows the context.
  void open(OperatorContext& context);

  /// The probes are these rows of a side from now on. Columns that are not kept may be null.
  void begin(std::uint32_t side, Vectors columns, std::size_t size);
  /// There are no probes; the stored rows are those of `side`.
  void begin_with_stored(std::uint32_t side);

  /// Removes the partners for which the join's condition is not TRUE.
  void test(Partners& partners);

  /// kNoRow, and a stored row without bytes, give NULLs. The bytes must stay until flush().
  void add(std::uint32_t probe, std::string_view stored, Sign sign) {
    probes_.push_back(probe);
    stored_.push_back(stored);
    signs_.push_back(sign);
    if (probes_.size() >= most_) flush();
  }
  enum class Partnered : std::uint8_t { No, Yes };
  /// A left row of a join that makes no pairs. It is left out unless the join's type wants it.
  void add_left(std::uint32_t probe, std::string_view stored, Sign sign, Partnered partnered);
  /// Adds all results of a left probe whose partners will never change.
  void add_final(std::uint32_t probe, Sign sign, std::span<const Partner> partners);
  void flush();

  /// Stored rows of a side as its columns, of which those that are not kept are null. Changes the views.
  Vectors unpack(std::uint32_t side, std::span<std::string_view> rows) { return unpack(sides_[side], sides_[side].kept.size(), rows); }

 private:
  struct Side {
    std::uint32_t first = 0;  // its first column's number
    Fields fields;
    ColumnList kept;
    std::size_t tested = 0;  // the first of `kept`
    bool in_results = false;
  };

  Vectors unpack(const Side& side, std::size_t columns, std::span<std::string_view> rows);
  void find_repeated(std::span<const std::string_view> rows);
  VectorPtr probe_column(std::uint32_t column, const RowNumbers& rows) const;

  JoinType type_;
  std::array<Side, 2> sides_;
  ColumnList results_;
  RowTypePtr output_;
  bool has_condition_;
  Evaluator condition_;
  OperatorContext* context_ = nullptr;

  std::uint32_t probe_side_ = kLeftSide;
  Vectors probe_columns_;  // empty without probes
  std::size_t probe_rows_ = 0;
  std::size_t most_ = 1;  // results in a batch

  RowNumbers probes_;
  std::vector<std::string_view> stored_;
  std::vector<Sign> signs_;
  std::vector<std::uint8_t> marks_;

  // Of one call.
  RowNumbers tested_probes_;
  std::vector<std::string_view> tested_stored_;
  std::vector<std::string_view> different_;  // stored rows
  RowNumbers among_different_;               // for each row
};

/// The partners of one probe, which are the first of `rest`, and are taken off it.
inline std::span<const Partner> take_partners(std::span<const Partner>& rest, std::uint32_t probe) {
  std::size_t count = 0;
  while (count < rest.size() && rest[count].probe == probe) ++count;
  const auto taken = rest.first(count);
  rest = rest.subspan(count);
  return taken;
}

}  // namespace weir::rows

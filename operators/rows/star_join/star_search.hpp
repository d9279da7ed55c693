// Emits the results that a change of one input of a star join affects, by a nested loop over all other inputs. Not thread-safe.
#pragma once

#include <weir/rows/star_rows.hpp>

namespace weir::rows {

class StarSearch {
 public:
  /// A row that is retracted or inserted. It has no bytes if it stands for the NULLs of a left join.
  struct Change {
    std::optional<std::string_view> row;
    Sign sign = 1;
  };

  /// Borrows its arguments.
  StarSearch(OperatorContext& context, const StarJoinSpec& spec, std::deque<StarRows>& inputs);

  /// Begins a batch of `size` rows.
  void begin(std::uint32_t input, std::size_t size);
  /// The changes have the same key, and retractions come first.
  void add(const RowKey& key, std::span<const Change> changes);
  void flush();
  /// The lookups and the rows that they have found since begin().
  std::size_t work() const { return work_; }

 private:
  /// An input, with its row in the current combination.
  struct Member {
    ForeignKeys foreign_keys;
    Fields result_fields;
    RowKey key = {};
    std::optional<std::string_view> row = {};
    CopiedRows results = {};
  };
  /// A level of the nested loop.
  struct Loop {
    std::uint32_t input = 0;
    std::optional<std::uint32_t> child = {};  // from which it is searched; otherwise from its parent
  };

  bool has_same_foreign_keys();
  void bind(std::uint32_t input, const RowKey& key, std::optional<std::string_view> row);
  void enter(std::size_t level);
  void run_loop(std::size_t level);
  void add_result();

  OperatorContext& context_;
  const StarJoinSpec& spec_;
  std::deque<StarRows>& inputs_;
  std::vector<Member> members_;

  std::uint32_t changed_ = 0;
  std::vector<Loop> loops_;           // the ancestors of the changed input, then unrelated inputs, then its descendants
  std::size_t first_descendant_ = 0;  // a level
  std::span<const Change> changes_;
  std::size_t changes_level_ = 0;  // the loop over changes_ encloses this level
  Sign sign_ = 1;

  std::vector<Sign> signs_;
  std::size_t result_bytes_ = 0;
  std::size_t most_results_ = 1;  // in a batch
  std::size_t work_ = 0;
  std::array<std::string, 2> compared_keys_;  // scratch space
};

}  // namespace weir::rows

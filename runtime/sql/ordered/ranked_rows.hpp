// The rows of each partition whose ROW_NUMBER is within a range: top-n, deduplication, LIMIT. It has the columns of its input, and then the
// number if that is wanted.
#pragma once

#include <optional>

#include <weir/rows/rank_operators.hpp>
#include <weir/sql/partitions.hpp>
#include <weir/sql/script_settings.hpp>

namespace weir::sql {

/// What SET has said about ranks.
struct RankSettings {
  std::optional<Duration> time_to_live = {};
  rows::TimeZone zone = {};
  bool batch = false;
  bool mini_batch = false;  // Flink then corrects a key's first row, instead of waiting for the watermark

  static RankSettings of(const ScriptSettings& settings, const rows::Session& session);
  std::string identity() const;
};

class RankedRows final : public Relation {
 public:
  enum class Way : std::uint8_t {
    Changing,  // ranks are corrected as rows come
    First,     // the rows that come first
    Earliest,  // the first row by event time, once the watermark has reached it
    Window,    // when the window closes
    AtEnd,     // when the input has ended
  };

  struct Spec {
    Partitions partitions;
    rows::RankRange ranks;
    RankSettings settings;
    Way way = Way::Changing;
    std::uint32_t window_end = 0;
    std::optional<Attribute> number = {};
    bool upserts = false;
  };

  RankedRows(const RelationPtr& input, Spec spec, const Place& place);

  /// Of ROW_NUMBER under a filter: goes the way that gives Flink's rows.
  static RelationPtr of_numbered(const RelationPtr& input, Spec spec, const Place& place);

  std::string identity() const override;
  std::vector<ColumnList> needs(const ColumnList& wanted) const override;
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  std::vector<InputFilter> filters_below(const Expression& conjunct) const override;
  RelationPtr as_upserts(const ColumnList& key) const override;
  Description describe() const override;
  RowStream build(GraphBuilder& builder) const override;

 private:
  bool keeps_best_row() const;
  StateNote state_note() const;

  Spec spec_;
};

}  // namespace weir::sql

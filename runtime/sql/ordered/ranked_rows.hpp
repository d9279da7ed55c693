// The rows of each partition whose ROW_NUMBER is within a range: Top-N, deduplication and LIMIT. The relation has the columns of its input,
// followed by the row number if that is selected.
#pragma once

#include <optional>

#include <weir/rows/rank_operators.hpp>
#include <weir/sql/partitions.hpp>
#include <weir/sql/script_settings.hpp>

namespace weir::sql {

/// The script's settings that affect ranking.
struct RankSettings {
  std::optional<Duration> time_to_live = {};
  rows::TimeZone zone = {};
  bool batch = false;
  bool mini_batch = false;  // Flink then updates a key's first row instead of waiting for the watermark

  static RankSettings of(const ScriptSettings& settings, const rows::Session& session);
  std::string identity() const;
};

class RankedRows final : public Relation {
 public:
  enum class Strategy : std::uint8_t {
    Updating,  // results are updated as rows arrive
    First,     // the rows that arrive first
    Earliest,  // the first row by event time, once the watermark has reached it
    Window,    // emitted when the window closes
    AtEnd,     // emitted at the end of the input
  };

  struct Spec {
    Partitions partitions;
    rows::RankRange ranks;
    RankSettings settings;
    Strategy strategy = Strategy::Updating;
    std::uint32_t window_end = 0;
    std::optional<Attribute> number = {};
    bool upserts = false;
  };

  RankedRows(const RelationPtr& input, Spec spec, const Location& location);

  /// Creates the relation for a filtered ROW_NUMBER, with the strategy that produces the same rows as Flink.
  static RelationPtr of_numbered(const RelationPtr& input, Spec spec, const Location& location);

  const Spec& spec() const { return spec_; }

  std::string identity() const override;
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override;
  std::vector<ColumnList> needs(const ColumnList& wanted) const override;
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  std::vector<InputFilter> filters_below(const Expression& conjunct) const override;
  RelationPtr as_upserts(const ColumnList& key) const override;
  Description describe() const override;
  RowStream build(GraphBuilder& builder) const override;

 private:
  /// The identity without the mini-batch setting, which only chooses a strategy, so that an edit of it keeps the state.
  std::string meaning() const;
  bool keeps_best_row() const;
  StateNote state_note() const;

  Spec spec_;
};

}  // namespace weir::sql

// Applies changes so that one row cannot stop the others. Rows are written in runs, each under a savepoint. A run that the target rejects
// is halved until the rows at fault are found, and these become dead letters.
#pragma once

#include <span>

#include <weir/connectors/change_applier.hpp>
#include <weir/connectors/dead_letters.hpp>
#include <weir/connectors/staged_changes.hpp>

namespace weir::databases {

class ChangeWriter {
 public:
  /// `with_letters` are the source tables that have dead letters.
  ChangeWriter(const MirrorTarget& target, DeadLetters& letters, std::set<SchemaVersion> with_letters, ChangeApplier::Sending sending)
      : target_(target), applier_(target, sending), letters_(letters), with_letters_(std::move(with_letters)) {}

  /// Takes a row or an event. A row's bytes must stay valid until flush(). Both functions throw TableFault.
  void add(const StagedChange& change);
  void flush();

  /// Whether the dead letters may have changed.
  bool has_touched_letters() const { return has_touched_letters_; }
  /// The first error of each source table that has got a dead letter.
  const std::map<SchemaVersion, std::string>& rejections() const { return rejections_; }

 private:
  struct Row {
    SchemaVersion table;
    RowChange change;
  };

  void write(std::span<const Row> rows);
  void apply_row(const Row& row);
  bool removes_letter(const Row& row);
  std::optional<Rejection> try_to_write(const std::function<void()>& apply);
  void reject(const Row& row, const Rejection& rejection);
  const SourceTable& source_of(SchemaVersion table);

  const MirrorTarget& target_;
  ChangeApplier applier_;
  DeadLetters& letters_;
  std::set<SchemaVersion> with_letters_;
  std::vector<Row> run_;
  bool has_touched_letters_ = false;
  std::map<SchemaVersion, std::string> rejections_;
};

}  // namespace weir::databases

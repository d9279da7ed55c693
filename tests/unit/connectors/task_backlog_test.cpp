#include <doctest/doctest.h>

#include <weir/connectors/task_backlog.hpp>

using namespace weir;
using namespace weir::databases;

namespace {

using Lines = std::vector<std::string>;

/// The tables `parent`, `child` and `other`, under the behavior Exception, with a backlog for a few rows.
class BacklogTrial {
 public:
  static constexpr std::size_t kRowBytes = 1000;

  explicit BacklogTrial(bool keeps_every_change = false) : keeps_every_change_(keeps_every_change) {
    restore();
    take(DatabaseChange::define({.name = "parent"}));
    take(DatabaseChange::define({.name = "child", .cascades = {{.columns = {}, .parent = "parent", .parent_columns = {}}}}));
    take(DatabaseChange::define({.name = "other"}));
    emitted();
  }

  void restore() {
    const auto emit = [this](const MirroredChange& change) {
      const std::string name = change.table.definition.name;
      if (change.row != nullptr) emitted_.push_back(name + " " + change.row->after.view().front());
      else if (!change.event->keeps_version()) emitted_.push_back(change.event->describe().text);
    };
    backlog.emplace(TaskBacklog::Options{holds_, changes_, schema, log_, emit, true, keeps_every_change_, 6 * kRowBytes});
  }

  void take(const DatabaseChange& change) {
    for (const SchemaEvent& event : schema.apply(change, 0)) backlog->take({event.table, nullptr, &event});
  }
  /// One row for each character.
  void insert(const std::string& table, std::string_view rows) {
    for (const char row : rows) {
      const DatabaseChange change{DatabaseAction::Insert, table, {}, std::string(kRowBytes, row)};
      backlog->take({schema.table(table), &change, nullptr});
    }
  }

  Lines emitted() { return std::exchange(emitted_, {}); }
  Lines states() const {
    Lines states;
    for (const auto& [id, table] : backlog->tables())
      states.push_back(table.name + " " + table.state + (table.backlog_bytes ? "" : " lost"));
    return states;
  }

  SourceSchema schema;
  std::optional<TaskBacklog> backlog;

 private:
  const bool keeps_every_change_;
  std::vector<TaskHold> holds_;
  std::vector<BackloggedChange> changes_;
  SchemaChangeLog log_{SchemaChangeBehavior::Exception};
  Lines emitted_;
};

TEST_CASE("linked tables wait together, and resume in their order up to a change that needs approval") {
  BacklogTrial trial;
  trial.backlog->pause(trial.schema.table("child"));
  trial.insert("parent", "1");
  trial.insert("other", "2");
  trial.insert("child", "3");
  trial.take({DatabaseAction::Truncate, "parent"});
  trial.insert("child", "4");
  CHECK(trial.emitted() == Lines{"other 2"});
  trial.restore();
  CHECK(trial.states() == Lines{"parent held", "child paused"});
  trial.backlog->resume(0, "child");
  CHECK(trial.emitted() == Lines{"parent 1", "child 3"});
  CHECK(trial.states() == Lines{"parent held", "child held"});
  trial.backlog->flush();
  CHECK(trial.emitted() == Lines{"truncate table parent", "child 4"});
  CHECK(trial.states().empty());
}

TEST_CASE("a table that takes the name of a held one waits for it") {
  BacklogTrial trial;
  trial.take({DatabaseAction::Drop, "other"});
  trial.take(DatabaseChange::define({.name = "other"}));
  trial.insert("other", "1");
  CHECK(trial.emitted().empty());
  trial.backlog->flush();
  CHECK(trial.emitted() == Lines{"drop table other", "other", "other 1"});
}

TEST_CASE("a paused table that overflows the backlog is abandoned until it is copied again, and its parent continues") {
  BacklogTrial trial;
  trial.backlog->pause(trial.schema.table("child"));
  trial.insert("parent", "1");
  trial.insert("child", "234567");
  trial.restore();
  trial.backlog->resume(0, "child");
  CHECK(trial.emitted() == Lines{"parent 1"});
  CHECK(trial.states() == Lines{"child held lost"});
  trial.take({DatabaseAction::Suspend, "child"});
  trial.take(DatabaseChange::define({.name = "child"}));
  trial.insert("child", "8");
  CHECK(trial.emitted() == Lines{"child", "child 8"});
  CHECK(trial.states().empty());
}

TEST_CASE("a table that overflows the backlog while the drop of its predecessor awaits approval is abandoned") {
  BacklogTrial trial;
  trial.take({DatabaseAction::Drop, "other"});
  trial.take(DatabaseChange::define({.name = "other"}));
  trial.insert("other", "1234567");
  trial.insert("parent", "8");
  CHECK(trial.emitted() == Lines{"parent 8"});
  CHECK(trial.states() == Lines{"other held lost"});
}

TEST_CASE("changes that await approval are passed on when they overflow the backlog, if none may be discarded") {
  BacklogTrial trial(true);
  trial.take({DatabaseAction::Truncate, "other"});
  trial.insert("other", "123");
  CHECK(trial.emitted().empty());
  trial.insert("other", "456");
  CHECK(trial.emitted() == Lines{"truncate table other", "other 1", "other 2", "other 3", "other 4", "other 5", "other 6"});
}

}  // namespace

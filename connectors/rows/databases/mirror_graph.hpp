// Builds the source and the sink of CREATE DATABASE ... AS DATABASE from the SQL modules of their systems. It contacts no server.
#pragma once

#include <weir/graph/job_graph.hpp>
#include <weir/graph/options.hpp>
#include <weir/tables/table_options.hpp>

namespace weir::rows {

struct MirrorSpec {
  struct Side {
    std::string catalog;
    std::string database;
    std::optional<TableOptions> connection;  // as DatabaseScan and DatabaseWrite have it; empty for Kafka
    TableOptions options;                    // of the source's hint or the target's WITH clause

    std::string name() const { return connection ? catalog + "." + database : database; }
  };

  Side source;
  Side target;
  std::string including;  // valid regular expressions, which match a whole `table` or `schema.table`
  std::string excluding;
  std::string live_option;  // the name of the option for the schema change behavior
};

struct MirrorGraph {
  JobGraph graph;
  std::vector<OptionNotice> notices;
};

/// Throws TableError unless the text is a valid pattern for tables.
void check_table_pattern(const std::string& pattern);

/// Declares the live option in `job_options`. Throws TableError.
MirrorGraph mirror_graph(MirrorSpec spec, const Options& job_options);

}  // namespace weir::rows

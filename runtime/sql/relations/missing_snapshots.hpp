// A capture that skips its snapshot delivers changes of rows that the job has never seen. A copy by key applies them correctly. An operator
// that keeps rows in state ignores their deletion, or computes from a part of the table, and so corrupts a target that another job has filled.
#pragma once

#include <map>
#include <string>

#include <weir/sql/relation.hpp>

namespace weir::sql {

/// The scans whose missing snapshot matters for a keyed table, each with the reason and its remedy.
using MissingSnapshots = std::map<const Relation*, std::string>;

MissingSnapshots find_missing_snapshots(const Relations& sinks);

}  // namespace weir::sql

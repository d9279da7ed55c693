// Detects exploding joins, which emit many results per record and so overload the operators downstream. It tracks the fan-out (output
// records per input record) of each operator that has several keyed inputs. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include <weir/coordination/finding.hpp>
#include <weir/coordination/job_picture.hpp>
#include <weir/coordination/trend.hpp>

namespace weir::diagnosis {

class JoinWatch {
 public:
  void observe(const JobPicture& picture);

  /// Returns the join at or upstream of the vertex `bottleneck` that causes it. A moderate fan-out counts only while it is rising, or if
  /// the join is `overloaded`, which means that its own work makes the job fall behind.
  std::optional<Finding> explain(const JobPicture& picture, std::uint32_t bottleneck, std::optional<std::uint32_t> overloaded) const;
  /// Warns of joins whose large fan-out keeps rising or comes from one key, in a job that still keeps up.
  void find(const JobPicture& picture, Findings& findings) const;

 private:
  struct Join {
    double fan_out = 0;
    std::optional<double> least = {};          // the lowest fan-out while results were emitted
    std::optional<std::int64_t> high_ms = {};  // since when it has been high
    bool lasting = false;                      // false for a burst, such as a window firing
    bool rises = false;
    Trend trend{30s};
    Trend long_trend{10min};  // a fan-out that grows with the state has a declining relative growth rate

    /// Updates the trends after `fan_out` has been set.
    void follow(std::int64_t now_ms);
  };

  static Finding finding_of(const JobPicture& picture, std::uint32_t vertex, const Join& join);

  std::map<std::uint32_t, Join> joins_;  // by vertex
};

}  // namespace weir::diagnosis

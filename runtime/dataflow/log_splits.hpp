// Splits of a log that others keep and go on writing, such as the partitions of a Kafka topic. They have numbers, by which they are dealt
// out evenly, and a job may begin anywhere in them. A source that has such ones implements this beside Source<T>. Used by the source's
// task, in its thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <weir/dataflow/source.hpp>

namespace weir {

class LogSplits {
 public:
  virtual ~LogSplits() = default;

  /// Comes before discover(). `known`: the splits of the checkpoint that the job continues; none if it begins. A job that begins is told
  /// what is wrong by a PermanentFailure; one that continues may have to wait until the log is back, and discover() names these splits
  /// meanwhile.
  virtual void begin(OperatorContext& context, std::vector<std::string> known) = 0;
  virtual std::uint64_t number_of(const std::string& split) const = 0;
  /// Where to begin with a split that no checkpoint has.
  virtual SplitPosition start_of(const std::string& split) const = 0;
  /// Whether a split that the checkpoint has as ended is read on from its position, since this run ends later than that one, or never.
  virtual bool goes_on(const std::string& /*split*/) const { return false; }
  /// False while the server is away, so that discover() may miss splits. A task without an open split is not idle then.
  virtual bool can_discover() const { return true; }
  /// For splits that can be replaced: a hash of the version that was read, or 0.
  virtual std::uint64_t read_version_of(const std::string& /*split*/) const { return 0; }
};

}  // namespace weir

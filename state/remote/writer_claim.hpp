// A writer's claim on a folder of checkpoints; remote_writer.hpp explains the fencing. Blocks.
//
//   writers/EPOCH := sealed(holder:text term nonce:text time_ms?)        Weir 0.21 omits the time, and ignores it
#pragma once

#include <weir/state/remote_writer.hpp>

namespace weir {

class WriterClaim {
 public:
  /// Creates the claim with the next epoch. Throws WriterFenced if the options do not allow that.
  WriterClaim(RemoteFolder& folder, const RemoteWriterOptions& options);

  std::uint64_t epoch() const { return epoch_; }
  std::int64_t time_ms() const { return time_ms_; }
  std::string name() const;
  /// Throws WriterFenced unless this is the highest claim. Returns false if somebody had deleted all claims, and restores this one.
  bool confirm() const;

 private:
  RemoteFolder& folder_;
  std::string content_;
  std::uint64_t epoch_ = 0;
  std::int64_t time_ms_ = 0;
};

}  // namespace weir

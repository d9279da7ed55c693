// A changelog can retract a row long before it adds the new version, and can add rows that it soon retracts. Applied to a table that has
// other columns, child rows or other rows, such deletions destroy data. This wrapper gives a keyed sink only the net change of each key;
// README.md has the design.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include <weir/dataflow/change_codec.hpp>
#include <weir/dataflow/operator.hpp>
#include <weir/dataflow/partitioner.hpp>

namespace weir {

struct NetChangeOptions {
  enum class Hold : std::uint8_t {
    Deletions,    // until a consistent barrier; for a sink that publishes between checkpoints
    UntilCommit,  // all changes, until a consistent barrier
    UntilEnd,     // all changes, until the bounded input has ended
  };

  Hold hold = Hold::UntilCommit;
  bool has_deletions = true;  // otherwise every barrier is as good as a consistent one
  bool is_copy = false;       // each change is one of a source, so no row is an intermediate result
  bool may_replay = false;    // an omitted deletion deserves a warning, since an earlier job may have written its row
  std::function<std::unique_ptr<ChangeCodec>()> make_codec = {};

  bool needs_consistent_barriers() const { return has_deletions && hold != Hold::UntilEnd; }
};

/// The sink must head its task or be in a commit group. `key_groups` routes its input, given as many channels as there are key groups.
std::unique_ptr<Operator> with_net_changes(std::unique_ptr<Operator> sink, const NetChangeOptions& options,
                                           std::unique_ptr<Partitioner> key_groups);

}  // namespace weir

// How a table reads the keyed chunks that it is given. It remembers the last answer, since a table on disk gets many small chunks of one
// schema. A value; one thread.
#pragma once

#include <string>
#include <vector>

#include <weir/state/table.hpp>

namespace weir {

class ChunkBindings {
 public:
  /// `own` makes the schema of such a chunk as the table writes it. Throws Failure when the rows are those of another type.
  const std::vector<Binding>& of(const std::string& table, const StateChunk& chunk, Schema (*own)());

 private:
  ChunkKind kind_ = ChunkKind::Own;  // none yet
  std::string schema_;
  std::vector<Binding> bindings_;
};

}  // namespace weir

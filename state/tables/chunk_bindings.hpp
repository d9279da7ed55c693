// Maps the columns of restored keyed chunks to a table's fields. The last mapping is cached, because a table on disk loads many small
// chunks with the same schema. A value; single-threaded.
#pragma once

#include <string>
#include <vector>

#include <weir/state/table.hpp>

namespace weir {

class ChunkBindings {
 public:
  /// `own` returns the schema that the table itself writes for such a chunk. Throws Failure if the rows have an incompatible type.
  const std::vector<Binding>& of(const std::string& table, const StateChunk& chunk, Schema (*own)());

 private:
  ChunkKind kind_ = ChunkKind::Own;  // Own means that nothing is cached
  std::string schema_;
  std::vector<Binding> bindings_;
};

}  // namespace weir

// Sinks with the same target share the committer of the first one (sink_committers.hpp). A committer that depends on the options of its
// sink implements this interface to learn those of the others.
#pragma once

namespace weir {

class SharedCommitter {
 public:
  virtual ~SharedCommitter() = default;

  /// Called before open() with the committer of each further sink, which is then destroyed.
  virtual void merge(const SharedCommitter& other) = 0;
};

}  // namespace weir

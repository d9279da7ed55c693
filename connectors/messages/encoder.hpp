// An Encoder is all that a sink knows of formats: it turns a key or a value into bytes. There are encoders of C++ values (make_encoder() in
// message_codec.hpp) and of a table's rows (tables/column_encoder.hpp).
#pragma once

#include <memory>
#include <string>

namespace weir {
class StopSignal;
struct StagingOptions;
}  // namespace weir

namespace weir::messaging {

/// Used by the task's thread, except for prepare().
class Encoder {
 public:
  virtual ~Encoder() = default;

  /// Fetches what append() needs from a server, such as the id of a schema. Called on the sink's own thread; it may block, and throws as a
  /// Publisher does.
  virtual void prepare(const StopSignal& /*stop*/) {}
  /// Whether append() may be called.
  virtual bool ready() const { return true; }
  /// `value` has the type that the encoder was made for. A PermanentFailure refuses the record.
  virtual void append(std::string& out, const void* value) const = 0;
  /// Empty, unless the first bytes of a message depend on its topic. Then append() leaves room for them, and this is one line from which
  /// MessageCodec::deferred_head() makes them when the message is published. Checkpoints keep it with the messages.
  virtual std::string deferred() const { return {}; }
};

/// Owned by the functions of a StagingOptions.
using SharedEncoder = std::shared_ptr<Encoder>;

/// Makes a sink prepare the encoder before it connects, and hold records back until the encoder is ready. Does nothing for null.
void await_encoder(StagingOptions& options, const SharedEncoder& encoder);

}  // namespace weir::messaging

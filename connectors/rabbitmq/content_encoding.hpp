// Producers name the compression of a message in its property content_encoding, but many put a character set there instead. Pure.
#pragma once

#include <string_view>

#include <weir/queues/queue_input.hpp>

namespace weir::rabbitmq {

/// Decompresses gzip, deflate and zstd. Sets the message's `problem` if it is corrupt, has another compression, or is longer than
/// kMaxRowBytes afterwards. Any other message stays as it is, also one that is text despite its property.
void decode_content(QueueMessage& message, std::string_view content_encoding);

}  // namespace weir::rabbitmq

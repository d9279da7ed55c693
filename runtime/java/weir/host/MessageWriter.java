package weir.host;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Builds a message; see MessageReader. */
final class MessageWriter {
  static final int CHUNK_BYTES = 1 << 20; // a channel copies all that it is offered into a native buffer, which the thread keeps

  private final List<ByteBuffer> parts = new ArrayList<>();

  static ByteBuffer allocate(long size) {
    if (size >= Integer.MAX_VALUE - Long.BYTES) throw new Refusal("its results for one batch of rows must be smaller than 1 GiB");
    return ByteBuffer.allocate((int) size).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Borrows the bytes before the buffer's position. */
  MessageWriter add(ByteBuffer part) {
    parts.add(part.flip());
    return this;
  }

  MessageWriter add(byte[] bytes) { return add(ByteBuffer.wrap(bytes).position(bytes.length)); }

  MessageWriter add(String text) { return add(text.getBytes(StandardCharsets.UTF_8)); }

  MessageWriter add(long number) { return add(allocate(Long.BYTES).putLong(number)); }

  void send(WritableByteChannel channel) throws IOException {
    long size = 0;
    for (ByteBuffer part : parts) size += Long.BYTES + MessageReader.padded(part.limit());
    ByteBuffer message = allocate(MessageReader.HEAD_BYTES + size).putLong(parts.size()).putLong(size);
    for (ByteBuffer part : parts) message.putLong(part.limit());
    for (ByteBuffer part : parts) message.position(MessageReader.padded(message.put(part).position()));
    for (int sent = 0; sent < message.limit();) sent += channel.write(message.slice(sent, Math.min(message.limit() - sent, CHUNK_BYTES)));
  }
}

package weir.host;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ReadableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The parts of a message, in order. The grammar is in operators/rows/python/python_message.hpp. */
final class MessageReader {
  static final int HEAD_BYTES = 2 * Long.BYTES;

  private final ByteBuffer body;
  private final int count;
  private int next;
  private int offset;

  private MessageReader(long count, ByteBuffer body) {
    this.body = body.order(ByteOrder.LITTLE_ENDIAN);
    this.count = (int) count;
    offset = this.count * Long.BYTES;
  }

  /** Throws EOFException when the other end is closed. */
  static MessageReader receive(ReadableByteChannel channel) throws IOException {
    ByteBuffer head = read(channel, HEAD_BYTES);
    return new MessageReader(head.getLong(0), read(channel, (int) head.getLong(Long.BYTES)));
  }

  private static ByteBuffer read(ReadableByteChannel channel, int size) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    while (bytes.position() < size) {
      bytes.limit(bytes.position() + Math.min(size - bytes.position(), MessageWriter.CHUNK_BYTES));
      if (channel.read(bytes) < 0) throw new EOFException();
    }
    return bytes;
  }

  static int padded(int size) { return (size + Long.BYTES - 1) & -Long.BYTES; }

  boolean atEnd() { return next == count; }

  ByteBuffer take() {
    int size = (int) body.getLong(Long.BYTES * next++);
    ByteBuffer part = body.slice(offset, size).order(ByteOrder.LITTLE_ENDIAN);
    offset += padded(size);
    return part;
  }

  int number() { return (int) take().getLong(0); }

  String text() { return new String(bytes(), StandardCharsets.UTF_8); }

  byte[] bytes() {
    ByteBuffer part = take();
    return Arrays.copyOfRange(part.array(), part.arrayOffset(), part.arrayOffset() + part.limit());
  }

  /** Reads a part that is a message itself. */
  MessageReader message() {
    ByteBuffer part = take();
    return new MessageReader(part.getLong(0), part.slice(HEAD_BYTES, part.limit() - HEAD_BYTES));
  }
}

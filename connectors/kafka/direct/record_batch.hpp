// Messages travel and are stored in record batches (kafka.apache.org/documentation/#recordbatch), of which this is version 2:
//
//   batch      := first_offset:i64 length:i32 leader_epoch:i32 version:i8 crc:u32 attributes:i16 last_delta:i32 first_time:i64
//                 latest_time:i64 producer:i64 epoch:i16 sequence:i32 count:i32 compressed(record*)
//   attributes := codec (bits 0 to 2), the broker's time (3), transactional (4), control (5)
//   record     := length:varint unused:i8 time_delta:varint offset_delta:varint key:field value:field count:varint (name:field value:field)*
//   field      := length:varint byte*          length -1: none; a varint is zigzag, in groups of seven bits
//
// Reading throws Failure at anything else, and at gzip and Snappy. Nothing here knows of sockets or threads.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include <weir/connectors/raw_message.hpp>
#include <weir/kafka/staged_message.hpp>
#include <weir/kafka/wire.hpp>

namespace weir::kafka {

/// The numbers are those of the attributes.
enum class Codec : std::uint8_t { None = 0, Lz4 = 3, Zstd = 4 };

/// The first offsets of aborted transactions, each with its producer.
using AbortedTransactions = std::multimap<std::int64_t, std::int64_t>;

struct CommittedBatches {
  std::vector<std::string_view> batches;
  std::int64_t next = 0;  // the offset after the last complete batch, even if that batch is skipped
};

/// Verifies the batches that a fetch from offset `from` gave, and leaves out markers, aborted transactions and a last batch that is cut off.
CommittedBatches committed_batches(std::string_view bytes, std::int64_t from, AbortedTransactions aborted);

/// For a batch of committed_batches().
bool is_compressed(std::string_view batch);

/// Reads the messages of one batch after another.
class BatchReader {
 public:
  /// Takes a batch of committed_batches(). The bytes are borrowed until the next call.
  void open(std::string_view batch);
  bool empty() const { return records_.empty(); }
  /// Points into the batch. If that is compressed, the message is valid until another compressed batch is opened.
  messaging::Message next();

 private:
  Block plain_;  // has room for the records of a compressed batch
  std::string_view records_;
  std::int64_t first_offset_ = 0;
  messaging::Timestamp time_;
};

/// Gives `visit` a record's headers. Malformed ones count as none, as they do for librdkafka.
void each_header_in(std::string_view headers, const messaging::Headers::Visit& visit);

struct ProducerId {
  std::int64_t id = -1;
  std::int16_t epoch = -1;
};

/// Makes the batches of one partition for one producer, and numbers their messages from 0 on.
class BatchWriter {
 public:
  struct Options {
    ProducerId producer;
    Codec codec = Codec::None;
    std::size_t batch_bytes = 0;  // only a batch of one message is larger
    bool is_transactional = true;
  };

  explicit BatchWriter(Options options) : options_(options) {}

  /// `now_ms` is for a message without a time.
  void add(const StagedKafkaMessage& message, std::int64_t now_ms);
  /// The batches of all messages since the last call.
  std::vector<Fields> take();

 private:
  void close();

  Options options_;
  std::vector<Fields> closed_;
  std::int64_t sequence_ = 0;
  // Of the open batch.
  Block records_;
  std::size_t used_ = 0;
  std::int32_t count_ = 0;
  std::int64_t first_ms_ = 0;
  std::int64_t latest_ms_ = 0;
};

}  // namespace weir::kafka

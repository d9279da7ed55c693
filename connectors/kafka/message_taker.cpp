#include <weir/kafka/message_taker.hpp>

#include <weir/kafka/library.hpp>
#include <weir/kafka/record_batch.hpp>

namespace weir {

void FetchedMessage::each_header(const VisitHeader& visit) const {
  if (parts_.whole == nullptr) return kafka::each_header_in(parts_.headers, visit);
  rd_kafka_headers_t* found = nullptr;
  if (rd_kafka_message_headers(parts_.whole, &found) != RD_KAFKA_RESP_ERR_NO_ERROR) return;
  const char* name = nullptr;
  const void* value = nullptr;
  std::size_t size = 0;
  for (std::size_t i = 0; rd_kafka_header_get_all(found, i, &name, &value, &size) == RD_KAFKA_RESP_ERR_NO_ERROR; ++i)
    visit(name, kafka::bytes_if_any(value, size));
}

}  // namespace weir

#include <weir/kafka/deferred_heads.hpp>

#include <sstream>

namespace weir {

std::string deferred_layout(const CodecEncoder* value, const CodecEncoder* key) {
  const auto line_of = [](const CodecEncoder* encoder) { return (encoder != nullptr ? encoder->deferred() : "") + "\n"; };
  const std::string lines = line_of(value) + line_of(key);
  return lines == "\n\n" ? "" : "\n" + lines;
}

std::string_view DeferredHeads::open(const Parcel& parcel) {
  std::istringstream lines(parcel.layout);
  std::string first;
  std::getline(lines, first);
  for (std::size_t part = 0; part < deferred_.size(); ++part) {
    std::string deferred;
    std::getline(lines, deferred);
    // A refusal holds for one parcel: the subject may allow the schema by the next.
    std::erase_if(heads_[part], [&](const auto& head) { return !head.second || deferred != deferred_[part]; });
    deferred_[part] = std::move(deferred);
  }
  if (deferred_[0].empty() && deferred_[1].empty()) return parcel.rows;
  return rows_ = parcel.rows;
}

std::optional<RowFault> DeferredHeads::complete(const StagedKafkaMessage& message) {
  std::optional<RowFault> fault = complete(MessagePart::Value, message.topic, message.value);
  return fault ? fault : complete(MessagePart::Key, message.topic, message.key);
}

std::optional<RowFault> DeferredHeads::complete(MessagePart part, std::string_view topic, std::optional<std::string_view> bytes) {
  const auto index = static_cast<std::size_t>(part);
  if (deferred_[index].empty() || !bytes) return std::nullopt;
  const char* column = part == MessagePart::Key ? "key" : "value";
  if (!codecs_[index]) return RowFault{column, "the message was staged by a codec, which the sink no longer has"};
  auto head = heads_[index].find(topic);
  if (head == heads_[index].end())
    head = heads_[index].emplace(topic, codecs_[index]->deferred_head({topic_ + std::string(topic), part, deferred_[index]}, stop_)).first;
  if (!head->second) return RowFault{column, head->second.error().message};
  head->second->copy(&rows_[static_cast<std::size_t>(bytes->data() - rows_.data())], bytes->size());
  return std::nullopt;
}

}  // namespace weir

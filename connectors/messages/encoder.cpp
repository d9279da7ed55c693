#include <weir/connectors/encoder.hpp>

#include <weir/connectors/staged_sink.hpp>

namespace weir::messaging {

void await_encoder(StagingOptions& options, const SharedEncoder& encoder) {
  if (!encoder) return;
  options.connect = [encoder, connect = std::move(options.connect)](const PublisherContext& context) {
    encoder->prepare(context.stop);
    return connect(context);
  };
  options.can_encode = [encoder, others = std::move(options.can_encode)] { return encoder->ready() && (!others || others()); };
}

}  // namespace weir::messaging

// All that a pipeline needs to read and write Amazon S3 and the servers that speak its protocol:
//
//   const S3Server server{.bucket = "auctions", .region = "eu-central-1"};
//   pipeline.source("bids", S3<Bid>{.server = server, .path = "bids/2026-"})
//       .sink("copy", S3Files{.server = server, .directory = "copy"});
#pragma once

#include <weir/objects/object_sink.hpp>
#include <weir/objects/object_source.hpp>
#include <weir/s3/server.hpp>

namespace weir {

template <class T>
using S3 = ObjectSource<T, S3Server>;
using S3Files = ObjectSink<S3Server>;

}  // namespace weir
